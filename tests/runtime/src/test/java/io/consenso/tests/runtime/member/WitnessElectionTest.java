// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the witness n3 does not keep a connected majority from replacing the leader n1. */
class WitnessElectionTest extends ReplicaTest {
    private static final PeerId N1 = PeerId.of("n1");
    private static final PeerId N2 = PeerId.of("n2");
    private static final PeerId WITNESS = PeerId.of("n3");
    private static final PeerId N4 = PeerId.of("n4");

    private static Membership byVoterWithData(Membership members) {
        return members.withVoter(N4, "n4").without(WITNESS);
    }

    private static Membership byWitness(Membership members) {
        return members.withWitness(N4, "n4").without(WITNESS);
    }

    /** Starts four replicas with n1 as their leader. Those that are not founders wait to join. */
    private void startLedByN1(int founders, PeerId... witnesses) {
        prepare(4, 1);
        cluster.voters(_ -> cluster.peers().subList(0, founders))
                .joining(cluster.peers().subList(founders, 4))
                .witnesses(witnesses)
                .start();
        runUntil(() -> cluster.leader().isPresent());
        propose(N1, "first");
        PeerId leader = cluster.leader().orElseThrow();
        if (!leader.equals(N1)) {
            cluster.await(cluster.transferLeadership(leader, N1), SOON);
        }
        propose(N1, "second");
        run(1_000);
    }

    private void cutLeaderFromAllButTheWitness() {
        simulation.network().cut(N1, N2);
        simulation.network().cut(N1, N4);
    }

    /** Lets the leader work on commands until the others have noticed the fault. */
    private void loadLeader() {
        for (int i = 0; i < 20; i++) {
            Future<?> _ = send(N1, "load");
            run(100);
        }
    }

    private boolean serves() {
        var calls = cluster.peersWithData().stream()
                .filter(peer -> node(peer).isUp())
                .map(peer -> send(peer, "last"))
                .toList();
        return simulation.runUntil(
                () -> calls.stream().anyMatch(call -> call.state() == Future.State.SUCCESS), Duration.ofSeconds(10));
    }

    /** Cuts the leader off after each frame of the change in turn. Returns the frames after which no replica serves. */
    private List<Integer> stallsDuring(UnaryOperator<Membership> change, boolean isLoaded, PeerId... witnesses) {
        List<Integer> stalls = new ArrayList<>();
        boolean isComplete = false;
        for (int frames = 0; !isComplete; frames += Seeds.stride()) {
            startLedByN1(3, witnesses);
            long cutAt = simulation.network().delivered() + frames;
            Future<?> changed = cluster.changeMembership(N1, change);
            runUntil(() -> simulation.network().delivered() >= cutAt);
            isComplete = changed.isDone();
            cutLeaderFromAllButTheWitness();
            if (isLoaded) {
                loadLeader();
            }
            if (!serves()) {
                stalls.add(frames);
            }
        }
        return stalls;
    }

    @Test
    @Tag("slow")
    void anIdleLeaderIsCutOffWhileAVoterWithDataReplacesTheWitness() {
        assertThat(stallsDuring(WitnessElectionTest::byVoterWithData, false, WITNESS))
                .isEmpty();
    }

    @Test
    @Tag("slow")
    void aBusyLeaderIsCutOffWhileAVoterWithDataReplacesTheWitness() {
        assertThat(stallsDuring(WitnessElectionTest::byVoterWithData, true, WITNESS))
                .isEmpty();
    }

    @Test
    @Tag("slow")
    void aBusyLeaderIsCutOffWhileAWitnessReplacesTheWitness() {
        assertThat(stallsDuring(WitnessElectionTest::byWitness, true, WITNESS, N4))
                .isEmpty();
    }

    @Test
    void aReplicaThatReachesOnlyARemovedWitnessTakesNoStateFromIt() {

        startLedByN1(3, WITNESS);
        node(N2).kill();
        proposeMany(N1, 5, "missed");
        cluster.await(cluster.changeMembership(N1, WitnessElectionTest::byVoterWithData), SOON);
        run(20_000);
        checkpoint(WITNESS);
        run(5_000);
        // After this restart, it no longer knows that it was a witness.
        node(WITNESS).kill();
        node(WITNESS).restart();
        run(2_000);
        simulation.network().cut(N2, N1);
        simulation.network().cut(N2, N4);
        node(N2).restart();
        run(20_000);

        simulation.network().heal();
        run(20_000);

        assertThat(cluster.halted()).isEmpty();
        assertThat(texts(N2)).isEqualTo(texts(N1));
    }

    @Test
    void aLeaderOfFourVotersReachesOnlyTheWitness() {
        startLedByN1(4, WITNESS);
        cutLeaderFromAllButTheWitness();
        loadLeader();
        assertThat(serves()).isTrue();
    }

    @Test
    void aLeaderReachesOnlyTheWitnessAndDoesNotHearIt() {
        startLedByN1(3, WITNESS);
        cutLeaderFromAllButTheWitness();
        simulation.network().cutOneWay(WITNESS, N1);
        loadLeader();
        assertThat(serves()).isTrue();
    }

    @Test
    void theLeaderFailsAfterItHasCommittedAChangeOnlyWithTheWitness() {
        startLedByN1(3, WITNESS);
        simulation.network().cut(N1, N2);
        cluster.await(cluster.changeMembership(N1, members -> members.withLearner(N4, "n4")), SOON);
        run(1_000);
        cluster.crash(N1);
        assertThat(serves()).isTrue();
        assertThat(cluster.status(N2).membership().contains(N4)).isTrue();
        assertThat(texts(N2)).containsExactly("first", "second", "last");
    }
}
