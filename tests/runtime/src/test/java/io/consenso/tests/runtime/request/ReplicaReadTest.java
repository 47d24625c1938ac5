// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.raft.Raft;
import io.consenso.raft.RaftOptions;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.Protocol;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests queries: on every replica and at any time, they never return stale data unless the caller allows it. */
class ReplicaReadTest extends ReplicaTest {
    private final List<String> stale = new ArrayList<>();
    private long acknowledged;
    private int answered;

    @Test
    void theAppliedIndexIncludesACommandWhenItsFutureCompletes() {
        PeerId leader = start(3);
        for (PeerId peer : cluster.peers()) {
            long inCallback = cluster.await(
                    cluster.call(
                            peer,
                            replica -> replica.propose(Bytes.ofUtf8("own"))
                                    .thenApply(_ -> replica.status().appliedIndex())),
                    SOON);
            assertThat(inCallback).isEqualTo(log(leader).lastIndex());
        }
    }

    @Test
    void everyReplicaSeesAWriteThatWasAcknowledgedElsewhereJustBefore() {
        for (long seed = 1; seed <= Seeds.share(5); seed++) {
            start(3, seed);
            for (int i = 0; i < 60; i++) {
                long position = propose(cluster.peers().get(i % 3), "c" + i);
                List<CompletableFuture<Bytes>> answers =
                        cluster.peers().stream().map(this::ask).toList();
                answers.forEach(answer ->
                        assertThat(cluster.await(answer, SOON).toLong()).isGreaterThanOrEqualTo(position));
            }
        }
    }

