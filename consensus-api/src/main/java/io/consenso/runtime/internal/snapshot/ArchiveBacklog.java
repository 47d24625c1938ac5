// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.ForeignText;
import io.consenso.spi.Entry;
import io.consenso.spi.LogView;
import java.io.UncheckedIOException;
import java.util.List;
import org.slf4j.Logger;

/**
 * Finds the entries that exceed the limit of the backlog, and so go although the archive lacks them. Snapshot lane only.
 *
 * <p>For the entries before the snapshot that a replica has restored last, its {@link LogLengths} know only the average size of
 * the whole history. That can be far off, so this class reads those entries once, if the archive lacks them.
 */
final class ArchiveBacklog {
    private static final Logger LOG = ForeignText.logger(ArchiveBacklog.class);
    private static final long READ_BYTES_MAX = 1 << 20;

    /** The result can be off by one read, because only its total size is kept. This keeps that error small. */
    private static final int READS_PER_LIMIT = 64;

    private final String name;
    private final LogView log;
    private LogLengths measured = LogLengths.EMPTY;
    private long measuredTo;

    ArchiveBacklog(String name, LogView log) {
        this.name = name;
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
                LOG.warn("{}: cannot read the entries that the archive lacks; keeping them for now", name, e);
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
            index = entries.isEmpty() ? last : entries.getLast().index();
            bytes += Entry.sizeOf(entries);
            lengths = lengths.and(index, bytes);
        }
        return lengths;
    }
}
