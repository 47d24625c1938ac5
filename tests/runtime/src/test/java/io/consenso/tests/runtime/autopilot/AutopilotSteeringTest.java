// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Standing.Phase;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how the autopilot changes the members of a group, and when it waits. */
class AutopilotSteeringTest extends PilotedTest {
    @Test
    @Tag("slow")
    void growsAndShrinksOneVoterAtATime() {
        formed(5, 1, 2, 3);
        want(1, 2, 3, 4, 5);
        boot(4, 5);
        awaitVoters(1, 2, 3, 4, 5);
        want(1, 2, 3);
        awaitVoters(1, 2, 3);
        assertThat(voterSets.stream().map(voters -> voters.size())).containsExactly(3, 4, 5, 4, 3);
        run(2_000);
        assertThat(advice(5)).contains("n5 is neither a member nor wanted");

        propose(leader(), "second");
        want(1, 2, 3, 4, 5);
        awaitVoters(1, 2, 3, 4, 5);
        assertAllAgree();
    }

    @Test
    @Tag("slow")
    void movesToOtherProcesses() {
        formed(6, 1, 2, 3);
        want(4, 5, 6);
        boot(4, 5, 6);
        awaitVoters(4, 5, 6);
        assertThat(texts(n(6))).containsExactly("first");
    }

    @Test
    void replacesEachDiskInTurn() {
        formed(3, 1, 2, 3);
        for (int lost = 1; lost <= 3; lost++) {
            wipe(lost);
            awaitVoters(1, 2, 3);
        }
        assertThat(texts(n(1))).containsExactly("first");
        assertAllAgree();
    }

    @Test
    void replacesTwoDisksOfFive() {
        formed(5, 1, 2, 3, 4, 5);
        wipe(1, 2);
        awaitVoters(1, 2, 3, 4, 5);
        assertAllAgree();
    }

    @Test
    void saysWhatToDoIfTheMajorityIsLost() {
        formed(3, 1, 2, 3);
        wipe(1, 2);
        assertUnchanged(n(3));
        assertThat(failureOf(ask(n(3)))).isInstanceOf(ConsensusException.NotLeader.class);
        assertThat(List.of(phase(1), phase(2))).containsOnly(Phase.EMPTY);
        for (PeerId peer : cluster.peers()) {
            assertThat(replica(peer).health().problem().orElseThrow())
                    .contains("the majority is lost: [n1, n2]", "consenso recover");
        }
    }

    @Test
    void silenceRemovesNoWantedMember() {
        formed(3, 1, 2, 3);
        cluster.crash(n(3));
        assertUnchanged(n(1));
        assertThat(advice(1)).startsWith("n3 does not answer");
        assertThat(replica(n(1)).health().isReady()).isTrue();
    }

    @Test
    void removesUnwantedMembersThatAreDown() {
        formed(5, 1, 2, 3, 4, 5);
        ids(4, 5).forEach(cluster::crash);
        want(1, 2, 3);
        awaitVoters(1, 2, 3);
    }

    @Test
    void keepsAHealthyMemberUntilItsSuccessorVotes() {
        formed(4, 1, 2, 3);
        want(1, 2, 4);
        assertUnchanged(n(1));
        assertThat(advice(1)).startsWith("n4 does not answer");
        boot(4);
        awaitVoters(1, 2, 4);
        assertThat(voterSets).containsExactly(ids(1, 2, 3), ids(1, 2, 3, 4), ids(1, 2, 4));
    }

    @Test
    @Tag("slow")
    void anUnwantedMemberThatRestartsStaysUntilItHasASuccessor() {
        formed(4, 1, 2, 3);
        want(1, 2, 4);
        cluster.crash(n(3));
        assertUnchanged(n(1));
        boot(3);
        cluster.crash(n(2));
        run(5_000);
        assertThat(propose(n(1), "second")).isEqualTo(2);

        boot(2);
        cluster.crash(n(3));
        boot(4);
        awaitVoters(1, 2, 4);
    }

    @Test
    void unwantedMembersThatAreDownLeaveWithoutSuccessorsIfThatHelps() {
        formed(7, 1, 2, 3, 4, 5);
        want(1, 2, 3, 6, 7);
        ids(4, 5).forEach(cluster::crash);
        runUntil(() -> cluster.status(n(1)).membership().voters().equals(ids(1, 2, 3)));
    }

