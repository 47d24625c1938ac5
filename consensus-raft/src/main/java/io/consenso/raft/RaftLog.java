// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.engine.InvariantViolation;
import io.consenso.engine.parts.internal.LongPairs;
import io.consenso.engine.parts.internal.ReusedLists;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.LogView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The log that the protocol works with: the stored log, and the changes since the last poll, which the {@link LogView}
 * does not contain yet. The log has no gaps.
 *
 * <p>This class also tracks how much of the log is durable. For each write in progress, it keeps the index up to which
 * the log is durable after the write. When entries are truncated, these indexes are lowered at once. A late report of
 * an old write therefore never confirms new entries that have replaced the written ones.
 */
final class RaftLog {
    private final LogView stored;
    private LogPosition floor;
    private long lastIndex;
    private long lastTerm;
    /** All entries from here to the end have the last term. Most calls of {@link #termAt} therefore need no read. */
    private long lastTermStart;

    private final ArrayList<Entry> fresh = new ArrayList<>();
    private OptionalLong truncateFrom = OptionalLong.empty();
    private Optional<LogPosition> compactTo = Optional.empty();

    /** The writes in progress: the number of each batch, and the index up to which the log is durable after it. */
    private final LongPairs writes = new LongPairs();

    private long durableIndex;

    /** Creates a log from the stored one, which is durable. */
    RaftLog(LogView stored) {
        this.stored = stored;
        floor = stored.floor();
        lastIndex = stored.lastIndex();
        durableIndex = lastIndex;
        InvariantViolation.check(lastIndex >= floor.index(), "the last index of the log is below its floor");
        lastTermStart = Long.MAX_VALUE;
        lastTerm = termAt(lastIndex);
        lastTermStart = lastIndex;
    }

    LogPosition floor() {
        return floor;
    }

    long lastIndex() {
        return lastIndex;
    }

    LogPosition last() {
        return new LogPosition(lastIndex, lastTerm);
    }

    /** Returns whether a log that ends at this position is more up to date than this one (3.6.1). */
    boolean isOlderThan(LogPosition theirs) {
        LogPosition ours = last();
        return theirs.epoch() > ours.epoch() || (theirs.epoch() == ours.epoch() && theirs.index() > ours.index());
    }

    /** Returns the index up to which the log is durable, either as entries or in a snapshot. */
    long durableIndex() {
        return durableIndex;
    }

    /** Returns whether the log contains the position. The floor counts as contained. */
    boolean contains(LogPosition position) {
        return contains(position.index(), position.epoch());
    }

    boolean contains(long index, long term) {
        return floor.index() <= index && index <= lastIndex && termAt(index) == term;
    }

    /** Returns the term of an entry or of the floor. Throws {@link InvariantViolation} if the log has no such entry. */
    long termAt(long index) {
        if (index < floor.index() || index > lastIndex) {
            throw new InvariantViolation(
                    "no entry at " + index + " in a log from " + floor.index() + " to " + lastIndex);
        }
        if (index == floor.index()) {
            return floor.epoch();
        }
        if (index >= lastTermStart) {
            return lastTerm;
        }
        if (index > storedLast()) {
            return fresh.get((int) (index - storedLast() - 1)).epoch();
        }
        return stored.epochAt(index).orElseThrow(() -> new InvariantViolation("missing log entry at " + index));
    }

