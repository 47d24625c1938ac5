// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.PrimaryStateMachine;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.Undeclared;
import java.io.EOFException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests passive replication: the primary executes requests, and all replicas apply its updates. An update may only be
 * applied to the state that it was computed from.
 */
class ReplicaPrimaryTest extends ReplicaStyleTest<ReplicaPrimaryTest.Primary> {
    private static final int SEEDS = Seeds.share(10);

    private final Map<PeerId, List<String>> executed = new HashMap<>();
    private Consumer<Command> beforeExecution = _ -> {};
    private int atOnce = 1;
    private boolean executesHalf;
    private boolean changesAtExpiry;

    /**
     * Stores each request with the name of the replica that executed it. An update contains the expected number of
     * lines, and a replica with a different number halts. Requests that start with {@code look} change nothing.
     */
    final class Primary extends Lines implements PrimaryStateMachine {
        private final PeerId peer;

        Primary(PeerId peer) {
            this.peer = peer;
        }

        @Override
        public Executed execute(Command request) {
            return execute(List.of(request)).getFirst();
        }

        @Override
        public List<Executed> execute(List<Command> requests) {
            List<Executed> outcomes = new ArrayList<>();
            int size = size();
            int count = executesHalf ? (requests.size() + 1) / 2 : Math.min(atOnce, requests.size());
            for (Command request : requests.subList(0, count)) {
                beforeExecution.accept(request);
                String text = request.payload().toUtf8();
                executed(peer).add(text);
                Bytes reply = Bytes.ofUtf8(size + " by " + peer);
                if (text.startsWith("look")) {
                    outcomes.add(Executed.unchanged(reply));
                } else {
                    outcomes.add(new Executed(Bytes.ofUtf8(size++ + ":" + text + "=" + peer), reply));
                }
            }
            return outcomes;
        }

        @Override
        public void applyUpdate(Bytes update) {
            String[] parts = update.toUtf8().split(":", 2);
            if (Integer.parseInt(parts[0]) != size()) {
                throw new AssertionError("computed on " + parts[0] + " lines, applied to " + size());
            }
            add(parts[1]);
        }

        @Override
        public void sessionExpired(long session, long timeMillis) {
            if (changesAtExpiry) {
                add("expired " + session);
            }
        }
    }

    @Override
    public Primary machine(PeerId peer) {
        return new Primary(peer);
    }

    @Override
    public void forget() {
        executed.clear();
    }

    private List<String> executed(PeerId peer) {
        return executed.computeIfAbsent(peer, _ -> new ArrayList<>());
    }

    private long timesExecuted(String request) {
        return executed.values().stream()
                .flatMap(List::stream)
                .filter(request::equals)
                .count();
    }