    @Test
    void waitsWhileTheListsDiffer() {
        formed(4, 1, 2, 3);
        boot(4);
        want(1, 2, 3, 4);
        PeerId behind = others(leader(), n(4)).getFirst();
        lists.put(behind, ids(1, 2, 3));
        assertUnchanged(n(1));
        assertThat(replica(leader()).advice().orElseThrow()).contains(behind + " wants [n1, n2, n3];");
    }

    @Test
    void waitsWhileTheMajorityDoesNotAnswer() {
        formed(4, 1, 2, 3);
        PeerId leader = leader();
        want(1, 2, 3, 4);
        run(1_000);
        List<PeerId> followers = others(leader, n(4));
        simulation
                .network()
                .filter((from, _, group, _) ->
                        followers.contains(from) && !group.equals(GROUP) ? Verdict.DROP : Verdict.DELIVER);
        run(4_000);
        boot(4);
        assertUnchanged(leader);
        assertThat(replica(leader).advice().orElseThrow()).startsWith("waits for a healthy majority");
    }

    @Test
    void ignoresAListThatLastsOnlyAMoment() {
        formed(3, 1, 2, 3);
        Membership before = cluster.status(n(1)).membership();
        want(1, 2);
        run(1_500);
        want(1, 2, 3);
        run(10_000);
        assertThat(cluster.status(n(1)).membership()).isEqualTo(before);
    }

    @Test
    void servesWhileTheSourceFails() {
        formed(3, 1, 2, 3);
        lists.clear();
        cluster.peers().forEach(cluster::crash);
        boot(1, 2, 3);
        propose(leader(), "second");
        assertUnchanged(n(1));
        assertThat(advice(1)).isEqualTo("cannot read the wanted members: the source is down");
        want();
        assertUnchanged(n(1));
        assertThat(advice(1)).contains("there are 0");
    }

    @Test
    void givesUpAnAdditionThatKeepsItFromARepair() {
        formed(4, 1, 2, 3);
        proposeMany(leader(), 10, "more");
        want(1, 2, 3, 4);
        boot(4);
        PeerId leader = leader();
        runUntil(() -> cluster.status(leader).membership().change().isPresent());
        cluster.crash(n(4));
        wipe(2);
        assertThat(simulation.runUntil(
                        () -> phase(2) == Phase.MEMBER && texts(n(2)).size() == 11, LONG))
                .isTrue();
    }

    @Test
    void lateAnswersOfALostStorageRemoveNoMember() {
        formed(3, 1, 2, 3);
        int lost = leader().equals(n(1)) ? 2 : 1;
        // The last answers that the leader gets say that the storage is empty.
        simulation
                .network()
                .filter((from, _, group, _) -> from.equals(n(lost))
                                && !group.equals(GROUP)
                                && voterSets.size() > 1
                                && phase(lost) != Phase.EMPTY
                        ? Verdict.DROP
                        : Verdict.DELIVER);
        wipe(lost);
        run(20_000);
        assertThat(voterSets.stream().map(voters -> voters.size())).containsExactly(3, 2, 3);
    }

    @Test
    @Tag("slow")
    void unwantedMembersLeaveBeforeTheyStop() {
        formed(5, 1, 2, 3, 4, 5);
        cluster.await(cluster.transferLeadership(leader(), n(5)), SOON);
        want(1);
        List<CompletableFuture<Boolean>> stopped =
                ids(2, 3, 4, 5).stream().map(this::stop).toList();
        assertThat(simulation.runUntil(
                        () -> stopped.stream().allMatch(CompletableFuture::isDone), Duration.ofSeconds(10)))
                .isTrue();
        ids(2, 3, 4, 5).forEach(cluster::crash);
        cluster.crash(n(1));
        boot(1);
        awaitVoters(1);
        assertThat(propose(n(1), "second")).isEqualTo(2);
    }

    @Test
    void aWantedMemberStopsAtOnceAndAnUnwantedOneAfterItsTime() {
        formed(3, 1, 2, 3);
        cluster.await(stop(n(1)), Duration.ofMillis(100));
        want(1, 2);
        CompletableFuture<Boolean> stopped = stop(n(3));
        run(19_000);
        assertThat(stopped).isNotDone();
        cluster.await(stopped, Duration.ofSeconds(4));
        assertThat(cluster.status(n(2)).membership().voters()).isEqualTo(ids(1, 2, 3));
    }

    private CompletableFuture<Boolean> stop(PeerId peer) {
        return cluster.closeAutopilot(peer);
    }
}
