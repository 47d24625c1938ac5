// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.log;

import io.consenso.LogPosition;
import io.consenso.runtime.internal.node.LongQueue;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.LogView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The log as seen by the engine and the apply lane. It includes entries that are not durable yet. Recent entries are in
 * memory, older ones are read from the {@link Log}.
 *
 * <p>Thread-safe. Disk reads run outside the lock. This is correct because only durable entries are removed from
 * memory. A read may end early if that happens at the same time. Engines need complete results, so only the loop lane
 * may change the log or remove entries. It therefore needs no lock for the methods that only it calls.
 */
public final class LogTail implements LogView {
    private static final int RING_MIN = 16;
    private static final int NUMBERS_PER_WRITE = 4;
    private static final int LOWEST_INDEX = 1;

    /** What the objects of an entry take beyond {@link Entry#size}. */
    static final int ENTRY_COST_BYTES = 96;

    /** A branch for this rare case would make the JIT compiler discard the code of the loop at the first snapshot. */
    private final Consumer<LogPosition> compacting = this::compact;

    private final Log log;
    private final long cacheBytes;
    private final long unsyncedBytesMax;

    /** The size of the entries that all groups of the node have in memory. */
    private final AtomicLong nodeBytes;

    /** Entries from this index on are in memory, or missing if the log has gaps. Earlier ones are in the stored log. */
    private volatile long memoryFrom;

    private Entry[] ring = new Entry[RING_MIN];
    private volatile long last;
    private volatile LogPosition floor;
    private long memoryBytes;
    private int memoryEntries;
    private long changedFrom = Long.MAX_VALUE;
    private volatile long unsyncedBytes;
    private long unsyncedMemoryBytes;

    /** For each write in progress: its batch, its lowest index, and the number and the size of its entries. */
    private final LongQueue inFlight = new LongQueue();

    /**
     * Entries below {@code memoryFrom} that are being written again. The stored entries with the same indexes may be
     * damaged, so they are not read.
     */
    private final TreeMap<Long, Rewritten> rewritten = new TreeMap<>();

    private record Rewritten(long batch, Entry entry) {}

    public LogTail(Log log, long cacheBytes, long unsyncedBytesMax, AtomicLong nodeBytes) {
        this.nodeBytes = nodeBytes;
        this.log = log;
        this.cacheBytes = cacheBytes;
        this.unsyncedBytesMax = unsyncedBytesMax;
        floor = log.floor();
        last = log.lastIndex();
        memoryFrom = last + 1;
    }

    /**
     * Applies a change that is now being written to disk. Compacts the log before adding entries. After a snapshot was
     * installed, the new entries may have much higher indexes than the old ones, and the array must not cover the gap.
     */
    synchronized void append(long batch, Log.Batch change) {
        if (change.truncateFrom().isPresent()) {
            truncate(change.truncateFrom().getAsLong());
        }
        change.compactTo().ifPresent(compacting);
        if (!change.entries().isEmpty()) {
            long bytes = Entry.sizeOf(change.entries());
            inFlight.add(batch);
            inFlight.add(change.entries().getFirst().index());
            inFlight.add(change.entries().size());
            inFlight.add(bytes);
            unsyncedBytes += bytes;
            unsyncedMemoryBytes += bytes + (long) change.entries().size() * ENTRY_COST_BYTES;
            for (int i = 0; i < change.entries().size(); i++) {
                Entry entry = change.entries().get(i);
                if (entry.index() > floor.index()) {
                    put(batch, entry);
                }
            }
        }
    }

    /** Reports that all writes up to and including this batch are durable. Their entries may be removed from memory. */
    synchronized void persisted(long batch) {
        while (!inFlight.isEmpty() && inFlight.get(0) <= batch) {
            inFlight.remove();
            inFlight.remove();
            long entries = inFlight.remove();
            long bytes = inFlight.remove();
            unsyncedBytes -= bytes;
            unsyncedMemoryBytes -= bytes + entries * ENTRY_COST_BYTES;
        }
        if (!rewritten.isEmpty()) {
            rewritten.values().removeIf(write -> write.batch() <= batch);
        }
        long keepFrom = firstUnsynced();
        while (memoryBytes > cacheBytes && memoryFrom < keepFrom) {
            dropFirst();
        }
    }