    /**
     * Returns the highest index that is at most {@code index} and whose term is at most {@code term}. Returns an index
     * below the floor if that entry is compacted. Terms never decrease along the log, so binary search works.
     */
    long lastWithTermAtMost(long index, long term) {
        long high = Math.min(index, lastIndex);
        if (high < floor.index()) {
            return high;
        }
        if (floor.epoch() > term) {
            return floor.index() - 1;
        }
        long low = floor.index();
        while (low < high) {
            long middle = (low + high + 1) >>> 1;
            if (termAt(middle) <= term) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Returns up to which index (exclusive) the entries from an index on need no disk; see {@link LogView#load}. */
    long load(long from, long bytesMax) {
        return from > storedLast() ? Long.MAX_VALUE : stored.load(from, bytesMax);
    }

    /**
     * Returns entries like {@link #entriesFrom}, but does not wait for the disk. Returns an empty list while the entry at
     * the index is being read.
     */
    List<Entry> loadedFrom(long from, long bytesMax) {
        long until = load(from, bytesMax);
        return until <= from ? List.of() : entriesFrom(from, until, bytesMax);
    }

    /**
     * Returns consecutive entries from an index on: as many as fit into {@code bytesMax}, and at least one. Returns an
     * empty list if the index is after the end of the log.
     */
    List<Entry> entriesFrom(long from, long bytesMax) {
        return entriesFrom(from, Long.MAX_VALUE, bytesMax);
    }

    private List<Entry> entriesFrom(long from, long storedUntil, long bytesMax) {
        if (from <= floor.index()) {
            throw new InvariantViolation("entry " + from + " is compacted");
        }
        if (from > lastIndex) {
            return List.of();
        }
        long freshFirst = storedLast() + 1;
        if (from >= freshFirst && from == lastIndex) {
            return List.of(fresh.getLast());
        }
        if (from >= freshFirst) {
            return takeWithin(bytesMax, fresh.subList((int) (from - freshFirst), fresh.size()), List.of());
        }
        List<Entry> head = stored.entries(from, Math.min(storedUntil, freshFirst), bytesMax);
        checkConsecutive(head, from);
        if (fresh.isEmpty() || from + head.size() < freshFirst) {
            return head;
        }
        return takeWithin(bytesMax, fresh, head);
    }

    private static List<Entry> takeWithin(long bytesMax, List<Entry> from, List<Entry> head) {
        List<Entry> taken = new ArrayList<>(head.size() + from.size());
        taken.addAll(head);
        long bytes = Entry.sizeOf(head);
        for (Entry entry : from) {
            bytes += entry.size();
            if (bytes > bytesMax && !taken.isEmpty()) {
                break;
            }
            taken.add(entry);
        }
        return taken;
    }

    private static void checkConsecutive(List<Entry> entries, long from) {
        InvariantViolation.check(!entries.isEmpty(), () -> "missing log entry at " + from);
        for (int i = 0; i < entries.size(); i++) {
            long expected = from + i;
            InvariantViolation.check(entries.get(i).index() == expected, () -> "missing log entry at " + expected);
        }
    }

    void append(Entry entry) {
        if (entry.index() != lastIndex + 1 || entry.epoch() < lastTerm) {
            throw new InvariantViolation(
                    "entry " + entry.index() + " of term " + entry.epoch() + " cannot follow " + last());
        }
        if (entry.epoch() != lastTerm) {
            lastTerm = entry.epoch();
            lastTermStart = entry.index();
        }
        lastIndex = entry.index();
        fresh.add(entry);
    }

    /** Removes the entry at {@code index} and all entries after it. The log must contain the index. */
    void truncateFrom(long index) {
        InvariantViolation.check(
                floor.index() < index && index <= lastIndex,
                () -> "cannot truncate at " + index + " a log from " + floor.index() + " to " + lastIndex);
        long newLastTerm = termAt(index - 1);
        if (index > storedLast() + 1) {
            fresh.subList((int) (index - storedLast() - 1), fresh.size()).clear();
        } else {
            fresh.clear();
            markTruncated(index);
        }
        lastIndex = index - 1;
        lastTerm = newLastTerm;
        lastTermStart = Math.min(lastTermStart, lastIndex);
        durableIndex = Math.min(durableIndex, lastIndex);
        capWritesAt(lastIndex);
    }

    private void capWritesAt(long index) {
        for (int i = 0; i < writes.size(); i++) {
            writes.setRight(i, Math.min(writes.right(i), index));
        }
    }

    private void markTruncated(long index) {
        truncateFrom = OptionalLong.of(Math.min(index, truncateFrom.orElse(index)));
    }

    /**
     * Removes all entries up to {@code position}. The log must contain the position, and a durable snapshot must cover
     * it.
     */
    void compactTo(LogPosition position) {
        InvariantViolation.check(
                contains(position) && position.index() >= floor.index(),
                () -> "cannot compact to " + position + " a log from " + floor + " to " + last());
        floor = position;
        compactTo = Optional.of(position);
        durableIndex = Math.max(durableIndex, position.index());
    }

    /** Replaces the whole log by a durable snapshot that ends at {@code position}. */
    void resetTo(LogPosition position) {
        InvariantViolation.check(position.index() > floor.index(), () -> "cannot reset " + floor + " to " + position);
        if (storedLast() > floor.index()) {
            markTruncated(floor.index() + 1);
        }
        fresh.clear();
        floor = position;
        compactTo = Optional.of(position);
        lastIndex = position.index();
        lastTerm = position.epoch();
        lastTermStart = lastIndex;
        durableIndex = lastIndex;
        writes.clear();
    }

    /** Returns the changes since the last call. The {@link LogView} contains them from now on. */
    @SuppressWarnings("ShortCircuitBoolean") // the first compaction would take a new branch, and discard compiled code
    Log.Batch drain(Optional<Bytes> hardState) {
        if (hardState.isEmpty() & fresh.isEmpty() & truncateFrom.isEmpty() & compactTo.isEmpty()) {
            return Log.Batch.EMPTY;
        }
        Log.Batch batch = new Log.Batch(hardState, truncateFrom, ReusedLists.take(fresh), compactTo);
        truncateFrom = OptionalLong.empty();
        compactTo = Optional.empty();
        return batch;
    }

    /** Records that the current log is durable when this batch is written. */
    void written(long batch) {
        writes.add(batch, lastIndex);
    }

    void persisted(long batch) {
        while (!writes.isEmpty() && writes.left(0) <= batch) {
            durableIndex = Math.max(durableIndex, writes.removeFirst());
        }
        if (durableIndex > lastIndex) {
            throw new InvariantViolation("the log is durable up to " + durableIndex + ", but ends at " + lastIndex);
        }
    }

    /** Returns the last index that the {@link LogView} contains and that is not truncated. */
    private long storedLast() {
        return lastIndex - fresh.size();
    }
}
