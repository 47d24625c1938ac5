// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.paxos.TestedPaxos;
import io.consenso.raft.TestedRaft;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Entry;
import io.consenso.spi.Frame;
import io.consenso.spi.SnapshotStore;
import io.consenso.testkit.engine.EngineLimits;
import io.consenso.testkit.engine.TestedEngine;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.Protocol;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests commands: every replica accepts them, they are applied in order and exactly once, and errors tell whether a
 * command may have been applied.
 */
class ReplicaProposalTest extends ReplicaTest {
    @Test
    void everyReplicaTakesCommands() {
        start(3);
        long position = 0;
        for (PeerId peer : cluster.peers()) {
            assertThat(propose(peer, "from " + peer)).isEqualTo(++position);
        }
        assertAllAgree();
        assertThat(texts(cluster.peers().getFirst())).containsExactly("from n1", "from n2", "from n3");
    }

    @Test
    void aCommandProposedBeforeThereIsALeaderWaitsForOneAndIsApplied() {
        prepare(3, 1);
        cluster.start();
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        for (PeerId peer : cluster.peers()) {
            assertThat(cluster.status(peer).leader()).isEmpty();
            answers.add(send(peer, "early from " + peer));
        }
        answers.forEach(answer -> cluster.await(answer, SOON));
        assertAllAgree();
        assertThat(texts(cluster.peers().getFirst()))
                .containsExactlyInAnyOrder("early from n1", "early from n2", "early from n3");
    }

