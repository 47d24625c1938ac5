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
import io.consenso.internal.flow.Capacity;
import io.consenso.internal.flow.SendQueue;
import io.consenso.internal.metrics.SampledLatency;
import io.consenso.runtime.internal.core.request.LocalRequests.Wake;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The commands proposed on this replica that have no reply yet. They wait in a {@link SendQueue}, and get their sequence
 * numbers when they are first sent. They are answered in that order, because the session applies them in that order.
 *
 * <p>Thread-safe. The lock is taken once per batch, and futures complete outside it. Callers add commands,
 * the loop lane sends them, and the apply lane answers them at the head.
 */
public final class Proposals {
    /** The future with one callback, and the other objects of a command. */
    private static final int COMMAND_COST_BYTES = 160;

    /** How often commands that are refused cause a search for cancelled ones. */
    private static final long PURGE_NANOS = Duration.ofMillis(100).toNanos();

    final RequestTimes.OfSession times = new RequestTimes.OfSession();

    private final int countMax;
    private final long bytesMax;
    private final MemoryReservation memory;
    private final SendQueue<Pending> waiting;
    private final LongSupplier clock;
    private final long timeoutNanos;
    private final RenewalReserve renewals = new RenewalReserve();
    private final Callbacks callbacks;
    private final BlockedCallbacks.Watch watch;

    private final AtomicReference<@Nullable CallbackTurns> turns = new AtomicReference<>();

    /** The number of unanswered commands, for threads that must not take the lock. */
    private final AtomicInteger count = new AtomicInteger();

    /** Fails commands outside the lock. Loop lane only. */
    private final ArrayDeque<Runnable> refusals = new ArrayDeque<>(0);

    private @Nullable UnaryOperator<Bytes> conversion;
    private Pending[] ring = new Pending[64];

    /** Whether a command was added since {@link #isIdle} last returned true. Spares most replicas the lock. */
    private volatile boolean isUsed;

    // The ring has the commands from head to tail. Those from unsent on must be sent again.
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

    Proposals(
            int countMax,
            long bytesMax,
            long timeoutNanos,
            LongSupplier clock,
            MemoryBudget budget,
            Callbacks callbacks) {
        this.timeoutNanos = timeoutNanos;
        this.clock = clock;
        waiting = new SendQueue<>(timeoutNanos);
        this.countMax = countMax;
        this.bytesMax = bytesMax;
        memory = new MemoryReservation(budget);
        this.callbacks = callbacks;
        watch = callbacks.blocked().newWatch();
    }

