// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.log;

import io.consenso.LogPosition;
import io.consenso.spi.Entry;
import io.consenso.spi.Host;
import io.consenso.spi.LogView;
import io.consenso.spi.MemoryBudget;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The log as the engine sees it. The loop lane borrows threads that serve all groups, so it must not wait for the disk.
 * This class collects what one run of the loop lacks, reads it on a lane of its own, and keeps it for one later run.
 * Loop lane only.
 *
 * <p>A read that hangs delays only the peers and state machines that need old entries. Other groups are delayed only if
 * it hangs while a replica joins a group or examines its damaged log.
 */
public final class ReadAhead implements LogView {
    /** A read that may be longer than this or than the share is drawn from the budget only when its length is known. */
    private static final long RESERVED_BYTES_MAX = 16 << 20;

    private final LogTail tail;
    private final Host.Lane lane;
    private final MemoryBudget.Account account;
    private final long reservedBytesMax;
    private final Runnable wake;

    /** How many bytes the engine lacks from each index on. */
    private final TreeMap<Long, Long> wanted = new TreeMap<>();

    private List<Part> parts = List.of();
    private boolean isReading;

    /** Whether nothing is wanted, being read or kept. */
    private boolean isUnused = true;

    /** Whether the account may still receive memory that it has waited for. */
    private boolean mayBeGranted;

    private volatile @Nullable List<Part> arrived;

    /** All entries from one index to another (exclusive), or why they could not be read above this floor. */
    private record Part(
            long from,
            long until,
            List<Entry> entries,
            LogPosition floor,
            @Nullable UncheckedIOException failure) {}

    /** @param wake runs the loop on another thread */
    public ReadAhead(LogTail tail, Host.Lane lane, MemoryBudget budget, Runnable wake) {
        this.tail = tail;
        this.lane = lane;
        this.wake = wake;
        account = budget.open(MemoryBudget.Use.LOG_READS);
        reservedBytesMax = Math.min(RESERVED_BYTES_MAX, budget.bytesMax(MemoryBudget.Use.LOG_READS));
    }

    /** Shows the engine what has been read. Call it before the inputs of a run. */
    public void beginRun() {
        List<Part> read = arrived;
        if (read != null) {
            arrived = null;
            parts = read;
            isReading = false;
            // This run moves the entries to the send queues.
            account.release(account.heldBytes());
        }
    }

    /** Begins to read what this run has lacked. */
    public void endRun() {
        if (isUnused) {
            return;
        }
        parts = List.of();
        if (!isReading && !wanted.isEmpty()) {
            startReading();
        } else if (!isReading && account.heldBytes() > 0) {
            account.release(account.heldBytes());
        }
        isUnused = !isReading && wanted.isEmpty() && !mayBeGranted;
        wanted.clear();
    }

    private void startReading() {
        long bytes = wanted.values().stream()
                .mapToLong(each -> Math.min(each, reservedBytesMax))
                .sum();
        mayBeGranted = account.heldBytes() == 0 && !account.acquireOrWait(Math.min(bytes, reservedBytesMax), wake);
        if (!mayBeGranted) {
            isReading = true;
            tail.watchChanges();
            Map<Long, Long> asked = new TreeMap<>(wanted);
            lane.defer(() -> readAll(asked));
        }
    }

    private void readAll(Map<Long, Long> asked) {
        List<Part> read = new ArrayList<>();
        asked.forEach((from, bytesMax) -> read.add(read(from, bytesMax)));
        long bytes =
                read.stream().mapToLong(part -> Entry.sizeOf(part.entries())).sum();
        account.acquire(Math.max(0, bytes - account.heldBytes()));
        arrived = read;
        wake.run();
    }

    private Part read(long from, long bytesMax) {
        LogPosition floor = tail.floor();
        try {
            List<Entry> entries = tail.entries(from, Long.MAX_VALUE, bytesMax);
            long last = entries.isEmpty() ? from : entries.getLast().index();
            return new Part(from, last + 1, entries, floor, null);
        } catch (UncheckedIOException e) {
            return new Part(from, from + 1, List.of(), floor, e);
        }
    }

    @Override
    public long load(long from, long bytesMax) {
        if (tail.isInMemory(from)) {
            return Long.MAX_VALUE;
        }
        long first = Math.max(from, tail.firstIndex());
        Part part = find(first);
        if (part != null && part.failure() != null) {
            throw part.failure();
        }
        long until = part == null ? first : end(part);
        if (tail.isInMemory(until)) {
            return Long.MAX_VALUE;
        }
        if (part == null || bytesMax == Long.MAX_VALUE) {
            isUnused = false;
            wanted.merge(first, bytesMax, Math::max);
        }
        return part == null ? from : until;
    }

    /** Returns the longest part that has this index and is still true. */
    private @Nullable Part find(long index) {
        Part best = null;
        for (Part part : parts) {
            // A change of the log may have caused the failure, or may have repaired it.
            boolean isStale = part.failure() != null
                    && (tail.changedFrom() < Long.MAX_VALUE || !part.floor().equals(tail.floor()));
            if (!isStale && part.from() <= index && index < end(part) && (best == null || end(part) > end(best))) {
                best = part;
            }
        }
        return best;
    }

    private long end(Part part) {
        return Math.min(part.until(), tail.changedFrom());
    }

    @Override
    public List<Entry> entries(long from, long toExclusive, long bytesMax) {
        long first = parts.isEmpty() ? from : Math.max(from, tail.firstIndex());
        Part part = find(first);
        if (part == null || part.failure() != null) {
            return tail.entries(from, toExclusive, bytesMax);
        }
        long until = Math.min(toExclusive, end(part));
        List<Entry> found = new ArrayList<>();
        long left = addWithin(found, part.entries(), first, until, bytesMax);
        if (left > 0 && until < toExclusive) {
            addWithin(found, tail.entries(until, toExclusive, left), until, toExclusive, left);
        }
        return found;
    }

    /** Adds the entries of a range while they fit. Returns the bytes that are left, or less than 1 if some did not. */
    private static long addWithin(List<Entry> found, List<Entry> entries, long from, long until, long bytesMax) {
        long left = bytesMax;
        for (Entry entry : entries) {
            if (from <= entry.index() && entry.index() < until) {
                left -= entry.size();
                if (left < 0 && !found.isEmpty()) {
                    break;
                }
                found.add(entry);
            }
        }
        return left;
    }

    @Override
    public LogPosition floor() {
        return tail.floor();
    }

    @Override
    public long lastIndex() {
        return tail.lastIndex();
    }

    @Override
    public long lastIndexToInspect() {
        return tail.lastIndexToInspect();
    }

    @Override
    public OptionalLong epochAt(long index) {
        return tail.epochAt(index);
    }

    /** Waits for a read that is in progress. Any thread, after the loop has ended. */
    public void close() {
        lane.close();
    }

    /** Returns the memory of a stopped replica. */
    public void stop() {
        account.close();
    }
}
