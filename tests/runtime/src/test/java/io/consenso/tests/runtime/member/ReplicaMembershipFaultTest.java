// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static io.consenso.runtime.internal.wire.Envelope.Kind.ENGINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.MembershipChange;
import io.consenso.engine.MembershipCodec;
import io.consenso.runtime.LeaderCalls;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.spi.Entry;
import io.consenso.spi.Frame;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.Protocol;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests changes of the members while replicas fail, lag behind or return with another storage. */
class ReplicaMembershipFaultTest extends ReplicaTest {
    private static final PeerId N1 = PeerId.of("n1");
    private static final PeerId N2 = PeerId.of("n2");
    private static final PeerId N3 = PeerId.of("n3");
    private static final PeerId N4 = PeerId.of("n4");
    private static final PeerId N5 = PeerId.of("n5");

    /** Starts a group of the first replicas. The other ones wait to join it. Returns the leader. */
    private PeerId startWithOthersWaiting(int founding, int size, long seed) {
        prepare(size, seed);
        List<PeerId> founders = cluster.peers().subList(0, founding);
        cluster.voters(_ -> founders)
                .joining(cluster.peers().subList(founding, size))
                .start();
        runUntil(() -> cluster.leader().isPresent());
        return cluster.leader().orElseThrow();
    }

    private Membership change(UnaryOperator<Membership> change) {
        // A leader that has removed itself is about to hand over.
        runUntil(() -> cluster.leader()
                .filter(leader -> cluster.status(leader).membership().isVoter(leader))
                .isPresent());
        return cluster.await(cluster.changeMembership(cluster.leader().orElseThrow(), change), Duration.ofSeconds(60));
    }

    private CompletableFuture<Membership> force(PeerId leader, UnaryOperator<Membership> change) {
        return cluster.call(
                leader,
                replica -> LeaderCalls.of(replica)
                        .forceMembership(change.apply(replica.status().membership())));
    }

    /** Restarts a replica with an empty disk. It waits to join the group. */
    private void restartEmpty(PeerId peer) {
        cluster.crash(peer);
        node(peer).disk().wipe();
        cluster.joining(List.of(peer));
        restart(peer);
    }

    /** The leader is a member that the returning replica does not know. */
    @Test
    void aReplicaReturnsAfterAllOthersWereReplaced() {
        for (long seed = 1; seed <= Seeds.share(5); seed++) {
            PeerId leader = startWithOthersWaiting(3, 5, seed);
            propose(leader, "before");
            PeerId lagging = others(leader, N4, N5).getFirst();
            PeerId other = others(leader, lagging, N4, N5).getFirst();
            cluster.crash(lagging);
            change(now -> now.without(other).withVoter(N4, ""));
            change(now -> now.without(leader).withVoter(N5, ""));
            cluster.crash(leader);
            cluster.crash(other);
            restart(lagging);
            runUntil(() -> texts(lagging).equals(List.of("before"))
                    && cluster.status(lagging).membership().contains(N5));
        }
    }

    /** The snapshot says that the lost storage of n1 was the only voter. */
    @Test
    void aReplicaWithANewStorageIsNotTheOldSoleVoter() {
        options.trailingEntries(0);
        startWithOthersWaiting(2, 3, 1);
        propose(N1, "before");
        change(now -> now.without(N2));
        checkpoint(N1);
        change(now -> now.withVoter(N3, ""));
        change(now -> now.without(N1));
        restartEmpty(N1);
        runUntil(() -> cluster.leader().equals(Optional.of(N3)));
        CompletableFuture<Membership> added = cluster.changeMembership(N3, now -> now.withVoter(N1, ""));
        runUntil(() -> cluster.status(N1).snapshotIndex() > 0);
        cluster.crash(N1);
        restart(N1);
        simulation.network().isolate(N1);
        CompletableFuture<Bytes> alone = send(N1, "alone");
        run(3_000);
        assertThat(alone).isNotDone();
        simulation.network().heal();
        cluster.await(added, SOON);
        assertThat(texts(N1)).startsWith("before");
    }

