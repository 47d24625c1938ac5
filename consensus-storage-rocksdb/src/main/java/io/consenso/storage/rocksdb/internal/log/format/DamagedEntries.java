// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.format;

import io.consenso.Bytes;
import io.consenso.spi.Entry;
import org.jspecify.annotations.Nullable;

/**
 * The part of a log that contains all entries that are known to be damaged. Entries between them may be intact.
 *
 * @param first the lowest index
 * @param last the highest index
 */
public record DamagedEntries(long first, long last) {
    /** Replaces the epoch of an entry that was already damaged when the storage was opened. */
    public static final long UNKNOWN_EPOCH = -1;

    /** Marks a placeholder by its identity, because an entry cannot have the unknown epoch. */
    private static final Bytes UNREADABLE = Bytes.wrap(new byte[1]);

    /** Returns the placeholder for an entry that cannot be read. It is never returned to a reader of the log. */
    public static Entry placeholder(long index) {
        return new Entry(index, 1, Entry.Kind.COMMANDS, UNREADABLE);
    }

    /** Returns the epoch of an entry or of a placeholder. */
    @SuppressWarnings("ReferenceEquality")
    public static long epochOf(Entry entry) {
        return entry.payload() == UNREADABLE ? UNKNOWN_EPOCH : entry.epoch();
    }

    /** Returns a range that also contains this index. */
    public static DamagedEntries with(@Nullable DamagedEntries known, long index) {
        return known == null
                ? new DamagedEntries(index, index)
                : new DamagedEntries(Math.min(known.first, index), Math.max(known.last, index));
    }

    /** Returns what remains after the entries between these indexes, both inclusive, were deleted or replaced. */
    public @Nullable DamagedEntries without(long from, long to) {
        if (from <= first) {
            return to >= last ? null : new DamagedEntries(Math.max(first, to + 1), last);
        }
        return to >= last ? new DamagedEntries(first, Math.min(last, from - 1)) : this;
    }

    public String describe(String group) {
        return "group '" + group + "', "
                + (first == last
                        ? "entry " + first + " is damaged"
                        : "entries " + first + " to " + last + " are damaged");
    }
}
