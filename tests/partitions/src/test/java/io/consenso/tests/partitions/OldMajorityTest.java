// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static io.consenso.tests.runtime.fixture.PartitionedCluster.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A majority of an old history returns after a restore, and gets commands from its first instant. */
@Tag("long")
class OldMajorityTest extends PartitionedTest {
    /** Only the restored history counts beyond this. */
    private static final int MARK = 20;

    private byte[] found(int copies, int... nodes) {
        prepare(1);
        cluster.autopilots = cluster.autopilots.withInterval(Duration.ofMillis(500));
        cluster.settings = (_, builder) -> builder.copies(copies);
        cluster.found(nodes);
        return cluster.backup(0);
    }

    private void restoreOn(byte[] backup, int... nodes) {
        cluster.running().forEach(cluster::crash);
        cluster.restore(nodes[0], 0, backup);
        cluster.found(nodes);
    }

    private void mark(int node) {
        IntStream.rangeClosed(1, MARK).forEach(count -> addToAll(cluster.member(node), count));
    }

    private void replaceAllNodes() {
        restoreOn(found(3, 1, 2, 3), 4, 5, 6);
        mark(4);
    }

    /** Until then, the old nodes hear only each other and clients. */
    private void connectAfter(Duration delay, int... old) {
        List<?> others = cluster.running().stream().map(PartitionedCluster::n).toList();
        List<?> late = IntStream.of(old).mapToObj(PartitionedCluster::n).toList();
        cluster.simulation
                .network()
                .filter((from, to, _, _) -> others.contains(from) && late.contains(to)
                        ? FrameFilter.Verdict.DROP
                        : FrameFilter.Verdict.DELIVER);
        cluster.simulation.after(delay, cluster.simulation.network()::unfilter);
    }

    private void assertNothingIsLostAfterStartOf(int... old) {
        List<CompletableFuture<Long>> counts = new ArrayList<>();
        cluster.boot(old);
        for (int node : old) {
            counts.add(cluster.client(node).add(0));
            cluster.runUntil(() -> cluster.running().contains(node));
            counts.add(cluster.member(node).add(0));
        }
        cluster.run(8_000);
        assertThat(counts.stream()
                        .filter(count -> count.isDone() && !count.isCompletedExceptionally())
                        .map(CompletableFuture::join))
                .allMatch(count -> count > MARK);
        assertThat(IntStream.of(old))
                .allMatch(node -> cluster.on(node).replicas().isEmpty());
    }

    @Test
    void itWaitsForTheRestoredNodes() {
        replaceAllNodes();
        cluster.want(1, 2, 3, 4, 5, 6);
        connectAfter(Duration.ofSeconds(2), 1, 2, 3);
        assertNothingIsLostAfterStartOf(1, 2, 3);
        assertThat(cluster.isReady(4)).isTrue();
    }

    @Test
    void itWaitsForTheWantedMembers() {
        replaceAllNodes();
        cluster.want();
        cluster.simulation.after(Duration.ofSeconds(5), () -> cluster.want(4, 5, 6));
        assertNothingIsLostAfterStartOf(1, 2, 3);
    }

    @Test
    void oneRestoredNodeWithoutItsDirectoryIsEnough() {
        replaceAllNodes();
        cluster.crash(4, 5, 6);
        cluster.boot(6);
        assertNothingIsLostAfterStartOf(1, 2, 3);
    }

    @Test
    void oneOldNodeThatReachesTheRestoredOnesIsEnough() {
        replaceAllNodes();
        for (int restored : List.of(4, 5, 6)) {
            cluster.simulation.network().cut(n(1), n(restored));
            cluster.simulation.network().cut(n(2), n(restored));
        }
        assertNothingIsLostAfterStartOf(1, 2, 3);
    }

    @Test
    void itRemembersTheRestoreUntilTheOperatorChoosesTheOldData() {
        replaceAllNodes();
        cluster.boot(1);
        awaitAdvice(1, "a restore has replaced");
        cluster.run(1_000);
        cluster.crash(1, 4, 5, 6);
        assertNothingIsLostAfterStartOf(1, 2, 3);
        cluster.want(1, 2, 3);
        cluster.awaitSettled();
        assertThat(cluster.await(cluster.client(1).add(0))).isLessThan(MARK);
    }

    @Test
    void itAsksAgainWhenOtherNodesHaveTakenOverTheRestore() {
        replaceAllNodes();
        assertNothingIsLostAfterStartOf(1, 2, 3);
        cluster.crash(1, 2, 3);
        cluster.found(7, 8, 9);
        cluster.crash(4, 5, 6);
        cluster.want(4, 5, 6);
        cluster.simulation.after(Duration.ofSeconds(4), () -> cluster.want(7, 8, 9));
        connectAfter(Duration.ofSeconds(6), 1, 2, 3);
        assertNothingIsLostAfterStartOf(1, 2, 3);
    }

    @Test
    void itWaitsAfterTheRestoreOfOnePartition() {
        byte[] backup = found(1, 1, 2, 3, 4);
        int old = numbers(holders(cluster.awaitSettled()).getFirst())[0];
        cluster.crash(old);
        cluster.restore(5, 0, backup);
        cluster.found(IntStream.rangeClosed(1, 5).filter(node -> node != old).toArray(), 5);
        mark(5);
        connectAfter(Duration.ofSeconds(2), old);
        assertNothingIsLostAfterStartOf(old);
    }

    @Test
    void twoRestoresStopEachOtherUntilTheOperatorChooses() {
        byte[] backup = found(3, 1, 2, 3);
        restoreOn(backup, 4, 5, 6);
        restoreOn(backup, 7, 8, 9);
        mark(7);
        cluster.want(4, 5, 6, 7, 8, 9);
        assertNothingIsLostAfterStartOf(4, 5, 6);
        assertThat(cluster.on(7).replicas()).isEmpty();
        assertThat(cluster.on(7).health().problem().orElseThrow())
                .contains("[n4, n5, n6]", "Either may be the later one");

        cluster.want(7, 8, 9);
        cluster.awaitReady(7);
        assertThat(cluster.await(cluster.member(7).add(0))).isGreaterThan(MARK);
        assertThat(cluster.on(4).replicas()).isEmpty();
    }

    private boolean servesAfterRestartWithin(long millis) {
        cluster.crash(1);
        cluster.boot(1);
        cluster.runUntil(() -> cluster.running().contains(1));
        cluster.run(millis);
        return !cluster.on(1).replicas().isEmpty();
    }

    @Test
    void anOrdinaryRestartWaitsOnlyForWhatIsSilent() {
        found(3, 1, 2, 3);
        assertThat(servesAfterRestartWithin(100)).isTrue();
        cluster.crash(3);
        assertThat(servesAfterRestartWithin(3_600)).isTrue();
        cluster.want();
        assertThat(servesAfterRestartWithin(15_600)).isTrue();
    }
}