    @Test
    void r07_aDeposedLeaderInAMinorityNeverServesAStaleRead() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            PeerId old = start(3, seed);
            acknowledged = propose(old, "before");
            simulation.network().isolate(old);
            CompletableFuture<Bytes> first = ask(old);
            long until = simulation.now() + Duration.ofSeconds(8).toNanos();
            int written = 0;
            while (simulation.now() < until) {
                probe(old);
                run(50);
                PeerId leader = cluster.leader().orElse(old);
                if (!leader.equals(old) && written++ < 20) {
                    var _ = send(leader, "after " + written)
                            .thenAccept(reply -> acknowledged = Math.max(acknowledged, reply.toLong()));
                }
            }
            assertThat(acknowledged).isGreaterThan(1);
            assertThat(first.isDone()).as("seed %s", seed).isFalse();
            simulation.network().heal();
            assertThat(cluster.await(first, SOON).toLong()).isPositive();
            assertNothingStale();
        }
    }

    @Test
    void s05_aNewLeaderServesNoReadBeforeItKnowsWhatIsCommitted() {
        for (long seed = 1; seed <= Seeds.share(20); seed++) {
            PeerId old = start(3, seed);
            propose(old, "a");
            acknowledged = propose(old, "acknowledged just before the crash");
            cluster.crash(old);
            runUntil(() ->
                    others(old).stream().anyMatch(peer -> cluster.status(peer).role() == Role.LEADER));
            for (int i = 0; i < 20; i++) {
                others(old).forEach(this::probe);
                simulation.run(Duration.ofNanos(100_000));
            }
            run(5_000);
            assertNothingStale();
            assertThat(answered).isPositive();
        }
    }

    /** Source: RedisRaft issue 22. */
    @Test
    void s06_aReadRightAfterARestartSeesEverythingAcknowledgedBefore() {
        for (int size : new int[] {1, 3}) {
            for (long seed = 1; seed <= Seeds.share(10); seed++) {
                PeerId leader = start(size, seed);
                proposeMany(leader, 5, "c");
                acknowledged = propose(leader, "last");
                cluster.peers().forEach(cluster::crash);
                cluster.peers().forEach(cluster::restart);
                run(0);
                runUntil(() -> cluster.peers().stream()
                        .allMatch(peer -> cluster.replica(peer).isPresent()));
                List<CompletableFuture<Bytes>> answers =
                        cluster.peers().stream().map(this::ask).toList();
                answers.forEach(answer ->
                        assertThat(cluster.await(answer, SOON).toLong()).isEqualTo(6));
            }
        }
    }

    @Test
    void r30_readsWhoseMessagesAreLostAreAskedAgainAndRoundsNeverMix() {
        for (long seed = 1; seed <= Seeds.share(5); seed++) {
            start(3, seed);
            simulation
                    .network()
                    .options(LinkOptions.hostile()
                            .withLoss(0.3)
                            .withDuplication(0.3)
                            .withReplay(0.3, Duration.ofSeconds(2)));
            for (int i = 0; i < 100; i++) {
                PeerId peer = cluster.peers().get(i % 3);
                var _ = send(peer, "c" + i).thenAccept(reply -> acknowledged = Math.max(acknowledged, reply.toLong()));
                cluster.peers().forEach(this::probe);
                run(20);
                if (i % 40 == 39) {
                    cluster.leader().ifPresent(leader -> {
                        cluster.crash(leader);
                        cluster.restart(leader);
                    });
                }
            }
            run(12_000);
            assertNothingStale();
            assertThat(answered).isGreaterThan(200);
            answered = 0;
            acknowledged = 0;
        }
    }

    @Test
    void aReadOnAFollowerSurvivesTheLossOfOneMessage() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        propose(leader, "a");
        simulation.network().filter((from, _, _, _) -> from.equals(follower) ? Verdict.DROP : Verdict.DELIVER);
        CompletableFuture<Bytes> answer = ask(follower);
        run(20);
        simulation.network().unfilter();
        assertThat(cluster.await(answer, Duration.ofSeconds(3)).toLong()).isEqualTo(1);
    }

    @Test
    void queriesAreAnsweredOnLinksSlowerThanTheTimeAfterWhichTheyAreAskedForAgain() {
        for (int delayMillis : new int[] {200, 1_000}) {
            prepare(3, 1, protocol.engine(Duration.ofMillis(10L * delayMillis)));
            delayMessages(delayMillis, 1);
            cluster.start();
            PeerId leader = cluster.awaitLeader(Duration.ofMinutes(2));
            propose(leader, "a");
            run(10_000);
            for (PeerId peer : List.of(leader, others(leader).getFirst())) {
                List<CompletableFuture<Bytes>> answers = new ArrayList<>();
                for (int i = 0; i < 100; i++) {
                    answers.add(ask(peer));
                    run(100);
                }
                answers.forEach(answer -> assertThat(cluster.await(answer, SOON).toLong())
                        .as("%s ms, leader %s, asked %s", delayMillis, leader, peer)
                        .isEqualTo(1));
            }
        }
    }

    @Test
    void aQueryFailsAtItsDeadlineThoughItWasGrantedAndItsEntryNeverComes() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        propose(leader, "a");
        cluster.awaitConverged(SOON);
        simulation
                .network()
                .filter((_, to, _, frame) ->
                        to.equals(follower) && frame.length() > 4_000 ? Verdict.DROP : Verdict.DELIVER);
        propose(leader, "x".repeat(5_000));
        CompletableFuture<Bytes> query = ask(follower);
        run(20);
        simulation.network().isolate(follower);
        assertFailsAtItsDeadline(query);
        run(100);
        assertThat(cluster.status(follower).pending()).isZero();
    }

    @Test
    void everyQueryFailsAtItsDeadlineWhileTheStateMachineHangs() {
        PeerId leader = start(3);
        propose(leader, "a");
        hooks(leader).apply = _ -> simulation.run(Duration.ofMinutes(1));
        CompletableFuture<Bytes> command = send(leader, "hangs");
        run(100);
        for (ReadMode mode : List.of(ReadMode.LINEARIZABLE, ReadMode.LOCAL)) {
            assertFailsAtItsDeadline(cluster.query(leader, Bytes.EMPTY, mode));
        }
        assertThat(command).isCompletedExceptionally();
        run(60_000);
        assertThat(cluster.status(leader).pending()).isZero();
        assertThat(cluster.await(ask(leader), SOON).toLong()).isEqualTo(2);
    }

    @Test
    void everyCallEndsAtItsDeadlineWhileTheDiskHangs() {
        PeerId leader = start(1);
        propose(leader, "a");
        node(leader).disk().stall(Duration.ofHours(1));
        CompletableFuture<Bytes> command = send(leader, "b");
        CompletableFuture<SnapshotMeta> checkpoint = cluster.checkpoint(leader);
        long before = simulation.now();
        assertThat(failureOf(command)).isInstanceOf(ConsensusException.OutcomeUnknown.class);
        assertThat(Duration.ofNanos(simulation.now() - before))
                .isLessThan(options.build().requestTimeout().plusMillis(100));
        assertThat(cluster.await(cluster.query(leader, Bytes.EMPTY, ReadMode.LOCAL), SOON)
                        .toLong())
                .isEqualTo(1);
        run(Duration.ofMinutes(10).toMillis());
        assertThat(checkpoint).isCompletedExceptionally();
    }

    private void assertFailsAtItsDeadline(CompletableFuture<Bytes> query) {
        long before = simulation.now();
        assertThat(failureOf(query)).isInstanceOf(ConsensusException.Overloaded.class);
        assertThat(Duration.ofNanos(simulation.now() - before))
                .isLessThan(options.build().requestTimeout().plusMillis(100));
    }

    @Test
    void withoutAQuorumALinearizableReadFailsAtItsDeadlineAndALocalOneIsServed() {
        PeerId leader = start(3);
        propose(leader, "a");
        cluster.awaitConverged(SOON);
        for (PeerId peer : List.of(leader, others(leader).getFirst())) {
            simulation.network().isolate(peer);
            CompletableFuture<Bytes> read = ask(peer);
            CompletableFuture<Bytes> local = cluster.query(peer, Bytes.EMPTY, ReadMode.LOCAL);
            assertThat(cluster.await(local, Duration.ofMillis(5)).toLong()).isEqualTo(1);
            long before = simulation.now();
            assertThat(failureOf(read)).isInstanceOf(ConsensusException.NotLeader.class);
            assertThat(simulation.now() - before)
                    .isLessThan(Duration.ofSeconds(11).toNanos());
            simulation.network().heal();
            assertThat(cluster.await(ask(peer), SOON).toLong()).isEqualTo(1);
        }
    }

    @Test
    void aQueryThatThrowsFailsItsOwnFutureAndNothingElse() {
        PeerId leader = start(3);
        propose(leader, "a");
        hooks(leader).query = query -> {
            if (query.toUtf8().equals("exception")) {
                throw new IllegalArgumentException("what a question");
            }
            if (query.toUtf8().equals("error")) {
                throw new StackOverflowError("deep");
            }
        };
        for (ReadMode mode : List.of(ReadMode.LINEARIZABLE, ReadMode.LOCAL)) {
            CompletableFuture<Bytes> exception = cluster.query(leader, Bytes.ofUtf8("exception"), mode);
            CompletableFuture<Bytes> error = cluster.query(leader, Bytes.ofUtf8("error"), mode);
            CompletableFuture<Bytes> fine = cluster.query(leader, Bytes.ofUtf8("fine"), mode);
            assertThat(failureOf(exception)).isInstanceOf(IllegalArgumentException.class);
            assertThat(failureOf(error)).hasRootCauseInstanceOf(StackOverflowError.class);
            assertThat(cluster.await(fine, SOON).toLong()).isEqualTo(1);
        }
        assertThat(cluster.status(leader).pending()).isZero();
        propose(leader, "b");
        assertAllAgree();
    }

    @Test
    void r28_tooManyReadsAreRefusedAndThePressurePasses() {
        options.pendingMax(20, 1 << 20);
        PeerId leader = start(3);
        propose(leader, "a");
        simulation.network().isolate(leader);
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            answers.add(ask(leader));
        }
        run(100);
        assertThat(answers.stream().filter(CompletableFuture::isDone)).hasSize(80);
        assertThat(failureOf(answers.get(99))).isInstanceOf(ConsensusException.Overloaded.class);
        assertThat(cluster.status(leader).pending()).isEqualTo(20);
        simulation.network().heal();
        answers.subList(0, 20)
                .forEach(answer ->
                        assertThat(cluster.await(answer, SOON).toLong()).isEqualTo(1));
        assertThat(cluster.status(leader).pending()).isZero();
        assertThat(cluster.await(ask(leader), SOON).toLong()).isEqualTo(1);
    }

    @Test
    void readsThatWaitTogetherShareARound() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        propose(leader, "a");
        run(50);
        long before = simulation.network().sent();
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            answers.add(ask(follower));
        }
        answers.forEach(answer -> cluster.await(answer, Duration.ofMillis(50)));
        assertThat(simulation.network().sent() - before).isLessThan(40);
    }

    @Test
    void aReadWaitsForTheStateMachineAndNotOnlyForTheLog() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        propose(leader, "a");
        hooks(follower).apply = _ -> simulation.run(Duration.ofSeconds(2));
        propose(leader, "slow on the follower");
        CompletableFuture<Bytes> local = cluster.query(follower, Bytes.EMPTY, ReadMode.LOCAL);
        CompletableFuture<Bytes> read = ask(follower);
        run(1_000);
        assertThat(read.isDone()).isFalse();
        assertThat(cluster.await(read, SOON).toLong()).isEqualTo(2);
        assertThat(cluster.await(local, SOON).toLong()).isPositive();
    }

    @Test
    void aClientSeesItsOwnCommandOnAnotherReplicaThatIsBehind() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        propose(leader, "a");
        cluster.awaitConverged(SOON);
        simulation.network().isolate(follower);
        propose(leader, "own command");
        ReadMode mode = ReadMode.atLeast(cluster.status(leader).appliedIndex());
        CompletableFuture<Bytes> answer = cluster.query(follower, Bytes.EMPTY, mode);
        run(1_000);
        assertThat(answer.isDone()).isFalse();
        simulation.network().heal();
        assertThat(cluster.await(answer, SOON).toLong()).isEqualTo(2);
        assertFailsAtItsDeadline(cluster.query(follower, Bytes.EMPTY, ReadMode.atLeast(1_000)));
    }

    @Test
    void queriesThatMayBeOldShareARoundAndAreNeverOlder() {
        Duration age = Duration.ofMillis(300);
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            PeerId first = start(3, seed);
            propose(first, "first");
            List<Long> acknowledgedAt = new ArrayList<>(List.of(simulation.now()));
            List<CompletableFuture<Bytes>> answers = new ArrayList<>();
            for (int i = 0; i < 400; i++) {
                if (i == 150) {
                    simulation.network().isolate(first);
                } else if (i == 300) {
                    simulation.network().heal();
                }
                PeerId writer = others(first).get(i % 2);
                var _ = send(writer, "c" + i).thenAccept(reply -> {
                    while (acknowledgedAt.size() < reply.toLong()) {
                        acknowledgedAt.add(simulation.now());
                    }
                });
                long since = simulation.now() - age.toNanos();
                long expected =
                        acknowledgedAt.stream().filter(at -> at <= since).count();
                for (PeerId peer : cluster.peers()) {
                    answers.add(cluster.query(peer, Bytes.EMPTY, ReadMode.notOlderThan(age))
                            .thenApply(reply -> {
                                assertThat(reply.toLong()).isGreaterThanOrEqualTo(expected);
                                return reply;
                            }));
                }
                run(10);
            }
            answers.forEach(answer -> cluster.await(answer, SOON));
        }
    }

    @Test
    void aQueryThatMayBeOldNeedsNoMessagesAfterALinearizableOne() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        propose(leader, "a");
        cluster.await(ask(follower), SOON);
        simulation.network().isolate(follower);
        ReadMode mode = ReadMode.notOlderThan(Duration.ofSeconds(1));
        assertThat(cluster.await(cluster.query(follower, Bytes.EMPTY, mode), Duration.ofMillis(5))
                        .toLong())
                .isEqualTo(1);
        run(1_000);
        assertThat(failureOf(cluster.query(follower, Bytes.EMPTY, mode)))
                .isInstanceOf(ConsensusException.NotLeader.class);
    }

    private void probe(PeerId peer) {
        long atLeast = acknowledged;
        var _ = ask(peer).thenAccept(reply -> {
            answered++;
            if (reply.toLong() < atLeast) {
                stale.add(peer + " answered " + reply.toLong() + " after " + atLeast + ", seed " + simulation.seed());
            }
        });
    }

    private void assertNothingStale() {
        assertThat(stale).isEmpty();
    }

    @Test
    void onlyQueriesThatTrustTheLeaseAreAnsweredWithoutAQuorum() {
        prepareWithLeases();
        PeerId leader = cluster.start().awaitLeader(SOON);
        run(500);
        deafen(leader);

        var leased = cluster.query(leader, Bytes.EMPTY, ReadMode.LEASE);
        run(10);
        var strict = ask(leader);
        run(10);
        var _ = cluster.query(leader, Bytes.EMPTY, ReadMode.LEASE);
        run(10);

        assertThat(leased).isCompleted();
        assertThat(strict).isNotDone();
    }

    @Test
    void leaseReadsWriteNothingToFullDisks() {
        prepareWithLeases();
        PeerId first = cluster.start().awaitLeader(SOON);
        propose(first, "a");
        cluster.peers().forEach(peer -> node(peer).disk().lowOnSpace(true));
        propose(first, "in the reserve");
        run(5_000);
        cluster.peers().forEach(peer -> node(peer).disk().full(true));

        readByLeaseForAWhile(cluster.awaitLeader(SOON));

        assertThat(cluster.halted()).isEmpty();
    }

    @Test
    void aVoterThatHasMissedOnlyLeaseReadsCanLeadWithAWitness() {
        prepareWithLeases();
        cluster.witnesses(cluster.peer(3));
        PeerId leader = cluster.start().awaitLeader(SOON);
        PeerId other = others(leader, cluster.peer(3)).getFirst();
        propose(leader, "a");
        run(1_000);
        cluster.crash(other);

        readByLeaseForAWhile(leader);
        cluster.crash(leader);
        restart(other);

        assertThat(cluster.awaitLeader(SOON)).isEqualTo(other);
    }

    @Test
    void aLeaderWithALeaseSurvivesAShortOutage() {
        prepareWithLeases();
        PeerId leader = cluster.start().awaitLeader(SOON);
        propose(leader, "a");
        long epoch = cluster.status(leader).epoch();

        simulation.network().isolate(leader);
        others(leader).forEach(peer -> simulation.network().reset(leader, peer));
        run(300);
        simulation.network().heal();
        propose(leader, "b");

        assertThat(cluster.status(leader).epoch()).isEqualTo(epoch);
    }

    private void prepareWithLeases() {
        prepare(
                3,
                1,
                protocol == Protocol.RAFT
                        ? Raft.engine(RaftOptions.builder().leaseReads(0.01).build())
                        : Paxos.engine(PaxosOptions.builder().leaseReads(0.01).build()));
    }

    private void readByLeaseForAWhile(PeerId peer) {
        for (int i = 0; i < 30; i++) {
            cluster.await(cluster.query(peer, Bytes.EMPTY, ReadMode.LEASE), SOON);
            run(100);
        }
    }
}
