// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.flow;

import io.consenso.ConsensusException;
import io.consenso.internal.race.Racy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The commands of one sender that wait for a place in its {@link SendWindow}, in order. The sender calls {@link #beginBatch},
 * takes commands while {@link #next} offers one, and calls {@link #endBatch}. Not thread-safe.
 */
public final class SendQueue<T extends SendQueue.Item> {
    private final long timeoutNanos;
    private final SendWindow window;
    private final Shedder shedder = new Shedder();
    private final ArrayDeque<T> ordinary = new ArrayDeque<>(2);

    /** These go first, need no place in the window, and are not shed. */
    private final ArrayDeque<T> urgent = new ArrayDeque<>(0);

    private long commands;

    @Racy("another thread reads it only as a hint for the health")
    private long bytes;

    private long lastDeadlineNanos;
    private long renewsUntilNanos = Long.MIN_VALUE;
    private boolean hasRenewal;

    /** The most commands that were unanswered since this sender last had no backlog, or refused a command. */
    private long peakCommands;

    private long peakAtNanos;

    /** Whether the last batch has left commands behind, or had no room. */
    private boolean isBacklogged;

    private long commandRoom;
    private long byteRoom;
    private long batchCommands;
    private long batchBytes;
    private long batchArrivedNanos;
    private long batchDeadlineNanos;
    private boolean isBatchUrgent;
    private volatile @Nullable Shed lastShed;

    /** One command, or several that share a deadline. */
    public interface Item {
        default int commands() {
            return 1;
        }

        int bytes();

        long deadlineNanos();

        /** Returns when it has joined a queue whose sender has this timeout. */
        default long arrivedNanos(long timeoutNanos) {
            return deadlineNanos() - timeoutNanos;
        }

        /** Returns whether it passes the others if they must wait. */
        default boolean isRenewal() {
            return false;
        }
    }

    /** Items that will never be sent, and their failure if other commands are the reason. */
    public record Refused<T>(List<T> items, Optional<ConsensusException> overload) {}

    private record Shed(long atNanos, Capacity capacity) {}

    public SendQueue(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
        window = new SendWindow(timeoutNanos, shedder);
    }

    /** Sets how long the state machine needs for one command, and the group for a commit. */
    public void setTimes(long applyNanos, long commitNanos) {
        window.setTimes(applyNanos, commitNanos);
    }

    /** Sets whether the leader executes commands before it logs them. Only the time of the answers shows that cost. */
    public void setCostHidden(boolean isHidden) {
        window.setCostHidden(isHidden);
    }

    /** Sets the round trip of a remote client to its leader. Quicker answers correct it. */
    public void setRoundTrip(long nanos) {
        window.setRoundTrip(nanos);
    }

    public void add(T item) {
        boolean isCalm = commands == 0 && window.workNanosWith(0) < timeoutNanos / 20.0;
        long unanswered = window.commands() + commands + item.commands();
        if (isCalm || unanswered >= peakCommands) {
            peakCommands = unanswered;
            peakAtNanos = item.arrivedNanos(timeoutNanos);
        }
        shedder.arrived(item.commands(), item.arrivedNanos(timeoutNanos));
        ordinary.add(item);
        count(item, 1);
        hasRenewal |= item.isRenewal();
        if (item.commands() > 0) {
            lastDeadlineNanos = item.deadlineNanos();
        }
    }

    public void addUrgent(T item) {
        urgent.add(item);
        count(item, 1);
    }

    /** Returns whether these items are little enough work to pass the window. */
    public boolean mayPromote(Predicate<T> condition) {
        long promoted =
                ordinary.stream().filter(condition).mapToLong(Item::commands).sum();
        return promoted == 1
                || window.workNanosWith(promoted
                                + urgent.stream().mapToLong(Item::commands).sum())
                        < timeoutNanos / 8.0;
    }

    private boolean fits(long nowNanos) {
        // The oldest batch is probably applied in part.
        return window.workNanosWith(commands) < (double) (lastDeadlineNanos - nowNanos + window.ageNanos(nowNanos));
    }

    /** Keeps the window from growing for a burst during the next timeout, because renewals would wait for it. */
    public void noteRenewal(long nowNanos) {
        renewsUntilNanos = nowNanos + timeoutNanos;
    }

    /** Returns the items that wait for the window and meet the condition. */
    public List<T> select(Predicate<T> condition) {
        return ordinary.stream().filter(condition).toList();
    }

    /** Lets these items pass the others and the window. */
    public void promote(Predicate<T> condition) {
        ordinary.removeIf(item -> condition.test(item) && urgent.add(item));
    }

    /**
     * Lets all waiting items pass the window, because their sender closes. Does nothing under overload, where they would
     * displace the commands of others. Returns whether this frees items that were held back.
     */
    public boolean flush(long nowNanos) {
        if (shedding(nowNanos).isPresent()) {
            return false;
        }
        promote(_ -> true);
        return isBacklogged;
    }

    public boolean hasUrgent() {
        return !urgent.isEmpty();
    }

    private void promoteRenewals() {
        if (hasRenewal) {
            hasRenewal = false;
            promote(Item::isRenewal);
        }
    }

    /** Returns whether an item may be sent now. If the batch stays empty, it needs no {@link #endBatch}. */
    public boolean beginBatch(long nowNanos) {
        if (isEmpty()) {
            return false;
        }
        window.setTimeLeft(firstDeadline(lastDeadlineNanos) - nowNanos);
        boolean mayGrow = !ordinary.isEmpty() && nowNanos >= renewsUntilNanos;
        window.setWaitingSince(mayGrow ? ordinary.element().arrivedNanos(timeoutNanos) : nowNanos, nowNanos);
        Item first = ordinary.peek();
        window.setNextCommandBytes(first == null ? 0 : first.bytes() / Math.max(1, first.commands()));
        commandRoom = window.commandRoom(burstCommands(nowNanos), nowNanos);
        byteRoom = Math.max(1, window.byteRoom());
        isBacklogged |= commandRoom == 0;
        if (isBacklogged) {
            promoteRenewals();
        }
        return next() != null;
    }

    /** Returns the window for a backlog that shrinks. As in TCP's slow start, it grows with each answer. */
    private long burstCommands(long nowNanos) {
        // A steady overload is back at its peak soon after each answer.
        boolean mayGrow = nowNanos - peakAtNanos > timeoutNanos / 10
                && nowNanos >= renewsUntilNanos
                && !window.isOverloaded(nowNanos)
                && fits(nowNanos);
        // Among many senders, each backlog shrinks now and then, and each would fit by itself.
        return mayGrow && !window.isCrowded() ? 6 * (peakCommands - commands - window.commands()) : 0;
    }

    /** Returns the first item if the batch has room for one of its commands. */
    public @Nullable T next() {
        T first = urgent.isEmpty() ? ordinary.peek() : urgent.peek();
        return first != null && (room() > 0 || first.commands() == 0) ? first : null;
    }

    /** Returns for how many commands of the first item the batch has room. */
    public long room() {
        if (!urgent.isEmpty()) {
            return Long.MAX_VALUE;
        }
        return batchBytes < byteRoom ? commandRoom - batchCommands : 0;
    }

    /** Moves the first item into the batch. */
    public void take() {
        boolean isUrgent = hasUrgent();
        T item = remove();
        if (item.commands() > 0) {
            isBatchUrgent = isUrgent;
            batchArrivedNanos = item.arrivedNanos(timeoutNanos);
            batchCommands += item.commands();
            batchBytes += item.bytes();
            batchDeadlineNanos = item.deadlineNanos();
        }
    }

    /** Replaces the first item, which has more commands than there is {@link #room} for, with its parts. */
    public void split(T front, T rest) {
        count(front, 1);
        count(rest, 1);
        count(ordinary.remove(), -1);
        ordinary.push(rest);
        ordinary.push(front);
    }

    /** Ends the batch at a position for {@link #answered}, which must be higher than those of earlier batches. */
    public void endBatch(long end, long nowNanos) {
        isBacklogged = commands > 0;
        if (batchCommands > 0) {
            window.sent(end, batchCommands, batchBytes, batchArrivedNanos, batchDeadlineNanos, isBatchUrgent, nowNanos);
        }
        batchCommands = 0;
        batchBytes = 0;
    }

    /** Reports that the group has completed the batches up to this position, whether in time or not. */
    public void answered(long end, long nowNanos) {
        window.answered(end, nowNanos);
    }

    /** Reports that the leader has refused the batches up to this position. */
    public void refused(long end, long nowNanos) {
        window.refused(end, nowNanos);
        shedder.noteRefusal(timeoutNanos, nowNanos);
    }

    /** Reports that the batches up to this position will get no answer. */
    public void forget(long end) {
        window.forget(end);
    }

    /** Removes the oldest items as far as they are late or shed. Returns null if there are none. */
    public @Nullable Refused<T> shed(long nowNanos, boolean hasLeader) {
        boolean wasBacklogged = isBacklogged;
        T item = pollLate(nowNanos, hasLeader);
        if (item == null) {
            return null;
        }
        List<T> items = new ArrayList<>();
        for (; item != null; item = pollLate(nowNanos, hasLeader)) {
            items.add(item);
        }
        peakCommands = 0;
        if (hasLeader && shedder.isShedding(nowNanos)) {
            return new Refused<>(items, Optional.of(refusal(nowNanos)));
        }
        boolean isFull = wasBacklogged
                || window.freeCommands(0, nowNanos) == 0
                || shedding(nowNanos).isPresent();
        return new Refused<>(
                items,
                hasLeader && isFull
                        ? Optional.of(new ConsensusException.Overloaded(
                                "the command has waited for earlier ones until its deadline"))
                        : Optional.empty());
    }

    private @Nullable T pollLate(long nowNanos, boolean hasLeader) {
        if (isBacklogged || shedder.isShedding(nowNanos)) {
            promoteRenewals();
        }
        if (isFirstExpired(urgent, nowNanos)) {
            return removeFrom(urgent);
        }
        T first = ordinary.peek();
        boolean isRefused = hasLeader
                && first != null
                && first.commands() > 0
                && shedder.refuses(first.arrivedNanos(timeoutNanos), first.deadlineNanos(), first.commands(), nowNanos);
        return isRefused || isFirstExpired(ordinary, nowNanos) ? removeFrom(ordinary) : null;
    }

    private boolean isFirstExpired(ArrayDeque<T> items, long nowNanos) {
        return !items.isEmpty() && items.element().deadlineNanos() - nowNanos <= 0;
    }

    /** Returns the deadline of the oldest ordinary item, or the given one if that is earlier. */
    public long firstDeadline(long latestNanos) {
        T first = ordinary.peek();
        return first == null ? latestNanos : Math.min(latestNanos, first.deadlineNanos());
    }

    /** Returns the failure of a refused command, and notes it for {@link #shedding}. */
    public ConsensusException refusal(long nowNanos) {
        return new ConsensusException.Overloaded("the command would miss its deadline; the group "
                + noteShedding(nowNanos).describe());
    }

    public Capacity noteShedding(long nowNanos) {
        window.noteOverload(nowNanos);
        Capacity capacity = window.capacity();
        lastShed = new Shed(nowNanos, capacity);
        return capacity;
    }

    /** Returns the capacity if commands were shed within the last timeout. Any thread. */
    public Optional<Capacity> shedding(long nowNanos) {
        Shed shed = lastShed;
        return shed != null && nowNanos - shed.atNanos() < timeoutNanos
                ? Optional.of(shed.capacity())
                : Optional.empty();
    }

    /** Removes the first item without sending it. */
    public T remove() {
        return removeFrom(urgent.isEmpty() ? ordinary : urgent);
    }

    /** Removes and returns the items that meet the condition. */
    public List<T> removeIf(Predicate<T> condition) {
        List<T> removed = new ArrayList<>();
        urgent.removeIf(item -> condition.test(item) && removed.add(item));
        ordinary.removeIf(item -> condition.test(item) && removed.add(item));
        removed.forEach(item -> count(item, -1));
        return removed;
    }

    private T removeFrom(ArrayDeque<T> items) {
        T item = items.remove();
        count(item, -1);
        return item;
    }

    private void count(T item, long sign) {
        commands += sign * item.commands();
        bytes += sign * item.bytes();
        if (commands == 0) {
            isBacklogged = false;
        }
    }

    public boolean isEmpty() {
        return ordinary.isEmpty() && urgent.isEmpty();
    }

    public long commands() {
        return commands;
    }

    public long bytes() {
        return bytes;
    }
}
