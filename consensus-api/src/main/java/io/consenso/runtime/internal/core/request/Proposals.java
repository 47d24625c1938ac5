// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.ConsensusException;
import io.consenso.engine.InvariantViolation;
import io.consenso.internal.calls.RenewalReserve;
import io.consenso.internal.flow.Capacity;
import io.consenso.internal.flow.SendQueue;
import io.consenso.internal.flow.Window;
import io.consenso.runtime.internal.core.request.LocalRequests.Wake;
import io.consenso.spi.MemoryBudget;
import java.lang.invoke.VarHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Admits the commands of this replica, and holds a place for each until it is answered or fails. A command first waits
 * in a {@link SendQueue}, and gets its sequence number when the {@link ProposalSender} takes it. The session applies
 * commands in the order of these numbers, so {@link ProposalCompletions} removes them in that order.
 *
 * <p>Thread-safe. This class completes no future, so its lock is never held while code of the application runs.
 */
public final class Proposals {
    /** How often commands that are refused cause a search for cancelled ones. */
    private static final long PURGE_NANOS = Duration.ofMillis(100).toNanos();

    private final int countMax;
    private final long bytesMax;
    private final LongSupplier clock;

    // Guarded by this. Each command is either waiting or sent.
    private final SendQueue<Proposal> waiting;
    private final Window<Proposal> sent = new Window<>();
    private final MemoryReservation memory;
    private final RenewalReserve renewals = new RenewalReserve();
    private final LocalRequests.Announcement announcement = new LocalRequests.Announcement();
    private long purgeAtDeadline = Long.MIN_VALUE;
    private Optional<ConsensusException.Halted> closed = Optional.empty();

    /** The length of the waiting and the sent commands. Only a single command or renewals exceed {@code bytesMax}. */
    private long bytes;

    /** If commands wait because too many are under way, this wakes the loop lane at the next answer. */
    private @Nullable Runnable whenAnswered;

    // Copies that need no lock. Whatever adds or removes a command ends with publish(), which updates them.
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong head = new AtomicLong(1);
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicLong firstDeadline = new AtomicLong(Long.MAX_VALUE);

    /** Commands with consecutive sequence numbers. */
    record Sent(long first, List<Proposal> commands) {}

    Proposals(int countMax, long bytesMax, SendQueue<Proposal> waiting, LongSupplier clock, MemoryBudget budget) {
        this.countMax = countMax;
        this.bytesMax = bytesMax;
        this.waiting = waiting;
        this.clock = clock;
        memory = new MemoryReservation(budget);
    }

    /**
     * Adds a command. Throws if this replica has stopped or has too many unanswered commands.
     *
     * @param isBatch whether {@link #endBatch} follows, so that the loop lane need not be woken now
     */
    synchronized Wake add(Proposal command, boolean isBatch) {
        if (closed.isPresent()) {
            throw closed.get();
        }
        if (!tryAdmit(command) && !(purge(command.deadlineNanos()) && tryAdmit(command)) && !tryReserve(command)) {
            throw isFullWith(command)
                    ? new ConsensusException.Overloaded(
                            count() + " commands of " + bytes + " bytes are unanswered on this replica")
                    : MemoryReservation.refusal();
        }
        boolean isFirst = waiting.isEmpty();
        Wake wake = announcement.add(isFirst, count() == 0, isBatch);
        waiting.add(command);
        bytes += command.bytes();
        publish();
        if (isFirst) {
            // If the caller finds a run scheduled, it schedules no other. That run takes no lock unless it sees
            // a waiting command, so the copies must be visible first. Leaving the lock does not ensure that.
            VarHandle.fullFence();
        }
        return wake;
    }

    private boolean isFullWith(Proposal command) {
        return count() >= countMax || (count() > 0 && bytes + command.bytes() > bytesMax);
    }

    private boolean tryAdmit(Proposal command) {
        return !isFullWith(command) && memory.tryTake(command.cost());
    }

    private boolean tryReserve(Proposal command) {
        boolean isTaken = command.origin.hasReserve() && renewals.tryTake(command.future);
        if (isTaken) {
            memory.take(command.cost());
        }
        return isTaken;
    }

    /**
     * Removes commands whose futures the caller has cancelled or completed: the oldest sent ones, as if they had
     * expired, and those that wait. Returns whether there were any.
     *
     * @param deadlineNanos the deadline of a new command, which serves as a clock
     */
    private boolean purge(long deadlineNanos) {
        long before = count();
        removeUpTo(endOf(command -> command.future.isDone()));
        if (deadlineNanos >= purgeAtDeadline) {
            purgeAtDeadline = deadlineNanos + PURGE_NANOS;
            release(waiting.removeIf(command -> command.future.isDone()));
        }
        return count() < before;
    }

    /** Returns whether the loop lane must be woken for commands of a batch. */
    boolean endBatch() {
        if (waitingBytes() == 0) {
            return false;
        }
        synchronized (this) {
            return announcement.endBatch(!waiting.isEmpty());
        }
    }

    /**
     * Returns whether a command may be sent now. If it must wait for an answer, runs the task then.
     *
     * @param bytesLimit how many bytes may be under way
     * @param repeatedBytes how many of these bytes must be sent again; they need no room in the window
     */
    synchronized boolean maySend(
            long bytesLimit, long repeatedBytes, long applyNanos, long commitNanos, long nowNanos, Runnable task) {
        waiting.setTimes(applyNanos, commitNanos);
        boolean may = bytes - waiting.bytes() - repeatedBytes < bytesLimit
                && (repeatedBytes > 0 || waiting.beginBatch(nowNanos));
        whenAnswered = may ? null : task;
        return may;
    }

