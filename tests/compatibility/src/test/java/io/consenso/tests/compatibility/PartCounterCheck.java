// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.runtime.Replica;
import java.nio.file.Path;

/**
 * Checks that a running migration ends, and that the group takes writes. In most samples a member stays down, so the migration
 * may end only if the snapshots say that it has never stopped.
 */
final class PartCounterCheck {
    private PartCounterCheck() {}

    static void check(Path sample, Expected expected) throws Exception {
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.startAndCheck(_ -> new PartCounter(0));
            assertThat(nodes.members()).containsExactly("a", "b");
            for (String id : nodes.members()) {
                Replica replica = nodes.replica(id, PartCounter.GROUP);
                Waiting.until(id + " has ended the migration", () -> {
                    replica.migration()
                            .ifPresent(status -> assertThat(status.problem()).isEmpty());
                    return replica.status().version().application() == SampleNodes.VERSION;
                });
                assertThat(Long.parseLong(
                                Waiting.get(replica.typed(PartCounter.SCHEMA).query(""))))
                        .as("the parts on %s", id)
                        .isGreaterThan(expected.number("parts"));
                assertThat(Waiting.get(replica.typed(PartCounter.SCHEMA).propose("today")))
                        .isEmpty();
                SampleNodes.requireNewestLibrary(replica);
            }
        }
    }
}