    /** Removes applied entries from memory while all groups of the node together keep more than either limit. */
    void applied(long index, long appliedBytesMax) {
        long limit = Math.min(cacheBytes, appliedBytesMax);
        if (nodeBytes.get() > limit) {
            dropUpTo(index, limit);
        }
    }

    /** Removes all durable entries from memory, because the group is idle. */
    public synchronized void release() {
        dropUpTo(last, 0);
        if (memoryFrom > last && ring.length > RING_MIN) {
            ring = new Entry[RING_MIN];
        }
    }

    /** Returns the memory of the durable entries, in bytes. */
    long cachedBytes() {
        return Math.max(0, memoryBytes + (long) memoryEntries * ENTRY_COST_BYTES - unsyncedMemoryBytes());
    }

    /** Returns the memory of the entries that are not durable yet, in bytes. */
    long unsyncedMemoryBytes() {
        return unsyncedMemoryBytes;
    }

    /** Removes durable entries from memory until {@link #cachedBytes} is at most this. */
    synchronized void shrinkCache(long bytesMax) {
        long keepFrom = firstUnsynced();
        while (cachedBytes() > bytesMax && memoryFrom < keepFrom) {
            dropFirst();
        }
    }

    /** Resets {@link #changedFrom}. */
    synchronized void watchChanges() {
        changedFrom = Long.MAX_VALUE;
    }

    /**
     * Returns the lowest index at which an entry was replaced or truncated, or a gap was filled, or {@link
     * Long#MAX_VALUE}.
     */
    synchronized long changedFrom() {
        return changedFrom;
    }

    /** Stops counting the entries of this group for the node. The log must not change afterwards. */
    public synchronized void close() {
        release();
        count(-memoryBytes);
    }

    private synchronized void dropUpTo(long index, long nodeBytesMax) {
        long keepFrom = Math.min(index + 1, firstUnsynced());
        while (nodeBytes.get() > nodeBytesMax && memoryFrom < keepFrom) {
            dropFirst();
        }
    }

    private long firstUnsynced() {
        long first = last + 1;
        for (int i = LOWEST_INDEX; i < inFlight.size(); i += NUMBERS_PER_WRITE) {
            first = Math.min(first, inFlight.get(i));
        }
        return first;
    }

    /** Returns the size of the entries that are not durable yet, in bytes. */
    public long unsyncedBytes() {
        return unsyncedBytes;
    }

    /**
     * Returns whether the entries that wait for the disk, plus {@code bytes} more, reach the maximum. Further entries
     * must then wait.
     */
    public boolean isFullWith(long bytes) {
        return unsyncedBytes + bytes >= unsyncedBytesMax;
    }

    /** Returns whether the entries from this index on can be read without the disk. */
    public boolean isInMemory(long index) {
        return index >= memoryFrom;
    }

    /** Returns whether any entry up to this index is not durable yet. */
    boolean isUnsyncedBelow(long index) {
        return !inFlight.isEmpty() && inFlight.get(LOWEST_INDEX) <= index;
    }

    @Override
    public LogPosition floor() {
        return floor;
    }

    @Override
    public long lastIndex() {
        return last;
    }

    @Override
    public synchronized long lastIndexToInspect() {
        return memoryFrom > last && inFlight.isEmpty() ? Math.min(last, log.lastIndexToInspect()) : last;
    }

    @Override
    public OptionalLong epochAt(long index) {
        synchronized (this) {
            if (index == floor.index()) {
                return OptionalLong.of(floor.epoch());
            }
            if (index < floor.index() || index > last) {
                return OptionalLong.empty();
            }
            if (index >= memoryFrom) {
                Entry entry = ring[slot(index)];
                return entry == null ? OptionalLong.empty() : OptionalLong.of(entry.epoch());
            }
            Rewritten write = rewritten.get(index);
            if (write != null) {
                return OptionalLong.of(write.entry().epoch());
            }
        }
        return log.epochAt(index);
    }