    synchronized void setCostHidden(boolean isHidden) {
        waiting.setCostHidden(isHidden);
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

    /** Decides whether a command may be sent, once the session is open. It must take no lock. */
    public interface Condition {
        Optional<ConsensusException> refusal();
    }

    private static final class Pending implements SendQueue.Item {
        private final Bytes command;
        private final CompletableFuture<Bytes> future;
        private final boolean isRenewal;
        private final long deadlineNanos;
        private @Nullable Condition condition;
        private int sendings;
        private boolean hasExpired;

        private Pending(Bytes command, CompletableFuture<Bytes> future, long deadlineNanos) {
            this.command = command;
            this.future = future;
            this.deadlineNanos = deadlineNanos;
            isRenewal = LibraryCalls.isRenewal(command);
        }

        @Override
        public int bytes() {
            return command.length();
        }

        @Override
        public long deadlineNanos() {
            return deadlineNanos;
        }

        @Override
        public boolean isRenewal() {
            return isRenewal;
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
    synchronized Wake add(
            Bytes command,
            CompletableFuture<Bytes> future,
            long deadlineNanos,
            boolean isBatch,
            @Nullable Condition condition) {
        if (closed.isPresent()) {
            throw closed.get();
        }
        Pending pending = new Pending(command, future, deadlineNanos);
        pending.condition = condition;
        if (!tryAdmit(command) && !(purge(deadlineNanos) && tryAdmit(command)) && !tryReserve(command, future)) {
            throw isFullWith(command)
                    ? new ConsensusException.Overloaded(
                            count() + " commands of " + bytes + " bytes are unanswered on this replica")
                    : MemoryReservation.refusal();
        }
        Wake wake = announcement.add(!isAnyUnsent(), count() == 0, isBatch);
        waiting.add(pending);
        bytes += command.length();
        publishCount();
        if (!isUsed) {
            isUsed = true;
        }
        return wake;
    }

    private boolean isFullWith(Bytes command) {
        return count() >= countMax || (count() > 0 && bytes + command.length() > bytesMax);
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
     * and those that were never sent. Returns whether there were any.
     *
     * @param deadlineNanos the deadline of a new command, which serves as a clock
     */
    private boolean purge(long deadlineNanos) {
        long before = count();
        long awaited = head;
        while (awaited < tail && ring[slot(awaited)].future.isDone()) {
            awaited++;
        }
        removeUpTo(awaited);
        if (deadlineNanos >= purgeAtDeadline) {
            purgeAtDeadline = deadlineNanos + PURGE_NANOS;
            waiting.removeIf(pending -> pending.future.isDone()).forEach(this::release);
        }
        return count() < before;
    }

    /** Frees the place of a command that has left the queue without being sent. */
    private void release(Pending pending) {
        bytes -= pending.command.length();
        memory.giveBack(cost(pending.command));
        publishCount();
    }

    /** Returns whether the loop lane must be woken for commands of a batch. */
    boolean endBatch() {
        if (!isUsed) {
            return false;
        }
        synchronized (this) {
            return announcement.endBatch(isAnyUnsent());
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
        return (oldest == null ? waiting.firstDeadline(nanos) : oldest.deadlineNanos) - nanos < 0;
    }

    private void publishCount() {
        count.lazySet((int) (tail - head + waiting.commands()));
    }

    /** Returns whether there are no deadlines to check. */
    boolean isIdle() {
        if (isUsed) {
            synchronized (this) {
                isUsed = count() > 0 || answering != null;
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
        return head < tail ? ring[slot(head)].deadlineNanos : waiting.firstDeadline(Long.MAX_VALUE);
    }

    public boolean hasUnsent() {
        if (!isUsed) {
            return false;
        }
        synchronized (this) {
            return isAnyUnsent();
        }
    }

    private boolean isAnyUnsent() {
        return unsent < tail || !waiting.isEmpty();
    }

    /** Returns about how many bytes the unsent commands have in an entry. */
    public synchronized long unsentBytes() {
        return bytes - sentBytes + (tail - unsent) + waiting.commands();
    }

    /**
     * Returns whether {@link #take} has commands, and fewer than these bytes are under way. If commands must wait for an
     * answer, runs the task then.
     */
    boolean maySend(long bytesLimit, long applyNanos, long commitNanos, long nowNanos, Runnable task) {
        if (!isUsed) {
            return false;
        }
        synchronized (this) {
            waiting.setTimes(applyNanos, commitNanos);
            boolean may = sentBytes < bytesLimit && (unsent < tail || waiting.beginBatch(nowNanos));
            whenAnswered = may || !isAnyUnsent() ? null : task;
            return may;
        }
    }

    /** Returns the next commands to send, if any: at most {@code bytesLimit} bytes, but at least one command. */
    Optional<CommandBlock> take(long session, int bytesLimit) {
        Optional<CommandBlock> block = takeBlock(session, bytesLimit);
        while (!refusals.isEmpty()) {
            refusals.remove().run();
        }
        return block;
    }

    /** Returns the next command of the queue that meets its condition, and removes those before it. */
    private @Nullable Pending nextAllowed() {
        for (Pending next; (next = waiting.next()) != null; ) {
            Optional<ConsensusException> refusal = next.condition == null ? Optional.empty() : next.condition.refusal();
            if (refusal.isEmpty()) {
                return next;
            }
            Pending refused = waiting.remove();
            release(refused);
            refusals.add(() -> callbacks.fail(refused.future, refusal.get()));
        }
        return null;
    }

    private synchronized Optional<CommandBlock> takeBlock(long session, int bytesLimit) {
        long nowNanos = clock.getAsLong();
        long first = unsent;
        long firstNew = tail;
        int size = 0;
        waiting.beginBatch(nowNanos);
        for (Pending next; (next = unsent < tail ? ring[slot(unsent)] : nextAllowed()) != null; unsent++) {
            int more = CommandBlock.Writer.encodedLength(next.command);
            if (unsent > first && size + more > bytesLimit) {
                break;
            } else if (unsent == tail) {
                number(next);
            }
            size += more;
        }
        waiting.endBatch(tail, nowNanos);
        if (firstNew < tail) {
            times.arrived().reach(tail, ring[slot(firstNew)].deadlineNanos - timeoutNanos);
            times.sent().reach(tail, nowNanos);
        }
        return unsent == first ? Optional.empty() : Optional.of(encode(session, first, size));
    }

    private void number(Pending pending) {
        waiting.take();
        if (tail - head == ring.length) {
            grow();
        }
        ring[slot(tail++)] = pending;
    }

    private CommandBlock encode(long session, long first, int size) {
        CommandBlock.Writer writer = new CommandBlock.Writer(size);
        for (long sequence = first; sequence < unsent; sequence++) {
            Pending pending = ring[slot(sequence)];
            pending.sendings++;
            sentBytes += pending.command.length();
            writer.add(conversion == null ? pending.command : conversion.apply(pending.command));
        }
        return CommandBlock.of(session, head, first, attempt, writer.finish());
    }

    /** Returns the capacity if this replica sheds its commands. Takes no lock. */
    public Optional<Capacity> shedding() {
        return waiting.shedding(clock.getAsLong());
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
        waiting.forget(head);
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
            waiting.answered(first + replies.size(), clock.getAsLong());
            int skip = (int) Math.min(replies.size(), Math.max(0, head - first));
            if (head < first && !replies.isEmpty()) {
                // A session skips a command only if its owner's floor is higher, and then this replica has removed it.
                throw new IllegalStateException("command " + head + " was skipped, but " + first + " is answered");
            }
            from = head;
            answers = new Answers(
                    removeUpTo(Math.min(tail, head + replies.size() - skip)),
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

    /** Fails the commands that were never sent, and are late or shed. Returns how many the load has displaced. */
    int shed(long nowNanos, Optional<PeerId> leader) {
        SendQueue.Refused<Pending> refused = isUsed ? takeRefused(nowNanos, leader.isPresent()) : null;
        if (refused == null) {
            return 0;
        }
        ConsensusException failure = refused.overload()
                .orElseGet(() ->
                        new ConsensusException.NotLeader("no leader accepted the command before its deadline", leader));
        refused.items().forEach(pending -> callbacks.fail(pending.future, failure));
        return refused.overload().isPresent() ? refused.items().size() : 0;
    }

    private synchronized SendQueue.@Nullable Refused<Pending> takeRefused(long nowNanos, boolean hasLeader) {
        SendQueue.Refused<Pending> refused = waiting.shed(nowNanos, hasLeader);
        if (refused != null) {
            refused.items().forEach(this::release);
        }
        return refused;
    }

    /** Fails the sent commands whose deadline has passed. Returns whether there were any. */
    public boolean expire(long nowNanos) {
        if (!isUsed) {
            return false;
        }
        answerLate(nowNanos);
        Supplier<ConsensusException> failure =
                () -> new ConsensusException.OutcomeUnknown("no reply from the group before the deadline");
        return isFirstLateOrRenewal(nowNanos) && fail(nowNanos, failure);
    }

    private synchronized boolean isFirstLateOrRenewal(long nowNanos) {
        return head < tail && (ring[slot(head)].deadlineNanos - nowNanos <= 0 || ring[slot(head)].isRenewal);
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
            waiting.forget(head);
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
            waiting.answered(sequence, clock.getAsLong());
        }
        for (Pending command : lost) {
            callbacks.fail(
                    command.future,
                    new ConsensusException.OutcomeUnknown("applied, but its reply is no longer stored"));
        }
    }

    /** See {@link SendQueue#flush}. */
    public synchronized boolean flush() {
        return waiting.flush(clock.getAsLong());
    }

    public synchronized boolean isFlushed() {
        return !waiting.hasUrgent();
    }

    /** Fails all commands and rejects new ones. */
    public void close(ConsensusException.Halted reason) {
        List<Pending> neverSent;
        synchronized (this) {
            if (closed.isEmpty()) {
                closed = Optional.of(reason);
            }
            neverSent = waiting.removeIf(pending -> true);
            neverSent.forEach(this::release);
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
                () -> new ConsensusException.OutcomeUnknown(
                        "this replica stopped before the reply arrived: " + reason.getMessage()));
        neverSent.forEach(pending -> callbacks.fail(pending.future, reason));
    }

    private boolean fail(long nowNanos, Supplier<ConsensusException> failure) {
        List<Pending> failed = new ArrayList<>();
        synchronized (this) {
            while (head < tail && (nowNanos == Long.MAX_VALUE || ring[slot(head)].deadlineNanos - nowNanos <= 0)) {
                failed.addAll(removeUpTo(head + 1));
            }
            // Commands that a renewal has passed expire before it, and keep their places.
            for (long sequence = head; sequence < tail; sequence++) {
                Pending pending = ring[slot(sequence)];
                boolean isLate = pending.deadlineNanos - nowNanos <= 0;
                if (isLate && !pending.hasExpired) {
                    pending.hasExpired = true;
                    failed.add(pending);
                } else if (!isLate && !pending.isRenewal) {
                    break;
                }
            }
        }
        failed.forEach(pending -> callbacks.fail(pending.future, failure.get()));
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
