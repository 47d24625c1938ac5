// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.flow;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Limits the commands that one sender has under way: enough to keep the group busy, but much less than it completes in one
 * request timeout. Three limits apply together. Not thread-safe.
 *
 * <ul>
 *   <li>The state machine must be able to apply them in a twentieth of the timeout, plus three commits if it would
 *       idle meanwhile. A burst may have up to three fifths of the timeout, if that ends well before the oldest deadline.
 *   <li>Links and disks must be able to carry their bytes, as {@link ByteLimit} estimates.
 *   <li>Their number grows by a factor with each answer, because the next commands may cost more than the last ones.
 * </ul>
 *
 * <p>Slow answers alone are no proof that this sender has too much under way, because slow syncs or other senders may cause them.
 * Only after commands were late or shed does the window shrink until answers take at most a quarter of the timeout, whatever the cause.
 *
 * <p>A command that has expired keeps its place until it or a later one is answered, because its work may remain.
 */
final class SendWindow {
    private static final int GROWTH_MAX = 64;
    private static final int FIRST_COMMANDS = 128;
    private static final int BATCHES_MAX = 4_096;

    private final long timeoutNanos;
    private final Shedder shedder;
    private final ByteLimit byteLimit;
    private final ArrayDeque<Batch> batches = new ArrayDeque<>(2);

    // Totals since the start.
    private long sentCommands;
    private long sentBytes;
    private long answeredCommands;
    private long answeredBytes;

    // The length of the last long batch, and the value of sentBytes that includes it.
    private long longBatchBytes;
    private long longBatchEndBytes;

    private long nextCommandBytes;

    private long activeAtNanos;
    private long busySinceNanos;
    private long overloadedUntilNanos = Long.MIN_VALUE;

    /** One timeout after the last answer that has waited long for other senders. */
    private long sharedUntilNanos = Long.MIN_VALUE;

    private long leftNanos;

    /** How long the oldest waiting command has waited, or 0 under overload. */
    private long waitedNanos;

    private long roundTripNanos;
    private long applyNanos;
    private long commitNanos;
    private boolean isCostHidden;
    private long commandsMax = FIRST_COMMANDS;
    private Sample last = new Sample(0, 0, 1, 1);

    /**
     * What the group has completed between the sending of a command and its answer.
     *
     * @param spanNanos also includes the time that the group had already spent on the earlier ones of these commands
     */
    record Sample(long commands, long bytes, long nanos, long spanNanos) {
        /** Returns how much the group completes in this time, if it has completed this amount during the sample. */
        long scale(long amount, long timeNanos) {
            return (long) ((double) amount * Math.min(GROWTH_MAX, (double) timeNanos / (double) spanNanos));
        }
    }

    /** Commands that were sent together, with the totals and what was under way afterwards. */
    private record Batch(
            long end,
            long sentAtNanos,
            long busySinceNanos,
            long arrivedNanos,
            long deadlineNanos,
            long sentCommands,
            long sentBytes,
            long commands,
            long bytes,
            boolean isUrgent) {}

    SendWindow(long timeoutNanos, Shedder shedder) {
        this.shedder = shedder;
        this.timeoutNanos = timeoutNanos;
        byteLimit = new ByteLimit(timeoutNanos);
        setTimeLeft(timeoutNanos);
    }

    void setTimes(long newApplyNanos, long newCommitNanos) {
        applyNanos = newApplyNanos;
        // For a distant client, the way to the leader counts like a slow commit.
        commitNanos = Math.max(newCommitNanos, roundTripNanos / 2);
        if (sentCommands == 0) {
            byteLimit.expect(2 * commitNanos);
        }
    }

    void setRoundTrip(long nanos) {
        roundTripNanos = nanos;
    }

    /** Sets how much time the waiting commands have. The window shrinks with it, so that few are under way when it ends. */
    void setTimeLeft(long nanos) {
        // Commands that cost nearly nothing still go in one batch.
        leftNanos = Math.max(1_000_000, nanos);
    }

    /** Sets when the oldest waiting command has arrived. Until a deadline is missed, the window grows with its wait. */
    void setWaitingSince(long arrivedNanos, long nowNanos) {
        waitedNanos = isOverloaded(nowNanos) ? 0 : Math.max(0, nowNanos - arrivedNanos);
    }

    /** Sets the length of the oldest waiting command. */
    void setNextCommandBytes(long bytes) {
        nextCommandBytes = bytes;
    }

