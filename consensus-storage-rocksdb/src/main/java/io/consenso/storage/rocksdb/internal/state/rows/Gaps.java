// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.rows;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Ranges of keys that do not overlap, and that a read need not search in RocksDB. Not thread-safe. */
public final class Gaps {
    /** The sequence number of a reader that sees all writes. */
    public static final long LATEST = Long.MAX_VALUE;

    private static final int OVERHEAD_BYTES = 128;

    private final NavigableMap<byte[], Gap> byLower = new TreeMap<>(Arrays::compareUnsigned);
    private long heapBytes;

    /** Keys that have no rows from the sequence number {@code since} of RocksDB on. */
    public record Gap(KeyRange keys, long since) {
        long heapBytes() {
            byte[] upper = keys.upper;
            return (long) OVERHEAD_BYTES + keys.lower.length + (upper == null ? 0 : upper.length);
        }
    }

    /** Returns the gaps in the order of their keys. */
    public Collection<Gap> all() {
        return byLower.values();
    }

    public long heapBytes() {
        return heapBytes;
    }

    /** Returns the gap that has this key. */
    public @Nullable Gap find(byte[] key) {
        Map.Entry<byte[], Gap> floor = byLower.floorEntry(key);
        return floor != null && floor.getValue().keys().contains(key) ? floor.getValue() : null;
    }

    /** Returns the gap that a reader of this range with this sequence number meets first. */
    public @Nullable KeyRange next(KeyRange range, long sequence) {
        if (byLower.isEmpty() || range.isEmpty()) {
            return null;
        }
        Gap atLower = find(range.lower);
        NavigableMap<byte[], Gap> met = KeyRange.between(
                        atLower == null ? range.lower : atLower.keys().lower, range.upper)
                .partOf(byLower);
        for (Gap gap : (range.isDescending ? met.descendingMap() : met).values()) {
            if (gap.since() <= sequence) {
                return gap.keys();
            }
        }
        return null;
    }

    /**
     * Adds the keys of a range that are in no gap yet. Neighbors become one gap, unless a reader would lose the older one.
     *
     * @param readers the sequence numbers of the open snapshots
     */
    public void add(KeyRange range, long since, Collection<Long> readers) {
        if (range.isEmpty()) {
            return;
        }
        List<Gap> line = new ArrayList<>();
        KeyRange rest = KeyRange.between(range.lower, range.upper);
        for (Gap gap : touching(range)) {
            remove(gap);
            append(line, new Gap(rest.before(gap.keys()), since), readers);
            append(line, gap, readers);
            rest = rest.past(gap.keys());
        }
        append(line, new Gap(rest, since), readers);
        line.forEach(this::put);
    }

    private List<Gap> touching(KeyRange range) {
        List<Gap> found = new ArrayList<>();
        Map.Entry<byte[], Gap> lower = byLower.lowerEntry(range.lower);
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

    private static void append(List<Gap> line, Gap next, Collection<Long> readers) {
        if (next.keys().isEmpty()) {
            return;
        }
        if (!line.isEmpty()) {
            Gap last = line.get(line.size() - 1);
            long older = Math.min(last.since(), next.since());
            long newer = Math.max(last.since(), next.since());
            if (readers.isEmpty() || readers.stream().noneMatch(reader -> reader >= older && reader < newer)) {
                line.set(line.size() - 1, new Gap(KeyRange.between(last.keys().lower, next.keys().upper), newer));
                return;
            }
        }
        line.add(next);
    }

    /** Takes a key out of its gap, and returns what remains of that. */
    public List<Gap> split(byte[] key) {
        Gap gap = find(key);
        if (gap == null) {
            return List.of();
        }
        remove(gap);
        List<Gap> parts = new ArrayList<>(2);
        for (KeyRange part : List.of(gap.keys().until(key), gap.keys().after(key))) {
            if (!part.isEmpty()) {
                var remaining = new Gap(part, gap.since());
                put(remaining);
                parts.add(remaining);
            }
        }
        return parts;
    }

    /** Returns whether a gap has not changed since it was returned. */
    public boolean has(Gap gap) {
        return gap.equals(byLower.get(gap.keys().lower));
    }

    public void remove(Gap gap) {
        if (byLower.remove(gap.keys().lower, gap)) {
            heapBytes -= gap.heapBytes();
        }
    }

    private void put(Gap gap) {
        byLower.put(gap.keys().lower, gap);
        heapBytes += gap.heapBytes();
    }

    /** Forgets the older half of the gaps if they take more of the heap than this. */
    public void trim(long bytesMax) {
        if (heapBytes > bytesMax) {
            all().stream()
                    .sorted(Comparator.comparingLong(Gap::since))
                    .limit((byLower.size() + 1) / 2)
                    .toList()
                    .forEach(this::remove);
        }
    }
}
