// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static io.consenso.tests.runtime.fixture.PartitionedCluster.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.partitions.Placement;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Moves end although nodes are gone for good, with each number of copies. */
@Tag("long")
class InterruptedMoveTest extends PartitionedTest {
    private void found(int copies, int... nodes) {
        prepare(1);
        cluster.settings = (_, builder) -> builder.copies(copies);
        cluster.found(nodes);
        addToAll(cluster.member(nodes[0]), 1);
    }

    private void awaitChange(int joining, boolean isDecided) {
        cluster.runUntil(() -> cluster.replicasOf(cluster.group(0))
                .flatMap(replica -> replica.status().membership().change().stream())
                .anyMatch(change ->
                        change.isDecided() == isDecided && change.voters().contains(n(joining))));
    }

    @Test
    void theNewNodeIsGoneForGood() {
        for (boolean isDecided : List.of(false, true)) {
            for (boolean isOldGone : List.of(false, true)) {
                found(3, 1, 2, 3);
                if (isOldGone) {
                    cluster.crash(3);
                }
                cluster.want(1, 2, 4);
                cluster.boot(4);
                awaitChange(4, isDecided);
                cluster.crash(4);
                awaitAdvice(1, "[n4] do not report");
                cluster.found(new int[] {1, 2, 5}, 5);
                addToAll(cluster.member(5), 2);
            }
        }
    }

    @Test
    void theNewNodeBecomesUnwanted() {
        for (int copies = 1; copies <= 3; copies++) {
            for (boolean isDecided : List.of(false, true)) {
                found(copies, IntStream.rangeClosed(2, copies + 1).toArray());
                cluster.want(IntStream.rangeClosed(1, copies).toArray());
                cluster.boot(1);
                awaitChange(1, isDecided);
                cluster.found(IntStream.rangeClosed(2, copies + 1).toArray(), new int[0]);
                addToAll(cluster.member(2), 2);
            }
        }
    }

    @Test
    void twoOfFiveCopiesAreGoneForGood() {
        found(5, 1, 2, 3, 4, 5);
        cluster.crash(5);
        cluster.want(1, 2, 3, 4, 6);
        cluster.boot(6);
        awaitChange(6, false);
        cluster.crash(4);
        cluster.found(new int[] {1, 2, 3, 6, 7}, 7);
        addToAll(cluster.member(7), 2);
    }

    @Test
    void theDirectoryGrowsAndShrinksToOtherNodes() {
        found(3, 1, 2, 3);
        assertThat(cluster.found(IntStream.rangeClosed(2, 10).toArray(), 4, 5, 6, 7, 8, 9, 10)
                        .directory()
                        .holders())
                .hasSize(5);
        cluster.crash(3);
        assertThat(cluster.found(new int[] {8, 9, 10}, new int[0]).directory().holders())
                .hasSize(3);
        addToAll(cluster.member(8), 2);
    }

    @Test
    void movesToANodeThatCannotTakeThemHoldUpNoOthers() {
        for (boolean startsReplicas : List.of(false, true)) {
            prepare(24);
            cluster.settings = (number, builder) -> builder.copies(1)
                    .options(cluster.options.version(number == 2 ? 1 : 2).build())
                    .stateMachine(_ -> {
                        if (number == 2 && !startsReplicas) {
                            throw new IOException("no space");
                        }
                        return new Tally();
                    });
            cluster.found(1);
            cluster.want(1, 2);
            cluster.boot(2);
            cluster.awaitPlacement(placement -> leaving(placement) == 8);
            cluster.want(1, 2, 3);
            cluster.boot(3);
            cluster.run(15_000);
            assertThat(cluster.on(3).replicas()).as(cluster::describe).hasSize(8);
        }
    }

    private static long leaving(Placement placement) {
        return placement.partitions().stream()
                .filter(partition -> !partition.leaving().isEmpty())
                .count();
    }

    @Test
    void aMoveChangesTheLeaderAtMostTwice() {
        prepare(4);
        cluster.found(1, 2, 3);
        cluster.want(2, 3, 4);
        cluster.boot(4);
        Map<Integer, Set<Long>> epochs = new TreeMap<>();
        for (int tenths = 0; tenths < 200; tenths++) {
            cluster.on(2)
                    .replicas()
                    .forEach((partition, replica) -> epochs.computeIfAbsent(partition, _ -> new TreeSet<>())
                            .add(replica.status().epoch()));
            cluster.run(100);
        }
        assertThat(cluster.awaitPlacement(_ -> true).isSettled()).isTrue();
        assertThat(epochs.values()).hasSize(4).allMatch(seen -> seen.size() <= 3);
    }
}