    @Override
    public List<Entry> entries(long from, long toExclusive, long bytesMax) {
        List<Entry> found = new ArrayList<>(toExclusive - from == 1 ? 1 : 4);
        long next;
        long diskUntil;
        List<Rewritten> newer;
        synchronized (this) {
            next = Math.max(from, floor.index() + 1);
            diskUntil = Math.min(toExclusive, memoryFrom);
            if (next >= diskUntil) {
                collect(found, next, toExclusive, bytesMax);
                return found;
            }
            newer = rewritten.isEmpty()
                    ? List.of()
                    : List.copyOf(rewritten.subMap(next, diskUntil).values());
        }
        for (Rewritten write : newer) {
            Entry entry = write.entry();
            if (!read(found, next, entry.index(), bytesMax) || !fits(found, entry, bytesMax)) {
                return found;
            }
            found.add(entry);
            next = entry.index() + 1;
        }
        boolean diskIsRead = read(found, next, diskUntil, bytesMax);
        synchronized (this) {
            if (diskIsRead && diskUntil >= memoryFrom) {
                collect(found, diskUntil, toExclusive, bytesMax);
            }
        }
        return found;
    }

    /**
     * Adds stored entries from one index to another (exclusive), within {@code bytesMax}. Returns whether all of them
     * were added.
     */
    private boolean read(List<Entry> found, long from, long until, long bytesMax) {
        if (from >= until) {
            return true;
        }
        List<Entry> there = log.entries(from, until, Math.max(1, bytesMax - Entry.sizeOf(found)));
        if (there.isEmpty()) {
            return true;
        }
        if (!fits(found, there.getFirst(), bytesMax)) {
            return false;
        }
        found.addAll(there);
        long next = there.getLast().index() + 1;
        return next >= until
                || (log.epochAt(next).isEmpty() && log.entries(next, until, 1).isEmpty());
    }

    private static boolean fits(List<Entry> found, Entry next, long bytesMax) {
        return found.isEmpty() || Entry.sizeOf(found) + next.size() <= bytesMax;
    }

    private void collect(List<Entry> found, long from, long toExclusive, long bytesMax) {
        long bytes = Entry.sizeOf(found);
        for (long index = from; index < Math.min(toExclusive, last + 1); index++) {
            Entry entry = ring[slot(index)];
            if (entry == null) {
                continue;
            }
            bytes += entry.size();
            if (bytes > bytesMax && !found.isEmpty()) {
                return;
            }
            found.add(entry);
        }
    }

    private void put(long batch, Entry entry) {
        if (entry.index() <= last) {
            changedFrom = Math.min(changedFrom, entry.index());
        }
        if (entry.index() < memoryFrom) {
            rewritten.put(entry.index(), new Rewritten(batch, entry));
            return;
        }
        while (entry.index() - memoryFrom >= ring.length) {
            grow();
        }
        Entry replaced = ring[slot(entry.index())];
        count(entry.size() - (replaced == null ? 0 : replaced.size()));
        memoryEntries += replaced == null ? 1 : 0;
        ring[slot(entry.index())] = entry;
        last = Math.max(last, entry.index());
    }

    private void truncate(long from) {
        changedFrom = Math.min(changedFrom, from);
        for (long index = Math.max(from, memoryFrom); index <= last; index++) {
            forget(index);
        }
        memoryFrom = Math.min(memoryFrom, from);
        rewritten.tailMap(from).clear();
        last = Math.min(last, Math.max(from - 1, floor.index()));
    }

    private void compact(LogPosition position) {
        while (memoryFrom <= position.index() && memoryFrom <= last) {
            dropFirst();
        }
        rewritten.headMap(position.index(), true).clear();
        floor = position;
        last = Math.max(last, position.index());
        memoryFrom = Math.max(memoryFrom, position.index() + 1);
    }

    private void dropFirst() {
        long first = memoryFrom;
        forget(first);
        memoryFrom = first + 1;
    }

    private void forget(long index) {
        Entry entry = ring[slot(index)];
        if (entry != null) {
            count(-entry.size());
            memoryEntries--;
            ring[slot(index)] = null;
        }
    }

    private void count(long bytes) {
        memoryBytes += bytes;
        nodeBytes.addAndGet(bytes);
    }

    private int slot(long index) {
        return (int) (index & (ring.length - 1));
    }

    private void grow() {
        Entry[] old = ring;
        ring = new Entry[old.length * 2];
        Arrays.stream(old).forEach(entry -> {
            if (entry != null) {
                ring[slot(entry.index())] = entry;
            }
        });
    }
}
