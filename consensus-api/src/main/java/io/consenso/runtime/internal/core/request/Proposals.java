// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.RequestFuture;
import io.consenso.internal.calls.BlockedCallbacks;
import io.consenso.internal.calls.LibraryCalls;
import io.consenso.internal.calls.RenewalReserve;
import io.consenso.internal.metrics.SampledLatency;
import io.consenso.runtime.internal.core.request.LocalRequests.Wake;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The commands proposed on this replica that have no reply yet, in the order of their sequence numbers. They are
 * answered in that order, because the session applies them in that order.
 *
 * <p>Thread-safe. The lock is taken once per batch, and futures complete outside it. Callers add commands at the tail,
 * the loop lane sends them, and the apply lane answers them at the head.
 */
public final class Proposals {
    /** The future with one callback, and the other objects of a command. */
    private static final int COMMAND_COST_BYTES = 160;

    /** How often commands that are refused cause a search for cancelled ones. */
    private static final long PURGE_NANOS = Duration.ofMillis(100).toNanos();

    private final int countMax;
    private final long bytesMax;
    private final MemoryReservation memory;
    private final RenewalReserve renewals = new RenewalReserve();
    private final Callbacks callbacks;
    private final BlockedCallbacks.Watch watch;

    private final AtomicReference<@Nullable CallbackTurns> turns = new AtomicReference<>();

    /** The distance from {@code head} to {@code tail}, for threads that must not take the lock. */
    private final AtomicInteger count = new AtomicInteger();

    private @Nullable UnaryOperator<Bytes> conversion;
    private Pending[] ring = new Pending[64];

    /** Whether a command was added since {@link #isIdle} last returned true. Spares most replicas the lock. */
    private volatile boolean isUsed;

    private long head = 1;
    private long unsent = 1;
    private long tail = 1;

    private final LocalRequests.Announcement announcement = new LocalRequests.Announcement();

    /** How often all unanswered commands were sent again. */
    private int attempt;

    private long bytes;

    /** The length of the commands from {@code head} to {@code unsent}. */
    private long sentBytes;

    /** Runs at the next answer, because commands wait until fewer are under way. */
    private @Nullable Runnable whenAnswered;

    private long purgeAtDeadline = Long.MIN_VALUE;
    private Optional<ConsensusException.Halted> closed = Optional.empty();
    private volatile @Nullable Answers answering;

    private LongConsumer sampled = deadlineNanos -> {};

    Proposals(int countMax, long bytesMax, MemoryBudget budget, Callbacks callbacks) {
        this.countMax = countMax;
        this.bytesMax = bytesMax;
        memory = new MemoryReservation(budget);
        this.callbacks = callbacks;
        watch = callbacks.blocked().newWatch();
    }

    /** Passes the deadline of some commands to the listener when they are answered. Call it before the first one. */
    void onSample(LongConsumer listener) {
        sampled = listener;
    }

    /** Keeps the callbacks of the application off the apply lane from now on. Later calls have no effect. */
    public void completeIn(CallbackTurns limited) {
        turns.compareAndSet(null, limited);
    }

    @Nullable
    CallbackTurns turns() {
        return turns.get();
    }

    private static final class Pending {
        private final Bytes command;
        private final CompletableFuture<Bytes> future;
        private final long deadlineNanos;
        private int sendings;

        private Pending(Bytes command, CompletableFuture<Bytes> future, long deadlineNanos) {
            this.command = command;
            this.future = future;
            this.deadlineNanos = deadlineNanos;
        }
    }

    /**
     * Commands whose futures are being completed. This may block, because actions of the application run on completion.
     */
    private static final class Answers {
        private final List<Pending> commands;
        private final List<Reply> replies;
        /** Whether {@code answerLate} has passed the open futures to another thread. Loop lane, while it runs. */
        private boolean isRepeated;

        private Answers(List<Pending> commands, List<Reply> replies) {
            this.commands = commands;
            this.replies = replies;
        }

        private boolean mayRepeat() {
            return !isRepeated && !commands.isEmpty();
        }

        private void complete(BlockedCallbacks.Watch watch) {
            try {
                for (int i = 0; i < commands.size(); i++) {
                    watch.enter();
                    Surroundings.isolate(Reply::complete, replies.get(i), commands.get(i).future);
                }
            } finally {
                watch.leave();
            }
        }

        private void complete(CallbackTurns turns) {
            for (int i = 0; i < commands.size(); i++) {
                CompletableFuture<Bytes> future = commands.get(i).future;
                Reply reply = replies.get(i);
                if (RequestFuture.isOfLibrary(future)) {
                    reply.complete(future);
                } else {
                    turns.addReply(future, commands.get(i).deadlineNanos, reply);
                }
            }
            turns.run();
        }
    }