    @Test
    void thePrimaryAloneExecutesOnceAndAllApply() {
        PeerId primary = start(3, 1);
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            answers.add(send(cluster.peers().get(i % 3), "c" + i));
        }
        List<String> replies = answers.stream().map(this::await).toList();
        assertThat(assertAllAgree()).hasSize(33).allMatch(line -> line.endsWith("=" + primary));
        assertThat(replies).doesNotHaveDuplicates().allMatch(reply -> reply.endsWith(" by " + primary));
        assertThat(executed(primary)).hasSize(33).doesNotHaveDuplicates();
        others(primary).forEach(backup -> assertThat(executed(backup)).isEmpty());
    }

    @Test
    void requestsOfOneReplicaAreExecutedInItsOrder() {
        for (int many : List.of(1, 3, 1_000)) {
            atOnce = many;
            PeerId primary = start(3, 1);
            PeerId asking = others(primary).getFirst();
            List<CompletableFuture<Bytes>> answers =
                    IntStream.range(0, 50).mapToObj(i -> send(asking, "c" + i)).toList();
            answers.forEach(this::await);
            assertThat(assertAllAgree().subList(3, 53))
                    .isEqualTo(IntStream.range(0, 50)
                            .mapToObj(i -> "c" + i + "=" + primary)
                            .toList());
            assertThat(executed(primary)).hasSize(53);
        }
    }

    @Test
    void requestsThatAMachineExecutesTogetherShareAnEntry() {
        atOnce = 1_000;
        PeerId primary = start(3, 1);
        long before = cluster.status(primary).commitIndex();
        List<CompletableFuture<Bytes>> answers =
                IntStream.range(0, 500).mapToObj(i -> send(primary, "c" + i)).toList();
        answers.forEach(this::await);
        assertThat(cluster.status(primary).commitIndex() - before).isLessThan(12);
        assertThat(assertAllAgree()).hasSize(503);
    }

    @Test
    void entriesGrowAlthoughTheMachineExecutesOnlyHalfOfTheRequests() {
        executesHalf = true;
        PeerId primary = start(3, 1);
        long before = cluster.status(primary).commitIndex();
        List<CompletableFuture<Bytes>> answers =
                IntStream.range(0, 200).mapToObj(i -> send(primary, "c" + i)).toList();
        answers.forEach(this::await);
        assertThat(cluster.status(primary).commitIndex() - before).isLessThan(40);
    }

    /**
     * Tests primary order (Junqueira, Reed, Serafini, DSN 2011). The new primary executes a request while its log has
     * an update of its predecessor that is not yet committed. That update comes first in the log, but the new update
     * was computed without it.
     */
    @Test
    void anUpdateThatWasComputedWithoutOneThatPrecedesItIsPassedOverAndItsRequestExecutedAgain() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            PeerId primary = start(3, seed);
            List<PeerId> backups = others(primary);
            cluster.awaitConverged(SOON);
            deafen(primary);
            var lost = send(primary, "old");
            List<CompletableFuture<Bytes>> answers = backups.stream()
                    .map(backup -> send(backup, "new " + backup))
                    .toList();
            failWhenItsEntryIsElsewhere(primary);
            assertThat(lost).isCompletedExceptionally();
            List<String> replies = answers.stream().map(this::await).toList();
            PeerId next = cluster.awaitLeader(SOON);
            cluster.restart(primary);
            List<String> held = assertAllAgree();
            assertThat(held).as("seed %s", seed).hasSize(6).doesNotHaveDuplicates();
            assertThat(held.get(3)).isEqualTo("old=" + primary);
            assertThat(replies).containsExactlyInAnyOrder("4 by " + next, "5 by " + next);
            assertThat(timesExecuted("new " + next)).as("seed %s", seed).isEqualTo(2);
        }
    }

    @Test
    void theNextPrimaryExecutesWhatTheLastOneDidNotReplicate() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            PeerId primary = start(3, seed);
            PeerId asking = others(primary).getFirst();
            cluster.awaitConverged(SOON);
            mute(primary);
            CompletableFuture<Bytes> answer = send(asking, "x");
            runUntil(() -> executed(primary).contains("x"));
            cluster.crash(primary);
            simulation.network().heal();
            String reply = await(answer);
            PeerId next = cluster.awaitLeader(SOON);
            assertThat(reply).as("seed %s", seed).isEqualTo("3 by " + next);
            cluster.restart(primary);
            assertThat(assertAllAgree()).containsOnlyOnce("x=" + next).hasSize(4);
            assertThat(timesExecuted("x")).isEqualTo(2);
        }
    }

    @Test
    void whatAPrimaryExecutedThatFailedAfterOthersHadItIsAppliedAndItsReplyReachesTheClient() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            PeerId primary = start(3, seed);
            PeerId asking = others(primary).getFirst();
            cluster.awaitConverged(SOON);
            CompletableFuture<Bytes> answer = send(asking, "x");
            runUntil(() -> executed(primary).contains("x"));
            deafen(primary);
            failWhenItsEntryIsElsewhere(primary);
            assertThat(await(answer)).as("seed %s", seed).isEqualTo("3 by " + primary);
            cluster.restart(primary);
            assertThat(assertAllAgree()).containsOnlyOnce("x=" + primary).hasSize(4);
        }
    }

    @Test
    void aPrimaryThatFailsWhileItExecutesLeavesTheRequestToTheNext() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            PeerId primary = start(3, seed);
            PeerId asking = others(primary).getFirst();
            beforeExecution = _ -> cluster.node(primary).takes(Duration.ofSeconds(1));
            CompletableFuture<Bytes> answer = send(asking, "x");
            run(500);
            cluster.crash(primary);
            beforeExecution = _ -> {};
            String reply = await(answer);
            assertThat(reply).as("seed %s", seed).startsWith("3 by ").doesNotEndWith(" " + primary);
            cluster.restart(primary);
            assertThat(assertAllAgree()).hasSize(4);
        }
    }

    @Test
    void aRequestThatIsSentAgainAndAgainIsAppliedOnceAndAnswered() {
        PeerId primary = start(3, 1);
        PeerId asking = others(primary).getFirst();
        deafen(asking);
        CompletableFuture<Bytes> answer = send(asking, "x");
        simulation.run(Duration.ofSeconds(5));
        simulation.network().heal();
        assertThat(await(answer)).isEqualTo("3 by " + primary);
        assertThat(assertAllAgree()).containsOnlyOnce("x=" + primary).hasSize(4);
        assertThat(timesExecuted("x")).isEqualTo(1);
    }

    /** With these links a primary executes about 40 requests per second. */
    @Test
    void requestsThatTheirClientsHaveGivenUpAreNotExecuted() {
        options.requestTimeout(Duration.ofSeconds(1));
        PeerId primary = start(3, 1);
        delayMessages(10, 1);
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        for (int burst = 0; burst < 2; burst++) {
            for (int i = 0; i < 300; i++) {
                for (PeerId peer : cluster.peers()) {
                    answers.add(send(peer, "x"));
                }
            }
            run(1_100);
        }
        assertThat(answers).allMatch(CompletableFuture::isDone);
        run(100);
        long executed = timesExecuted("x");
        assertThat(executed).isBetween(50L, 150L);
        simulation.run(Duration.ofSeconds(1));
        assertThat(timesExecuted("x")).isEqualTo(executed);
        assertThat(propose(others(primary).getFirst(), "last")).endsWith(" by " + primary);
        assertThat(assertAllAgree().size()).isEqualTo(executed + 4);
    }

    @Test
    void aRequestThatChangesNothingIsAnsweredAndNothingIsApplied() {
        PeerId primary = start(3, 1);
        PeerId asking = others(primary).getFirst();
        assertThat(propose(asking, "look")).isEqualTo("3 by " + primary);
        assertThat(propose(asking, "x")).isEqualTo("3 by " + primary);
        assertThat(assertAllAgree()).hasSize(4);
    }

    @Test
    void aQueryOnABackupSeesWhateverWasAnsweredBefore() {
        PeerId primary = start(3, 1);
        PeerId backup = others(primary).getFirst();
        for (int i = 0; i < 20; i++) {
            propose(primary, "c" + i);
            assertThat(ask(backup)).endsWith("c" + i + "=" + primary);
        }
    }

    /** When the primary computes an update, it does not know which sessions the entry will expire. */
    @Test
    void updatesThatWereComputedBeforeASessionExpiredArePassedOver() {
        options.sessionTtl(Duration.ofMinutes(1));
        changesAtExpiry = true;
        PeerId primary = start(3, 1);
        PeerId asking = others(primary).getFirst();
        for (int i = 0; i < 2; i++) {
            cluster.nodes().forEach(node -> node.clock().stepWall(Duration.ofSeconds(40)));
            propose(asking, "a" + i);
        }
        List<String> held = assertAllAgree();
        assertThat(held).hasSize(7).containsOnlyOnce("a1=" + primary);
        assertThat(held.subList(4, 6)).allMatch(line -> line.startsWith("expired "));
        assertThat(timesExecuted("a0")).isEqualTo(1);
        assertThat(timesExecuted("a1")).isEqualTo(2);
    }

    @Test
    void aSessionClosesAfterTheUpdatesInItsEntry() {
        options.servesClients(true);
        changesAtExpiry = true;
        PeerId primary = start(3, 1);
        SimulatedNode remote = node(PeerId.of("remote"));
        remote.start();
        run(1);
        Client client = cluster.await(
                remote.call(() -> {
                    Client open = Client.open(remote.transport(), GROUP, ClientOptions.defaults(), remote.host());
                    return open.propose(Bytes.ofUtf8("remote")).thenApply(_ -> open);
                }),
                SOON);
        // While the primary is busy, the request to close and a command arrive for its next entry.
        beforeExecution = _ -> node(primary).takes(Duration.ofMillis(100));
        var busy = send(primary, "busy");
        run(10);
        simulation.after(Duration.ZERO, () -> remote.run(client::close));
        run(10);
        var next = send(others(primary).getFirst(), "next");
        await(busy);
        await(next);

        assertThat(assertAllAgree()).endsWith("next=" + primary, "expired 4");
        assertThat(timesExecuted("next")).isEqualTo(1);
    }

    @Test
    void aCheckedExceptionRejectsOneRequest() {
        start(3, 1);
        beforeExecution = request -> {
            if (request.payload().toUtf8().startsWith("poison")) {
                Undeclared.raise(new EOFException("ends early"));
            }
        };
        assertOnlyPoisonIsRejected(
                "java.io.EOFException: ends early", reply -> assertThat(reply).contains(" by "));
        assertAllAgree();
    }

    @Test
    void requestsWhoseResultsDoNotFitTheHeapTogetherAreExecutedAlone() {
        atOnce = 10;
        PeerId primary = start(3, 1);
        beforeExecution = request -> {
            if (request.ordinal() > 0) {
                throw new OutOfMemoryError();
            }
        };
        IntStream.range(0, 5).mapToObj(i -> send(primary, "r" + i)).toList().forEach(this::await);

        assertThat(assertAllAgree()).hasSize(8);
    }

    @Test
    void aRequestWhoseSessionExpiredWhileItWasExecutedIsExecutedAgainInAnother() {
        options.sessionTtl(Duration.ofMinutes(1));
        PeerId primary = start(3, 1);
        for (int i = 0; i < 3; i++) {
            cluster.nodes().forEach(node -> node.clock().stepWall(Duration.ofHours(1)));
            propose(primary, "p" + i);
            assertThat(timesExecuted("p" + i)).isEqualTo(2);
        }
        assertThat(assertAllAgree()).hasSize(6);
    }

    @Test
    void anExceptionInExecuteRejectsThatRequestAndNoOther() {
        for (int size : new int[] {1, 100}) {
            atOnce = size;
            PeerId primary = start(3, 1);
            beforeExecution = request -> {
                if (request.payload().toUtf8().startsWith("poison")) {
                    throw new IllegalStateException("cannot execute");
                }
            };
            assertOnlyPoisonIsRejected(
                    "java.lang.IllegalStateException: cannot execute",
                    reply -> assertThat(reply).endsWith(" by " + primary));
            assertThat(assertAllAgree()).hasSize(60);
            beforeExecution = _ -> {};
        }
    }

    @Test
    void onlyAPrimaryWhoseExecutionThrowsAnErrorHaltsAndTheNextPrimaryExecutes() {
        PeerId primary = start(3, 1);
        PeerId asking = others(primary).getFirst();
        beforeExecution = _ -> {
            beforeExecution = _ -> {};
            throw new AssertionError("cannot execute");
        };
        assertThat(await(send(asking, "x"))).startsWith("3 by ").doesNotEndWith(" " + primary);
        assertThat(cluster.halted()).containsOnlyKeys(primary);
        assertThat(cluster.halted().get(primary)).hasMessage("cannot execute");
    }

    @Test
    void aBackupFarBehindCatchesUpBySnapshotAndMayBecomePrimary() {
        options.trailingEntries(0);
        for (long seed = 1; seed <= SEEDS; seed++) {
            PeerId primary = start(3, seed);
            PeerId lagging = others(primary).getFirst();
            PeerId other = others(primary, lagging).getFirst();
            cluster.crash(lagging);
            IntStream.range(0, 10).forEach(i -> propose(primary, "c" + i));
            checkpoint(primary);
            checkpoint(other);
            cluster.restart(lagging);
            cluster.awaitConverged(SOON);
            cluster.crash(primary);
            propose(lagging, "later");
            cluster.restart(primary);
            assertThat(assertAllAgree()).as("seed %s", seed).hasSize(14);
        }
    }

    @Test
    void updatesComeBackFromTheLogAfterARestartOfAll() {
        PeerId primary = start(3, 1);
        IntStream.range(0, 10).forEach(i -> propose(primary, "c" + i));
        cluster.peers().forEach(cluster::crash);
        executed.clear();
        cluster.peers().forEach(cluster::restart);
        cluster.awaitLeader(SOON);
        propose(primary, "later");
        assertThat(assertAllAgree()).hasSize(14);
        assertThat(executed.values().stream().flatMap(List::stream)).containsOnly("later");
    }

    @Test
    void anOutcomeLargerThanACommandMayBeRejectsTheRequest() {
        options.commandBytesMax(100);
        PeerId primary = start(1, 1);
        var answer = send(primary, "x".repeat(98));
        assertThatThrownBy(() -> await(answer))
                .isInstanceOf(ConsensusException.Rejected.class)
                .hasMessageContaining("update and reply have");
        assertThat(propose(primary, "x")).endsWith(" by " + primary);
    }
}
