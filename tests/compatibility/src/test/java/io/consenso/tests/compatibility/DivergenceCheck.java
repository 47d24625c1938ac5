// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.runtime.Replica;
import io.consenso.tests.compatibility.Parcels.Build;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks a group of {@link Parcels} that has tolerated other rows on c. Each member keeps its own rows, and serves. */
final class DivergenceCheck {
    private static final Map<String, Build> BUILDS =
            Map.of("a", Build.CORRECT, "b", Build.CORRECT, "c", Build.DIFFERING);

    private DivergenceCheck() {}

    static void check(Path sample, Expected expected) throws Exception {
        StorageCheck.checkAll(sample, expected);
        assertThat(lines(expected, "c")).isNotEqualTo(lines(expected, "a"));
        Map<String, List<String>> written = new TreeMap<>();
        try (SampleNodes nodes = start(sample, expected)) {
            for (String id : nodes.members()) {
                assertThat(ParcelValues.of(nodes.replica(id, Parcels.GROUP)))
                        .as("the values on %s", id)
                        .isEqualTo(lines(expected, id));
            }
            ParcelValues.send(nodes.replica("c", Parcels.GROUP), new Parcels.Purge(Parcels.LAST_CITY));
            for (String id : nodes.members()) {
                Replica replica = nodes.replica(id, Parcels.GROUP);
                assertThat(ParcelValues.ask(replica, Parcels.ROWS)).isNotEmpty().doesNotContain(Parcels.LAST_CITY);
                written.put(id, ParcelValues.of(replica));
                SampleNodes.requireNewestLibrary(replica);
            }
        }
        try (SampleNodes nodes = start(sample, expected)) {
            for (String id : nodes.members()) {
                assertThat(ParcelValues.of(nodes.replica(id, Parcels.GROUP)))
                        .as("the values on %s after a restart", id)
                        .isEqualTo(written.get(id));
            }
        }
    }

    private static List<String> lines(Expected expected, String id) {
        return List.copyOf(expected.below("line/" + id + "/").values());
    }

    private static SampleNodes start(Path sample, Expected expected) throws Exception {
        SampleNodes nodes = new SampleNodes(sample, expected);
        try {
            nodes.tolerateDivergence();
            nodes.declareVersion((int) expected.number("application version"));
            for (String id : nodes.members()) {
                nodes.startOne(id, Parcels.GROUP, Parcels.of(Parcels.GROUP, BUILDS.get(id)));
            }
            return nodes;
        } catch (Exception e) {
            nodes.close();
            throw e;
        }
    }
}
