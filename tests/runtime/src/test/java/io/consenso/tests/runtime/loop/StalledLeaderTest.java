// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.raft.Raft;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.MemoryBudget.Account;
import io.consenso.spi.MemoryBudget.Use;
import io.consenso.testkit.simulation.DiskOptions;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.trace.FrameLabels;
import io.consenso.testkit.trace.TracedEngine;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests leaders whose heartbeats are answered but that cannot commit. The election timeout is one second. */
class StalledLeaderTest extends ReplicaTest {
    private static final Set<String> ENTRIES = Set.of("Append", "Accept");
    private static final Set<String> ACKNOWLEDGEMENTS = Set.of("AppendAccepted", "Accepted");
    private static final Duration FOR_EVER = Duration.ofHours(1);

    @Test
    void stepsDownIfItsEntriesAreLost() {
        for (long seed = 1; seed <= Seeds.share(3); seed++) {
            PeerId leader = started(3, seed);
            lose(ENTRIES, (from, _) -> from.equals(leader));
            assertReplaced(leader, others(leader).getFirst());
        }
    }

    @Test
    void stepsDownIfTheAcknowledgementsAreLost() {
        PeerId leader = started(3, 1);
        lose(ACKNOWLEDGEMENTS, (_, to) -> to.equals(leader));
        assertReplaced(leader, others(leader).getFirst());
    }

    @Test
    void stepsDownIfItsMajorityNeedsADiskThatHangs() {
        PeerId leader = started(5, 1);
        List<PeerId> others = others(leader);
        others.subList(2, 4).forEach(peer -> simulation.network().cut(leader, peer));
        node(others.get(0)).disk().stall(FOR_EVER);
        assertReplaced(leader, others.get(1));
    }

    @Test
    void stepsDownIfItsMajorityNeedsADiskThatIsFull() {
        PeerId leader = started(5, 1);
        List<PeerId> others = others(leader);
        others.subList(2, 4).forEach(peer -> simulation.network().cut(leader, peer));
        others.subList(2, 4).forEach(peer -> simulation.network().reset(leader, peer));
        node(others.get(0)).disk().lowOnSpace(true);
        propose(leader, "a");
        run(1_000);
        assertThat(failureOf(send(leader, "a"))).hasMessageContaining("nearly full");
        assertReplaced(leader, others.get(1));
    }

    /** Its stop notices are lost, so the others wait for their election timeouts. */
    @Test
    void doesNotWinAgainWithItsLongerLog() {
        for (long seed = 1; seed <= Seeds.share(8); seed++) {
            PeerId leader = started(3, seed);
            lose(Set.of("Append", "Accept", "Wake"), (from, _) -> from.equals(leader));
            assertReplaced(leader, others(leader).getFirst());
        }
    }

    @Test
    void stepsDownIfItsMajorityNeedsItsOwnDiskThatHangs() {
        PeerId leader = started(3, 1);
        simulation.network().cut(leader, others(leader).get(1));
        node(leader).disk().stall(FOR_EVER);
        assertReplaced(leader, others(leader).get(0));
    }

    /** In Raft, the others use the members without the leader before they are committed. */
    @Test
    void stepsDownIfItCannotCommitItsOwnRemoval() {
        prepare(3, 1, Raft.engine());
        PeerId leader = served(cluster.start().awaitLeader(SOON));
        List<PeerId> others = others(leader);
        delayMessages(5, 0);
        var _ = cluster.changeMembership(leader, now -> now.without(leader));
        runUntil(() -> !cluster.status(leader).membership().contains(leader));
        lose(TracedEngine.labels(Raft.engine()), ACKNOWLEDGEMENTS, (_, to) -> to.equals(leader));
        run(1_000);
        assertThat(cluster.status(leader).role()).isEqualTo(Role.LEADER);
        assertThat(others).noneMatch(peer -> cluster.status(peer).membership().contains(leader));

        assertReplaced(leader, others.getFirst());
    }

    @Test
    void stepsDownIfItReachesOnlyAWitness() {
        PeerId leader = startedWithWitness();
        PeerId other = others(leader).getFirst();
        simulation.network().cut(leader, other);
        lose(ENTRIES, (from, _) -> from.equals(leader));
        assertReplaced(leader, other);
    }

    @Test
    void staysIfOnlyTheWitnessHasACommittedCommand() {
        PeerId leader = startedWithWitness();
        simulation.network().cut(leader, others(leader).getFirst());
        propose(leader, "b");
        lose(ENTRIES, (from, _) -> from.equals(leader));
        assertStays(leader);
    }

