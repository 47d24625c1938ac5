// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;

/** The lists of what a build offers, apart from code. */
enum OfferedList {
    API,
    COMMANDS,
    KV,
    ETCD,
    METERS,
    PROPERTIES,
    CHART;

    /** Returns the name of the list in {@link Differences}, and of its file. */
    String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the list of this build.
     *
     * @param words limits the API to these names
     * @param scratch an empty directory
     */
    SortedSet<String> lines(Set<String> words, Path scratch) throws Exception {
        return switch (this) {
            case API -> OfferedApi.named(words);
            case COMMANDS -> OfferedCommands.in(Releases.CHECKOUT);
            case KV -> OfferedByKv.list(scratch);
            case ETCD -> {
                try (var classes = EtcdBuild.newLoader()) {
                    yield OfferedCommands.ofEtcd(classes);
                }
            }
            case METERS -> OfferedMeters.list();
            case PROPERTIES -> OfferedProperties.in(Releases.CHECKOUT);
            case CHART -> OfferedChartValues.in(Releases.CHECKOUT);
        };
    }

    /** Returns the frozen lines that are gone, and what a frozen command did not require but does now. */
    static List<String> compare(List<String> frozen, Set<String> offered) {
        List<String> differences = new ArrayList<>();
        for (String line : frozen) {
            if (!offered.contains(line) && !line.contains(OfferedCommands.REQUIRES)) {
                differences.add(line);
            }
        }
        for (String line : offered) {
            int end = line.indexOf(OfferedCommands.REQUIRES);
            if (end >= 0 && frozen.contains(line.substring(0, end)) && !frozen.contains(line)) {
                differences.add(line);
            }
        }
        return differences;
    }
}
