// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the commands, flags, routes and metrics of this build with those of the released builds. Each released build
 * has printed its own lists, which never change.
 */
class ReleasedCommandsTest {
    private static final String PROMISE = "Promise 1: a program written against a released build keeps working in "
            + "every later one, with its commands, flags, metrics and routes. Restore what this build has changed";
    private static final Path RELEASED = Path.of("src", "test", "resources", "released");

    @Test
    void scriptsKeepTheirCommandsAndFlags() throws Exception {
        assertKept("commands.txt", OfferedCommands.in(Path.of("..")));
    }

    @Test
    void theKeyValueStoreKeepsItsCommandsFieldsRoutesAndMetrics(@TempDir Path data) throws IOException {
        assertKept("kv.txt", OfferedByKv.list(data));
    }

    @Test
    void metersKeepTheirNamesTypesAndTags() throws IOException {
        assertKept("meters.txt", OfferedMeters.list());
    }

    @Test
    void onlyRemovalsAndNewRequirementsBreakThePromise() {
        List<String> released = List.of("kv", "kv --a", "kv --b VALUE", "kv requires --b");
        assertThat(breaks(released, Set.of("kv", "kv --a", "kv --b VALUE", "kv --c", "kv x", "kv x requires --y")))
                .isEmpty();
        assertThat(breaks(released, Set.of("kv", "kv --a VALUE", "kv --b VALUE", "kv requires --a")))
                .containsExactly("gone: kv --a", "new: kv requires --a");
    }

    private static void assertKept(String name, Set<String> offered) throws IOException {
        List<Path> lists;
        try (Stream<Path> builds = Files.list(RELEASED)) {
            lists = builds.map(build -> build.resolve(name))
                    .filter(Files::exists)
                    .toList();
        }
        assertThat(lists).contains(RELEASED.resolve("f99a2ee3").resolve(name));
        for (Path list : lists) {
            assertThat(breaks(Files.readAllLines(list), offered))
                    .as("%s since %s", PROMISE, list.getParent().getFileName())
                    .isEmpty();
        }
    }

    /** Returns what is gone, and what a released command did not require. */
    private static List<String> breaks(List<String> released, Set<String> offered) {
        List<String> breaks = new ArrayList<>();
        for (String line : released) {
            if (!offered.contains(line) && !line.contains(OfferedCommands.REQUIRES)) {
                breaks.add("gone: " + line);
            }
        }
        for (String line : offered) {
            int end = line.indexOf(OfferedCommands.REQUIRES);
            if (end >= 0 && released.contains(line.substring(0, end)) && !released.contains(line)) {
                breaks.add("new: " + line);
            }
        }
        return breaks;
    }
}
