// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.internal.LengthPrefixed;
import io.consenso.internal.calls.Origin;
import io.consenso.internal.calls.RenewalReserve;
import io.consenso.internal.flow.SendQueue;
import io.consenso.runtime.internal.core.request.LocalRequests.Wake;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.spi.Host;
import io.consenso.spi.MemoryBudget;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ProposalsTest {
    private static final int PLENTY = 1 << 20;
    private static final long TIMEOUT = 10_000_000_000L;

    private Proposals proposals;
    private ProposalSender sender;
    private ProposalCompletions completions;

    ProposalsTest() {
        limitTo(100, 1_000);
    }

    @Test
    void onlyTheFirstWaitingCommandWakesTheLoop() {
        assertThat(submit(false)).isEqualTo(Wake.NOW);
        assertThat(submit(false)).isEqualTo(Wake.JOINS);
        sender.take(7, PLENTY, 0);
        assertThat(submit(false)).isEqualTo(Wake.SOON);
        sender.take(7, PLENTY, 0);
        completions.answer(1, replies(Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY));
        // The callers of a shared answer probably return together.
        assertThat(submit(false)).isEqualTo(Wake.SOON);
        sender.take(7, PLENTY, 0);
        completions.answer(4, replies(Bytes.EMPTY));
        assertThat(submit(false)).isEqualTo(Wake.NOW);
    }

    @Test
    void aBatchWakesTheLoopAtItsEndUnlessItsCommandsAreSent() {
        assertThat(submit(true)).isEqualTo(Wake.NONE);
        assertThat(submit(true)).isEqualTo(Wake.NONE);
        assertThat(proposals.endBatch()).isTrue();
        assertThat(proposals.endBatch()).isFalse();
        sender.take(7, PLENTY, 0);
        assertThat(submit(true)).isEqualTo(Wake.NONE);
        sender.take(7, PLENTY, 0);
        assertThat(proposals.endBatch()).isFalse();
    }

    @Test
    void aCommandDoesNotWaitForTheBatchOfAnotherThread() {
        submit(true);
        assertThat(submit(false)).isEqualTo(Wake.SOON);
        assertThat(submit(false)).isEqualTo(Wake.JOINS);
        assertThat(proposals.endBatch()).isFalse();
    }

    private Wake submit(boolean isBatch) {
        return proposals.add(
                new Proposal(Bytes.EMPTY, new CompletableFuture<>(), Origin.APPLICATION, 0, null), isBatch);
    }

    @Test
    void waitingCommandsAreSentInOneBlockInOrder() throws Exception {
        add(5);
        CommandBlock block = sender.take(7, PLENTY, 0).orElseThrow();
        assertThat(block.session()).isEqualTo(7);
        assertThat(block.first()).isEqualTo(1);
        assertThat(block.floor()).isEqualTo(1);
        assertThat(commands(block)).containsExactly(0L, 1L, 2L, 3L, 4L);
        assertThat(sender.take(7, PLENTY, 0)).isEmpty();
    }

    @Test
    void blockIsLimitedButContainsAtLeastOneCommand() throws Exception {
        add(3);
        assertThat(commands(sender.take(7, 18, 0).orElseThrow())).containsExactly(0L, 1L);
        assertThat(commands(sender.take(7, 1, 0).orElseThrow())).containsExactly(2L);
    }

    @Test
    void repliesCompleteInOrderAndRepeatedOnesAreSkipped() {
        List<CompletableFuture<Bytes>> futures = add(3);
        sender.take(7, PLENTY, 0);
        completions.answer(1, replies(Bytes.ofLong(10), Bytes.ofLong(11)));
        completions.answer(1, replies(Bytes.ofLong(99), Bytes.ofLong(99), Bytes.ofLong(12)));
        assertThat(futures.stream().map(f -> f.join().toLong())).containsExactly(10L, 11L, 12L);
        assertThat(proposals.count()).isZero();
    }

    @Test
    void theLoopThatAnAnswerWakesSeesTheDeadlineOfItsCallbacks() {
        proposals.add(new Proposal(Bytes.ofLong(1), new CompletableFuture<>(), Origin.APPLICATION, 5, null), false);
        sender.take(7, PLENTY, 0);
        proposals.add(new Proposal(Bytes.ofLong(2), new CompletableFuture<>(), Origin.APPLICATION, 9, null), false);
        List<Long> seen = new ArrayList<>();
        assertThat(sender.maySend(1, 0, 0, 0, () -> seen.add(completions.dueAt())))
                .isFalse();
        completions.answer(1, replies(Bytes.EMPTY));
        assertThat(seen).containsExactly(5L);
    }

    @Test
    void rejectionFailsOnlyItsCommand() {
        List<CompletableFuture<Bytes>> futures = add(2);
        sender.take(7, PLENTY, 0);
        completions.answer(1, List.of(Reply.rejection(new IllegalStateException("no")), Reply.of(Bytes.EMPTY)));
        assertThatThrownBy(() -> futures.get(0).join())
                .hasCauseInstanceOf(ConsensusException.Rejected.class)
                .hasMessageContaining("java.lang.IllegalStateException: no");
        assertThat(futures.get(1)).isCompletedWithValue(Bytes.EMPTY);
    }

    @Test
    void resendStartsAtTheFirstUnansweredCommand() throws Exception {
        add(3);
        sender.take(7, PLENTY, 0);
        completions.answer(1, replies(Bytes.EMPTY));
        sender.resend();
        CommandBlock block = sender.take(7, PLENTY, 0).orElseThrow();
        assertThat(block.first()).isEqualTo(2);
        assertThat(block.floor()).isEqualTo(2);
        assertThat(commands(block)).containsExactly(1L, 2L);
    }

    @Test
    void missingCommandsAreSentAgainOncePerAttempt() {
        add(2);
        int first = sender.take(7, PLENTY, 0).orElseThrow().attempt();
        CommandBlock inquiry = sender.inquiry(7);
        assertThat(inquiry.commands()).isEqualTo(Bytes.EMPTY);
        assertThat(inquiry.first()).isEqualTo(3);
        sender.missing(first);
        sender.takeReports();
        CommandBlock again = sender.take(7, PLENTY, 0).orElseThrow();
        assertThat(again.first()).isEqualTo(1);
        sender.missing(inquiry.attempt());
        sender.takeReports();
        assertThat(sender.hasUnsent()).isFalse();
        sender.missing(again.attempt());
        sender.takeReports();
        assertThat(sender.hasUnsent()).isTrue();
    }

    @Test
    void expiredUnsentCommandFailsAsNotApplied() {
        CompletableFuture<Bytes> sent = add(1).getFirst();
        sender.take(7, PLENTY, 0);
        CompletableFuture<Bytes> kept = add(1).getFirst();
        sender.shed(1, Optional.of(PeerId.of("b")));
        sender.expire(1);
        assertThatThrownBy(sent::join).hasCauseInstanceOf(ConsensusException.OutcomeUnknown.class);
        assertThatThrownBy(kept::join).hasCauseInstanceOf(ConsensusException.NotLeader.class);
    }

    @Test
    void expiredCommandsRaiseTheFloor() {
        add(1);
        sender.take(7, PLENTY, 0);
        sender.expire(1);
        add(1);
        CommandBlock block = sender.take(7, PLENTY, 0).orElseThrow();
        assertThat(block.first()).isEqualTo(2);
        assertThat(block.floor()).isEqualTo(2);
    }

    @Test
    void commandsAboveTheLimitsAreRejectedUntilOthersComplete() {
        limitTo(2, 20);
        add(Bytes.ofLong(1), new CompletableFuture<>());
        add(Bytes.ofLong(2), new CompletableFuture<>());
        assertThatThrownBy(() -> add(Bytes.EMPTY, new CompletableFuture<>()))
                .isInstanceOf(ConsensusException.Overloaded.class);
        sender.take(7, PLENTY, 0);
        completions.answer(1, replies(Bytes.EMPTY));
        assertThatThrownBy(() -> add(Bytes.wrap(new byte[13]), new CompletableFuture<>()))
                .isInstanceOf(ConsensusException.Overloaded.class);
        add(Bytes.wrap(new byte[12]), new CompletableFuture<>());
    }

    @Test
    void afterSessionExpiryOnlyRepeatedCommandsHaveUnknownOutcome() {
        CompletableFuture<Bytes> twice = add(1).getFirst();
        sender.take(7, PLENTY, 0);
        sender.resend();
        CompletableFuture<Bytes> once = add(1).getFirst();
        sender.take(7, PLENTY, 0);
        sender.sessionExpired();
        sender.takeReports();
        assertThatThrownBy(twice::join).hasCauseInstanceOf(ConsensusException.OutcomeUnknown.class);
        assertThat(once).isNotDone();
        assertThat(sender.take(8, PLENTY, 0).orElseThrow().first()).isEqualTo(2);
    }

    @Test
    void afterSessionLossAllSentCommandsHaveUnknownOutcome() {
        CompletableFuture<Bytes> sent = add(1).getFirst();
        sender.take(7, PLENTY, 0);
        CompletableFuture<Bytes> kept = add(1).getFirst();
        sender.sessionLost();
        sender.takeReports();
        assertThatThrownBy(sent::join).hasCauseInstanceOf(ConsensusException.OutcomeUnknown.class);
        assertThat(kept).isNotDone();
    }

    @Test
    void closeFailsAllCommandsAndRejectsNewOnes() {
        CompletableFuture<Bytes> sent = add(1).getFirst();
        sender.take(7, PLENTY, 0);
        CompletableFuture<Bytes> kept = add(1).getFirst();
        sender.close(new ConsensusException.Halted("closed"));
        assertThatThrownBy(sent::join).hasCauseInstanceOf(ConsensusException.OutcomeUnknown.class);
        assertThatThrownBy(kept::join).hasCauseInstanceOf(ConsensusException.Halted.class);
        assertThatThrownBy(() -> add(1)).isInstanceOf(ConsensusException.Halted.class);
    }

    @Test
    void manyCommandsKeepTheirOrder() throws Exception {
        limitTo(10_000, Long.MAX_VALUE);
        List<CompletableFuture<Bytes>> futures = new ArrayList<>();
        for (int round = 0; round < 5; round++) {
            for (int i = 0; i < 50 * (round + 1); i++) {
                CompletableFuture<Bytes> future = new CompletableFuture<>();
                add(Bytes.ofLong(futures.size()), future);
                futures.add(future);
            }
            CommandBlock block = sender.take(1, PLENTY, 0).orElseThrow();
            List<Reply> replies = new ArrayList<>();
            for (long command : commands(block)) {
                replies.add(Reply.of(Bytes.ofLong(command)));
            }
            completions.answer(block.first(), replies.subList(0, replies.size() / 2));
            completions.answer(block.first() + replies.size() / 2, replies.subList(replies.size() / 2, replies.size()));
        }
        for (int i = 0; i < futures.size(); i++) {
            assertThat(futures.get(i).join().toLong()).isEqualTo(i);
        }
    }

    @Test
    void aFullQueueTakesALimitedNumberOfRenewalsAndNothingElse() throws Exception {
        add(100);
        assertThatThrownBy(() -> add(1)).isInstanceOf(ConsensusException.Overloaded.class);
        for (int i = 0; i < RenewalReserve.PLACES; i++) {
            renew();
        }
        assertThatThrownBy(() -> renew()).isInstanceOf(ConsensusException.Overloaded.class);

        while (sender.hasUnsent()) {
            CommandBlock block = sender.take(7, PLENTY, 0).orElseThrow();
            completions.answer(
                    block.first(), Collections.nCopies(commands(block).size(), Reply.of(Bytes.EMPTY)));
        }
        add(100);
        renew();
        assertThat(proposals.count()).isEqualTo(101);
    }

    @Test
    void nothingIsSentBetweenTheExpiryOfASessionAndTheNextRun() {
        CompletableFuture<Bytes> twice = add(1).getFirst();
        sender.take(7, PLENTY, 0);
        sender.resend();
        sender.take(7, PLENTY, 0);
        sender.resend();
        sender.sessionExpired();
        assertThat(sender.take(8, PLENTY, 0)).isEmpty();
        sender.takeReports();
        assertThat(sender.take(8, PLENTY, 0)).isEmpty();
        assertThatThrownBy(twice::join).hasCauseInstanceOf(ConsensusException.OutcomeUnknown.class);
    }

    @Test
    void aCommandThatIsAnsweredBeforeItsRepetitionIsNotRepeated() throws Exception {
        add(3);
        sender.take(7, PLENTY, 0);
        sender.resend();
        completions.answer(1, replies(Bytes.EMPTY, Bytes.EMPTY));
        CommandBlock block = sender.take(7, PLENTY, 0).orElseThrow();
        assertThat(block.first()).isEqualTo(3);
        assertThat(commands(block)).containsExactly(2L);
        assertThat(sender.hasUnsent()).isFalse();
    }

    private void renew() {
        proposals.add(new Proposal(Bytes.ofLong(1), new CompletableFuture<>(), Origin.RENEWAL, 0, null), false);
    }

    private void add(Bytes command, CompletableFuture<Bytes> future) {
        proposals.add(new Proposal(command, future, Origin.APPLICATION, 0, null), false);
    }

    private List<CompletableFuture<Bytes>> add(int count) {
        List<CompletableFuture<Bytes>> futures = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            futures.add(new CompletableFuture<>());
            add(Bytes.ofLong(i), futures.get(i));
        }
        return futures;
    }

    /** Futures fail on the calling thread, as in a closed replica. */
    private void limitTo(int countMax, long bytesMax) {
        Callbacks callbacks = new Callbacks("test", Host.system(), List.of());
        callbacks.close();
        proposals = new Proposals(countMax, bytesMax, new SendQueue<>(TIMEOUT), () -> 0, MemoryBudget.of(1L << 30));
        sender = new ProposalSender(proposals, callbacks, TIMEOUT);
        completions = new ProposalCompletions(proposals, callbacks, _ -> {});
    }

    private static List<Reply> replies(Bytes... replies) {
        return Arrays.stream(replies).map(Reply::of).toList();
    }

    private static List<Long> commands(CommandBlock block) throws Exception {
        List<Long> commands = new ArrayList<>();
        for (LengthPrefixed reader = block.reader(); reader.hasNext(); ) {
            commands.add(reader.next().toLong());
        }
        return commands;
    }
}
