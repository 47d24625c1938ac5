// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Standing.Phase;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.raft.Raft;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.SimulatedDisk;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import io.consenso.tests.runtime.fixture.Warnings;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that only the storage that the founding record or the log names counts under a name. */
class CountedStorageTest extends ReplicaTest {
    private static final PeerId N1 = PeerId.of("n1");
    private static final PeerId N2 = PeerId.of("n2");
    private static final PeerId N3 = PeerId.of("n3");
    private static final PeerId N4 = PeerId.of("n4");
    private static final PeerId N5 = PeerId.of("n5");
    private static final String ACKNOWLEDGED = "acknowledged";

    @Test
    void aLateFounderDoesNotCountTheDiskThatALeaderHasInvited() {
        formWithoutTheThird();
        lead(N2);
        propose(N2, ACKNOWLEDGED);
        withhold(N3::equals);
        node(N3).start();
        runUntil(() -> phase(N3) == Phase.OUTSIDE);
        cluster.loseDisk(N1);
        run(1);
        var _ = cluster.replaceStorage(N2, N1);
        runUntil(() -> phase(N1) == Phase.OUTSIDE);

        cluster.crash(N2);
        simulation.network().unfilter();

        assertNoLeader();
    }

    @Test
    void aFounderThatWasInstalledAgainDoesNotCountTheDiskThatALeaderHasInvited() {
        prepare(3, 1);
        simulation.network().cut(N2, N3);
        cluster.start();
        run(2_000);
        cluster.loseDisk(N3);
        simulation.network().heal();
        lead(N2);
        propose(N2, ACKNOWLEDGED);
        cluster.loseDisk(N1);
        run(1);
        var _ = cluster.replaceStorage(N2, N1);
        runUntil(() -> phase(N1) == Phase.OUTSIDE);

        cluster.crash(N2);

        assertNoLeader();
    }

    /** Only n4 gets the joint entry, and n1 and n2 go on with the old voters. */
    @Test
    void aNewVoterOfRaftDoesNotCountTheSecondDiskOfAFounderThatLeaves() {
        replaceTheFirstByOneThatNeverMeetsIt(Raft.engine(), N3);
        runUntil(() -> members(N3).change().filter(Membership.Change::isDecided).isPresent());
        simulation.network().partition(List.of(N3, N4));
        runUntil(() -> cluster.leader().filter(peer -> !peer.equals(N3)).isPresent());
        lead(N2);
        propose(N2, ACKNOWLEDGED);
        cluster.loseDisk(N1);
        run(200);
        var _ = cluster.replaceStorage(N2, N1);
        run(300);

        assertOnlyTheSecondLetsTheGroupContinue();
    }

    /** The command follows the decision, in a slot of the old voters. Only n1 and n2 get it. */
    @Test
    @Tag("slow")
    void aNewVoterOfPaxosDoesNotCountTheSecondDiskOfAFounderThatLeaves() {
        replaceTheFirstByOneThatNeverMeetsIt(Paxos.engine(), N2);
        runUntil(() -> members(N2).contains(N4));
        long begun = node(N2).disk().lastIndex();
        runUntil(() -> node(N2).disk().lastIndex() > begun);
        withhold(peer -> !peer.equals(N1));
        propose(N2, ACKNOWLEDGED);
        run(300);
        cluster.joinWithEmptyDisk(N1);

        assertOnlyTheSecondLetsTheGroupContinue();
    }

    private void replaceTheFirstByOneThatNeverMeetsIt(EngineFactory<?> engine, PeerId leader) {
        prepare(4, 1, engine);
        cluster.voters(_ -> List.of(N1, N2, N3)).joining(List.of(N4)).start();
        lead(leader);
        propose(N2, "first");
        simulation.network().cut(N1, N4);
        var _ = cluster.changeMembership(leader, now -> now.without(N1).withVoter(N4, ""));
    }

    private void assertOnlyTheSecondLetsTheGroupContinue() {
        cluster.crash(N2);
        simulation.network().heal();
        simulation.network().unfilter();
        assertThat(failureOf(ask(N4))).isInstanceOf(ConsensusException.class);
        run(20_000);
        assertThat(failureOf(ask(N4))).isInstanceOf(ConsensusException.class);

        restart(N2);
        run(10_000);
        assertThat(cluster.await(ask(N3), SOON).toLong()).isEqualTo(2);
    }

    /** No storage is named during a change, so the change would wait for ever. */
    @Test
    void aChangeThatNeedsALateFounderBeginsAfterTheLogNamesIt() {
        formWithoutTheThird();
        lead(N1);
        var changed = cluster.changeMembership(N1, now -> now.without(N2));
        run(10);
        node(N3).start();

        assertThat(cluster.await(changed, SOON).voters()).containsExactly(N1, N3);
        propose(N3, "after");
    }