    /** The new storage has received no log entry. So it knows only the founding members, and its name is among them. */
    @Test
    void aReplicaWithANewStorageIsNoFounderAfterARestart() {
        PeerId leader = startWithOthersWaiting(3, 3, 1);
        PeerId lost = others(leader).getFirst();
        propose(leader, "before");
        change(now -> now.without(lost));
        restartEmpty(lost);
        simulation
                .network()
                .filter((_, to, _, frame) -> to.equals(lost) && ENGINE.isOf(frame) ? Verdict.DROP : Verdict.DELIVER);
        CompletableFuture<Membership> added = cluster.changeMembership(leader, now -> now.withVoter(lost, ""));
        run(3_000);
        cluster.crash(lost);
        restart(lost);
        run(3_000);
        assertThat(added).isNotDone();
        assertThat(cluster.status(lost).membership().index()).isZero();
        assertThat(cluster.status(lost).role()).isEqualTo(Role.LEARNER);
    }

    /** The guide says how to give up a change whose new member does not catch up. */
    @Test
    void aChangeInProgressIsReplacedByTheOldMembers() {
        PeerId leader = startWithOthersWaiting(3, 4, 1);
        simulation
                .network()
                .filter((_, to, _, frame) -> to.equals(N4) && ENGINE.isOf(frame) ? Verdict.DROP : Verdict.DELIVER);
        CompletableFuture<Membership> first = cluster.changeMembership(leader, now -> now.withVoter(N4, ""));
        runUntil(() -> cluster.status(leader).membership().change().isPresent());
        run(2_000);
        Membership members = change(now -> now);
        assertThat(members.voters()).containsExactly(N1, N2, N3);
        assertThat(failureOf(first)).isInstanceOf(ConsensusException.OutcomeUnknown.class);
    }

    /**
     * Two proposers changed the founding members in different slots, and both entries were chosen. Only the first one
     * counts. A snapshot must not contain the second one.
     */
    @Test
    void aSnapshotDoesNotContainAnIgnoredChange() {
        assumeThat(protocol).isEqualTo(Protocol.PAXOS);
        startWithOthersWaiting(1, 1, 1);
        propose(N1, "before");
        Membership founders = cluster.status(N1).membership();
        long last = log(N1).lastIndex();
        Membership first = MembershipChange.begin(founders, founders.withLearner(N2, ""), last + 1);
        Membership second = MembershipChange.begin(founders, founders.withLearner(N3, ""), last + 2);
        long ballot = log(N1).epochAt(last).orElseThrow();
        List<Entry> entries = Stream.of(first, second)
                .map(members -> new Entry(
                        members.index(), ballot, Entry.Kind.MEMBERSHIP, MembershipCodec.encode(founders, members)))
                .toList();
        Log.Batch batch = new Log.Batch(Optional.empty(), OptionalLong.empty(), entries, Optional.empty());
        node(N1).run(() -> write(N1, batch));
        cluster.crash(N1);
        restart(N1);
        propose(N1, "after");
        assertThat(cluster.status(N1).membership()).isEqualTo(first);
        assertThat(checkpoint(N1).membership()).isEqualTo(first);
    }

    /** Adds a replica that has returned with a new storage. Then another one leaves the group and stops. */
    private void replace(PeerId removed, PeerId renewed) {
        change(now -> now.withVoter(renewed, ""));
        change(now -> now.without(removed));
        cluster.crash(removed);
    }