    /** Returns about how long the last answer has waited for the work of other senders. */
    private double nanosOfOthers() {
        return Math.max(0, (double) (last.nanos() - 2 * commitNanos) - (double) last.commands() * (double) applyNanos);
    }

    /** Returns whether the windows of other senders add up to a large part of the timeout. */
    boolean isCrowded() {
        return nanosOfOthers() > timeoutNanos / 5.0;
    }

    void setCostHidden(boolean isHidden) {
        isCostHidden = isHidden;
    }

    /** Returns how long the state machine needs for the commands under way and these. */
    double workNanosWith(long moreCommands) {
        return (double) (commands() + moreCommands) * (double) applyNanos;
    }

    /**
     * Returns how many commands the next batch may have. It gets half of the window without a burst, so that one batch
     * is applied while the other one is replicated.
     *
     * @param burstCommands how many commands of a burst may wait for the state machine
     */
    long commandRoom(long burstCommands, long nowNanos) {
        if (batches.isEmpty() && !isOverloaded(nowNanos) && nowNanos - activeAtNanos > timeoutNanos / 10) {
            // After a pause, the application may do something else.
            commandsMax = FIRST_COMMANDS;
            byteLimit.paused();
        }
        long free = freeCommands(burstCommands, nowNanos);
        return free == 0 && mustProbe(nowNanos) ? 1 : free;
    }

    long freeCommands(long burstCommands, long nowNanos) {
        long backlogNanos = Math.min(timeoutNanos / 20, leftNanos / 4);
        // The state machine needs work for the time of the commits, unless other senders bring it.
        long workNanos = backlogNanos / (isCrowded() ? 2 : 1) + Math.max(0, 3 * commitNanos - (long) nanosOfOthers());
        // Batches may share an entry, whose first command is answered only with its last one.
        long oldestLeftNanos = isEmpty() ? leftNanos : batches.element().deadlineNanos() - nowNanos;
        long slackNanos = Math.min(leftNanos, oldestLeftNanos) - (long) nanosOfOthers() - timeoutNanos / 10;
        // A larger window shortens only the wait for other senders, and for the commits that their work does not cover.
        // One quick answer does not show that they have left: all windows shrink together before the deadlines. If each
        // sender then enlarged its window to cover the commits, they would log more than a timeout of work.
        long uncoveredNanos = nowNanos < sharedUntilNanos ? 0 : Math.max(0, 12 * commitNanos - (long) nanosOfOthers());
        long usefulNanos = Math.max(0, Math.min(slackNanos, uncoveredNanos + (long) nanosOfOthers() / 8));
        long steady = 1 + (workNanos + Math.min(2 * waitedNanos, usefulNanos)) / Math.max(1, applyNanos);
        long inTime = Math.min(timeoutNanos / 5 * 3, slackNanos) / Math.max(1, applyNanos);
        long applicable = Math.max(steady, Math.min(burstCommands, inTime));
        long limit = isGrowthTooSlow(nowNanos) ? applicable : Math.min(applicable, commandsMax);
        long room = Math.min(limit - commands(), ((isCostHidden ? Math.min(limit, steady) : steady) + 1) / 2);
        boolean isClogged = byteLimit.isClogged(sentBytes - answeredBytes, ageNanos(nowNanos), isCostHidden);
        return byteRoom() > 0 && !isClogged ? Math.max(0, room) : 0;
    }

    /** With slow answers, growing step by step would use up the deadline. */
    private boolean isGrowthTooSlow(long nowNanos) {
        return !isOverloaded(nowNanos)
                && (commitNanos > timeoutNanos / 20 || (!isCostHidden && ageNanos(nowNanos) > timeoutNanos / 8));
    }

    /** Returns how long the oldest batch has been under way. */
    long ageNanos(long nowNanos) {
        return isEmpty() ? 0 : nowNanos - batches.element().sentAtNanos();
    }