    @Test
    @Tag("slow")
    void stepsDownOnlyIfTheOthersAreAnElectionQuorumAndAWriteQuorum() {
        for (int[] sizes : new int[][] {{4, 2}, {2, 4}}) {
            var quorums = PaxosOptions.builder().quorums(sizes[0], sizes[1]).build();
            prepare(5, 1, Paxos.engine(quorums));
            PeerId leader = served(cluster.start().awaitLeader(SOON));
            PeerId down = others(leader).get(3);
            cluster.crash(down);
            FrameLabels labels = TracedEngine.labels(Paxos.engine(quorums));
            lose(labels, ENTRIES, (from, _) -> from.equals(leader));
            assertStays(leader);
            cluster.restart(down);
            assertReplaced(leader, others(leader).getFirst());
        }
    }

    @Test
    void staysIfTheOnlyOtherVoterCannotStore() {
        PeerId leader = started(3, 1);
        cluster.crash(others(leader).get(0));
        node(others(leader).get(1)).disk().stall(FOR_EVER);
        assertStays(leader);
    }

    @Test
    void staysIfTheOthersDoNotReachEachOther() {
        PeerId leader = started(3, 1);
        simulation.network().star(leader);
        lose(ENTRIES, (from, _) -> from.equals(leader));
        assertStays(leader);
    }

    /** The disk has nothing to write, so only a write for the purpose shows that it hangs. */
    @Test
    void staysIfTheOthersNeedAnIdleDiskThatHangs() {
        PeerId leader = started(3, 1);
        lose(ENTRIES, (from, _) -> from.equals(leader));
        node(others(leader).getFirst()).disk().stall(FOR_EVER);
        assertStays(leader);
    }

    @Test
    void staysIfAllDisksAreSlow() {
        PeerId leader = started(3, 1);
        DiskOptions slow = DiskOptions.ssd().withSync(Duration.ofSeconds(7), Duration.ofMillis(300));
        cluster.peers().forEach(peer -> node(peer).disk().options(slow));
        assertStays(leader);
        assertThat(texts(leader)).contains("c");
    }

    @Test
    void staysWhileTheDisksWriteALargeEntry() {
        PeerId leader = started(3, 1);
        DiskOptions slow = DiskOptions.ssd().withBytesPerSecond(100_000);
        cluster.peers().forEach(peer -> node(peer).disk().options(slow));
        var _ = send(leader, "x".repeat(900_000));
        assertStays(leader);
        assertThat(texts(leader)).contains("c");
    }

    @Test
    void staysWhileItsMajorityFetchesASnapshot() {
        options.trailingEntries(0).snapshotChunkBytes(4_096);
        PeerId leader = started(5, 1);
        List<PeerId> others = others(leader);
        List<PeerId> behind = others.subList(0, 2);
        behind.forEach(cluster::crash);
        proposeMany(leader, 100, "x".repeat(10_000));
        checkpoint(leader);
        run(1_000);
        LinkOptions narrow = LinkOptions.reliable().withBandwidth(100_000, 64 << 10);
        for (PeerId peer : behind) {
            others(peer).forEach(from -> simulation.network().options(from, peer, narrow));
            cluster.restart(peer);
        }
        run(500);
        cluster.crash(others.get(2));
        simulation.network().cut(leader, others.get(3));
        long epoch = cluster.status(leader).epoch();
        var _ = send(leader, "b");
        run(7_000);
        assertThat(texts(behind.getFirst())).hasSizeLessThan(100);
        runUntil(() -> texts(behind.getFirst()).contains("b"));
        assertThat(cluster.status(leader).epoch()).isEqualTo(epoch);
    }

    @Test
    void staysWhileTheOthersHaveNoMemoryForEntries() {
        assertStaysWhileUsedUp(Use.UNSYNCED);
    }

    @Test
    void staysWhileTheOthersHaveNoMemoryForLongFrames() {
        assertStaysWhileUsedUp(Use.INBOX);
    }

    private void assertStaysWhileUsedUp(Use share) {
        PeerId leader = started(3, 1);
        List<Account> otherGroups = new ArrayList<>();
        for (PeerId peer : others(leader)) {
            MemoryBudget budget = replica(peer).node().budget();
            Account account = budget.open(share);
            account.acquire(budget.bytesMax(share));
            otherGroups.add(account);
        }
        var _ = send(leader, "x".repeat(100_000));
        assertStays(leader);
        assertThat(texts(leader)).containsExactly("a");
        otherGroups.forEach(Account::close);
        propose(leader, "d");
        assertThat(cluster.leader()).contains(leader);
    }

