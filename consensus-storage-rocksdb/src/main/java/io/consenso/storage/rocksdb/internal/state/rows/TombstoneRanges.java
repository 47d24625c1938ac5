// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.rows;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A set of disjoint key ranges that a read can skip, because they contain no live rows. Not thread-safe.
 *
 * <p>These are not the range tombstones that RocksDB writes for {@code deleteRange}. A range here typically covers the
 * tombstones of many single deletions. It is valid from a sequence number of RocksDB on: a snapshot with a lower number
 * may still see rows in it, and must not skip it.
 */
public final class TombstoneRanges {
    /** The sequence number of a reader that sees all writes. */
    public static final long LATEST = Long.MAX_VALUE;

    private static final int OVERHEAD_BYTES = 128;

    private final NavigableMap<byte[], Range> byLower = new TreeMap<>(Arrays::compareUnsigned);
    private long heapBytes;

    /** Keys that have no rows from the sequence number {@code since} of RocksDB on. */
    public record Range(KeyRange keys, long since) {
        long heapBytes() {
            byte[] upper = keys.upper;
            return (long) OVERHEAD_BYTES + keys.lower.length + (upper == null ? 0 : upper.length);
        }
    }

    /** Returns the tombstone ranges in the order of their keys. */
    public Collection<Range> all() {
        return byLower.values();
    }

    public long heapBytes() {
        return heapBytes;
    }

    /** Returns the tombstone range that has this key. */
    public @Nullable Range find(byte[] key) {
        Map.Entry<byte[], Range> floor = byLower.floorEntry(key);
        return floor != null && floor.getValue().keys().contains(key) ? floor.getValue() : null;
    }

    /** Returns the tombstone range that a reader of this range with this sequence number meets first. */
    public @Nullable KeyRange next(KeyRange range, long sequence) {
        if (byLower.isEmpty() || range.isEmpty()) {
            return null;
        }
        Range atLower = find(range.lower);
        NavigableMap<byte[], Range> overlapping = KeyRange.between(
                        atLower == null ? range.lower : atLower.keys().lower, range.upper)
                .partOf(byLower);
        for (Range known : (range.isDescending ? overlapping.descendingMap() : overlapping).values()) {
            if (known.since() <= sequence) {
                return known.keys();
            }
        }
        return null;
    }

    /**
     * Adds the keys of a range that the set does not contain yet, and merges adjacent ranges. A merged range gets the
     * higher of the two sequence numbers. So two ranges stay apart if an open snapshot may skip only the older one.
     *
     * @param readers the sequence numbers of the open snapshots
     */
    public void add(KeyRange range, long since, Collection<Long> readers) {
        if (range.isEmpty()) {
            return;
        }
        List<Range> merged = new ArrayList<>();
        KeyRange rest = KeyRange.between(range.lower, range.upper);
        for (Range known : touching(range)) {
            remove(known);
            append(merged, new Range(rest.before(known.keys()), since), readers);
            append(merged, known, readers);
            rest = rest.past(known.keys());
        }
        append(merged, new Range(rest, since), readers);
        merged.forEach(this::put);
    }

    private List<Range> touching(KeyRange range) {
        List<Range> found = new ArrayList<>();
        Map.Entry<byte[], Range> lower = byLower.lowerEntry(range.lower);
        if (lower != null) {
            byte[] end = lower.getValue().keys().upper;
            if (end == null || Arrays.compareUnsigned(end, range.lower) >= 0) {
                found.add(lower.getValue());
            }
        }
        byte[] upper = range.upper;
        found.addAll((upper == null ? byLower.tailMap(range.lower) : byLower.subMap(range.lower, true, upper, true))
                .values());
        return found;
    }

    private static void append(List<Range> merged, Range next, Collection<Long> readers) {
        if (next.keys().isEmpty()) {
            return;
        }
        if (!merged.isEmpty()) {
            Range last = merged.getLast();
            long older = Math.min(last.since(), next.since());
            long newer = Math.max(last.since(), next.since());
            if (readers.isEmpty() || readers.stream().noneMatch(reader -> reader >= older && reader < newer)) {
                merged.set(merged.size() - 1, new Range(KeyRange.between(last.keys().lower, next.keys().upper), newer));
                return;
            }
        }
        merged.add(next);
    }

    /** Removes a key from the range that contains it. Returns the remaining parts of that range, at most two. */
    public List<Range> split(byte[] key) {
        Range known = find(key);
        if (known == null) {
            return List.of();
        }
        remove(known);
        List<Range> parts = new ArrayList<>(2);
        for (KeyRange part : List.of(known.keys().until(key), known.keys().after(key))) {
            if (!part.isEmpty()) {
                var remaining = new Range(part, known.since());
                put(remaining);
                parts.add(remaining);
            }
        }
        return Collections.unmodifiableList(parts);
    }

    /** Returns whether a tombstone range has not changed since it was returned. */
    public boolean has(Range known) {
        return known.equals(byLower.get(known.keys().lower));
    }

    public void remove(Range known) {
        if (byLower.remove(known.keys().lower, known)) {
            heapBytes -= known.heapBytes();
        }
    }

    private void put(Range known) {
        byLower.put(known.keys().lower, known);
        heapBytes += known.heapBytes();
    }

    /** Forgets the older half of the tombstone ranges if they take more of the heap than this. */
    public void trim(long bytesMax) {
        if (heapBytes > bytesMax) {
            all().stream()
                    .sorted(Comparator.comparingLong(Range::since))
                    .limit((byLower.size() + 1) / 2)
                    .toList()
                    .forEach(this::remove);
        }
    }
}