    @Test
    void aForcedChangeWaitsForTheVoteOfALateFounderToo() {
        formWithoutTheThird();
        lead(N1);
        var changed = replica(N1).admin().forceMembership(members(N1).without(N2));
        run(10);
        node(N3).start();

        assertThat(cluster.await(changed, SOON).voters()).containsExactly(N1, N3);
        propose(N3, "after");
    }

    /** The late founder gets its vote only afterwards. */
    @Test
    void aChangeCanBeEndedAlthoughTheElectionQuorumNeedsALateFounder() {
        prepare(4, 1, Paxos.engine(PaxosOptions.builder().quorums(3, 2).build()));
        cluster.formWithout(N4);
        others(N4).forEach(peer -> node(peer).start());
        lead(N1);
        cluster.formWithout();
        cluster.loseDisk(N3);
        run(2_000);
        var _ = replica(N1).admin().forceMembership(members(N1).without(N4));
        runUntil(() -> members(N1).change().isPresent());
        node(N4).start();
        run(2_000);

        cluster.await(cluster.changeMembership(N1, Membership::withoutChange), SOON);

        runUntil(() -> replica(N4).health().isReady());
    }

    @Test
    void aLateFounderHasNoVoteUntilTheLogNamesIt() {
        for (int start = 0; start < 3; start++) {
            formWithoutTheThird();
            lead(N1);
            propose(N1, ACKNOWLEDGED);
            if (start == 1) {
                cluster.joining(List.of(N3));
            } else if (start == 2) {
                useAutopilot(() -> 3);
            }
            cluster.crash(N2);
            run(5_000);
            node(N3).start();
            assertNoLeader();

            restart(N2);
            runUntil(() -> replica(N3).health().isReady());
            assertThat(members(N3).member(N3).storageId()).isEqualTo(storageOf(N3));
            cluster.crash(N1);
            assertThat(propose(N3, "with its vote")).isEqualTo(2);
        }
    }

    @Test
    void aLateFounderThatHasOnlyEnteredTheGroupElectsNoLeader() {
        formWithoutTheThird();
        lead(N1);
        simulation.network().cutOneWay(N1, N2);
        simulation
                .network()
                .filter((from, _, _, frame) ->
                        from.equals(N1) && Envelope.Kind.ENGINE.isOf(frame) ? Verdict.DROP : Verdict.DELIVER);
        node(N3).start();
        runUntil(() -> phase(N3) == Phase.OUTSIDE);

        cluster.crash(N1);

        assertNoLeader();
    }

    /** The other founder votes for the entry that names the late one, and hears no more. */
    @Test
    void aLateFounderOfPaxosAcceptsNoCommandBeforeItKnowsThatItCounts() {
        prepare(3, 1, Paxos.engine());
        cluster.formWithout(N3);
        others(N3).forEach(peer -> node(peer).start());
        lead(N1);
        propose(N1, ACKNOWLEDGED);
        run(3_000);
        withhold(N3::equals);
        long before = node(N2).disk().lastIndex();
        node(N3).start();

        runUntil(() -> node(N2).disk().lastIndex() > before);
        simulation.network().cutOneWay(N1, N2);
        runUntil(() -> members(N1).index() > 0);

        assertThat(failureOf(send(N1, "only on the leader"))).isInstanceOf(ConsensusException.OutcomeUnknown.class);
    }

    /** Otherwise the only other copy of a command would be on a replica that can neither vote nor be recovered. */
    @Test
    void aLateFounderOfRaftCommitsNoCommandBeforeItHasStoredThatItCounts() {
        prepare(3, 1, Raft.engine());
        cluster.formWithout(N3);
        others(N3).forEach(peer -> node(peer).start());
        lead(N1);
        propose(N1, "first");
        run(1_000);
        simulation.network().cutOneWay(N1, N2);
        CompletableFuture<Bytes> command = send(N1, "x".repeat(1 << 20));
        run(10);
        long last = node(N1).disk().lastIndex();
        simulation
                .network()
                .filter((_, _, _, frame) ->
                        Envelope.Kind.ENGINE.isOf(frame) && contains(frame, "n3") ? Verdict.DROP : Verdict.DELIVER);
        node(N3).start();
        runUntil(() -> node(N3).disk().lastIndex() >= last);
        run(50);

        assertThat(members(N1).index()).isGreaterThan(last);
        assertThat(members(N3).index()).isZero();
        assertThat(command).isNotDone();
    }

    /** The leader fails after it has invited the new storage, which then answers the requests of the third voter. */
    @Test
    void aStorageThatWaitsToBeAddedElectsNoLeader() {
        start(3);
        lead(N1);
        withhold(N2::equals);
        propose(N1, ACKNOWLEDGED);
        cluster.loseDisk(N3);
        run(1);
        var _ = cluster.replaceStorage(N1, N3);
        runUntil(() -> phase(N3) == Phase.OUTSIDE);

        cluster.crash(N1);

        assertNoLeader();
    }

