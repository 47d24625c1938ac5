// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static io.consenso.tests.runtime.fixture.PartitionedCluster.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.CommandContext;
import io.consenso.TypedStateMachine;
import io.consenso.partitions.Placement;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the advice and the health say about moves. */
@Tag("long")
class PartitionAdviceTest extends PartitionedTest {
    /** Has a snapshot of 20 KB that does not compress. */
    private static final class Heavy extends TypedStateMachine<Long, Bytes, Long, Long> {
        private final Runnable onRestore;

        Heavy(Runnable onRestore) {
            super(Tally.SCHEMA);
            this.onRestore = onRestore;
        }

        @Override
        protected Long apply(Long command, CommandContext<Long, Long> context) {
            return command;
        }

        @Override
        protected Long answer(Bytes query) {
            return 0L;
        }

        @Override
        public Snapshot snapshot() {
            byte[] content = new byte[20_000];
            new Random(1).nextBytes(content);
            return out -> out.write(content);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            assertThat(in.readAllBytes()).hasSize(20_000);
            onRestore.run();
        }
    }

    /** Founds the partitions on n1 to n3, so that a new copy needs a snapshot. */
    private void foundHeavy(int count, IntConsumer onRestore) {
        prepare(count);
        cluster.options.trailingEntries(0).snapshotChunkBytes(500).snapshotBytesPerSecond(2_000);
        cluster.settings = (number, builder) -> builder.stateMachine(_ -> new Heavy(() -> onRestore.accept(number)));
        cluster.found(1, 2, 3);
        addToAll(cluster.member(1), 1);
        cluster.run(500);
        for (int node = 1; node <= 3; node++) {
            for (var replica : cluster.on(node).replicas().values()) {
                cluster.await(cluster.node(node).call(replica::checkpoint));
            }
        }
    }

    private void replaceThirdNode() {
        cluster.want(1, 2, 4);
        cluster.boot(4);
    }

    private List<String> advice() {
        return cluster.awaitPlacement(_ -> true).advice();
    }

    @Test
    void aMoveToANodeThatNoHolderReachesIsNamedUntilItContinues() {
        prepare(1);
        cluster.settings = (_, builder) -> builder.copies(1).drainTimeout(Duration.ofSeconds(1));
        Placement before = cluster.found(1, 2, 3, 4, 5);
        int holder = numbers(holders(before).getFirst())[0];
        cluster.simulation
                .network()
                .filter((from, to, group, _) -> group.endsWith(cluster.group(0)) && !from.equals(to)
                        ? FrameFilter.Verdict.DROP
                        : FrameFilter.Verdict.DELIVER);
        cluster.want(IntStream.rangeClosed(1, 5).filter(node -> node != holder).toArray());
        cluster.run(12_000);
        assertThat(advice()).singleElement().asString().contains("orders.0-of-1 makes no progress", "does not answer");
        assertThat(cluster.on(holder).advice()).contains(advice().getFirst());
        cluster.await(cluster.stop(holder));
        assertThat(cluster.warnings())
                .filteredOn(line -> line.contains("stops before its copies have moved"))
                .singleElement()
                .asString()
                .contains("makes no progress");
        cluster.run(100);
        cluster.boot(holder);
        cluster.simulation.network().unfilter();
        assertThat(cluster.awaitSettled().advice()).isEmpty();
    }

    @Test
    void aSlowTransferAndASlowRestoreCauseNoWarning() {
        foundHeavy(1, node -> cluster.node(node).takes(Duration.ofSeconds(10)));
        long began = cluster.simulation.now();
        replaceThirdNode();
        cluster.awaitPlacement(placement -> {
            assertThat(placement.advice()).noneMatch(line -> line.contains("no progress"));
            return placement.isSettled() && holders(placement).getFirst().contains(n(4));
        });
        assertThat(Duration.ofNanos(cluster.simulation.now() - began)).isGreaterThan(Duration.ofSeconds(18));
    }

    @Test
    void aHaltedCopyIsNamed() {
        foundHeavy(1, _ -> {
            throw new IllegalStateException("unknown format");
        });
        replaceThirdNode();
        cluster.run(20_000);
        assertThat(advice()).singleElement().asString().contains("n4: orders.0-of-1", "halted", "unknown format");
        assertThat(cluster.on(1).advice().orElse("")).contains("unknown format");
    }

    private void restoreOnFirstNode(int count) {
        prepare(count);
        cluster.found(1, 2, 3);
        List<byte[]> backups = all().mapToObj(cluster::backup).toList();
        cluster.wipe(1, 2, 3);
        all().forEach(partition -> cluster.restore(1, partition, backups.get(partition)));
        cluster.boot(1, 2, 3);
    }

    @Test
    void afterARestoreNotAllNodesAreReadyUntilEachPartitionHasItsCopies() {
        restoreOnFirstNode(10);
        cluster.until(() -> cluster.running().size() == 3);
        long end = cluster.simulation.now() + PartitionedCluster.LONG.toNanos();
        while (!Stream.of(1, 2, 3).allMatch(node -> cluster.on(node).health().isReady())) {
            assertThat(cluster.simulation.now()).isLessThan(end);
            cluster.run(20);
        }
        assertThat(Stream.of(1, 2, 3))
                .allSatisfy(node -> assertThat(cluster.on(node).replicas().values())
                        .hasSize(10)
                        .allMatch(replica ->
                                replica.status().membership().voters().size() == 3));
    }

    @Test
    void theNodeWithTheBackupsIsReadyWhileTheySpread() {
        restoreOnFirstNode(2);
        cluster.awaitReady(1);
        assertThat(cluster.on(1).replicas().values())
                .hasSize(2)
                .allMatch(replica -> replica.status().membership().voters().size() < 3);
    }

    @Test
    void nodesThatServeStayReadyWhileTheyGetFurtherCopies() {
        foundHeavy(4, _ -> {});
        cluster.found(new int[] {1, 2, 3, 4}, 4);
        cluster.settings = cluster.settings.andThen((_, builder) -> builder.copies(4));
        for (int node = 1; node <= 4; node++) {
            cluster.crash(node);
            cluster.boot(node);
            cluster.run(4_000);
        }
        assertThat(holders(cluster.awaitPlacement(_ -> true))).allMatch(each -> each.size() == 3);
        assertThat(Stream.of(1, 2, 3).map(node -> cluster.on(node).health().problem()))
                .allMatch(Optional::isEmpty);
        assertBalanced(cluster.awaitSettled());
    }
}
