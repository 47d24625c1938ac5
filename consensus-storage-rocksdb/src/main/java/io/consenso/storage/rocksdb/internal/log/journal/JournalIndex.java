// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.journal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the entries of a group that are in the journal. Thread-safe.
 *
 * <p>With many groups, most runs have a single entry, and the journal contains a million of them. So the runs are kept
 * in arrays, with about 32 bytes each. They do not overlap, and are sorted by their first index. The arrays are small
 * pages, so that growing copies no run.
 */
public final class JournalIndex implements GroupChange.RunVisitor {
    private static final int FIRST = 0;
    private static final int OFFSET = 1;

    /** Contains the bytes (32 bits), the skipped entries (16) and the entries after the first one (16). */
    private static final int SIZES = 2;

    private static final int FIELDS = 3;
    private static final int COUNT_BITS = Integer.numberOfTrailingZeros(JournalRun.ENTRIES_MAX);
    private static final long COUNT_MASK = JournalRun.ENTRIES_MAX - 1;

    private static final int PAGE_RUNS = 16;
    private static final Page[] NO_PAGES = {};

    private Page[] pages = NO_PAGES;
    private int pageCount;
    private int size;

    private static final class Page {
        private final long[] fields = new long[PAGE_RUNS * FIELDS];
        private final Segment[] segments = new Segment[PAGE_RUNS];

        /** @param likely the segment that most runs will have; storing it later costs the garbage collector more */
        Page(Segment likely) {
            Arrays.fill(segments, likely);
        }
    }

    /** Returns the run that contains this index, or null if the entry is not in the journal. */
    public synchronized @Nullable JournalRun at(long index) {
        int position = countUpTo(index) - 1;
        return position >= 0 && last(position) >= index ? get(position) : null;
    }

    /** Returns the runs in these segments, in ascending order. */
    public synchronized List<JournalRun> runsIn(Set<Segment> wanted) {
        List<JournalRun> runs = new ArrayList<>();
        for (int position = 0; position < size; position++) {
            if (wanted.contains(segment(position))) {
                runs.add(get(position));
            }
        }
        return runs;
    }

    /**
     * The end of a log.
     *
     * @param after the index after which it begins
     * @param bytes about how much space its entries take
     */
    public record Tail(long after, long entries, long bytes) {}

    /** Returns the entries after the last one in a segment that begins before this record, or null if there is none. */
    public synchronized @Nullable Tail tailSince(long sequence) {
        long entries = 0;
        long bytes = 0;
        for (int position = size - 1; position >= 0; position--) {
            if (segment(position).firstSequence() < sequence) {
                return new Tail(last(position), entries, bytes);
            }
            entries += last(position) - first(position) + 1;
            bytes += field(position, SIZES) >>> Integer.SIZE;
        }
        return null;
    }

    /** Adds the segments that contain runs to the set. */
    public synchronized void addSegmentsTo(Set<Segment> used) {
        for (int position = 0; position < size; position++) {
            if (position == 0 || segment(position) != segment(position - 1)) {
                used.add(segment(position));
            }
        }
    }

    /** Adds entries. They replace existing ones with the same indexes. */
    synchronized void put(JournalRun run) {
        remove(run.first(), run.last());
        insert(countUpTo(run.first()), run);
    }

    /** Like {@link #put}. Allocates no run if the entries follow all others. */
    @Override
    public synchronized void visit(long first, long last, Segment segment, long at, int bytes) {
        if (size > 0 && last(size - 1) >= first) {
            put(new JournalRun(first, last, segment, at, bytes, 0));
        } else {
            makeRoom(segment);
            set(size++, first, at, sizes(bytes, 0, last - first), segment);
        }
    }

    /** Removes the entries between the two indexes, both inclusive. */
    public synchronized void remove(long from, long to) {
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
    public synchronized void removeAll(Set<Segment> leaving) {
        int kept = 0;
        for (int position = 0; position < size; position++) {
            if (!leaving.contains(segment(position))) {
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
        makeRoom(run.segment());
        move(position, position + 1, size - position);
        set(position, run);
        size++;
    }

    /** Makes room for one more run. Changes no run if there is no memory. */
    private void makeRoom(Segment likely) {
        if (size == pageCount * PAGE_RUNS) {
            Page added = new Page(likely);
            if (pageCount == pages.length) {
                pages = Arrays.copyOf(pages, 2 * pageCount + 1);
            }
            pages[pageCount++] = added;
        }
    }

    private void move(int from, int to, int count) {
        for (int done = 0; done < count && from != to; done++) {
            int offset = to < from ? done : count - 1 - done;
            int source = from + offset;
            set(to + offset, first(source), field(source, OFFSET), field(source, SIZES), segment(source));
        }
    }

    private void shorten(int newSize) {
        size = newSize;
        int needed = (size + PAGE_RUNS - 1) / PAGE_RUNS;
        int before = pageCount;
        pageCount = needed;
        Arrays.fill(pages, needed, before, null);
        if (needed < pages.length / 4) {
            pages = Arrays.copyOf(pages, needed);
        }
    }

    private long field(int position, int field) {
        return pages[position / PAGE_RUNS].fields[position % PAGE_RUNS * FIELDS + field];
    }

    private Segment segment(int position) {
        return pages[position / PAGE_RUNS].segments[position % PAGE_RUNS];
    }

    private long first(int position) {
        return field(position, FIRST);
    }

    private long last(int position) {
        return first(position) + (field(position, SIZES) & COUNT_MASK);
    }

    private JournalRun get(int position) {
        long sizes = field(position, SIZES);
        int bytes = (int) (sizes >>> Integer.SIZE);
        long skipped = (sizes >>> COUNT_BITS) & COUNT_MASK;
        return new JournalRun(
                first(position), last(position), segment(position), field(position, OFFSET), bytes, skipped);
    }

    private static long sizes(int bytes, long skipped, long afterFirst) {
        return ((long) bytes << Integer.SIZE) | (skipped << COUNT_BITS) | afterFirst;
    }

    private void set(int position, JournalRun run) {
        long sizes = sizes(run.bytes(), run.skipped(), run.last() - run.first());
        set(position, run.first(), run.at(), sizes, run.segment());
    }

    private void set(int position, long first, long at, long sizes, Segment segment) {
        Page page = pages[position / PAGE_RUNS];
        int slot = position % PAGE_RUNS;
        page.fields[slot * FIELDS + FIRST] = first;
        page.fields[slot * FIELDS + OFFSET] = at;
        page.fields[slot * FIELDS + SIZES] = sizes;
        if (page.segments[slot] != segment) {
            page.segments[slot] = segment;
        }
    }
}