    @Test
    void aFounderThatMissedTheLateOneDoesNotCountItsSecondDisk() {
        formWithoutTheThird();
        lead(N1);
        simulation.network().isolate(N2);
        node(N3).start();
        run(10_000);

        cluster.crash(N1);
        cluster.loseDisk(N3);
        simulation.network().heal();

        assertNoLeader();
    }

    @Test
    void aSecondDiskOfALateFounderIsNotNamedInPlaceOfTheFirst() {
        formWithoutTheThird();
        node(N3).start();
        runUntil(() -> members(N1).index() > 0 && members(N2).index() > 0);
        long first = storageOf(N3);

        cluster.loseDisk(N3);
        run(20_000);

        assertThat(members(N1).member(N3).storageId()).isEqualTo(first);
        assertThat(replica(N3).health().problem().orElseThrow()).contains("replaceStorage(n3)");
        cluster.await(cluster.replaceStorage(cluster.awaitLeader(SOON), N3), SOON);
        propose(N3, "a");
        assertAllAgree();
    }

    /** A member that has missed all changes must follow a leader whose storage it does not count. */
    @Test
    @Tag("long")
    void aDiskThatWasReplacedCanBeAddedAgain() {
        int[] size = {5};
        prepare(5, 1);
        useAutopilot(() -> size[0]);
        cluster.start();
        runUntil(() -> cluster.leader().isPresent());
        run(10_000);
        cluster.crash(N1);
        node(N5).kill();
        SimulatedDisk.Image firstVolume = node(N5).disk().image();
        cluster.loseDisk(N5);
        run(30_000);
        lead(N5);
        restart(N1);
        runUntil(() -> replica(N1).health().isReady());

        size[0] = 3;
        run(30_000);
        node(N5).kill();
        node(N5).disk().rollBack(firstVolume);
        restart(N5);
        size[0] = 5;
        run(40_000);
        List.of(N2, N3, N4).forEach(cluster::crash);
        run(10_000);
        restart(N4);

        assertThat(propose(N4, "a")).isEqualTo(1);
        assertThat(cluster.halted()).isEmpty();
    }

    @Test
    void aMemberThatStillHasFormWithoutWarnsAtEachStart() {
        try (Warnings warnings = new Warnings()) {
            prepare(3, 1);
            cluster.formWithout(N3);
            others(N3).forEach(peer -> node(peer).start());
            cluster.awaitLeader(SOON);
            assertThat(warnings.take())
                    .filteredOn(line -> line.contains("remove formWithout [n3]"))
                    .hasSize(2);

            cluster.crash(N1);
            restart(N1);
            assertThat(warnings.take()).singleElement().asString().contains("n1", "a second, empty group");

            cluster.formWithout();
            cluster.crash(N1);
            restart(N1);
            assertThat(warnings.take()).isEmpty();
        }
    }

    private void formWithoutTheThird() {
        prepare(3, 1);
        cluster.formWithout(N3);
        others(N3).forEach(peer -> node(peer).start());
        cluster.awaitLeader(SOON);
        cluster.formWithout();
    }

    private void useAutopilot(IntSupplier size) {
        cluster.autopilot(
                _ -> () -> cluster.peers().subList(0, size.getAsInt()).stream()
                        .collect(Collectors.toMap(Function.identity(), PeerId::value)),
                _ -> AutopilotOptions.defaults());
    }

    private void lead(PeerId peer) {
        runUntil(() -> cluster.leader().isPresent());
        run(1_000);
        cluster.await(cluster.transferLeadership(cluster.leader().orElseThrow(), peer), SOON);
        run(100);
    }

    /** Drops the frames that would bring the command to these replicas. */
    private void withhold(Predicate<PeerId> lacks) {
        simulation
                .network()
                .filter((_, to, _, frame) ->
                        lacks.test(to) && contains(frame, ACKNOWLEDGED) ? Verdict.DROP : Verdict.DELIVER);
    }

    private static boolean contains(Bytes frame, String text) {
        return new String(frame.toArray(), ISO_8859_1).contains(text);
    }

    private void assertNoLeader() {
        run(1);
        assertThat(simulation.runUntil(() -> cluster.leader().isPresent(), SOON))
                .as(cluster::describe)
                .isFalse();
        assertThat(cluster.halted()).isEmpty();
    }

    private Phase phase(PeerId peer) {
        return cluster.replica(peer).map(replica -> replica.standing().phase()).orElse(Phase.EMPTY);
    }

    private long storageOf(PeerId peer) {
        return replica(peer).standing().storageId();
    }

    private Membership members(PeerId peer) {
        return cluster.status(peer).membership();
    }
}
