// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.runtime.Node;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.SurvivingReplica;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.SimulatedDisk;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.Protocol;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which members the autopilot takes for lost, and that nothing keeps it from a repair that is possible. */
class AutopilotRepairTest extends PilotedTest {
    @Test
    void anOldCopyOfADiskIsReplaced() {
        formed(3, 1, 2, 3);
        PeerId follower = others(leader()).getFirst();
        SimulatedDisk.Image old = node(follower).disk().image();
        proposeMany(leader(), 20, "more");
        run(3_000);
        cluster.crash(follower);
        node(follower).disk().rollBack(old);
        restart(follower);
        runUntil(() -> cluster.isHalted(follower));
        run(1_000);
        node(follower).kill();
        restart(follower);
        run(10_000);
        assertThat(voterSets.stream().map(voters -> voters.size())).containsExactly(3, 2, 3);
        assertThat(texts(follower)).hasSize(21);
    }

    @Test
    void aMemberWhoseRepliesHaveAlwaysDifferedBlocksNoChange() {
        piloted(4, 1, 1, 2, 3);
        hooks(n(1)).reply = _ -> Bytes.ofLong(-1);
        boot(1, 2, 3);
        awaitVoters(1, 2, 3);
        propose(leader(), "first");
        run(20_000);

        wipe(3);
        run(20_000);
        awaitVoters(1, 2, 3);
        want(1, 2, 4);
        boot(4);
        awaitVoters(1, 2, 4);
    }

    @Test
    void aLostDiskIsReplacedWhileANewBuildWithOtherRepliesIsNotReady() {
        formed(3, 1, 2, 3);
        run(1_000);
        cluster.crash(n(1));
        hooks(n(1)).reply = _ -> Bytes.ofLong(-1);
        restart(n(1));
        run(20_000);

        wipe(3);
        simulation.run(LONG);

        assertThat(voterSets).containsExactly(ids(1, 2, 3), ids(1, 2), ids(1, 2, 3));
        assertThat(replica(n(3)).health().problem()).isEmpty();
        assertThat(replica(n(1)).health().isReady()).isFalse();
    }

    @Test
    void aMemberThatRepairsItsDataStays() {
        options.trailingEntries(0);
        formed(3, 1, 2, 3);
        PeerId follower = others(leader()).getFirst();
        run(1_000);
        checkpoint(follower);
        run(1_000);
        cluster.crash(follower);
        node(follower).disk().damageSnapshotDescription(GROUP);
        simulation
                .network()
                .filter((_, to, group, _) ->
                        to.equals(follower) && group.equals(GROUP) ? Verdict.DROP : Verdict.DELIVER);
        restart(follower);
        run(10_000);
        assertThat(replica(follower).damage()).isPresent();
        simulation.network().unfilter();
        awaitVoters(1, 2, 3);
        assertThat(voterSets).hasSize(1);
    }

    @Test
    @Tag("slow")
    void aMemberThatHasMissedItsRemovalDoesNotSayThatTheMajorityIsLost() {
        formed(3, 1, 2, 3);
        cluster.crash(n(3));
        want(1, 2);
        awaitVoters(1, 2);
        want(1);
        awaitVoters(1);
        wipe(2);
        want(1, 2);
        awaitVoters(1, 2);
        want(2);
        awaitVoters(2);
        wipe(1);
        // The leader would tell it of its removal.
        simulation
                .network()
                .filter((_, to, group, _) -> to.equals(n(3)) && group.equals(GROUP) ? Verdict.DROP : Verdict.DELIVER);
        boot(3);
        run(10_000);
        assertThat(advice(3)).contains("n2 knows newer members").doesNotContain("recover");

        simulation.network().unfilter();
        want(1, 2, 3);
        awaitVoters(1, 2, 3);
        assertAllAgree();
    }

    @Test
    @Tag("slow")
    void aRefusedStepDoesNotKeepItFromTheNextOne() {
        piloted(4, 1, 2, 3, 4);
        cluster.options(peer ->
                ReplicaOptions.builder().version(peer.equals(n(1)) ? 1 : 2).build());
        boot(2, 3, 4);
        awaitVoters(2, 3, 4);
        runUntil(() -> cluster.status(n(2)).version().application() == 2);
        want(1, 2, 3, 4);
        boot(1);
        wipe(4);
        run(20_000);
        assertThat(voterSets).containsExactly(ids(2, 3, 4), ids(2, 3), ids(2, 3, 4));
        assertThat(replica(leader()).advice().orElseThrow()).contains("adds n1, but that fails", "only supports");
    }

    @Test
    @Tag("slow")
    void replacesTwoDisksBesideTwoWitnesses() {
        piloted(5, 1, 1, 2, 3, 4, 5);
        cluster.witnesses(n(4), n(5));
        boot(1, 2, 3, 4, 5);
        awaitVoters(1, 2, 3, 4, 5);
        propose(n(3), "first");
        run(1_000);
        wipe(1, 2);
        awaitVoters(1, 2, 3, 4, 5);
        assertThat(texts(n(2))).containsExactly("first");
    }

    @Test
    void aRemovedWitnessReturnsAsOne() {
        piloted(3, 1, 1, 2, 3);
        cluster.witnesses(n(3));
        boot(1, 2, 3);
        awaitVoters(1, 2, 3);
        want(1, 2);
        awaitVoters(1, 2);
        run(5_000);
        want(1, 2, 3);
        awaitVoters(1, 2, 3);
        assertThat(cluster.status(n(1)).membership().witnesses()).isEqualTo(ids(3));
    }