    /** The log of one replica still names the lost storage of another one. The two must be able to go on alone. */
    @Test
    void aReplicaReturnsAfterAnotherOneGotANewStorage() {
        for (long seed = 1; seed <= Seeds.share(5); seed++) {
            PeerId leader = startWithOthersWaiting(4, 4, seed);
            PeerId lagging = others(leader).get(0);
            PeerId renewed = others(leader).get(1);
            PeerId removed = others(leader).get(2);
            propose(leader, "before");
            if (seed % 2 == 0) {
                // From now on, the log contains the storages of the founding members.
                change(now -> now.withVoter(leader, leader.value()));
            }
            run(500);
            cluster.crash(lagging);
            change(now -> now.without(renewed));
            restartEmpty(renewed);
            run(1_000);
            replace(removed, renewed);
            propose(leader, "next");
            runUntil(() -> texts(renewed).size() == 2);
            cluster.crash(leader);
            restart(lagging);
            runUntil(() -> texts(lagging).equals(List.of("before", "next")));
            propose(lagging, "after");
            assertThat(cluster.halted()).isEmpty();
        }
    }

    /** After a restart, the new storage does not know yet which entries are committed. The other one knows the lost one. */
    @Test
    void aNewStorageIsAcceptedAfterARestart() {
        for (long seed = 1; seed <= Seeds.share(5); seed++) {
            PeerId leader = startWithOthersWaiting(4, 4, seed);
            PeerId lagging = others(leader).get(0);
            PeerId renewed = others(leader).get(1);
            PeerId removed = others(leader).get(2);
            propose(leader, "before");
            run(500);
            cluster.crash(lagging);
            change(now -> now.without(renewed));
            restartEmpty(renewed);
            replace(removed, renewed);
            propose(leader, "next");
            runUntil(() -> texts(renewed).size() == 2);
            run(500);
            cluster.crash(leader);
            cluster.crash(renewed);
            restart(renewed);
            restart(lagging);
            runUntil(() -> texts(lagging).equals(List.of("before", "next")));
            assertThat(cluster.halted()).isEmpty();
        }
    }

    /** One replica knows only that another one was removed, but not that it has returned with a new storage. */
    @Test
    void aReplicaAnswersARemovedOneThatHasReturned() {
        for (long seed = 1; seed <= Seeds.share(5); seed++) {
            PeerId leader = startWithOthersWaiting(4, 4, seed);
            PeerId lagging = others(leader).get(0);
            PeerId renewed = others(leader).get(1);
            PeerId removed = others(leader).get(2);
            propose(leader, "before");
            change(now -> now.without(renewed));
            runUntil(() -> !cluster.status(lagging).membership().contains(renewed));
            simulation.network().isolate(lagging);
            restartEmpty(renewed);
            replace(removed, renewed);
            propose(leader, "next");
            runUntil(() -> texts(renewed).size() == 2);
            cluster.crash(leader);
            simulation.network().heal();
            runUntil(() -> texts(lagging).equals(List.of("before", "next")));
            assertThat(cluster.halted()).isEmpty();
        }
    }

    /** The new leader finds the change in a log entry of the old one. */
    @Test
    void aChangeThatTheNextLeaderCompletesIsNotReportedAsRefused() {
        for (long seed = 1; seed <= Seeds.share(5); seed++) {
            PeerId leader = startWithOthersWaiting(3, 3, seed);
            propose(leader, "before");
            run(500);
            PeerId removed = others(leader).getFirst();
            simulation.network().cutWhere((_, to) -> to.equals(leader));
            CompletableFuture<Membership> changed = force(leader, now -> now.without(removed));
            run(5);
            simulation.network().isolate(leader);
            runUntil(() -> cluster.leader().filter(next -> !next.equals(leader)).isPresent());
            run(3_000);
            simulation.network().heal();
            runUntil(changed::isDone);
            runUntil(() -> cluster.status(leader).membership().index() > 0);
            if (changed.isCompletedExceptionally()) {
                assertThat(failureOf(changed)).isInstanceOf(ConsensusException.OutcomeUnknown.class);
            }
        }
    }

