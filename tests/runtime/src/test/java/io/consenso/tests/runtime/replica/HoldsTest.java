// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.replica;

import static io.consenso.runtime.internal.wire.Envelope.Kind.CLOCK;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.runtime.NodeOptions;
import io.consenso.testkit.simulation.Work;
import io.consenso.tests.runtime.fixture.ClusterTest;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that whatever holds commands back has a name, and that a healthy group shows none. */
class HoldsTest extends ReplicaTest {
    private static final Duration STALL = Duration.ofSeconds(3);

    private PeerId startWithSessions() {
        PeerId leader = start(3);
        cluster.peers().forEach(peer -> propose(peer, "first"));
        run(500);
        return leader;
    }

    private List<String> holds(PeerId peer) {
        return replica(peer).holds();
    }

    private void submit(PeerId peer) {
        var _ = send(peer, "command");
    }

    private void awaitHold(PeerId peer, String name) {
        runUntil(() -> holds(peer).contains(name));
    }

    private List<String> allHolds() {
        return cluster.peers().stream().flatMap(peer -> holds(peer).stream()).toList();
    }

    private void awaitNoHolds() {
        runUntil(() -> allHolds().isEmpty());
    }

    private void assertNoHoldsFor(Duration time) {
        simulation.runUntil(() -> !allHolds().isEmpty(), time);
        assertThat(allHolds()).isEmpty();
    }

    @Test
    void aLoadedGroupShowsNothing() {
        options.replyAfterSeal(true);
        startWithSessions();
        delayMessages(10, 5);
        cluster.peers().forEach(peer -> node(peer).workTakes(Work.APPLY, Duration.ofMillis(1)));
        assertNoHoldsFor(STALL);
        for (int i = 0; i < 500; i++) {
            cluster.peers().forEach(this::submit);
            assertNoHoldsFor(Duration.ofMillis(5));
        }
        assertNoHoldsFor(STALL);
    }

    @Test
    void aSleepingLeaderNamesTheClocksOnlyForALateCommand() {
        options.sleepAfter(Duration.ofSeconds(2));
        PeerId leader = startWithSessions();
        assertNoHoldsFor(Duration.ofMinutes(11));
        checkpoint(leader);
        assertNoHoldsFor(STALL);

        dropWhere(CLOCK::isOf, leader);
        submit(leader);
        awaitHold(leader, "a comparison of the clocks");
        simulation.network().unfilter();
        awaitNoHolds();
    }

    @Test
    void aLateCommandAddsTheHoldsToTheProblem() {
        PeerId follower = others(startWithSessions()).getFirst();
        deafen(follower);
        awaitHold(follower, "a leader");
        submit(follower);
        run(1_100);
        assertThat(replica(follower).health().problem()).contains("no leader is known; commands wait for a leader");
    }

    @Test
    void slowDisksOfFollowersChangeNeitherReadinessNorAdvice() {
        PeerId leader = startWithSessions();
        others(leader).forEach(peer -> node(peer).disk().stall(STALL));
        submit(others(leader).getFirst());
        assertNoHoldsFor(Duration.ofMillis(900));
        run(300);
        assertThat(holds(leader)).containsExactly("the acknowledgement of a quorum");
        assertThat(holds(others(leader).getFirst())).containsExactly("a write to the disk");
        assertThat(cluster.peers())
                .allMatch(peer -> replica(peer).health().isReady()
                        && replica(peer).advice().isEmpty());
        awaitNoHolds();
    }

    @Test
    void aLostCommandWaitsForTheLeader() {
        PeerId follower = others(startWithSessions()).getFirst();
        dropWhere(ClusterTest::isForward, follower);
        submit(follower);
        awaitHold(follower, "an answer of the leader");
    }

    @Test
    void aLongQueueWaitsForEarlierCommands() {
        options.batchBytesMax(1_024);
        PeerId leader = startWithSessions();
        delayMessages(50, 0);
        for (int i = 0; i < 1_000; i++) {
            var _ = send(leader, "x".repeat(1_000));
        }
        awaitHold(leader, "earlier commands");
        awaitNoHolds();
    }

    @Test
    void aLeaderThatClosesNamesItsStopUntilItHasStopped() {
        PeerId leader = startWithSessions();
        delayMessages(50, 0);
        // The simulation does not return to this test while close() blocks.
        List<String> seen = new ArrayList<>();
        node(leader).run(() -> {
            node(leader)
                    .host()
                    .lane("observer")
                    .after(Duration.ofMillis(20).toNanos(), () -> seen.addAll(holds(leader)));
            replica(leader).close();
        });
        run(1_000);
        assertThat(seen).containsExactly("a leadership transfer", "the stop of this replica");
        awaitNoHolds();
    }

    @Test
    void fullDisksAreNamedOnEveryReplica() {
        PeerId leader = startWithSessions();
        others(leader).forEach(peer -> node(peer).disk().lowOnSpace(true));
        submit(leader);
        cluster.peers().forEach(peer -> awaitHold(peer, "free disk space"));
        others(leader).forEach(peer -> node(peer).disk().lowOnSpace(false));
        awaitNoHolds();
    }

    @Test
    void anExhaustedBudgetIsNamed() {
        prepare(1, 1);
        cluster.nodeOptions(NodeOptions.builder().memoryBytesMax(4 << 20).build());
        PeerId leader = cluster.start().awaitLeader(SOON);
        propose(leader, "first");
        run(500);
        node(leader).disk().stall(STALL);
        var _ = send(leader, "x".repeat(500_000));
        run(10);
        submit(leader);
        awaitHold(leader, "room in the memory budget");
        awaitNoHolds();
    }

    @Test
    void aCallbackThatBlocksIsNamed() {
        PeerId leader = startWithSessions();
        var _ = send(leader, "command").thenRun(() -> node(leader).takes(STALL));
        awaitHold(leader, "the state machine or a callback");
        awaitNoHolds();
    }

    @Test
    void aLeaderNamesItsBacklogOfShortCommandsFromOthers() {
        PeerId leader = startWithSessions();
        node(leader).workTakes(Work.APPLY, Duration.ofMillis(200));
        for (int i = 0; i < 40; i++) {
            submit(others(leader).getFirst());
            run(50);
        }
        assertThat(holds(leader)).containsExactly("the state machine or a callback");
        awaitNoHolds();
    }

    @Test
    void aReplyWaitsForTheSealOfASlowLeader() {
        options.replyAfterSeal(true);
        PeerId leader = startWithSessions();
        PeerId follower = others(leader).getFirst();
        node(leader).workTakes(Work.APPLY, STALL);
        submit(follower);
        run(1_500);
        assertThat(holds(follower)).containsExactly("a seal");
        awaitNoHolds();
    }

    @Test
    void aFetchIsNamed() {
        options.trailingEntries(0);
        PeerId leader = startWithSessions();
        PeerId behind = others(leader).getFirst();
        cluster.crash(behind);
        proposeMany(leader, 5, "missed");
        others(behind).forEach(this::checkpoint);
        run(100);
        restart(behind);
        awaitHold(behind, "the fetch of a snapshot");
        awaitNoHolds();
    }

    @Test
    void aRepairIsNamed() {
        PeerId damaged = others(startWithSessions()).getFirst();
        long index = cluster.status(damaged).appliedIndex() - 1;
        node(damaged).kill();
        node(damaged).disk().damageEntryRepairably(GROUP, index);
        deafen(damaged);
        restart(damaged);
        awaitHold(damaged, "the repair of damaged data");
        simulation.network().heal();
        awaitNoHolds();
    }
}
