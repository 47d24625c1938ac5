// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the commands, flags, properties, routes and metrics of this build with those of the released builds. Each
 * released build has printed its own lists, which never change.
 */
class ReleasedCommandsTest {
    private static final String PROMISE = "Promise 1: a program written against a released build keeps working in "
            + "every later one, with its commands, flags, metrics and routes. Restore what this build has changed";

    @Test
    void scriptsKeepTheirCommandsAndFlags() throws Exception {
        assertKept("commands.txt", OfferedCommands.in(Path.of("../..")));
    }

    @Test
    void theKeyValueStoreKeepsItsCommandsFieldsRoutesAndMetrics(@TempDir Path data) throws IOException {
        assertKept("kv.txt", OfferedByKv.list(data));
    }

    @Test
    void theEtcdServerKeepsItsCommandsAndFlags() throws Exception {
        try (var classes = EtcdBuild.newLoader()) {
            assertKept("etcd.txt", OfferedCommands.ofEtcd(classes));
        }
    }

    @Test
    void metersKeepTheirNamesTypesAndTags() throws IOException {
        assertKept("meters.txt", OfferedMeters.list());
    }

    @Test
    void theStarterKeepsItsPropertiesWithTheirTypesAndDefaults() throws IOException {
        assertKept("properties.txt", OfferedProperties.in(Path.of("../..")));
    }

    @Test
    void theChartKeepsItsValues() throws IOException {
        assertKept("chart.txt", OfferedChartValues.in(Path.of("../..")));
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
        Path list = Releases.directory(Releases.all().getLast()).resolve(name);
        assertThat(list).isNotEmptyFile();
        assertThat(breaks(Files.readAllLines(list), offered)).as(PROMISE).isEmpty();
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