    @Test
    void replacesTheWitnessOfOneReplica() {
        piloted(3, 1, 1, 2);
        cluster.witnesses(n(2), n(3));
        boot(1, 2, 3);
        awaitVoters(1, 2);
        want(1, 2, 3);
        assertUnchanged(n(1));
        assertThat(advice(1)).contains("cannot add n3", "at most half");
        want(1, 3);
        awaitVoters(1, 3);
    }

    @Test
    void givesUpARemovalAfterWhichNoMajorityWouldBeLeft() {
        // Multi-Paxos shows a change only when it also decides it.
        protocol = Protocol.RAFT;
        formed(3, 1, 2, 3);
        cluster.await(cluster.transferLeadership(leader(), n(1)), SOON);
        want(1, 2);
        runUntil(() -> change(1).isPresent());
        wipe(2);
        awaitVoters(1, 2);
        assertThat(texts(n(2))).containsExactly("first");
    }

    @Test
    void saysThatTheNextVotersHaveLostTheirMajority() {
        formed(3, 1, 2, 3);
        cluster.await(cluster.transferLeadership(leader(), n(1)), SOON);
        want(1, 2);
        runUntil(() -> change(1).filter(Membership.Change::isDecided).isPresent());
        wipe(2);
        run(10_000);
        assertThat(advice(1)).startsWith("the majority is lost: [n2] of [n1, n2]");
    }

    @Test
    void asksForASilentVoterBeforeARecovery() {
        formed(3, 1, 2, 3);
        cluster.await(cluster.transferLeadership(leader(), n(1)), SOON);
        want(1, 2);
        runUntil(() -> change(1).filter(Membership.Change::isDecided).isPresent());
        wipe(2);
        cluster.crash(n(3));
        run(10_000);
        assertThat(advice(1))
                .startsWith("the majority is lost, unless a silent process knows later members")
                .containsSubsequence("n3 does not answer", "consenso recover");
    }

    private Optional<Membership.Change> change(int number) {
        return cluster.status(n(number)).membership().change();
    }

    @Test
    @Tag("slow")
    void addsTheOthersAfterOneReplicaHasContinuedAlone() {
        formed(5, 1, 2, 3, 4, 5);
        run(1_000);
        wipe(1, 2, 3);
        run(5_000);
        cluster.peers().forEach(cluster::crash);
        continueAlone(node(n(4)));
        boot(1, 2, 3, 4, 5);
        run(30_000);
        assertThat(cluster.status(n(4)).membership().voters()).isEqualTo(ids(1, 2, 3, 4));
        assertThat(advice(4)).startsWith("n5 has the data of another group or history");
        assertThat(advice(5)).contains("serve another group or history", "delete the data of n5");
        wipe(5);
        awaitVoters(1, 2, 3, 4, 5);
        assertThat(texts(n(5))).containsExactly("first");
    }

    private void continueAlone(SimulatedNode survivor) {
        survivor.program(_ -> {});
        survivor.restart();
        cluster.await(
                survivor.call(() -> {
                    try (Node opened = Node.start(survivor.transport(), _ -> survivor.storage(), survivor.host())) {
                        return CompletableFuture.completedFuture(
                                new SurvivingReplica(opened, GROUP, engine()).continueAlone("alice"));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }),
                SOON);
        survivor.crash();
        cluster.programReplica(survivor.peer());
    }

    @Test
    @Tag("slow")
    void replacesADiskOnlyIfFixedQuorumsFitOneVoterLess() {
        for (int election : new int[] {4, 5}) {
            piloted(5, 1, 1, 2, 3, 4, 5);
            cluster.engine(_ -> Paxos.engine(
                    PaxosOptions.builder().quorums(election, 6 - election).build()));
            boot(1, 2, 3, 4, 5);
            awaitVoters(1, 2, 3, 4, 5);
            PeerId leader = leader();
            cluster.loseDisk(others(leader).getFirst());
            run(10_000);
            if (election == 4) {
                awaitVoters(1, 2, 3, 4, 5);
            } else {
                assertThat(replica(leader).advice().orElseThrow()).contains("but that fails: the settings do not fit");
            }
        }
    }

    @Test
    void asksForAnUnwantedMemberThatTheMajorityNeeds() {
        formed(3, 1, 2, 3);
        ids(2, 3).forEach(cluster::crash);
        want(1);
        assertUnchanged(n(1));
        assertThat(advice(1)).contains("n2 does not answer (start it, so that it can be removed)");
        boot(2);
        awaitVoters(1);
    }

    @Test
    void aLongerIntervalSuitsSlowAnswers() {
        pilotOptions = pilotOptions.withInterval(Duration.ofSeconds(1));
        piloted(2, 1, 1, 2);
        simulation.network().fault(n(1), n(2), link -> link.withDelay(Duration.ofSeconds(4), Duration.ofMillis(1)));
        boot(1, 2);
        runUntil(() -> replica(n(1)).standing().founders().isPresent());
    }

    @Test
    void repairsAGroupThatSleeps() {
        formed(3, 1, 2, 3);
        simulation.run(LONG);
        cluster.loseDisk(leader());
        awaitVoters(1, 2, 3);
        simulation.run(LONG);
        PeerId gone = leader();
        cluster.crash(gone);
        int[] rest =
                IntStream.of(1, 2, 3).filter(number -> !n(number).equals(gone)).toArray();
        want(rest);
        awaitVoters(rest);
    }

    @Test
    void saysWhatToDoIfOnlyALostDiskAndAWitnessHadACommand() {
        piloted(3, 1, 1, 2, 3);
        cluster.witnesses(n(3));
        boot(1, 2, 3);
        awaitVoters(1, 2, 3);
        cluster.crash(n(2));
        run(5_000);
        propose(n(1), "only on n1");
        wipe(1);
        boot(2);
        assertUnchanged(n(2));
        assertThat(advice(2)).contains("n1 has lost its data", "disks back", "consenso recover");
    }
}
