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
        assertKept("commands.txt", "0.1", OfferedCommands.in(Path.of("../..")));
    }

    @Test
    void theKeyValueStoreKeepsItsCommandsFieldsRoutesAndMetrics(@TempDir Path data) throws IOException {
        assertKept("kv.txt", "0.1", OfferedByKv.list(data));
    }

    @Test
    void theEtcdServerKeepsItsCommandsAndFlags() throws Exception {
        try (var classes = EtcdBuild.newLoader()) {
            assertKept("etcd.txt", "0.5", OfferedCommands.ofEtcd(classes));
        }
    }

    @Test
    void metersKeepTheirNamesTypesAndTags() throws IOException {
        assertKept("meters.txt", "0.2", OfferedMeters.list());
    }

    @Test
    void theStarterKeepsItsPropertiesWithTheirTypesAndDefaults() throws IOException {
        assertKept("properties.txt", "0.3", OfferedProperties.in(Path.of("../..")));
    }

    @Test
    void theChartKeepsItsValues() throws IOException {
        assertKept("chart.txt", "0.3", OfferedChartValues.in(Path.of("../..")));
    }

    @Test
    void onlyRemovalsAndNewRequirementsBreakThePromise() {
        List<String> released = List.of("kv", "kv --a", "kv --b VALUE", "kv requires --b");
        assertThat(breaks(released, Set.of("kv", "kv --a", "kv --b VALUE", "kv --c", "kv x", "kv x requires --y")))
                .isEmpty();
        assertThat(breaks(released, Set.of("kv", "kv --a VALUE", "kv --b VALUE", "kv requires --a")))
                .containsExactly("gone: kv --a", "new: kv requires --a");
    }

    private static void assertKept(String name, String firstRelease, Set<String> offered) throws IOException {
        List<String> all = Releases.all();
        for (String release : all.subList(all.indexOf(firstRelease), all.size())) {
            Path list = Releases.directory(release).resolve(name);
            assertThat(list).isNotEmptyFile();
            assertThat(breaks(Files.readAllLines(list), offered))
                    .as("%s since %s", PROMISE, release)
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