    /** Offers waiting commands to the block, as far as the window has room, and numbers those that it takes. */
    synchronized void number(long first, ProposalSender.Block block, long nowNanos) {
        InvariantViolation.check(first == sent.end(), "a block would have a gap or a number twice");
        waiting.beginBatch(nowNanos);
        for (Proposal next; (next = waiting.next()) != null; ) {
            if (block.refuses(next)) {
                release(List.of(waiting.remove()));
            } else if (block.tryAdd(next)) {
                waiting.take();
                sent.add(next);
            } else {
                break;
            }
        }
        waiting.endBatch(sent.end(), nowNanos);
        publish();
    }

    /** Returns the sent commands, of which the group may have lost any. They keep their places. */
    synchronized Sent takeBack() {
        waiting.forget(sent.first());
        List<Proposal> commands = new ArrayList<>();
        for (long sequence = sent.first(); sequence < sent.end(); sequence++) {
            commands.add(sent.get(sequence));
        }
        return new Sent(sent.first(), commands);
    }

    /**
     * Removes the commands below {@code end}, because the group has applied them. Some may have left before.
     *
     * @param receiver gets them under the lock, before another thread can see that they have left
     */
    <T> T removeApplied(long end, Function<Sent, T> receiver) {
        T received;
        Runnable sendMore;
        synchronized (this) {
            waiting.answered(end, clock.getAsLong());
            Sent applied = new Sent(sent.first(), takeUpTo(end));
            received = receiver.apply(applied);
            release(applied.commands());
            announcement.answered(applied.commands().size());
            sendMore = whenAnswered;
            whenAnswered = null;
        }
        if (sendMore != null) {
            sendMore.run();
        }
        return received;
    }

    /** Returns the sent commands whose deadline has passed since the last call. */
    synchronized List<Proposal> expire(long nowNanos) {
        List<Proposal> late = removeUpTo(endOf(command -> command.isLate(nowNanos)));
        // A renewal may have passed commands with earlier deadlines. They fail now, but keep their places behind it.
        long end = endOf(command -> command.isLate(nowNanos) || command.isRenewal());
        for (long sequence = sent.first(); sequence < end; sequence++) {
            Proposal command = sent.get(sequence);
            if (command.isLate(nowNanos) && !command.hasExpired) {
                command.hasExpired = true;
                late.add(command);
            }
        }
        return late;
    }

    /** Removes the waiting commands that are late or shed. Returns null if there are none. */
    synchronized SendQueue.@Nullable Refused<Proposal> shed(long nowNanos, boolean hasLeader) {
        SendQueue.Refused<Proposal> refused = waiting.shed(nowNanos, hasLeader);
        if (refused != null) {
            release(refused.items());
        }
        return refused;
    }

    /** Refuses further commands. Removes and returns those that wait. */
    synchronized List<Proposal> close(ConsensusException.Halted reason) {
        closed = closed.or(() -> Optional.of(reason));
        List<Proposal> neverSent = waiting.removeIf(_ -> true);
        release(neverSent);
        memory.close();
        return neverSent;
    }

    /** Returns the number of the first sent command that does not meet the condition, or the next free number. */
    private long endOf(Predicate<Proposal> condition) {
        long end = sent.first();
        while (end < sent.end() && condition.test(sent.get(end))) {
            end++;
        }
        return end;
    }

    /** Removes and returns the sent commands below this number. */
    synchronized List<Proposal> removeUpTo(long end) {
        List<Proposal> removed = takeUpTo(end);
        release(removed);
        return removed;
    }

    private List<Proposal> takeUpTo(long end) {
        int size = (int) Math.max(0, Math.min(end, sent.end()) - sent.first());
        List<Proposal> removed = new ArrayList<>(size);
        while (removed.size() < size) {
            removed.add(sent.removeFirst());
        }
        return removed;
    }

    private void release(List<Proposal> removed) {
        long cost = 0;
        for (int i = 0; i < removed.size(); i++) {
            bytes -= removed.get(i).bytes();
            cost += removed.get(i).cost();
        }
        memory.giveBack(cost);
        publish();
        InvariantViolation.check(bytes >= 0 && (bytes == 0 || count() > 0), "the bytes of the commands do not add up");
    }

    private void publish() {
        head.lazySet(sent.first());
        waitingBytes.lazySet(waiting.bytes() + waiting.commands());
        firstDeadline.lazySet(
                sent.isEmpty()
                        ? waiting.firstDeadline(Long.MAX_VALUE)
                        : sent.get(sent.first()).deadlineNanos());
        count.lazySet((int) (sent.end() - sent.first() + waiting.commands()));
    }

    int count() {
        return count.get();
    }

    /** Returns the first sequence number without a reply. It only rises. */
    public long head() {
        return head.get();
    }

    /** Returns about how many bytes the waiting commands have in an entry. It is 0 only if none waits. */
    long waitingBytes() {
        return waitingBytes.get();
    }

    /** Returns the deadline of the oldest command, or {@link Long#MAX_VALUE}. */
    public long firstDeadline() {
        return firstDeadline.get();
    }

    /** Returns the capacity if this replica sheds its commands. Takes no lock. */
    public Optional<Capacity> shedding() {
        return waiting.shedding(clock.getAsLong());
    }

    /** See {@link SendQueue#flush}. */
    public synchronized boolean flush() {
        boolean freesAny = waiting.flush(clock.getAsLong());
        publish();
        return freesAny;
    }

    public synchronized boolean isFlushed() {
        return !waiting.hasUrgent();
    }
}
