// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import io.consenso.LogPosition;
import java.util.List;
import java.util.OptionalLong;

/**
 * Reads the log of one group. Entries have indexes from {@link #firstIndex()} to {@link #lastIndex()}. The log may have
 * gaps, because Multi-Paxos writes entries out of order. A caller that needs consecutive entries must check for gaps.
 *
 * <p>If a read fails because of an I/O error or a wrong checksum, it throws {@link java.io.UncheckedIOException}. It
 * never reports such an entry as absent.
 */
public interface LogView {
    /** Returns the position up to which (inclusive) the log is compacted; {@link LogPosition#ZERO} for a new log. */
    LogPosition floor();

    /** Returns the lowest index that an entry can have, which is one above the floor. */
    default long firstIndex() {
        return floor().index() + 1;
    }

    /** Returns the highest index of an entry, or the index of the floor if there are no entries. */
    long lastIndex();

    /**
     * Returns the last index that an engine must read when it starts. The storage has checked the later entries, and
     * none of them changes the members. By default, the last index.
     */
    default long lastIndexToInspect() {
        return lastIndex();
    }

    /**
     * Returns the epoch of the entry at an index, or of the floor if the index is that of the floor. Returns empty if
     * there is no such entry.
     */
    OptionalLong epochAt(long index);

    /**
     * Returns the entries from one index (inclusive) to another (exclusive) in ascending order, without gaps filled.
     * The sum of their {@link Entry#size()} is at most {@code bytesMax}, but at least one entry is returned if the
     * range contains any.
     */
    List<Entry> entries(long from, long toExclusive, long bytesMax);

    /**
     * Returns the index up to which (exclusive) an engine can read the entries from this index on without waiting for
     * the disk, or {@link Long#MAX_VALUE} if it can read all. If that is none, the runtime reads about {@code bytesMax}
     * bytes in the background, and then ticks and polls the engine. So ask again in each poll, and use the entries at
     * once. By default, all can be read.
     *
     * @param bytesMax {@link Long#MAX_VALUE} if the engine needs all entries up to the end of the log together
     */
    default long load(long from, long bytesMax) {
        return Long.MAX_VALUE;
    }
}