    /**
     * Adds a command. Throws if this replica has stopped or has too many unanswered commands.
     *
     * @param isBatch whether {@link #endBatch} follows, so that the loop lane need not be woken now
     */
    synchronized Wake add(Bytes command, CompletableFuture<Bytes> future, long deadlineNanos, boolean isBatch) {
        if (closed.isPresent()) {
            throw closed.get();
        }
        if (!tryAdmit(command) && !(purge(deadlineNanos) && tryAdmit(command)) && !tryReserve(command, future)) {
            throw isFullWith(command)
                    ? new ConsensusException.Overloaded(
                            (tail - head) + " commands of " + bytes + " bytes are unanswered on this replica")
                    : MemoryReservation.refusal();
        }
        if (tail - head == ring.length) {
            grow();
        }
        ring[slot(tail)] = new Pending(command, future, deadlineNanos);
        bytes += command.length();
        Wake wake = announcement.add(unsent == tail, tail == head, isBatch);
        tail++;
        publishCount();
        if (!isUsed) {
            isUsed = true;
        }
        return wake;
    }

    private boolean isFullWith(Bytes command) {
        return tail - head >= countMax || (tail > head && bytes + command.length() > bytesMax);
    }

    private boolean tryAdmit(Bytes command) {
        return !isFullWith(command) && memory.tryTake(cost(command));
    }

    private boolean tryReserve(Bytes command, CompletableFuture<Bytes> future) {
        boolean isTaken = LibraryCalls.isRenewal(command) && renewals.tryTake(future);
        if (isTaken) {
            memory.take(cost(command));
        }
        return isTaken;
    }

    private static long cost(Bytes command) {
        return (long) command.length() + COMMAND_COST_BYTES;
    }

    /**
     * Removes commands whose futures the caller has cancelled or completed: those at the head, as if they had expired,
     * and those that were never sent, because no log entry has their numbers. Returns whether there were any.
     *
     * @param deadlineNanos the deadline of a new command, which serves as a clock
     */
    private boolean purge(long deadlineNanos) {
        long before = tail - head;
        long awaited = head;
        while (awaited < tail && ring[slot(awaited)].future.isDone()) {
            awaited++;
        }
        removeUpTo(awaited);
        if (deadlineNanos >= purgeAtDeadline) {
            purgeAtDeadline = deadlineNanos + PURGE_NANOS;
            purgeUnsent();
        }
        return tail - head < before;
    }

    private void purgeUnsent() {
        long kept = unsent;
        for (long sequence = unsent; sequence < tail; sequence++) {
            Pending pending = ring[slot(sequence)];
            ring[slot(sequence)] = null;
            if (pending.sendings == 0 && pending.future.isDone()) {
                bytes -= pending.command.length();
                memory.giveBack(cost(pending.command));
            } else {
                ring[slot(kept++)] = pending;
            }
        }
        tail = kept;
        publishCount();
    }

    /** Returns whether the loop lane must be woken for commands of a batch. */
    boolean endBatch() {
        if (!isUsed) {
            return false;
        }
        synchronized (this) {
            return announcement.endBatch(unsent < tail);
        }
    }

    /** Takes no lock. */
    int count() {
        return count.get();
    }

    /** Returns whether the oldest command has an earlier deadline. Takes no lock, so it is only a hint. */
    public boolean hasDeadlineBefore(long nanos) {
        Pending[] seen = ring;
        Pending oldest = count() == 0 ? null : seen[(int) (head & (seen.length - 1))];
        return oldest != null && oldest.deadlineNanos - nanos < 0;
    }

    private void publishCount() {
        count.lazySet((int) (tail - head));
    }

    /** Returns whether there are no deadlines to check. */
    boolean isIdle() {
        if (isUsed) {
            synchronized (this) {
                isUsed = tail != head || answering != null;
            }
        }
        return !isUsed;
    }

    /** Returns the next deadline, or {@link Long#MAX_VALUE}. */
    synchronized long dueAt() {
        Answers answers = answering;
        if (answers != null && !answers.commands.isEmpty()) {
            return answers.commands.get(0).deadlineNanos;
        }
        return head < tail ? ring[slot(head)].deadlineNanos : Long.MAX_VALUE;
    }

    public boolean hasUnsent() {
        if (!isUsed) {
            return false;
        }
        synchronized (this) {
            return unsent < tail;
        }
    }

    /** Returns about how many bytes the unsent commands have in an entry. */
    public synchronized long unsentBytes() {
        return bytes - sentBytes + (tail - unsent);
    }

