// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.HookedMachine;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the closing of a replica. All pending calls must be answered, and nothing may run afterwards. */
class ReplicaCloseTest extends ReplicaTest {
    @Test
    void closingAnswersAllWaitingRequests() {
        for (long seed = 1; seed <= Seeds.share(20); seed++) {
            PeerId leader = start(3, seed);
            propose(leader, "a");
            for (PeerId peer : List.of(others(leader).getFirst(), leader)) {
                hooks(peer).writing = () -> simulation.run(java.time.Duration.ofMillis(300));
                List<CompletableFuture<?>> pending = new ArrayList<>();
                for (int i = 0; i < 30; i++) {
                    pending.add(send(peer, peer + "/" + i));
                    pending.add(ask(peer));
                    pending.add(cluster.query(peer, Bytes.EMPTY, ReadMode.LOCAL));
                    if (i % 10 == 0) {
                        pending.add(cluster.checkpoint(peer));
                    }
                    simulation.run(java.time.Duration.ofNanos(30_000));
                }
                close(peer);
                run(0);
                assertThat(pending).as("seed %s", seed).allMatch(CompletableFuture::isDone);
                for (CompletableFuture<?> future : pending) {
                    if (future.isCompletedExceptionally()) {
                        assertThat(failureOf(future)).isInstanceOf(ConsensusException.class);
                    }
                }
                assertNoMessages(peer);
            }
        }
    }

    @Test
    void unsentCommandsFailAsHaltedAndSentOnesAsUnknown() {
        prepare(3, 1);
        cluster.start();
        PeerId peer = cluster.peers().getFirst();
        CompletableFuture<Bytes> unsent = send(peer, "no leader yet");
        run(1);
        close(peer);
        assertThat(failureOf(unsent)).isInstanceOf(ConsensusException.Halted.class);
        PeerId leader = start(3);
        propose(leader, "a");
        simulation.network().isolate(leader);
        CompletableFuture<Bytes> sent = send(leader, "sent");
        run(5);
        close(leader);
        assertThat(failureOf(sent)).isInstanceOf(ConsensusException.OutcomeUnknown.class);
    }

    @Test
    void afterwardsEverythingIsRefusedAndClosingAgainDoesNothing() {
        PeerId leader = start(1);
        propose(leader, "a");
        close(leader);
        close(leader);
        assertRefusesCalls(leader);
        assertThat(cluster.status(leader).fault()).isEmpty();
        assertThat(cluster.status(leader).pending()).isZero();
        assertThat(cluster.halted()).isEmpty();
    }

    @Test
    void aReplicaMayBeClosedFromWithinTheAnswerToACommand() {
        for (long seed = 1; seed <= Seeds.share(20); seed++) {
            closeWithin(seed, peer -> send(peer, "closes"));
        }
    }

    @Test
    void aReplicaMayBeClosedFromWithinTheAnswerToAQuery() {
        for (long seed = 1; seed <= Seeds.share(20); seed++) {
            closeWithin(seed, this::ask);
            closeWithin(seed, peer -> cluster.query(peer, Bytes.EMPTY, ReadMode.LOCAL));
        }
    }

    @Test
    void aReplicaMayBeClosedFromWithinTheAnswerToACheckpoint() {
        for (long seed = 1; seed <= Seeds.share(20); seed++) {
            closeWithin(seed, cluster -> this.cluster.checkpoint(cluster));
        }
    }

