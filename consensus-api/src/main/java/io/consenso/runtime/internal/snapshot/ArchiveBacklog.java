// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.spi.Entry;
import io.consenso.spi.LogView;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * Finds the entries that exceed the limit of the backlog, and so go although the archive lacks them. Snapshot lane only.
 *
 * <p>For the entries before the snapshot from which a replica has started, its {@link LogLengths} know only the average size of
 * the whole history. That can be far off, so this class reads those entries once, if the archive lacks them.
 */
final class ArchiveBacklog {
    private static final long READ_BYTES_MAX = 1 << 20;

    /** The sizes within one read count as equal, so a read is a small part of the limit. */
    private static final int READS_PER_LIMIT = 64;

    private final LogView log;
    private LogLengths measured = LogLengths.EMPTY;
    private long measuredTo;

    ArchiveBacklog(LogView log) {
        this.log = log;
    }

    /** Returns the last entry that must go, so that about {@code bytesMax} stay up to the end of these lengths. */
    long lastInExcess(LogLengths lengths, long bytesMax, long archivedIndex) {
        long after = Math.max(log.floor().index(), archivedIndex);
        long restored = lengths.restored().index();
        long leftBytes = bytesMax - lengths.bytesSinceRestore();
        if (after >= restored || leftBytes <= 0) {
            return lengths.indexBefore(bytesMax);
        }
        if (measuredTo != restored) {
            try {
                measured = measure(after, restored, Math.min(READ_BYTES_MAX, 1 + bytesMax / READS_PER_LIMIT));
                measuredTo = restored;
            } catch (UncheckedIOException e) {
                // The entries stay until the next snapshot tries again. If they are damaged, whoever needs them reports
                // that.
                return 0;
            }
        }
        return measured.indexBefore(leftBytes);
    }

    private LogLengths measure(long after, long last, long readBytes) {
        LogLengths lengths = LogLengths.EMPTY.and(after, 0);
        long bytes = 0;
        for (long index = after; index < last; ) {
            List<Entry> entries = log.entries(index + 1, last + 1, readBytes);
            index = entries.isEmpty() ? last : entries.get(entries.size() - 1).index();
            bytes += Entry.sizeOf(entries);
            lengths = lengths.and(index, bytes);
        }
        return lengths;
    }
}
