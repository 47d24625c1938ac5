// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.pace;

import static io.consenso.runtime.internal.wire.Envelope.Kind.ENGINE;
import static io.consenso.runtime.internal.wire.Envelope.Kind.WAKE;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.raft.Raft;
import io.consenso.raft.RaftOptions;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.spi.Frame;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.tests.runtime.fixture.Protocol;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the notices of replicas that halt or close. The election timeout is one second. */
class ReplicaStopNoticeTest extends ReplicaTest {
    /** The last notice to each peer. */
    private final Map<PeerId, Frame> notices = new HashMap<>();

    @Test
    void aHaltedLeaderIsReplacedBeforeAnElectionTimeoutEnds() {
        PeerId leader = start(3);
        halt(leader);
        run(800);
        assertThat(cluster.leader()).isPresent().isNotEqualTo(Optional.of(leader));
        others(leader)
                .forEach(
                        peer -> assertThat(cluster.status(peer).framesDropped()).isZero());
    }

    @Test
    void aSleepingLeaderStepsDownWhenItsFollowersClose() {
        PeerId leader = start(3);
        run(20_000);
        others(leader).forEach(peer -> node(peer).run(() -> replica(peer).close()));
        run(1_500);
        assertThat(cluster.status(leader).leader()).isEmpty();
    }

    @Test
    void noticesOfAnEarlierEpochDeposeNoLeader() {
        PeerId leader = start(3);
        halt(leader);
        run(1_000);
        node(leader).crash();
        restart(leader);
        run(2_000);
        cluster.await(cluster.transferLeadership(cluster.awaitLeader(SOON), leader), SOON);
        run(500);
        long epoch = cluster.status(leader).epoch();

        // No heartbeat hides the effect of the notices.
        dropWhere(ENGINE::isOf, leader);
        assertThat(notices).hasSize(2);
        node(leader)
                .run(() ->
                        notices.forEach((to, notice) -> node(leader).transport().send(GROUP, to, notice)));
        run(500);
        simulation.network().unfilter();
        run(500);

        assertThat(cluster.leader()).contains(leader);
        assertThat(cluster.status(leader).epoch()).isEqualTo(epoch);
    }

    /** The notices come from an equal run, in which the leader has halted. Here it runs on and trusts its lease. */
    @Test
    void aWrongNoticeShortensNoLease() {
        halt(startWithLeases());
        PeerId leader = startWithLeases();
        PeerId other = others(leader).getFirst();
        long before = cluster.await(readByLease(leader), SOON).toLong();
        assertThat(notices).containsOnlyKeys(others(leader));
        node(leader)
                .run(() ->
                        notices.forEach((to, notice) -> node(leader).transport().send(GROUP, to, notice)));
        run(5);
        simulation.network().isolate(leader);

        CompletableFuture<Bytes> write = send(other, "b");
        List<CompletableFuture<Bytes>> during = new ArrayList<>();
        for (int i = 0; i < 2_000 && !write.isDone(); i++) {
            during.add(readByLease(leader));
        }

        assertThat(write).isCompleted();
        assertThat(during.getFirst()).isCompletedWithValue(Bytes.ofLong(before));
        assertThat(readByLease(leader)).isNotCompleted();
    }

    private CompletableFuture<Bytes> readByLease(PeerId peer) {
        CompletableFuture<Bytes> read = cluster.query(peer, Bytes.EMPTY, ReadMode.LEASE);
        simulation.run(Duration.ofMillis(5));
        return read;
    }

    private PeerId startWithLeases() {
        prepare(
                3,
                1,
                protocol == Protocol.RAFT
                        ? Raft.engine(RaftOptions.builder().leaseReads(0.01).build())
                        : Paxos.engine(PaxosOptions.builder().leaseReads(0.01).build()));
        PeerId leader = cluster.start().awaitLeader(SOON);
        propose(leader, "a");
        run(200);
        return leader;
    }

    /** Halts the replica and records its notices. */
    private void halt(PeerId peer) {
        simulation.network().filter((from, to, _, frame) -> {
            if (from.equals(peer) && WAKE.isOf(frame) && frame.length() > Envelope.LENGTH) {
                notices.put(to, Frame.of(frame));
            }
            return Verdict.DELIVER;
        });
        hooks(peer).apply = _ -> {
            hooks(peer).apply = _ -> {};
            throw new AssertionError("expected by the test");
        };
        var _ = send(peer, "halts");
        runUntil(() -> cluster.isHalted(peer));
        run(10);
        simulation.network().unfilter();
    }
}
