// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the entries of a group that are in the journal. Thread-safe.
 *
 * <p>With many groups, most runs have a single entry, and the journal contains a million of them. So the runs are kept
 * in arrays, with 28 bytes each. They do not overlap, and are sorted by their first index.
 */
final class JournalIndex {
    private static final int FIRST = 0;
    private static final int OFFSET = 1;

    /** Contains the bytes (32 bits), the skipped entries (16) and the entries after the first one (16). */
    private static final int SIZES = 2;

    private static final int FIELDS = 3;
    private static final int COUNT_BITS = Integer.numberOfTrailingZeros(JournalRun.ENTRIES_MAX);
    private static final long COUNT_MASK = JournalRun.ENTRIES_MAX - 1;

    private static final long[] NO_FIELDS = {};
    private static final Segment[] NO_SEGMENTS = {};

    private long[] fields = NO_FIELDS;
    private Segment[] segments = NO_SEGMENTS;
    private int size;

    /** Returns the run that contains this index, or null if the entry is not in the journal. */
    synchronized @Nullable JournalRun at(long index) {
        int position = countUpTo(index) - 1;
        return position >= 0 && last(position) >= index ? get(position) : null;
    }

    /** Returns the runs in these segments, in ascending order. */
    synchronized List<JournalRun> runsIn(Set<Segment> wanted) {
        List<JournalRun> runs = new ArrayList<>();
        for (int position = 0; position < size; position++) {
            if (wanted.contains(segments[position])) {
                runs.add(get(position));
            }
        }
        return runs;
    }

    /** Adds the segments that contain runs to the set. */
    synchronized void addSegmentsTo(Set<Segment> used) {
        for (int position = 0; position < size; position++) {
            if (position == 0 || segments[position] != segments[position - 1]) {
                used.add(segments[position]);
            }
        }
    }

    /** Adds entries. They replace existing ones with the same indexes. */
    synchronized void put(JournalRun run) {
        remove(run.first(), run.last());
        insert(countUpTo(run.first()), run);
    }

    /** Removes the entries between the two indexes, both inclusive. */
    synchronized void remove(long from, long to) {
        if (size == 0 || first(0) > to || last(size - 1) < from) {
            return;
        }
        splitAfter(from - 1);
        splitAfter(to);
        int start = countUpTo(from - 1);
        int end = countUpTo(to);
        move(end, start, size - end);
        shorten(size - (end - start));
    }

    /** Removes all entries in these segments. */
    synchronized void removeAll(Set<Segment> leaving) {
        int kept = 0;
        for (int position = 0; position < size; position++) {
            if (!leaving.contains(segments[position])) {
                move(position, kept++, 1);
            }
        }
        shorten(kept);
    }

    /** Makes sure that no run contains both this index and the next one. */
    private void splitAfter(long index) {
        JournalRun run = at(index);
        if (run != null && run.last() > index) {
            int position = countUpTo(index);
            insert(position, run.between(index + 1, run.last()));
            set(position - 1, run.between(run.first(), index));
        }
    }

    /** Returns the number of runs that begin at this index or before it. */
    private int countUpTo(long index) {
        // Most calls are for the end of the log.
        int low = size > 0 && first(size - 1) <= index ? size : 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (first(middle) <= index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private void insert(int position, JournalRun run) {
        if (size == segments.length) {
            resize(size + 1);
        }
        move(position, position + 1, size - position);
        set(position, run);
        size++;
    }

    private void move(int from, int to, int count) {
        System.arraycopy(fields, from * FIELDS, fields, to * FIELDS, count * FIELDS);
        System.arraycopy(segments, from, segments, to, count);
    }

    private void shorten(int newSize) {
        size = newSize;
        if (size < segments.length / 2) {
            resize(size);
        }
    }

    /** Changes nothing if there is no memory. */
    private void resize(int needed) {
        int capacity = needed + needed / 4;
        long[] newFields = Arrays.copyOf(fields, capacity * FIELDS);
        segments = Arrays.copyOf(segments, capacity);
        fields = newFields;
    }

    private long first(int position) {
        return fields[position * FIELDS + FIRST];
    }

    private long last(int position) {
        return first(position) + (fields[position * FIELDS + SIZES] & COUNT_MASK);
    }

    private JournalRun get(int position) {
        long at = fields[position * FIELDS + OFFSET];
        long sizes = fields[position * FIELDS + SIZES];
        int bytes = (int) (sizes >>> Integer.SIZE);
        long skipped = (sizes >>> COUNT_BITS) & COUNT_MASK;
        return new JournalRun(first(position), last(position), segments[position], at, bytes, skipped);
    }

    private void set(int position, JournalRun run) {
        fields[position * FIELDS + FIRST] = run.first();
        fields[position * FIELDS + OFFSET] = run.at();
        fields[position * FIELDS + SIZES] =
                ((long) run.bytes() << Integer.SIZE) | (run.skipped() << COUNT_BITS) | (run.last() - run.first());
        segments[position] = run.segment();
    }
}
