// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests how long commands wait during a migration if a learner has a fault. */
class SlowLearnerMigrationTest extends ClusterTest<HeapJobs> {
    private static final PeerId LEARNER = PeerId.of("n4");

    private int version = 1;

    @Override
    public HeapJobs machine(PeerId peer) {
        Runnable beforeRow = () -> node(peer).takes(Duration.ofMillis(1));
        return new HeapJobs(new Build(version > 1 ? Set.of(2) : Set.of(), beforeRow, () -> {}));
    }

    @Override
    public void forget() {
        version = 1;
    }

    @Test
    void absent() {
        assertShortWaits(() -> cluster.crash(LEARNER));
    }

    @Test
    void cutOff() {
        assertShortWaits(() -> simulation.network().isolate(LEARNER));
    }

    @Test
    void hangingDisk() {
        assertShortWaits(() -> node(LEARNER).disk().stall(Duration.ofHours(1)));
    }

    @Test
    void slowProcess() {
        assertShortWaits(() -> node(LEARNER).slowDown(1_000));
    }

    @Test
    void narrowLink() {
        assertShortWaits(() -> link(LinkOptions.reliable().withBandwidth(5_000, 1 << 20)));
    }

    @Test
    void slowLink() {
        assertShortWaits(() -> link(LinkOptions.reliable().withDelay(Duration.ofMillis(300), Duration.ofMillis(1))));
    }

    private void link(LinkOptions link) {
        for (PeerId voter : others(LEARNER)) {
            simulation.network().options(voter, LEARNER, link);
            simulation.network().options(LEARNER, voter, link);
        }
    }

    private void assertShortWaits(Runnable fault) {
        PeerId leader = beginMigration();
        fault.run();
        var waits = new LongSummaryStatistics();
        List<CompletableFuture<Bytes>> replies = new ArrayList<>();
        for (int i = 0; cluster.status(leader).version().application() < 2; i++) {
            assertThat(i).as(() -> cluster.describe()).isLessThan(1_500);
            long began = simulation.now();
            replies.add(
                    send(leader, i % 600 + "=changed").whenComplete((_, _) -> waits.accept(simulation.now() - began)));
            run(10);
        }
        replies.forEach(reply -> cluster.await(reply, SOON));
        assertThat(Duration.ofNanos(waits.getMax())).isLessThan(Duration.ofMillis(100));
        assertThat(cluster.leader()).contains(leader);
    }

    private PeerId beginMigration() {
        prepare(4, 1);
        cluster.options(_ -> options.version(version).build());
        cluster.voters(_ -> others(LEARNER)).joining(List.of(LEARNER));
        PeerId first = cluster.start().awaitLeader(SOON);
        run(1_000);
        cluster.await(cluster.changeMembership(first, members -> members.withLearner(LEARNER, "")), SOON);
        for (int id = 0; id < 600; id++) {
            cluster.await(send(first, id + "=job"), SOON);
        }
        version = 2;
        others(LEARNER).forEach(peer -> node(peer).kill());
        others(LEARNER).forEach(cluster::restart);
        // The learner returns only when the voters serve again.
        run(3_000);
        node(LEARNER).kill();
        cluster.restart(LEARNER);
        runUntil(() -> cluster.leader()
                .flatMap(cluster::replica)
                .flatMap(replica -> replica.migration())
                .filter(status -> status.rowsDone() > 0)
                .isPresent());
        return cluster.leader().orElseThrow();
    }
}