    /** Returns whether fewer bytes are sent and unanswered. If not, runs the task at the next answer. */
    synchronized boolean isSentBelow(long bytesLimit, Runnable task) {
        whenAnswered = sentBytes < bytesLimit ? null : task;
        return whenAnswered == null;
    }

    /**
     * Returns the next commands to send: at most {@code bytesLimit} bytes, but at least one command. Returns empty if
     * all commands are sent.
     */
    synchronized Optional<CommandBlock> take(long session, int bytesLimit) {
        if (unsent == tail) {
            return Optional.empty();
        }
        long first = unsent;
        int size = 0;
        while (unsent < tail) {
            int more = CommandBlock.Writer.encodedLength(ring[slot(unsent)].command);
            if (unsent > first && size + more > bytesLimit) {
                break;
            }
            size += more;
            unsent++;
        }
        CommandBlock.Writer writer = new CommandBlock.Writer(size);
        for (long sequence = first; sequence < unsent; sequence++) {
            Pending pending = ring[slot(sequence)];
            pending.sendings++;
            sentBytes += pending.command.length();
            writer.add(conversion == null ? pending.command : conversion.apply(pending.command));
        }
        return Optional.of(CommandBlock.of(session, head, first, attempt, writer.finish()));
    }

    /** Sets or removes a function that converts each command when it is sent. Its result must not be longer. */
    public synchronized void convertWith(@Nullable UnaryOperator<Bytes> next) {
        conversion = next;
    }

    /** Returns a block without commands, which reports the lowest sequence number that this replica still waits for. */
    synchronized CommandBlock floor(long session) {
        return CommandBlock.of(session, head, head, attempt, Bytes.EMPTY);
    }

    /**
     * Returns a block without commands that follows all sent commands. When it is applied, this replica learns whether
     * those commands have arrived.
     */
    synchronized CommandBlock inquiry(long session) {
        return CommandBlock.of(session, head, unsent, attempt, Bytes.EMPTY);
    }

    /** Marks all unanswered commands to be sent again, starting with the first. */
    synchronized void resend() {
        unsent = head;
        sentBytes = 0;
        attempt++;
    }

    /**
     * Sends the unanswered commands again, because a block of attempt {@code seenAt} shows that some are missing. Does
     * nothing if they were already sent again after that attempt.
     */
    public synchronized void missing(int seenAt) {
        if (seenAt == attempt) {
            resend();
        }
    }

    /** Returns the first sequence number without a reply if that command was sent, or else 0. */
    long firstAwaited() {
        if (!isUsed) {
            return 0;
        }
        synchronized (this) {
            return head < unsent ? head : 0;
        }
    }

    /** Returns the first sequence number without a reply. */
    public synchronized long head() {
        return head;
    }

    /**
     * Answers consecutive commands, starting with sequence number {@code first}. Skips commands that were answered
     * before.
     */
    public void answer(long first, List<Reply> replies) {
        Answers answers;
        Runnable sendMore;
        long from;
        synchronized (this) {
            int skip = (int) Math.max(0, head - first);
            if (skip >= replies.size()) {
                return;
            }
            while (head < first) {
                // A session skips a command only if its owner's floor is higher, and then this replica has removed it.
                throw new IllegalStateException("command " + head + " was skipped, but " + first + " is answered");
            }
            from = head;
            answers = new Answers(
                    removeUpTo(Math.min(tail, first + replies.size())),
                    skip == 0 ? replies : replies.subList(skip, replies.size()));
            answering = answers;
            announcement.answered(answers.commands.size());
            sendMore = whenAnswered;
            whenAnswered = null;
        }
        if (sendMore != null) {
            sendMore.run();
        }
        for (int i = 0; i < answers.commands.size(); i++) {
            if (SampledLatency.isSampled(from + i)) {
                sampled.accept(answers.commands.get(i).deadlineNanos);
                // The others would measure nearly the same time.
                break;
            }
        }
        CallbackTurns limited = turns();
        if (limited == null) {
            answers.complete(watch);
        } else {
            answers.complete(limited);
        }
        answering = null;
    }