    @Test
    void staysIfItIsTheOnlyVoter() {
        PeerId leader = started(1, 1);
        node(leader).disk().stall(FOR_EVER);
        assertStays(leader);
    }

    @Test
    void staysIfItIsOneOfTwoVoters() {
        PeerId leader = started(2, 1);
        lose(ENTRIES, (from, _) -> from.equals(leader));
        assertStays(leader);
    }

    /** As a follower it works, so nothing shows whether it could commit again. */
    @Test
    void aPreferredLeaderThatHasSteppedDownWaitsForItsNextTurn() {
        PeerId preferred = PeerId.of("n1");
        options.preferredLeaders(List.of(preferred));
        start(3, 1);
        runUntil(() -> cluster.leader().equals(Optional.of(preferred)));
        served(preferred);
        lose(ENTRIES, (from, _) -> from.equals(preferred));
        PeerId client = others(preferred).getFirst();
        assertReplaced(preferred, client);
        long epoch = cluster.status(client).epoch();
        run(260_000);
        assertThat(cluster.status(client).epoch()).isEqualTo(epoch);

        simulation.network().unfilter();
        run(40_000);
        assertThat(cluster.leader()).contains(preferred);
    }

    @Test
    void staysWhileTheGroupIsIdle() {
        PeerId leader = started(3, 1);
        long epoch = cluster.status(leader).epoch();
        lose(ENTRIES, (from, _) -> from.equals(leader));
        run(120_000);
        assertThat(cluster.leader()).contains(leader);
        assertThat(cluster.status(leader).epoch()).isEqualTo(epoch);
    }

    /** The voters cannot know that the entries of every leader are lost. */
    @Test
    @Tag("long")
    void electionsBecomeRareIfNoLeaderCanCommit() {
        PeerId leader = started(3, 1);
        lose(ENTRIES, (_, _) -> true);
        var _ = send(leader, "b");
        run(400_000);
        int changes = 0;
        for (int second = 0; second < 200; second++) {
            PeerId now = cluster.awaitLeader(SOON);
            changes += now.equals(leader) ? 0 : 1;
            leader = now;
            run(1_000);
        }
        assertThat(changes).isBetween(1, 5);
    }

    private PeerId started(int size, long seed) {
        return served(start(size, seed));
    }

    private PeerId startedWithWitness() {
        prepare(3, 1);
        return served(cluster.witnesses(cluster.peer(3)).start().awaitLeader(SOON));
    }

    private PeerId served(PeerId leader) {
        propose(leader, "a");
        run(1_000);
        return leader;
    }

    private void lose(Set<String> messages, BiPredicate<PeerId, PeerId> links) {
        lose(TracedEngine.labels(engine()), messages, links);
    }

    private void lose(FrameLabels labels, Set<String> messages, BiPredicate<PeerId, PeerId> links) {
        simulation
                .network()
                .filter((from, to, group, frame) -> links.test(from, to)
                                && messages.contains(labels.label(group, frame).split(" ", 2)[0])
                        ? Verdict.DROP
                        : Verdict.DELIVER);
    }

    /** Checks that another leader commits within seven seconds, and stays. */
    private void assertReplaced(PeerId leader, PeerId client) {
        var _ = send(leader, "b");
        run(7_000);
        assertThat(cluster.status(leader).role()).as(cluster::describe).isNotEqualTo(Role.LEADER);
        long epoch = cluster.status(client).epoch();
        for (int i = 0; i < 20; i++) {
            cluster.await(send(client, "c"), Duration.ofSeconds(1));
            run(1_000);
        }
        assertThat(cluster.status(client).epoch()).isEqualTo(epoch);
    }

    /** Checks that the leader keeps its epoch and answers queries while commands wait. */
    private void assertStays(PeerId leader) {
        long epoch = cluster.status(leader).epoch();
        for (int i = 0; i < 30; i++) {
            var _ = send(leader, "c");
            cluster.await(ask(leader), Duration.ofSeconds(1));
            run(1_000);
        }
        assertThat(cluster.status(leader).role()).isEqualTo(Role.LEADER);
        assertThat(cluster.status(leader).epoch()).isEqualTo(epoch);
    }
}
