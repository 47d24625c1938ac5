// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.snapshot;

import static io.consenso.tests.runtime.fixture.PartitionedCluster.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.runtime.Backup;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The nodes 1 to 4 are the old site. Node 5 restores their archive, and cannot reach them. */
@Tag("slow")
class PartitionsTakeOverTest extends ReplicaTest {
    private static final int COUNT = 4;
    private static final int[] OLD = {1, 2, 3, 4};

    private final MemoryArchiveStore store = new MemoryArchiveStore();

    private void restoreElsewhereAndReturn(PartitionedCluster nodes, boolean isTakeOver) {
        nodes.options.archive(store);
        nodes.found(OLD);
        nodes.await(nodes.member(1).add(0));
        nodes.run(5_000);
        nodes.crash(OLD);
        nodes.offline(5, storage -> {
            for (int partition = 0; partition < COUNT; partition++) {
                Backup.restoreArchive(store, "latest", "", storage, nodes.group(partition), n(5));
                if (isTakeOver) {
                    Backup.declareTakeOver(storage, nodes.group(partition));
                }
            }
        });
        for (int old : OLD) {
            nodes.simulation.network().cutOneWay(n(old), n(5));
            nodes.simulation.network().cutOneWay(n(5), n(old));
        }
        // The directory answers through the first running node.
        nodes.settings = (number, builder) -> builder.copies(number == 5 ? 1 : 3);
        nodes.found(5);
        nodes.run(15_000);
        if (isTakeOver) {
            nodes.crash(5);
        }
        nodes.want(OLD);
        nodes.boot(OLD);
    }

    @Test
    void everyOldPartitionStopsSaysWhyAndKeepsItsData() {
        try (var nodes = new PartitionedCluster(1, engine(), COUNT)) {
            restoreElsewhereAndReturn(nodes, true);
            List<String> deleted = List.copyOf(nodes.deletions());
            nodes.until(() -> nodes.running().contains(1));
            var late = IntStream.range(0, COUNT).mapToObj(nodes.member(1)::add).toList();
            nodes.run(120_000);
            assertThat(late).allMatch(CompletableFuture::isCompletedExceptionally);
            for (int old : OLD) {
                assertThat(nodes.isReady(old)).isFalse();
                assertThat(nodes.on(old).health() + " " + nodes.on(old).advice())
                        .contains("a take-over has ended");
            }

            // The directory would now move the copies of node 4.
            nodes.want(1, 2, 3);
            nodes.run(600_000);
            assertThat(nodes.deletions())
                    .filteredOn(line -> !line.contains("directory"))
                    .isSubsetOf(deleted);
            assertThat(store.keys("histories/")).hasSize(2 * COUNT);

            nodes.crash(OLD);
            nodes.boot(OLD);
            nodes.run(30_000);
            for (int old : OLD) {
                assertThat(nodes.refusedStart(old).orElseThrow()).hasMessageContaining("a take-over has ended");
            }
        }
    }

    @Test
    void aRestoreForPracticeStopsNobodyButCausesAdvice() {
        try (var nodes = new PartitionedCluster(1, engine(), COUNT)) {
            restoreElsewhereAndReturn(nodes, false);
            nodes.run(30_000);
            nodes.await(nodes.member(1).add(0));
            assertThat(IntStream.of(OLD).mapToObj(old -> nodes.on(old).advice().orElse("")))
                    .anyMatch(advice -> advice.contains("two histories"));
            nodes.run(600_000);
            assertThat(nodes.on(5).advice().orElse("")).contains("two histories");
        }
    }
}