    @Test
    void commandsOfOneReplicaAreAppliedInItsOrderThroughALeaderCrash() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            PeerId leader = start(3, seed);
            PeerId follower = others(leader).getFirst();
            List<CompletableFuture<Bytes>> answers = new ArrayList<>();
            List<String> sent = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                sent.add("c" + i);
                answers.add(send(follower, "c" + i));
                run(1);
                if (i == 100) {
                    cluster.crash(leader);
                }
            }
            answers.forEach(answer -> cluster.await(answer, SOON));
            assertThat(texts(follower)).as("seed %s", seed).isEqualTo(sent);
            cluster.restart(leader);
            assertAllAgree();
        }
    }

    @Test
    void commandsOfOneReplicaAreAppliedInItsOrderOverALinkThatLosesDoublesAndReorders() {
        for (long seed = 1; seed <= Seeds.share(5); seed++) {
            PeerId leader = start(3, seed);
            simulation.network().options(LinkOptions.hostile().withLoss(0.2).withDuplication(0.3));
            PeerId follower = others(leader).getFirst();
            List<CompletableFuture<Bytes>> answers = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                answers.add(send(follower, "c" + i));
                run(5);
            }
            answers.forEach(answer -> simulation.runUntil(answer::isDone, Duration.ofSeconds(30)));
            simulation.network().options(LinkOptions.reliable());
            assertAllAgree();
            List<Integer> applied = texts(follower).stream()
                    .map(text -> Integer.parseInt(text.substring(1)))
                    .toList();
            assertThat(applied).as("seed %s", seed).isSorted().doesNotHaveDuplicates();
            for (int i = 0; i < 100; i++) {
                if (!answers.get(i).isCompletedExceptionally()) {
                    assertThat(applied).as("seed %s", seed).contains(i);
                }
            }
        }
    }

    @Test
    void withoutALeaderACommandThatWasNeverSentFailsAsNotLeaderAndIsNeverApplied() {
        prepare(3, 1);
        cluster.start();
        PeerId alone = cluster.peers().getFirst();
        simulation.network().isolate(alone);
        CompletableFuture<Bytes> answer = send(alone, "never");
        long before = simulation.now();
        assertThat(failureOf(answer))
                .isInstanceOfSatisfying(
                        ConsensusException.NotLeader.class,
                        failure -> assertThat(failure.mayBeApplied()).isFalse());
        Duration waited = Duration.ofNanos(simulation.now() - before);
        assertThat(waited).isBetween(Duration.ofSeconds(10), Duration.ofMillis(10_200));
        simulation.network().heal();
        propose(alone, "later");
        assertAllAgree();
        assertThat(texts(alone)).containsExactly("later");
    }

    @Test
    void r40_aCommandThatWasSentAndNotAnsweredInTimeIsUnknownAndAppliedAtMostOnce() {
        PeerId leader = start(3);
        propose(leader, "first");
        simulation.network().isolate(leader);
        CompletableFuture<Bytes> answer = send(leader, "unknown");
        assertThat(failureOf(answer))
                .isInstanceOfSatisfying(
                        ConsensusException.OutcomeUnknown.class,
                        failure -> assertThat(failure.mayBeApplied()).isTrue());
        simulation.network().heal();
        propose(leader, "last");
        assertAllAgree();
        assertThat(texts(leader)).containsOnlyOnce("first", "last").doesNotHaveDuplicates();
    }

    @Test
    void r40_aForwardedCommandWhoseLeaderIsCutOffIsUnknownAndMayStillCommitOnce() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        propose(follower, "first");
        deafen(follower);
        CompletableFuture<Bytes> answer = send(follower, "applied elsewhere");
        assertThat(failureOf(answer)).isInstanceOf(ConsensusException.OutcomeUnknown.class);
        simulation.network().heal();
        propose(follower, "last");
        assertAllAgree();
        assertThat(texts(leader)).containsExactly("first", "applied elsewhere", "last");
    }

    @Test
    void aForwardedCommandThatIsLostOnItsWayIsSentAgain() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        propose(follower, "first");
        dropWhere(ReplicaTest::isForward, follower);
        CompletableFuture<Bytes> answer = send(follower, "lost at first");
        run(500);
        simulation.network().unfilter();
        assertThat(cluster.await(answer, SOON).toLong()).isEqualTo(2);
        assertAllAgree();
    }

    @Test
    void aCommandThatIsTooLargeIsRefusedAtOnce() {
        options.commandBytesMax(100);
        PeerId leader = start(1);
        assertThat(failureOf(send(leader, "x".repeat(101)))).isInstanceOf(ConsensusException.TooLarge.class);
        assertThat(propose(leader, "x".repeat(100))).isEqualTo(1);
    }

    @Test
    void r28_overloadIsRefusedWithBoundedMemoryAndPassesByItself() {
        options.pendingMax(50, 1 << 20);
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        for (PeerId peer : List.of(leader, follower)) {
            simulation.network().isolate(peer);
            List<CompletableFuture<Bytes>> answers = IntStream.range(0, 500)
                    .mapToObj(i -> send(peer, peer + "/" + i))
                    .toList();
            run(500);
            assertThat(cluster.status(peer).pending()).isEqualTo(50);
            assertThat(answers.stream().filter(CompletableFuture::isDone)).hasSize(450);
            answers.subList(50, 500)
                    .forEach(answer -> assertThat(failureOf(answer)).isInstanceOf(ConsensusException.Overloaded.class));
            simulation.network().heal();
            answers.subList(0, 50).forEach(answer -> cluster.await(answer, SOON));
            assertThat(cluster.status(peer).pending()).isZero();
            propose(peer, "after");
        }
        assertAllAgree();
        assertThat(texts(leader)).hasSize(102);
    }

    @Test
    void r28_theBoundIsInBytesTooButOneLargeCommandAlwaysFits() {
        options.pendingMax(1_000, 1_000);
        PeerId leader = start(1);
        CompletableFuture<Bytes> large = send(leader, "x".repeat(5_000));
        CompletableFuture<Bytes> more = send(leader, "y");
        assertThat(failureOf(more)).isInstanceOf(ConsensusException.Overloaded.class);
        assertThat(cluster.await(large, SOON).toLong()).isEqualTo(1);
        assertThat(propose(leader, "z")).isEqualTo(2);
    }

    @Test
    void r28_whatFitsWhereItIsProposedFitsAtTheLeaderToo() {
        options.pendingMax(1_000, 1_000);
        PeerId leader = start(3);
        assertThat(propose(others(leader).getFirst(), "x".repeat(5_000))).isEqualTo(1);
    }

    @Test
    void r28_aFloodThroughAFollowerIsCarriedOrRefusedButNeverLost() {
        options.pendingMax(200, 4_000);
        PeerId leader = start(3);
        Set<String> accepted = new HashSet<>();
        Set<String> refused = new HashSet<>();
        for (int round = 0; round < 50; round++) {
            for (PeerId peer : cluster.peers()) {
                for (int i = 0; i < 40; i++) {
                    String text = round + "/" + peer + "/" + i + "x".repeat(20);
                    var _ = send(peer, text).whenComplete((_, thrown) -> {
                        assertThat(thrown == null || thrown instanceof ConsensusException.Overloaded)
                                .as("%s", thrown)
                                .isTrue();
                        (thrown == null ? accepted : refused).add(text);
                    });
                }
            }
            run(1);
        }
        assertThat(simulation.runUntil(() -> accepted.size() + refused.size() == 6_000, SOON))
                .as(() -> accepted.size() + " " + refused.size())
                .isTrue();
        assertAllAgree();
        assertThat(new HashSet<>(texts(leader))).isEqualTo(accepted);
        assertThat(texts(leader)).doesNotHaveDuplicates();
        assertThat(accepted).hasSizeGreaterThan(600);
    }

    @Test
    void commandsThatWaitTogetherShareOneEntry() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        for (PeerId peer : List.of(leader, follower)) {
            propose(peer, "opens the session");
            List<CompletableFuture<Bytes>> answers =
                    IntStream.range(0, 100).mapToObj(i -> send(peer, "c" + i)).toList();
            long before = cluster.status(leader).commitIndex();
            answers.forEach(answer -> cluster.await(answer, SOON));
            // The first command may be sent alone. The others wait for it and are sent together.
            assertThat(cluster.status(leader).commitIndex() - before).isLessThanOrEqualTo(2);
            List<Command> commands = cluster.machine(leader).journal().commands();
            List<Command> last = commands.subList(commands.size() - 99, commands.size());
            assertThat(last.stream().map(Command::index).distinct()).hasSize(1);
            assertThat(last.stream().map(Command::ordinal)).isSorted().doesNotHaveDuplicates();
        }
    }

    @Test
    void aBatchIsOneEntry() {
        PeerId leader = start(3);
        for (PeerId peer : List.of(leader, others(leader).getFirst())) {
            propose(peer, "opens the session");
            run(100);
            long before = cluster.status(leader).commitIndex();
            List<CompletableFuture<Bytes>> answers = new ArrayList<>();
            node(peer)
                    .run(() -> replica(peer)
                            .batch(() -> IntStream.range(0, 64)
                                    .forEach(i -> answers.add(replica(peer).propose(Bytes.ofLong(i))))));
            run(100);
            assertThat(answers).hasSize(64).allMatch(CompletableFuture::isDone);
            assertThat(cluster.status(leader).commitIndex() - before)
                    .as("with its seal")
                    .isEqualTo(2);
        }
    }

    @Test
    void aBatchThatThrowsSendsWhatItSubmitted() {
        PeerId leader = start(3);
        propose(leader, "opens the session");
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        List<Throwable> thrown = new ArrayList<>();
        node(leader)
                .run(() -> thrown.add(catchThrowable(() -> replica(leader).batch(() -> {
                    answers.add(replica(leader).propose(Bytes.EMPTY));
                    throw new IllegalStateException("the application's own");
                }))));
        run(5);
        assertThat(thrown).singleElement().isInstanceOf(IllegalStateException.class);
        assertThat(answers).singleElement().matches(CompletableFuture::isDone);
    }

    @Test
    @Tag("slow")
    void commandsProposedByCallbacksShareOneEntry() {
        for (boolean isLeader : new boolean[] {true, false}) {
            PeerId leader = start(3);
            PeerId peer = isLeader ? leader : others(leader).getFirst();
            propose(peer, "opens the session");
            int[] applied = new int[1];
            node(peer)
                    .run(() -> replica(peer)
                            .batch(() -> IntStream.range(0, 64)
                                    .forEach(i -> proposeForEver(peer, Bytes.ofLong(i), applied))));
            run(10);
            applied[0] = 0;
            long before = cluster.status(peer).commitIndex();
            run(200);
            long entries = cluster.status(peer).commitIndex() - before;
            assertThat(applied[0]).isGreaterThan(1_000);
            assertThat(applied[0] / (double) entries).isBetween(62.0, 66.0);
        }
    }

    @Test
    void aSingleCommandDoesNotWaitForOthers() {
        PeerId leader = start(1);
        propose(leader, "opens the session");
        long before = simulation.now();
        propose(leader, "alone");
        assertThat(Duration.ofNanos(simulation.now() - before)).isLessThan(Duration.ofMillis(5));
    }

    /** Source: GigaPaxos, commit 3918f87. */
    @Test
    void r33_aCommandIsAppliedOnceWhenItsLeaderFailsBeforeTheAnswer() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            PeerId leader = start(3, seed);
            PeerId proposer = others(leader).getFirst();
            PeerId other = others(leader, proposer).getFirst();
            propose(proposer, "first");
            deafen(proposer);
            CompletableFuture<Bytes> answer = send(proposer, "once");
            runUntil(() -> texts(other).contains("once"));
            cluster.crash(leader);
            simulation.network().heal();
            assertThat(cluster.await(answer, SOON).toLong()).isEqualTo(2);
            cluster.restart(leader);
            assertAllAgree();
            assertThat(texts(proposer)).containsExactly("first", "once");
        }
    }

    @Test
    void r33_aCommandWhoseSessionComesBySnapshotIsAnsweredAndAppliedOnce() {
        options.trailingEntries(0);
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            PeerId leader = start(3, seed);
            PeerId proposer = others(leader).getFirst();
            propose(proposer, "first");
            deafen(proposer);
            List<CompletableFuture<Bytes>> answers =
                    List.of(send(proposer, "second"), send(proposer, "third"), send(proposer, "fourth"));
            runUntil(() -> texts(leader).contains("fourth"));
            propose(leader, "fifth");
            checkpoint(leader);
            simulation.network().heal();
            for (int i = 0; i < 3; i++) {
                assertThat(cluster.await(answers.get(i), SOON).toLong()).isEqualTo(i + 2);
            }
            assertThat(hooks(proposer).restores).isEqualTo(1);
            assertAllAgree();
            assertThat(texts(proposer)).containsExactly("first", "second", "third", "fourth", "fifth");
        }
    }

    /** Source: Ongaro, dissertation, section 6.3. */
    @Test
    void s44_aRetryAfterFailOverMeetsTheSessionThatTheNewLeaderHasFromASnapshot() {
        options.trailingEntries(0);
        PeerId leader = start(3);
        PeerId proposer = others(leader).getFirst();
        PeerId next = others(leader, proposer).getFirst();
        propose(proposer, "first");
        cluster.crash(next);
        deafen(proposer);
        // The leader alone cannot commit. So the proposer receives entries but not their outcome.
        simulation.network().heal();
        CompletableFuture<Bytes> answer = send(proposer, "once");
        cluster.await(answer, SOON);
        checkpoint(leader);
        cluster.restart(next);
        cluster.awaitConverged(SOON);
        assertThat(hooks(next).restores).isEqualTo(1);
        List<Frame> forwards = recordForwards(proposer);
        CompletableFuture<Bytes> second = send(proposer, "twice sent");
        cluster.await(second, SOON);
        cluster.crash(leader);
        PeerId successor = cluster.awaitLeader(SOON);
        cluster.restart(leader);
        replay(proposer, successor, forwards);
        cluster.awaitLeader(SOON);
        propose(proposer, "last");
        assertAllAgree();
        assertThat(texts(next)).containsExactly("first", "once", "twice sent", "last");
    }

    @Test
    void aForwardFrameThatArrivesAgainIsNotAppliedAgain() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        List<Frame> forwards = recordForwards(follower);
        for (int i = 0; i < 20; i++) {
            propose(follower, "c" + i);
        }
        assertThat(forwards).hasSizeGreaterThanOrEqualTo(21);
        for (int i = 0; i < 3; i++) {
            replay(follower, leader, forwards);
            propose(follower, "d" + i);
        }
        assertAllAgree();
        assertThat(texts(leader)).hasSize(23).doesNotHaveDuplicates();
    }

    /** Source: Ongaro, dissertation, section 6.3. */
    @Test
    void s45_anIdleSessionExpiresByLogTimeAndTheNextCommandOpensANewOneAndIsAppliedOnce() {
        options.sessionTtl(Duration.ofMinutes(1));
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        for (int i = 0; i < 3; i++) {
            assertThat(propose(follower, "f" + i)).isEqualTo(2 * i + 1);
            cluster.nodes().forEach(node -> node.clock().stepWall(Duration.ofHours(1)));
            assertThat(propose(leader, "l" + i)).isEqualTo(2 * i + 2);
        }
        assertAllAgree();
        assertThat(texts(leader)).containsExactly("f0", "l0", "f1", "l1", "f2", "l2");
        assertSameSessions();
        List<Long> sessions = cluster.machine(leader).journal().commands().stream()
                .map(Command::session)
                .toList();
        assertThat(sessions).hasSize(6).doesNotHaveDuplicates();
        // The last session has not expired on any replica. The one before has expired only on replicas that know that
        // an hour has passed.
        cluster.peers()
                .forEach(peer -> assertThat(hooks(peer).expired)
                        .as("expired at %s", peer)
                        .containsExactlyElementsOf(sessions.subList(0, 5)));
    }

    @Test
    void aSessionThatIsToLastForEverDoes() {
        options.sessionTtl(Duration.ofMillis(Long.MAX_VALUE));
        PeerId leader = start(3);
        propose(leader, "a");
        cluster.nodes().forEach(node -> node.clock().stepWall(Duration.ofDays(1_000)));
        long before = cluster.status(leader).commitIndex();
        propose(leader, "b");
        assertThat(cluster.status(leader).commitIndex()).isEqualTo(before + 1);
    }

    @Test
    void aCommandSentTwiceAroundTheExpiryOfItsSessionIsUnknownAndAppliedAtMostOnce() {
        options.sessionTtl(Duration.ofMinutes(1));
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        propose(follower, "first");
        // Only the question whether the command has arrived is delivered.
        int[] forwarded = new int[1];
        dropWhere(frame -> isForward(frame) && ++forwarded[0] != 2, follower);
        CompletableFuture<Bytes> answer = send(follower, "doubtful");
        run(1_500);
        assertThat(forwarded[0]).isEqualTo(3);
        cluster.nodes().forEach(node -> node.clock().stepWall(Duration.ofHours(1)));
        propose(leader, "moves log time on");
        simulation.network().unfilter();
        assertThat(failureOf(answer)).isInstanceOf(ConsensusException.OutcomeUnknown.class);
        propose(follower, "last");
        assertAllAgree();
        assertThat(texts(leader)).doesNotHaveDuplicates().contains("first", "last");
    }

    @Test
    void aCommandThatASnapshotJumpedOverAlongWithTheEndOfItsSessionIsNotAppliedAgain() {
        options.sessionTtl(Duration.ofMinutes(1)).trailingEntries(0);
        for (long seed = 1; seed <= Seeds.share(20); seed++) {
            PeerId leader = start(3, seed);
            PeerId proposer = others(leader).getFirst();
            propose(proposer, "first");
            deafen(proposer);
            CompletableFuture<Bytes> answer = send(proposer, "once");
            runUntil(() -> texts(leader).contains("once"));
            cluster.nodes().forEach(node -> node.clock().stepWall(Duration.ofHours(1)));
            propose(leader, "expires the session");
            // With Multi-Paxos, the proposer can also learn from the other follower.
            run(100);
            others(proposer).forEach(this::checkpoint);
            simulation.network().heal();
            simulation.network().reset(leader, proposer);
            runUntil(answer::isDone);
            if (answer.isCompletedExceptionally()) {
                assertThat(failureOf(answer)).isInstanceOf(ConsensusException.OutcomeUnknown.class);
            }
            assertThat(hooks(proposer).restores).as("seed %s", seed).isPositive();
            propose(proposer, "last");
            assertAllAgree();
            assertThat(texts(leader))
                    .as("seed %s", seed)
                    .containsOnlyOnce("once")
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void theSessionTableIsTheSameOnAllReplicas() {
        options.sessionTtl(Duration.ofSeconds(5));
        PeerId leader = start(3);
        simulation.network().options(LinkOptions.hostile());
        for (int i = 0; i < 100; i++) {
            PeerId peer = cluster.peers().get(i % 3);
            var _ = send(peer, "c" + i);
            run(i % 10 == 0 ? 3_000 : 10);
        }
        simulation.network().options(LinkOptions.reliable());
        propose(leader, "last");
        cluster.awaitConverged(SOON);
        assertSameSessions();
    }

    @Test
    void aRestartedReplicaProposesInANewSession() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        for (int i = 0; i < 5; i++) {
            propose(follower, "life " + i);
            cluster.crash(follower);
            restart(follower);
        }
        assertAllAgree();
        assertThat(texts(leader)).containsExactly("life 0", "life 1", "life 2", "life 3", "life 4");
    }

    @Test
    void proposingFromWithinAnAnswerWorks() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        for (PeerId peer : List.of(leader, follower)) {
            CompletableFuture<Bytes> chain = node(peer).call(() -> {
                CompletableFuture<Bytes> last = replica(peer).propose(Bytes.ofUtf8("0 " + peer));
                for (int i = 1; i < 20; i++) {
                    String text = i + " " + peer;
                    last = last.thenCompose(_ -> replica(peer).propose(Bytes.ofUtf8(text)));
                }
                return last;
            });
            cluster.await(chain, SOON);
        }
        assertAllAgree();
        assertThat(texts(leader)).hasSize(40).doesNotHaveDuplicates();
    }

    @Test
    void aCallbackThatThrowsDoesNotAffectOthers() {
        PeerId leader = start(3);
        var _ = send(leader, "a").thenAccept(_ -> {
            throw new IllegalStateException("the application's own");
        });
        assertThat(propose(leader, "b")).isEqualTo(2);
        assertAllAgree();
    }

    @Test
    @Tag("long")
    void commandsBeyondWhatTheLeaderTakesAreLoggedAboutOnce() {
        options.batchBytesMax(4 << 10).pendingMax(65_536, 64 << 10);
        PeerId leader = start(3);
        ReplicaOptions small = options.build();
        prepare(3, 1);
        cluster.options(peer -> peer.equals(leader)
                ? small
                : small.toBuilder().pendingMax(65_536, 4 << 20).build());
        cluster.start();
        assertThat(cluster.awaitLeader(SOON)).isEqualTo(leader);
        others(leader).forEach(peer -> propose(peer, "opens the session"));
        run(100);
        long before = logBytes(leader);
        int[] applied = new int[1];
        Bytes command = Bytes.ofUtf8("x".repeat(300));
        for (PeerId peer : others(leader)) {
            node(peer).run(() -> {
                for (int i = 0; i < 2_000; i++) {
                    proposeForEver(peer, command, applied);
                }
            });
        }
        run(500);
        double perUsefulByte = (logBytes(leader) - before) / (double) (applied[0] * command.length());
        assertThat(perUsefulByte).isLessThan(1.1);
        assertThat(applied[0]).isGreaterThan(10_000);
    }

    @Test
    void commandsThatFollowALostOneAreLoggedOnce() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        propose(follower, "opens the session");
        assertLoggedOnceAfterALoss(leader, follower, 2);
    }

    @Test
    void aLateCopyOfForwardedCommandsDoesNotHideALoss() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        propose(follower, "opens the session");
        List<Frame> copies = recordForwards(follower);
        propose(follower, "arrives twice");
        propose(follower, "raises the floor");
        replay(follower, leader, copies.subList(0, 1));
        assertLoggedOnceAfterALoss(leader, follower, 1);
    }

    /** Forwards 50 commands one by one, and drops the frame with this number. */
    private void assertLoggedOnceAfterALoss(PeerId leader, PeerId follower, int lost) {
        delayMessages(50, 50);
        long before = logBytes(leader);
        int[] forwarded = new int[1];
        simulation
                .network()
                .filter((_, _, _, frame) ->
                        isForward(frame) && ++forwarded[0] == lost ? Verdict.DROP : Verdict.DELIVER);
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            answers.add(send(follower, "x".repeat(1_000)));
            run(1);
        }
        answers.forEach(answer -> cluster.await(answer, SOON));
        assertThat(forwarded[0]).isGreaterThan(50);
        assertThat(logBytes(leader) - before).isBetween(50_000L, 55_000L);
    }

    @Test
    void commandsAreLoggedOnceThoughTheirAnswersTakeLongerThanASecond() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        propose(follower, "opens the session");
        delayMessages(280, 1);
        long before = logBytes(leader);
        for (int i = 0; i < 10; i++) {
            propose(follower, "x".repeat(1_000));
        }
        assertThat(logBytes(leader) - before).isBetween(11_000L, 12_500L);
    }

    @Test
    void commandsAreLoggedOnceThoughTheirReplicaIsSlowToApplyThem() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        propose(follower, "opens the session");
        long before = logBytes(leader);
        hooks(follower).apply = _ -> {
            hooks(follower).apply = _ -> {};
            node(follower).takes(Duration.ofSeconds(4));
        };
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            answers.add(send(follower, "x".repeat(1_000)));
            run(1);
        }
        answers.forEach(answer -> cluster.await(answer, SOON));
        assertThat(logBytes(leader) - before).isBetween(10_000L, 11_000L);
    }

    /** Only one entry fits into the window of the engine, and the leader applies nothing for a second. */
    @Test
    void commandsAreLoggedOnceThoughTheEngineRefusesEntries() {
        options.batchBytesMax(1_500);
        TestedEngine<?> engine = protocol == Protocol.RAFT ? new TestedRaft() : new TestedPaxos();
        prepare(3, 1, engine.factory(new EngineLimits(Protocol.ELECTION_TIMEOUT, 1_500)));
        PeerId leader = cluster.start().awaitLeader(SOON);
        propose(leader, "opens the session");
        long before = logBytes(leader);
        hooks(leader).apply = _ -> {
            hooks(leader).apply = _ -> {};
            node(leader).takes(Duration.ofSeconds(1));
        };

        Stream.generate(() -> send(leader, "x".repeat(1_000)))
                .limit(10)
                .toList()
                .forEach(answer -> cluster.await(answer, SOON));

        assertThat(logBytes(leader) - before).isBetween(10_000L, 11_000L);
    }

    @Test
    void aReplicaWhoseCommandsExpireWhileTheLeaderIsOverloadedIsServedAfterwards() {
        PeerId leader = start(3);
        ReplicaOptions large = options.requestTimeout(Duration.ofMillis(200)).build();
        prepare(3, 1);
        cluster.options(peer ->
                peer.equals(leader) ? large.toBuilder().pendingMax(1_000, 1_000).build() : large);
        cluster.start();
        assertThat(cluster.awaitLeader(SOON)).isEqualTo(leader);
        PeerId follower = others(leader).getFirst();
        propose(follower, "first");
        // The leader receives commands but no acknowledgements. Two entries are in flight, one command waits, and the
        // next one does not fit.
        simulation
                .network()
                .filter((_, to, _, frame) -> to.equals(leader) && !isForward(frame) ? Verdict.DROP : Verdict.DELIVER);
        List<CompletableFuture<Bytes>> late = new ArrayList<>();
        for (String command : List.of("a", "b", "c", "x".repeat(2_000), "d")) {
            late.add(send(follower, command));
            run(5);
        }
        late.forEach(answer -> assertThat(failureOf(answer)).isInstanceOf(ConsensusException.OutcomeUnknown.class));
        simulation.network().unfilter();
        run(100);
        assertThat(cluster.status(leader).leader()).contains(leader);
        propose(follower, "last");
        assertAllAgree();
        // Two commands were in flight. The third had expired before it could be ordered.
        assertThat(texts(leader)).containsExactly("first", "a", "b", "last");
    }

    private void proposeForEver(PeerId peer, Bytes command, int[] applied) {
        var _ = replica(peer).propose(command).whenComplete((_, thrown) -> {
            applied[0] += thrown == null ? 1 : 0;
            proposeForEver(peer, command, applied);
        });
    }

    private long logBytes(PeerId peer) {
        return log(peer).entries(1, Long.MAX_VALUE, Long.MAX_VALUE).stream()
                .mapToLong(Entry::size)
                .sum();
    }

    private void assertSameSessions() {
        cluster.awaitConverged(SOON);
        Set<Integer> checksums = new HashSet<>();
        for (PeerId peer : cluster.peers()) {
            checkpoint(peer);
            SnapshotStore.Stored stored = snapshots(peer).latest().orElseThrow();
            checksums.add(stored.checksum());
        }
        assertThat(checksums).hasSize(1);
    }
}
