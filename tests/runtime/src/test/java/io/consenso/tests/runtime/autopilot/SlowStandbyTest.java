// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.ReplicaFigures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests that the voters serve as before while all stand-bys are far away or have a fault. */
class SlowStandbyTest extends SitesTest {
    private static final String COMMAND = "x".repeat(200);

    /** Prints the ratio that docs/reference/performance.md gives. */
    @Test
    void distant() {
        prepareSites();
        want(Set.copyOf(cluster.peers()), FIRST, Set.of());
        boot(1, 2, 3);
        awaitRoles(FIRST, Set.of());
        propose(n(1), "first");
        run(1_000);
        double without = load(10).getAverage();

        want(Set.copyOf(cluster.peers()), FIRST, SECOND);
        boot(4, 5, 6);
        awaitRoles(FIRST, SECOND);
        double ratio = load(10).getAverage() / without;

        System.out.printf(Locale.ROOT, "mean latency, divided by that without stand-bys: %.2f%n", ratio);
        assertThat(ratio).isLessThan(1.1);
    }

    @Test
    void absent() {
        assertHarmless(peer -> cluster.crash(peer));
    }

    @Test
    void cutOff() {
        assertHarmless(peer -> simulation.network().isolate(peer));
    }

    @Test
    void narrowLink() {
        assertHarmless(peer -> FIRST.forEach(voter -> simulation
                .network()
                .options(voter, peer, simulation.network().options(voter, peer).withBandwidth(5_000, 1 << 20))));
    }

    @Test
    void hangingDisk() {
        assertHarmless(peer -> node(peer).disk().stall(Duration.ofHours(1)));
    }

    @Test
    void slowStateMachine() {
        assertHarmless(peer -> hooks(peer).apply = _ -> node(peer).takes(Duration.ofMillis(500)));
    }

    private void assertHarmless(Consumer<PeerId> fault) {
        for (boolean waitsForSeal : List.of(false, true)) {
            options.replyAfterSeal(waitsForSeal)
                    .snapshotEvery(200, 1 << 20, Duration.ofHours(1))
                    .trailingEntries(50)
                    .catchUpBytesMax(64 << 10)
                    .cacheBytes(32 << 10);
            formSites();
            PeerId leader = leader();
            long epoch = cluster.status(leader).epoch();
            LongSummaryStatistics before = load(3);

            SECOND.forEach(fault);
            LongSummaryStatistics after = load(20);

            assertThat(after.getAverage()).isLessThan(1.1 * before.getAverage());
            assertThat(after.getMax()).isLessThan(2 * before.getMax());
            assertThat(cluster.status(leader).epoch()).isEqualTo(epoch);
            assertThat(replica(leader).toleratedFailures()).hasValue(1);
            assertThat(ReplicaFigures.of(replica(leader)).read(Metric.STANDBY_LAG_SECONDS))
                    .isBetween(15.0, 21.0);
            FIRST.forEach(this::assertUnburdened);
        }
    }

    /** The load has written 2,300 commands with 460 kB. */
    private void assertUnburdened(PeerId voter) {
        assertThat(replica(voter).health().isReady()).isTrue();
        assertThat(ReplicaFigures.of(replica(voter)).read(Metric.REFUSALS)).isZero();
        assertThat(log(voter).lastIndex() - log(voter).firstIndex()).isLessThan(800);
        assertThat(replica(voter).node().budget().usedBytes()).isLessThan(200_000);
    }

    /** Sends 100 commands per second to the voters in turn, and returns their latencies. */
    private LongSummaryStatistics load(int seconds) {
        var latencies = new LongSummaryStatistics();
        List<CompletableFuture<Bytes>> replies = new ArrayList<>();
        for (int i = 0; i < 100 * seconds; i++) {
            long began = simulation.now();
            replies.add(send(n(1 + i % 3), COMMAND).whenComplete((_, _) -> latencies.accept(simulation.now() - began)));
            run(10);
        }
        replies.forEach(reply -> cluster.await(reply, SOON));
        return latencies;
    }
}