    @Test
    void aReplicaMayBeClosedFromWithinAFailure() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            PeerId leader = start(3, seed);
            propose(leader, "a");
            simulation.network().isolate(leader);
            CompletableFuture<Bytes> first = send(leader, "times out");
            CompletableFuture<Void> closed =
                    first.handle((_, _) -> null).thenRun(() -> replica(leader).close());
            CompletableFuture<Bytes> second = send(leader, "with it");
            CompletableFuture<Bytes> read = ask(leader);
            cluster.await(closed, SOON);
            run(10);
            assertThat(second.isDone()).isTrue();
            assertThat(read.isDone()).isTrue();
            assertNoMessages(leader);
        }
    }

    @Test
    void aReplicaMayBeClosedByItsListenerWhenItHalts() {
        prepare(3, 1);
        cluster.listener(peer -> new io.consenso.runtime.ReplicaListener() {
            @Override
            public void onHalted(Throwable cause) {
                replica(peer).close();
            }
        });
        cluster.start();
        PeerId leader = cluster.awaitLeader(SOON);
        hooks(leader).apply = _ -> {
            throw new AssertionError("boom");
        };
        CompletableFuture<Bytes> answer = send(leader, "poison");
        assertThat(failureOf(answer)).isInstanceOf(ConsensusException.OutcomeUnknown.class);
        run(10);
        assertNoMessages(leader);
        assertThat(cluster.status(leader).fault()).isPresent();
    }

    @Test
    void aReplicaClosedInTheMiddleOfASlowCommandEndsWithThatCommand() {
        PeerId leader = start(1);
        propose(leader, "a");
        hooks(leader).apply = _ -> simulation.run(java.time.Duration.ofSeconds(1));
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            answers.add(send(leader, "slow " + i));
            run(10);
        }
        long before = simulation.now();
        close(leader);
        assertThat(simulation.now() - before).isLessThan(1_100_000_000L);
        assertThat(answers).allMatch(CompletableFuture::isDone);
        assertNoMessages(leader);
    }

    @Test
    void aFetchedSnapshotIsNotRestoredAfterACallbackHasClosedTheReplica() {
        options.trailingEntries(0);
        PeerId leader = start(3);
        PeerId behind = others(leader).getFirst();
        simulation.network().isolate(behind);
        proposeMany(leader, 10, "a");
        checkpoint(leader);
        CompletableFuture<Void> closed = cluster.query(behind, Bytes.EMPTY, ReadMode.LOCAL)
                .thenRun(() -> {
                    node(behind).takes(java.time.Duration.ofSeconds(10));
                    replica(behind).close();
                });
        simulation.network().heal();
        cluster.await(closed, SOON);
        run(1_000);
        assertThat(snapshots(behind).latest()).isPresent();
        assertThat(hooks(behind).restores).isZero();
    }

    @Test
    void theOthersGoOnAndTheClosedOneMayStartAgainOnTheSameStorage() {
        PeerId leader = start(3);
        proposeMany(leader, 10, "a");
        close(leader);
        PeerId other = others(leader).getFirst();
        assertThat(propose(other, "b")).isEqualTo(11);
        HookedMachine again = new HookedMachine(hooks(leader));
        Replica[] reopened = new Replica[1];
        node(leader).run(() -> {
            try {
                reopened[0] = Node.start(
                                node(leader).transport(),
                                _ -> node(leader).storage(),
                                node(leader).host())
                        .replica("default")
                        .engine(engine())
                        .stateMachine(again)
                        .start();
            } catch (java.io.IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
        });
        runUntil(() -> again.texts().size() == 11);
        CompletableFuture<Bytes> answer = node(leader).call(() -> reopened[0].propose(Bytes.ofUtf8("c")));
        assertThat(cluster.await(answer, SOON).toLong()).isEqualTo(12);
    }

    private void closeWithin(long seed, java.util.function.Function<PeerId, CompletableFuture<?>> call) {
        PeerId leader = start(3, seed);
        propose(leader, "a");
        PeerId peer = seed % 2 == 0 ? leader : others(leader).getFirst();
        List<CompletableFuture<?>> others = new ArrayList<>();
        CompletableFuture<?> answer = call.apply(peer);
        CompletableFuture<Void> closed = answer.thenRun(() -> replica(peer).close());
        for (int i = 0; i < 20; i++) {
            others.add(send(peer, "c" + i));
            others.add(ask(peer));
            others.add(cluster.query(peer, Bytes.EMPTY, ReadMode.LOCAL));
            others.add(cluster.checkpoint(peer));
            simulation.run(java.time.Duration.ofNanos(40_000));
        }
        cluster.await(closed, SOON);
        run(20);
        assertThat(others).as("seed %s", seed).allMatch(CompletableFuture::isDone);
        assertNoMessages(peer);
    }

    private void close(PeerId peer) {
        node(peer).run(() -> replica(peer).close());
    }

    /** Checks that the replica's state machine is not called and that it sends nothing while the others are active. */
    private void assertNoMessages(PeerId peer) {
        HookedMachine.Hooks hook = hooks(peer);
        int calls = hook.applies + hook.queries + hook.snapshots + hook.restores;
        assertThat(hook.releases).isEqualTo(hook.snapshots);
        int[] sent = new int[1];
        simulation.network().filter((from, _, _, _) -> {
            if (from.equals(peer)) {
                sent[0]++;
            }
            return io.consenso.testkit.simulation.FrameFilter.Verdict.DELIVER;
        });
        run(3_000);
        assertThat(sent[0]).isZero();
        assertThat(hook.applies + hook.queries + hook.snapshots + hook.restores).isEqualTo(calls);
        simulation.network().unfilter();
    }
}
