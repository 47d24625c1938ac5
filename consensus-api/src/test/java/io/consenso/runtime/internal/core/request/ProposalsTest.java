// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.internal.LengthPrefixed;
import io.consenso.internal.calls.LibraryCalls;
import io.consenso.internal.calls.RenewalReserve;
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

    private final Proposals proposals = newProposals(100, 1_000);

    @Test
    void onlyTheFirstWaitingCommandWakesTheLoop() {
        assertThat(submit(false)).isEqualTo(Wake.NOW);
        assertThat(submit(false)).isEqualTo(Wake.JOINS);
        proposals.take(7, PLENTY);
        assertThat(submit(false)).isEqualTo(Wake.SOON);
        proposals.take(7, PLENTY);
        proposals.answer(1, replies(Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY));
        // The callers of a shared answer probably return together.
        assertThat(submit(false)).isEqualTo(Wake.SOON);
        proposals.take(7, PLENTY);
        proposals.answer(4, replies(Bytes.EMPTY));
        assertThat(submit(false)).isEqualTo(Wake.NOW);
    }

    @Test
    void aBatchWakesTheLoopAtItsEndUnlessItsCommandsAreSent() {
        assertThat(submit(true)).isEqualTo(Wake.NONE);
        assertThat(submit(true)).isEqualTo(Wake.NONE);
        assertThat(proposals.endBatch()).isTrue();
        assertThat(proposals.endBatch()).isFalse();
        proposals.take(7, PLENTY);
        assertThat(submit(true)).isEqualTo(Wake.NONE);
        proposals.take(7, PLENTY);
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
        return proposals.add(Bytes.EMPTY, new CompletableFuture<>(), 0, isBatch, null);
    }

    @Test
    void waitingCommandsAreSentInOneBlockInOrder() throws Exception {
        add(5);
        CommandBlock block = proposals.take(7, PLENTY).orElseThrow();
        assertThat(block.session()).isEqualTo(7);
        assertThat(block.first()).isEqualTo(1);
        assertThat(block.floor()).isEqualTo(1);
        assertThat(commands(block)).containsExactly(0L, 1L, 2L, 3L, 4L);
        assertThat(proposals.take(7, PLENTY)).isEmpty();
    }

    @Test
    void blockIsLimitedButContainsAtLeastOneCommand() throws Exception {
        add(3);
        assertThat(commands(proposals.take(7, 18).orElseThrow())).containsExactly(0L, 1L);
        assertThat(commands(proposals.take(7, 1).orElseThrow())).containsExactly(2L);
    }

    @Test
    void repliesCompleteInOrderAndRepeatedOnesAreSkipped() {
        List<CompletableFuture<Bytes>> futures = add(3);
        proposals.take(7, PLENTY);
        proposals.answer(1, replies(Bytes.ofLong(10), Bytes.ofLong(11)));
        proposals.answer(1, replies(Bytes.ofLong(99), Bytes.ofLong(99), Bytes.ofLong(12)));
        assertThat(futures.stream().map(f -> f.join().toLong())).containsExactly(10L, 11L, 12L);
        assertThat(proposals.count()).isZero();
    }

    @Test
    void rejectionFailsOnlyItsCommand() {
        List<CompletableFuture<Bytes>> futures = add(2);
        proposals.take(7, PLENTY);
        proposals.answer(1, List.of(Reply.rejection(new IllegalStateException("no")), Reply.of(Bytes.EMPTY)));
        assertThatThrownBy(() -> futures.get(0).join())
                .hasCauseInstanceOf(ConsensusException.Rejected.class)
                .hasMessageContaining("java.lang.IllegalStateException: no");
        assertThat(futures.get(1)).isCompletedWithValue(Bytes.EMPTY);
    }

    @Test
    void resendStartsAtTheFirstUnansweredCommand() throws Exception {
        add(3);
        proposals.take(7, PLENTY);
        proposals.answer(1, replies(Bytes.EMPTY));
        proposals.resend();
        CommandBlock block = proposals.take(7, PLENTY).orElseThrow();
        assertThat(block.first()).isEqualTo(2);
        assertThat(block.floor()).isEqualTo(2);
        assertThat(commands(block)).containsExactly(1L, 2L);
    }

    @Test
    void missingCommandsAreSentAgainOncePerAttempt() {
        add(2);
        int first = proposals.take(7, PLENTY).orElseThrow().attempt();
        CommandBlock inquiry = proposals.inquiry(7);
        assertThat(inquiry.commands()).isEqualTo(Bytes.EMPTY);
        assertThat(inquiry.first()).isEqualTo(3);
        proposals.missing(first);
        CommandBlock again = proposals.take(7, PLENTY).orElseThrow();
        assertThat(again.first()).isEqualTo(1);
        proposals.missing(inquiry.attempt());
        assertThat(proposals.hasUnsent()).isFalse();
        proposals.missing(again.attempt());
        assertThat(proposals.hasUnsent()).isTrue();
    }

    @Test
    void expiredUnsentCommandFailsAsNotApplied() {
        CompletableFuture<Bytes> sent = add(1).get(0);
        proposals.take(7, PLENTY);
        CompletableFuture<Bytes> kept = add(1).get(0);
        proposals.shed(1, Optional.of(PeerId.of("b")));
        proposals.expire(1);
        assertThatThrownBy(sent::join).hasCauseInstanceOf(ConsensusException.OutcomeUnknown.class);
        assertThatThrownBy(kept::join).hasCauseInstanceOf(ConsensusException.NotLeader.class);
    }

    @Test
    void expiredCommandsRaiseTheFloor() {
        add(1);
        proposals.take(7, PLENTY);
        proposals.expire(1);
        add(1);
        CommandBlock block = proposals.take(7, PLENTY).orElseThrow();
        assertThat(block.first()).isEqualTo(2);
        assertThat(block.floor()).isEqualTo(2);
    }

    @Test
    void commandsAboveTheLimitsAreRejectedUntilOthersComplete() {
        Proposals small = newProposals(2, 20);
        small.add(Bytes.ofLong(1), new CompletableFuture<>(), 0, false, null);
        small.add(Bytes.ofLong(2), new CompletableFuture<>(), 0, false, null);
        assertThatThrownBy(() -> small.add(Bytes.EMPTY, new CompletableFuture<>(), 0, false, null))
                .isInstanceOf(ConsensusException.Overloaded.class);
        small.take(7, PLENTY);
        small.answer(1, replies(Bytes.EMPTY));
        assertThatThrownBy(() -> small.add(Bytes.wrap(new byte[13]), new CompletableFuture<>(), 0, false, null))
                .isInstanceOf(ConsensusException.Overloaded.class);
        small.add(Bytes.wrap(new byte[12]), new CompletableFuture<>(), 0, false, null);
    }

    @Test
    void afterSessionExpiryOnlyRepeatedCommandsHaveUnknownOutcome() {
        CompletableFuture<Bytes> twice = add(1).get(0);
        proposals.take(7, PLENTY);
        proposals.resend();
        CompletableFuture<Bytes> once = add(1).get(0);
        proposals.take(7, PLENTY);
        proposals.sessionExpired();
        assertThatThrownBy(twice::join).hasCauseInstanceOf(ConsensusException.OutcomeUnknown.class);
        assertThat(once).isNotDone();
        assertThat(proposals.take(8, PLENTY).orElseThrow().first()).isEqualTo(2);
    }

    @Test
    void afterSessionLossAllSentCommandsHaveUnknownOutcome() {
        CompletableFuture<Bytes> sent = add(1).get(0);
        proposals.take(7, PLENTY);
        CompletableFuture<Bytes> kept = add(1).get(0);
        proposals.sessionLost();
        assertThatThrownBy(sent::join).hasCauseInstanceOf(ConsensusException.OutcomeUnknown.class);
        assertThat(kept).isNotDone();
    }

    @Test
    void closeFailsAllCommandsAndRejectsNewOnes() {
        CompletableFuture<Bytes> sent = add(1).get(0);
        proposals.take(7, PLENTY);
        CompletableFuture<Bytes> kept = add(1).get(0);
        proposals.close(new ConsensusException.Halted("closed"));
        assertThatThrownBy(sent::join).hasCauseInstanceOf(ConsensusException.OutcomeUnknown.class);
        assertThatThrownBy(kept::join).hasCauseInstanceOf(ConsensusException.Halted.class);
        assertThatThrownBy(() -> add(1)).isInstanceOf(ConsensusException.Halted.class);
    }

    @Test
    void growingTheRingKeepsAllCommands() throws Exception {
        Proposals many = newProposals(10_000, Long.MAX_VALUE);
        List<CompletableFuture<Bytes>> futures = new ArrayList<>();
        for (int round = 0; round < 5; round++) {
            for (int i = 0; i < 50 * (round + 1); i++) {
                CompletableFuture<Bytes> future = new CompletableFuture<>();
                many.add(Bytes.ofLong(futures.size()), future, 0, false, null);
                futures.add(future);
            }
            CommandBlock block = many.take(1, PLENTY).orElseThrow();
            List<Reply> replies = new ArrayList<>();
            for (long command : commands(block)) {
                replies.add(Reply.of(Bytes.ofLong(command)));
            }
            many.answer(block.first(), replies.subList(0, replies.size() / 2));
            many.answer(block.first() + replies.size() / 2, replies.subList(replies.size() / 2, replies.size()));
        }
        for (int i = 0; i < futures.size(); i++) {
            assertThat(futures.get(i).join().toLong()).isEqualTo(i);
        }
    }

    @Test
    void aFullQueueTakesALimitedNumberOfRenewalsAndNothingElse() throws Exception {
        add(100);
        assertThatThrownBy(() -> renewWith(Bytes.ofLong(1), Bytes.ofLong(1)))
                .isInstanceOf(ConsensusException.Overloaded.class);
        Bytes renewal = Bytes.ofLong(1);
        for (int i = 0; i < RenewalReserve.PLACES; i++) {
            renewWith(renewal, renewal);
        }
        assertThatThrownBy(() -> renewWith(renewal, renewal)).isInstanceOf(ConsensusException.Overloaded.class);

        while (proposals.hasUnsent()) {
            CommandBlock block = proposals.take(7, PLENTY).orElseThrow();
            proposals.answer(block.first(), Collections.nCopies(commands(block).size(), Reply.of(Bytes.EMPTY)));
        }
        add(100);
        renewWith(renewal, renewal);
        assertThat(proposals.count()).isEqualTo(101);
    }

    private void renewWith(Bytes renewal, Bytes submitted) {
        CompletableFuture<Bytes> future = new CompletableFuture<>();
        var unused = LibraryCalls.renew(renewal, command -> {
            proposals.add(submitted, future, 0, false, null);
            return future;
        });
    }

    private List<CompletableFuture<Bytes>> add(int count) {
        List<CompletableFuture<Bytes>> futures = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            futures.add(new CompletableFuture<>());
            proposals.add(Bytes.ofLong(i), futures.get(i), 0, false, null);
        }
        return futures;
    }

    /** Futures fail on the calling thread, as in a closed replica. */
    private static Proposals newProposals(int countMax, long bytesMax) {
        Callbacks callbacks = new Callbacks("test", Host.system(), List.of());
        callbacks.close();
        return new Proposals(countMax, bytesMax, 10_000_000_000L, () -> 0, MemoryBudget.of(1L << 30), callbacks);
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
