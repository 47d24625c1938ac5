// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import io.consenso.spi.Entry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Entries in the order of their indexes, which may have holes. Without holes, finding an index takes one step. */
final class SortedEntries {
    private final List<Entry> entries = new ArrayList<>();

    /** Adds the entry, or replaces the one with its index. */
    void put(Entry entry) {
        int position = position(entry.index());
        if (isAt(position, entry.index())) {
            entries.set(position, entry);
        } else {
            entries.add(position, entry);
        }
    }

    void removeFrom(long index) {
        entries.subList(position(index), entries.size()).clear();
    }

    void removeUpTo(long index) {
        int position = position(index);
        entries.subList(0, isAt(position, index) ? position + 1 : position).clear();
    }

    @Nullable
    Entry get(long index) {
        int position = position(index);
        return isAt(position, index) ? entries.get(position) : null;
    }

    /** Returns the highest index, or 0 if there is no entry. */
    long lastIndex() {
        return entries.isEmpty() ? 0 : entries.getLast().index();
    }

    /** Returns a view that is valid until the next change. */
    List<Entry> between(long from, long toExclusive) {
        return entries.subList(position(from), position(toExclusive));
    }

    List<Entry> all() {
        return List.copyOf(entries);
    }

    private boolean isAt(int position, long index) {
        return position < entries.size() && entries.get(position).index() == index;
    }

    /** Returns the position of the first entry at or above the index. */
    private int position(long index) {
        if (entries.isEmpty() || index > lastIndex()) {
            return entries.size();
        }
        long first = entries.getFirst().index();
        if (index <= first) {
            return 0;
        }
        long withoutHoles = index - first;
        return withoutHoles < entries.size() && isAt((int) withoutHoles, index)
                ? (int) withoutHoles
                : search(entries, index);
    }

    /** Returns the position of the first of these sorted entries at or above the index. */
    static int search(List<Entry> sorted, long index) {
        int low = 0;
        int high = sorted.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (sorted.get(middle).index() < index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