    /** Two of five voters are down. Without a third one, the other two would be no majority of the rest. */
    @Test
    void aChangeThatLeavesNoRunningMajorityIsRefusedUnlessItIsForced() {
        PeerId leader = startWithOthersWaiting(5, 5, 1);
        propose(leader, "before");
        List<PeerId> down = others(leader).subList(0, 2);
        PeerId removed = others(leader).get(2);
        // An answer that is still on its way would count as a sign of life.
        run(150);
        down.forEach(cluster::crash);
        assertThat(failureOf(cluster.changeMembership(leader, now -> now.without(removed))))
                .isInstanceOf(ConsensusException.ChangeRefused.class)
                .hasMessageContaining("no answer from " + down);
        assertThat(cluster.status(leader).membership().index()).isZero();
        CompletableFuture<Membership> forced = force(leader, now -> now.without(removed));
        runUntil(() -> cluster.status(leader).membership().change().isPresent());
        propose(leader, "the old voters decide");
        assertThat(forced).isNotDone();
        restart(down.getFirst());
        assertThat(cluster.await(forced, SOON).voters()).hasSize(4).doesNotContain(removed);
    }

    @Test
    void aChangeWaitsForAVoterThatRestarts() {
        PeerId leader = startWithOthersWaiting(3, 3, 1);
        propose(leader, "before");
        PeerId restarted = others(leader).get(0);
        PeerId removed = others(leader).get(1);
        // An answer that is still on its way would count as a sign of life.
        run(150);
        cluster.crash(restarted);
        CompletableFuture<Membership> changed = cluster.changeMembership(leader, now -> now.without(removed));
        run(3_000);
        assertThat(cluster.status(leader).membership().index()).isZero();
        restart(restarted);
        assertThat(cluster.await(changed, SOON).voters()).containsExactlyInAnyOrder(leader, restarted);
    }

    @Test
    void anInvalidAddressIsRefusedAndStopsNoReplica() {
        PeerId leader = startWithOthersWaiting(3, 4, 1);
        propose(leader, "before");
        for (PeerId moved : cluster.peers()) {
            Throwable failure = failureOf(cluster.changeMembership(leader, now -> now.withVoter(moved, "no address")));
            assertThat(failure)
                    .isInstanceOf(ConsensusException.ChangeRefused.class)
                    .hasMessageContaining("no address");
        }
        assertThat(cluster.halted()).isEmpty();
        propose(leader, "after");
    }

    /** The last messages of the lost storage arrive when the leader already asks for the new one. */
    @Test
    void aLateMessageOfTheLostStorageDoesNotPreventTheChange() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            PeerId leader = startWithOthersWaiting(4, 4, seed);
            PeerId renewed = others(leader).get(1);
            propose(leader, "before");
            change(now -> now.without(renewed));
            restartEmpty(renewed);
            change(now -> now.withVoter(renewed, ""));
            runUntil(() -> texts(renewed).equals(List.of("before")));
        }
    }

    @Test
    void aLateAnswerOfALostStorageIsNotAdded() {
        PeerId leader = startWithOthersWaiting(3, 4, 1);
        List<Frame> late = new ArrayList<>();
        simulation.network().filter((from, _, _, frame) -> {
            if (from.equals(N4) && Envelope.Kind.HELLO_CONFIRMED.isOf(frame)) {
                late.add(Frame.of(frame));
            }
            return from.equals(N4) ? Verdict.DROP : Verdict.DELIVER;
        });
        failureOf(cluster.changeMembership(leader, now -> now.withVoter(N4, "")));
        restartEmpty(N4);
        simulation.network().cutOneWay(leader, N4);
        CompletableFuture<Membership> added = cluster.changeMembership(leader, now -> now.withVoter(N4, ""));
        run(10);

        assertThat(late).isNotEmpty();
        replay(N4, leader, List.copyOf(late));
        simulation.network().heal();

        assertThat(cluster.await(added, SOON).member(N4).storageId())
                .isEqualTo(replica(N4).standing().storageId());
    }

    private void write(PeerId peer, Log.Batch batch) {
        try {
            node(peer).storage().write(List.of(new Storage.GroupBatch(GROUP, batch)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