    /** Answers the remaining commands on another thread if an action on one reply blocks the apply lane. */
    private void answerLate(long nowNanos) {
        Answers late = answering;
        if (late == null) {
            return;
        }
        watch.sample(nowNanos);
        if (late.mayRepeat() && late.commands.get(0).deadlineNanos - nowNanos <= 0) {
            repeat(late);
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
        late.isRepeated = true;
        for (int i = 0; i < late.commands.size(); i++) {
            CompletableFuture<Bytes> future = late.commands.get(i).future;
            Reply reply = late.replies.get(i);
            if (!future.isDone()) {
                callbacks.complete(future, () -> reply.complete(future));
            }
        }
    }

    /**
     * Fails commands whose deadline has passed: with {@code NotLeader} if they were never sent, otherwise with
     * {@code OutcomeUnknown}. Returns whether there were any.
     */
    public boolean expire(long nowNanos, Optional<PeerId> leader) {
        if (!isUsed) {
            return false;
        }
        answerLate(nowNanos);
        if (!isFirstLate(nowNanos)) {
            return false;
        }
        return fail(
                nowNanos,
                sent -> sent
                        ? new ConsensusException.OutcomeUnknown("no reply from the group before the deadline")
                        : new ConsensusException.NotLeader(
                                "no leader accepted the command before its deadline", leader));
    }

    private synchronized boolean isFirstLate(long nowNanos) {
        return head < tail && ring[slot(head)].deadlineNanos - nowNanos <= 0;
    }

    /**
     * Called when the log shows that the session has expired. Commands that were sent once are sent again: if they had
     * been applied, this replica would have seen it. Commands that were sent more than once may have been applied, so
     * they fail, together with all commands before them.
     */
    public void sessionExpired() {
        failSentMoreThan(1);
    }

    /**
     * Called when a restored snapshot does not contain the session. The skipped part of the log may have applied any
     * command that was sent, so these commands fail.
     */
    public void sessionLost() {
        failSentMoreThan(0);
    }

    private void failSentMoreThan(int sendings) {
        List<Pending> doubtful;
        synchronized (this) {
            long until = head;
            for (long sequence = head; sequence < tail; sequence++) {
                if (ring[slot(sequence)].sendings > sendings) {
                    until = sequence + 1;
                }
            }
            doubtful = removeUpTo(until);
            unsent = head;
            sentBytes = 0;
        }
        for (Pending command : doubtful) {
            callbacks.fail(
                    command.future,
                    new ConsensusException.OutcomeUnknown("the session expired before the reply arrived"));
        }
    }

    /** Fails all commands below this sequence number. They were applied, but their replies are no longer stored. */
    public void answersLostBelow(long sequence) {
        List<Pending> lost;
        synchronized (this) {
            lost = removeUpTo(Math.min(sequence, tail));
        }
        for (Pending command : lost) {
            callbacks.fail(
                    command.future,
                    new ConsensusException.OutcomeUnknown("applied, but its reply is no longer stored"));
        }
    }

    /** Fails all commands and rejects new ones. */
    public void close(ConsensusException.Halted reason) {
        synchronized (this) {
            if (closed.isEmpty()) {
                closed = Optional.of(reason);
            }
            memory.close();
        }
        Answers late = answering;
        if (late != null && late.mayRepeat()) {
            // The loop lane does not run any more.
            watch.suspectRunning();
            callbacks.at(late.commands.get(0).deadlineNanos, () -> repeat(late));
        }
        fail(
                Long.MAX_VALUE,
                sent -> sent
                        ? new ConsensusException.OutcomeUnknown(
                                "this replica stopped before the reply arrived: " + reason.getMessage())
                        : reason);
    }

    private boolean fail(long nowNanos, Function<Boolean, ConsensusException> failure) {
        List<Pending> failed = new ArrayList<>();
        List<ConsensusException> failures = new ArrayList<>();
        synchronized (this) {
            while (head < tail && (nowNanos == Long.MAX_VALUE || ring[slot(head)].deadlineNanos - nowNanos <= 0)) {
                failures.add(failure.apply(ring[slot(head)].sendings > 0));
                failed.addAll(removeUpTo(head + 1));
            }
        }
        for (int i = 0; i < failed.size(); i++) {
            callbacks.fail(failed.get(i).future, failures.get(i));
        }
        return !failed.isEmpty();
    }

    private List<Pending> removeUpTo(long sequence) {
        List<Pending> removed = new ArrayList<>((int) Math.max(0, sequence - head));
        long freed = 0;
        while (head < sequence) {
            Pending pending = ring[slot(head)];
            removed.add(pending);
            bytes -= pending.command.length();
            sentBytes -= head < unsent ? pending.command.length() : 0;
            freed += cost(pending.command);
            ring[slot(head)] = null;
            head++;
        }
        memory.giveBack(freed);
        publishCount();
        unsent = Math.max(unsent, head);
        return removed;
    }

    private int slot(long sequence) {
        return (int) (sequence & (ring.length - 1));
    }

    private void grow() {
        Pending[] larger = new Pending[ring.length * 2];
        for (long sequence = head; sequence < tail; sequence++) {
            larger[(int) (sequence & (larger.length - 1))] = ring[slot(sequence)];
        }
        ring = larger;
    }
}