    long commands() {
        return sentCommands - answeredCommands;
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    void noteOverload(long nowNanos) {
        overloadedUntilNanos = nowNanos + timeoutNanos;
    }

    /** Returns whether commands were late or shed within the last timeout. */
    boolean isOverloaded(long nowNanos) {
        return nowNanos < overloadedUntilNanos;
    }

    long byteRoom() {
        // It grows by up to a half, but only while an answer can still come in time. More bytes would then only be
        // late.
        long spareNanos = Math.max(0, leftNanos - last.nanos());
        double stretch = 1 + (double) Math.min(waitedNanos, spareNanos) / (double) (waitedNanos + leftNanos);
        return byteLimit.room(sentBytes - answeredBytes, exemptBytes(), commands(), stretch, isCostHidden);
    }

    /**
     * Returns the length of the last long batch while it is under way, because it does not count towards the window. Such
     * a batch occupies one link or disk after the other, and each of them would idle for the rest of its way. It does count
     * if another long command directly follows it. Senders of only long commands would otherwise begin an overload with
     * more than the links can carry in time.
     */
    private long exemptBytes() {
        boolean isUnderWay = answeredBytes < longBatchEndBytes;
        boolean isSeries = sentBytes == longBatchEndBytes && byteLimit.isLong(nextCommandBytes, isCostHidden);
        return isUnderWay && !isSeries ? longBatchBytes : 0;
    }

    /** Expired commands are not repeated. If they were lost, only the answer to a later one frees their places. */
    private boolean mustProbe(long nowNanos) {
        return nowNanos - batches.getLast().deadlineNanos() >= 0 && nowNanos - activeAtNanos >= timeoutNanos / 4;
    }

    void sent(
            long end,
            long commands,
            long bytes,
            long arrivedNanos,
            long deadlineNanos,
            boolean isUrgent,
            long nowNanos) {
        busySinceNanos = isEmpty() ? nowNanos : busySinceNanos;
        sentCommands += commands;
        sentBytes += bytes;
        if (byteLimit.isLong(bytes, isCostHidden)) {
            longBatchBytes = bytes;
            longBatchEndBytes = sentBytes;
        }
        activeAtNanos = nowNanos;
        if (batches.size() == BATCHES_MAX) {
            // The totals of the new batch include it.
            batches.removeLast();
        }
        batches.add(new Batch(
                end,
                nowNanos,
                busySinceNanos,
                arrivedNanos,
                deadlineNanos,
                sentCommands,
                sentBytes,
                commands(),
                sentBytes - answeredBytes,
                isUrgent));
    }

    /** Frees the places of the batches up to this position. Returns the last of them. */
    private @Nullable Batch remove(long end) {
        Batch removed = null;
        while (!batches.isEmpty() && batches.element().end() <= end) {
            removed = batches.remove();
            answeredCommands = removed.sentCommands();
            answeredBytes = removed.sentBytes();
        }
        return removed;
    }

    void forget(long end) {
        remove(end);
    }

    /** A refusal has carried nothing, so it is no sample. */
    void refused(long end, long nowNanos) {
        remove(end);
        noteOverload(nowNanos);
        commandsMax = 1 + commandsMax / 2;
        byteLimit.halve();
    }

    void answered(long end, long nowNanos) {
        long before = answeredCommands;
        Batch batch = remove(end);
        if (batch == null) {
            return;
        }
        if (!batch.isUrgent()) {
            long tookNanos = nowNanos - batch.sentAtNanos();
            shedder.served(batch.arrivedNanos(), batch.deadlineNanos(), answeredCommands - before, tookNanos, nowNanos);
        }
        if (nowNanos - batch.deadlineNanos() > 0) {
            noteOverload(nowNanos);
        }
        activeAtNanos = nowNanos;
        last = new Sample(
                batch.commands(),
                batch.bytes(),
                Math.max(1, nowNanos - batch.sentAtNanos()),
                Math.max(1, nowNanos - batch.busySinceNanos()));
        roundTripNanos = Math.min(roundTripNanos, last.nanos());
        busySinceNanos = nowNanos;
        sharedUntilNanos = isCrowded() ? nowNanos + timeoutNanos : sharedUntilNanos;
        boolean isOverloaded = isOverloaded(nowNanos);
        resizeCommands(isOverloaded);
        byteLimit.answered(last, isOverloaded, isCostHidden, nowNanos);
    }

    private void resizeCommands(boolean isOverloaded) {
        if (isOverloaded || isCostHidden) {
            long fitting = 1 + last.scale(last.commands(), Math.max(timeoutNanos / 4, 4 * commitNanos));
            boolean wasUsed = last.commands() >= commandsMax / 4;
            // A few quick commands, such as a renewal, say nothing about a full window.
            if (wasUsed || (fitting < commandsMax && fitting <= GROWTH_MAX * last.commands())) {
                commandsMax = fitting;
            }
        } else {
            commandsMax = Math.max(FIRST_COMMANDS, Math.max(GROWTH_MAX * last.commands(), commandsMax / 2));
        }
    }

    Capacity capacity() {
        return new Capacity(
                1e9 * (double) last.commands() / (double) last.spanNanos(),
                commitNanos < last.nanos() / 2 && workNanosWith(1) > last.nanos() / 32.0);
    }
}
