// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.SnapshotMeta;
import io.consenso.runtime.ReplicaListener;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests application code that blocks or throws. No heartbeat, timer, write or other request may wait for it. */
class ReplicaCallbackTest extends ReplicaTest {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** The number of callbacks that have finished blocking. */
    private int returned;

    private void block(PeerId peer) {
        node(peer).takes(LONG);
        returned++;
    }

    /** Checks that there was no new election and that these members still answer quickly. */
    private void assertUndisturbed(PeerId leader, List<PeerId> serving) {
        long epoch = cluster.status(leader).epoch();
        for (int i = 0; i < 20; i++) {
            for (PeerId peer : serving) {
                cluster.await(send(peer, "c"), Duration.ofMillis(500));
            }
            run(1_000);
        }
        cluster.peers().forEach(peer -> assertThat(cluster.status(peer).epoch()).isEqualTo(epoch));
        assertThat(cluster.halted()).isEmpty();
    }

    @Test
    void listenersThatBlockDisturbNothing() {
        prepare(3, 1);
        cluster.listener(peer -> new ReplicaListener() {
            @Override
            public void onLeader(Optional<PeerId> leader, long epoch) {
                block(peer);
            }
        });
        cluster.start();
        PeerId leader = cluster.awaitLeader(SOON);
        cluster.peers().forEach(peer -> propose(peer, "opens the session"));
        assertUndisturbed(leader, cluster.peers());
        run(LONG.toMillis());
        assertThat(returned).isPositive();
    }

    @Test
    void listenersThatThrowAnErrorHaltNoReplica() {
        prepare(3, 1);
        Set<PeerId> heard = new HashSet<>();
        cluster.listener(peer -> new ReplicaListener() {
            @Override
            public void onLeader(Optional<PeerId> leader, long epoch) {
                heard.add(peer);
                throw new AssertionError("expected by the test");
            }

            @Override
            public void onSnapshot(SnapshotMeta snapshot, boolean installed) {
                throw new AssertionError("expected by the test");
            }
        });
        cluster.start();
        PeerId leader = cluster.awaitLeader(SOON);
        propose(leader, "a");
        checkpoint(leader);
        assertAllAgree();
        assertThat(heard).containsExactlyInAnyOrderElementsOf(cluster.peers());
    }

    /**
     * The replica is disconnected. The callback of each failed request blocks, but the next requests must still fail in
     * time.
     */
    @Test
    void requestsFailInTimeWhileActionsOnEarlierFailuresBlock() {
        options.requestTimeout(TIMEOUT);
        PeerId leader = start(3);
        PeerId cutOff = others(leader).getFirst();
        propose(cutOff, "opens the session");
        simulation.network().isolate(cutOff);
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        node(cutOff).run(() -> {
            for (int i = 0; i < 5; i++) {
                blockAfter(cutOff, replica(cutOff).propose(Bytes.ofUtf8("lost")), answers);
            }
            answers.add(replica(cutOff).propose(Bytes.ofUtf8("lost")));
            answers.add(replica(cutOff).query(Bytes.EMPTY, ReadMode.LINEARIZABLE));
        });
        run(TIMEOUT.toMillis() + 200);
        assertThat(answers).hasSize(7).allMatch(CompletableFuture::isCompletedExceptionally);
        simulation.network().heal();
        run(2_000);
        assertUndisturbed(cluster.awaitLeader(SOON), cluster.peers());
        run(LONG.toMillis());
        assertThat(returned).isEqualTo(5);
    }

    private void blockAfter(PeerId peer, CompletableFuture<Bytes> answer, List<CompletableFuture<Bytes>> answers) {
        var _ = answer.whenComplete((_, _) -> block(peer));
        answers.add(answer);
    }

    /**
     * The apply lane is blocked, so this replica applies no more commands. Commands that were applied together with the
     * first one must still get their replies.
     */
    @Test
    void anActionOnAReplyThatBlocksKeepsNoOtherRequestBeyondItsDeadline() {
        options.requestTimeout(TIMEOUT);
        PeerId leader = start(3);
        propose(leader, "opens the session");
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        node(leader).run(() -> {
            blockAfter(leader, replica(leader).propose(Bytes.ofUtf8("first")), answers);
            for (int i = 0; i < 10; i++) {
                answers.add(replica(leader).propose(Bytes.ofUtf8("c" + i)));
            }
            answers.add(replica(leader).query(Bytes.EMPTY, ReadMode.LINEARIZABLE));
        });
        run(TIMEOUT.toMillis() + 1_000);
        assertThat(answers).allMatch(CompletableFuture::isDone);
        assertThat(cluster.awaitLeader(SOON)).isNotEqualTo(leader);
        assertUndisturbed(cluster.awaitLeader(SOON), others(leader));
        run(LONG.toMillis());
        assertThat(returned).isEqualTo(1);
        assertAllAgree();
    }

    @Test
    void commandsAppliedTogetherAllGetTheirRepliesThoughAnActionOnTheFirstBlocks() {
        options.requestTimeout(TIMEOUT);
        PeerId leader = start(3);
        PeerId proposer = others(leader).getFirst();
        propose(proposer, "opens the session");
        simulation.network().isolate(proposer);
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        node(proposer).run(() -> {
            blockAfter(proposer, replica(proposer).propose(Bytes.ofUtf8("first")), answers);
            for (int i = 0; i < 10; i++) {
                answers.add(replica(proposer).propose(Bytes.ofUtf8("c" + i)));
            }
        });
        run(100);
        simulation.network().heal();
        run(TIMEOUT.toMillis() + 100);
        assertThat(answers).hasSize(11).allMatch(answer -> answer.isDone() && !answer.isCompletedExceptionally());
        assertThat(returned).isZero();
    }

    @Test
    @Tag("slow")
    void aStateMachineThatHangsDelaysOnlyTheAnswersOfItsReplica() {
        options.requestTimeout(TIMEOUT);
        for (boolean onLeader : new boolean[] {true, false}) {
            PeerId leader = start(3);
            PeerId hanging = onLeader ? leader : others(leader).getFirst();
            cluster.peers().forEach(peer -> propose(peer, "opens the session"));
            hooks(hanging).apply = _ -> {
                hooks(hanging).apply = _ -> {};
                block(hanging);
            };
            List<CompletableFuture<Bytes>> answers =
                    List.of(send(hanging, "a"), ask(hanging), cluster.query(hanging, Bytes.EMPTY, ReadMode.LOCAL));
            run(TIMEOUT.toMillis() + 200);
            assertThat(answers).allMatch(CompletableFuture::isDone);
            assertThat(failureOf(answers.getFirst())).isInstanceOf(ConsensusException.OutcomeUnknown.class);
            assertUndisturbed(leader, others(hanging));
            run(LONG.toMillis());
            assertAllAgree();
        }
        assertThat(returned).isEqualTo(2);
    }
}
