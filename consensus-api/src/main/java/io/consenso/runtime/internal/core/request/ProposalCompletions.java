// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.ConsensusException;
import io.consenso.engine.InvariantViolation;
import io.consenso.internal.calls.BlockedCallbacks;
import io.consenso.internal.metrics.SampledLatency;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.spi.Surroundings;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Completes the futures of the {@link Proposals} with their replies, on the apply lane. A callback of the application may
 * block that lane, so the loop lane watches it, and passes the replies behind that callback to other threads.
 */
public final class ProposalCompletions {
    private final Proposals proposals;
    private final Callbacks callbacks;
    private final BlockedCallbacks.Watch watch;
    private final LongConsumer sampled;
    private final AtomicReference<@Nullable CallbackTurns> turns = new AtomicReference<>();

    /**
     * Set before the commands leave the {@code Proposals}, and cleared after their last callback. Otherwise the loop lane
     * could find no command in either place, and go to sleep.
     */
    private volatile @Nullable Answers answering;

    /** Commands from this sequence number on, and their replies at the same positions. */
    private record Answers(long first, List<Proposal> commands, List<Reply> replies, AtomicBoolean isRepeated) {
        boolean mayRepeat() {
            return !commands.isEmpty() && !isRepeated.get();
        }

        long dueAt() {
            return commands.getFirst().deadlineNanos();
        }
    }

    /** @param sampled gets the deadlines of some commands when they are answered */
    ProposalCompletions(Proposals proposals, Callbacks callbacks, LongConsumer sampled) {
        this.proposals = proposals;
        this.callbacks = callbacks;
        this.sampled = sampled;
        watch = callbacks.blocked().newWatch();
    }

    /** Keeps the callbacks of the application off the apply lane from now on. Later calls have no effect. */
    public void completeIn(CallbackTurns limited) {
        turns.compareAndSet(null, limited);
    }

    @Nullable
    CallbackTurns turns() {
        return turns.get();
    }

    /** Answers consecutive commands, starting with this sequence number. Skips those that have left before. */
    void answer(long first, List<Reply> replies) {
        // A session skips a command only if its owner's floor is higher, and then this replica has removed it.
        InvariantViolation.check(replies.isEmpty() || first <= proposals.head(), "the session has skipped a command");
        Answers answers = proposals.removeApplied(first + replies.size(), applied -> begin(applied, first, replies));
        List<Proposal> commands = answers.commands();
        for (int i = 0; i < commands.size(); i++) {
            if (SampledLatency.isSampled(answers.first() + i)) {
                sampled.accept(commands.get(i).deadlineNanos());
                // The others would measure nearly the same time.
                break;
            }
        }
        CallbackTurns limited = turns();
        if (limited == null) {
            completeHere(commands, answers.replies());
        } else {
            completeInTurns(commands, answers.replies(), limited);
        }
        answering = null;
    }

    private Answers begin(Proposals.Sent applied, long first, List<Reply> replies) {
        int skipped = applied.commands().isEmpty() ? 0 : (int) (applied.first() - first);
        List<Reply> rest = skipped == 0 ? replies : replies.subList(skipped, replies.size());
        Answers answers = new Answers(applied.first(), applied.commands(), rest, new AtomicBoolean());
        answering = answers;
        return answers;
    }

    private void completeHere(List<Proposal> commands, List<Reply> replies) {
        try {
            for (int i = 0; i < commands.size(); i++) {
                watch.enter();
                Surroundings.isolate(Reply::complete, replies.get(i), commands.get(i).future);
            }
        } finally {
            watch.leave();
        }
    }

    private static void completeInTurns(List<Proposal> commands, List<Reply> replies, CallbackTurns turns) {
        for (int i = 0; i < commands.size(); i++) {
            Proposal command = commands.get(i);
            if (command.origin.mayBlock()) {
                turns.addReply(command.future, command.deadlineNanos(), replies.get(i));
            } else {
                replies.get(i).complete(command.future);
            }
        }
        turns.run();
    }

    /** Fails all commands below this sequence number. They were applied, but their replies are no longer stored. */
    public void answersLostBelow(long sequence) {
        for (Proposal command : proposals.removeApplied(sequence, Proposals.Sent::commands)) {
            callbacks.fail(
                    command.future,
                    new ConsensusException.OutcomeUnknown("applied, but its reply is no longer stored"));
        }
    }

    /** Returns whether no callback needs watching. Read it after the count of the proposals. Any thread. */
    boolean isIdle() {
        return answering == null;
    }

    /** Returns the deadline of the commands that are being answered, or else of the oldest other one. Any thread. */
    long dueAt() {
        long deadline = proposals.firstDeadline();
        Answers answers = answering;
        return answers == null || answers.commands().isEmpty() ? deadline : answers.dueAt();
    }

    /** If a callback still blocks the apply lane at the deadline, answers the commands behind it. Loop lane. */
    void answerLate(long nowNanos) {
        Answers late = answering;
        if (late != null) {
            watch.sample(nowNanos);
            if (late.mayRepeat() && late.dueAt() - nowNanos <= 0) {
                repeat(late);
            }
        }
    }

    /** Lets a timer take the place of {@link #answerLate}, because the loop lane ends. */
    void close() {
        Answers late = answering;
        if (late != null && late.mayRepeat()) {
            watch.suspectRunning();
            callbacks.at(late.dueAt(), () -> repeat(late));
        }
    }

    /** Answers the commands behind a callback that closes the replica. No timer would be left for their deadline. */
    public void answerRest() {
        Answers rest = answering;
        if (rest != null) {
            repeat(rest);
        }
    }

    private void repeat(Answers late) {
        late.isRepeated().set(true);
        for (int i = 0; i < late.commands().size(); i++) {
            Proposal command = late.commands().get(i);
            Reply reply = late.replies().get(i);
            if (!command.future.isDone()) {
                callbacks.complete(command.future, () -> reply.complete(command.future));
            }
        }
    }
}
