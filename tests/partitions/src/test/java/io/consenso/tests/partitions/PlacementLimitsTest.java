// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static io.consenso.tests.runtime.fixture.PartitionedCluster.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.partitions.Placement;
import io.consenso.runtime.NodeAccess;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.StateDisk;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The plan respects free space, silent nodes and zones. */
@Tag("long")
class PlacementLimitsTest extends PartitionedTest {
    private final Map<PeerId, Long> volumeBytes = new HashMap<>();

    /** Only snapshots take space on these volumes. */
    private void foundOnVolumes(int count, int... nodes) {
        prepare(count);
        volumeBytes.clear();
        cluster.storages = process -> new ForwardingStorage(process.storage()) {
            @Override
            public boolean hasSpace() {
                return stateDisk().availableBytes() > 0;
            }

            @Override
            public StateDisk stateDisk() {
                return new StateDisk() {
                    @Override
                    public long availableBytes() {
                        return volumeBytes.getOrDefault(process.peer(), 1_000_000L)
                                - groups().stream()
                                        .flatMap(group -> snapshots(group).latest().stream())
                                        .mapToLong(SnapshotStore.Stored::length)
                                        .sum();
                    }
                };
            }
        };
        PaddedTally.found(cluster, nodes);
    }

    /** Makes the writes that a node is allowed on a nearly full disk. */
    private void fill(int node) {
        volumeBytes.put(n(node), 35_000L);
        NodeAccess access =
                new NodeAccess(cluster.on(node).directory().orElseThrow().node());
        cluster.node(node).run(() -> {
            try {
                for (int write = 0; write < 40; write++) {
                    access.writeRecord("filler", Bytes.ofLong(write));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        cluster.until(() -> !cluster.isReady(node));
    }

    @Test
    void addedNodesRelieveFullDisks() {
        foundOnVolumes(4, 1, 2, 3);
        addToAll(cluster.member(1), 1);
        IntStream.of(1, 2, 3).forEach(this::fill);
        awaitAdvice(1, "the disks of [n1, n2, n3] have too little space");
        cluster.crash(1, 2, 3);

        cluster.found(1, 2, 3, 4, 5, 6);

        addToAll(cluster.member(1), 2);
        assertThat(cluster.awaitSettled().advice()).isEmpty();
    }

    /** The change of the members comes after a command that the full followers have dropped. */
    @Test
    void aCommandThatCannotCommitDoesNotHoldUpTheRelief() {
        foundOnVolumes(4, 1, 2, 3);
        cluster.simulation
                .network()
                .filter((from, _, group, _) -> from.equals(n(1)) && group.matches("orders.*-of-4")
                        ? FrameFilter.Verdict.DROP
                        : FrameFilter.Verdict.DELIVER);
        List<CompletableFuture<Long>> replies = cluster.on(1).replicas().values().stream()
                .filter(copy -> copy.status().role() == Role.LEADER)
                .map(copy -> cluster.node(1).call(() -> copy.typed(Tally.SCHEMA).propose(1L)))
                .toList();
        IntStream.of(2, 3).forEach(this::fill);
        cluster.simulation.network().unfilter();
        cluster.run(2_000);
        assertThat(replies).isNotEmpty().noneMatch(CompletableFuture::isDone);

        cluster.want(1, 4, 5);
        cluster.boot(4, 5);
        // Space does not return when the other partitions leave.
        volumeBytes.replaceAll((_, _) -> 0L);

        cluster.awaitSettled();
        all().forEach(partition ->
                assertThat(cluster.await(cluster.member(4).add(partition))).isBetween(1L, 2L));
    }

    @Test
    void aSmallDiskGivesCopiesAwayAndGetsThemBackOnlyWhenItHasGrown() {
        foundOnVolumes(4, 1, 2, 3, 4);
        volumeBytes.put(n(4), 25_000L);
        cluster.run(20_000);
        assertThat(cluster.deletions())
                .filteredOn(line -> line.contains("-of-"))
                .singleElement()
                .asString()
                .startsWith("n4");
        assertThat(cluster.awaitSettled().advice()).isEmpty();

        volumeBytes.clear();
        cluster.until(() -> cluster.on(4).replicas().size() == 3);
    }

    @Test
    void aCopyWaitsUntilANodeHasSpaceForIt() {
        foundOnVolumes(1, 1, 2, 3);
        volumeBytes.put(n(4), 5_000L);
        cluster.want(1, 2, 4);
        cluster.boot(4);
        awaitAdvice(1, "the disks of [n4] have too little space");
        cluster.run(5_000);
        assertThat(cluster.replicasOf(cluster.group(0))).hasSize(3);

        volumeBytes.put(n(4), 15_000L);
        cluster.awaitSettled();
    }

    @Test
    void aSilentNodeGetsNoCopiesAndLosesTheOneThatWasOnItsWay() {
        prepare(1);
        cluster.options.snapshotChunkBytes(500).snapshotBytesPerSecond(4_000);
        PaddedTally.found(cluster, 1, 2, 3);
        cluster.found(new int[] {1, 2, 3, 4, 5}, 4, 5);
        cluster.want(1, 2, 4, 5);
        Placement moving = cluster.awaitPlacement(
                now -> !now.partitions().getFirst().joining().isEmpty());
        int silent = numbers(moving.partitions().getFirst().joining())[0];
        cluster.crash(silent);

        cluster.awaitPlacement(now -> holders(now).getFirst().equals(List.of(n(1), n(2), n(silent == 4 ? 5 : 4))));
    }

    @Test
    void fourCopiesInThreeZonesRunButAreReported() {
        prepare(1);
        cluster.settings = (_, builder) -> builder.copies(4);
        cluster.useZones();

        assertThat(cluster.found(1, 2, 3, 4).advice())
                .singleElement()
                .asString()
                .contains("one zone holds 2 of 4 copies");
        awaitAdvice(4, "do not survive the loss of a zone");
    }

    /** Each node is down for 120 intervals, which is a minute by default. */
    @Test
    void aSlowRollingRestartMovesNothing() {
        foundOnVolumes(3, 1, 2, 3, 4);
        Placement before = cluster.awaitSettled();

        for (int node = 1; node <= 4; node++) {
            cluster.crash(node);
            cluster.run(12_000);
            cluster.boot(node);
            cluster.awaitReady(node);
        }

        assertThat(holders(cluster.awaitSettled())).isEqualTo(holders(before));
        assertThat(cluster.deletions()).isEmpty();
    }

    @Test
    void copiesThatHaveNotLoadedStillCountOnASmallDisk() {
        foundOnVolumes(4, 1, 2, 3, 4);
        volumeBytes.put(n(4), 25_000L);
        cluster.until(() -> cluster.on(4).replicas().size() == 2);
        Placement before = cluster.awaitSettled();
        int broken = cluster.on(4).replicas().firstKey();
        cluster.settings = (_, builder) -> builder.stateMachine(partition -> {
            if (partition == broken) {
                throw new IllegalStateException("not yet");
            }
            return new PaddedTally();
        });
        cluster.crash(4);
        // With one copy less, this would be enough for another.
        volumeBytes.put(n(4), 47_500L);
        cluster.boot(4);
        cluster.run(8_000);

        assertThat(holders(cluster.awaitPlacement(_ -> true))).isEqualTo(holders(before));
    }
}
