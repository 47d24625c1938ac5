// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.group;

import io.consenso.ForeignText;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.Storage.GroupBatch;
import io.consenso.spi.StorageFullException;
import io.consenso.storage.rocksdb.internal.file.Logging;
import io.consenso.storage.rocksdb.internal.log.directory.HighWaterMark;
import io.consenso.storage.rocksdb.internal.log.file.Blocks;
import io.consenso.storage.rocksdb.internal.log.file.Resources;
import io.consenso.storage.rocksdb.internal.log.journal.GroupChange;
import io.consenso.storage.rocksdb.internal.log.journal.Journal;
import io.consenso.storage.rocksdb.internal.log.journal.Segment;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentPool;
import io.consenso.storage.rocksdb.internal.log.table.LogTable;
import io.consenso.storage.rocksdb.internal.log.table.RocksLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Writes changes to the journal, one write at a time, and then makes them visible. After a write has failed, it refuses
 * all later ones. Thread-safe.
 */
public final class LogWriter {
    private static final Logger LOG = ForeignText.logger(Logging.NAME);

    private final Path directory;
    private final Journal journal;
    private final SegmentPool pool;
    private final HighWaterMark mark;
    private final LogTable table;

    /** Held during each write and while a new group gets its number. */
    private final ReentrantLock writing = new ReentrantLock();

    /** Logs whose latest compaction is not in the journal. The next write adds it. Guarded by {@link #writing}. */
    private final Set<RocksLog> compacted = new HashSet<>();

    private @Nullable Throwable failure;
    private volatile boolean closed;

    /** Finds the logs that a write names. */
    public interface Logs {
        /** Returns the log of a group. A new group is created first, with a write of its own. */
        RocksLog log(String group);
    }

    public LogWriter(Path directory, Journal journal, SegmentPool pool, HighWaterMark mark, LogTable table) {
        this.directory = directory;
        this.journal = journal;
        this.pool = pool;
        this.mark = mark;
        this.table = table;
    }

    /** Returns the lock of all writes. It is reentrant. */
    Lock lock() {
        return writing;
    }

    /** Writes the batches in one record. If they only compact, the next record stores that. */
    public void write(List<GroupBatch> batches, Logs logs) throws IOException {
        writing.lock();
        try {
            refuseUnlessUsable();
            boolean isDurable = false;
            List<GroupChange> changes = new ArrayList<>(batches.size());
            Map<RocksLog, Long> floors = new HashMap<>();
            for (GroupBatch each : batches) {
                RocksLog log = logs.log(each.group());
                Log.Batch batch = each.batch();
                if (!batch.isEmpty()) {
                    long floor = Math.max(log.floorIndex(), floors.getOrDefault(log, 0L));
                    requireAscending(log, floor, batch.entries());
                    if (batch.compactTo().isPresent()) {
                        floors.merge(log, batch.compactTo().get().index(), Math::max);
                    }
                    isDurable |= batch.mustBeDurable();
                    changes.add(GroupChange.ofLog(log, batch));
                }
            }
            if (isDurable) {
                commit(changes);
            } else if (!changes.isEmpty()) {
                table.apply(journal.sequence(), changes);
                compacted.addAll(floors.keySet());
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (Error e) {
            // Usually an OutOfMemoryError. The disk may contain more than this object knows.
            throw fail(e);
        } finally {
            writing.unlock();
        }
    }

    private static void requireAscending(RocksLog log, long floor, List<Entry> entries) {
        long previous = floor;
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (entry.index() <= previous) {
                throw new IllegalArgumentException("group '" + log.group() + "': entry " + entry.index()
                        + " must be above " + previous + ", the floor or the previous entry");
            }
            previous = entry.index();
        }
    }

    /** Writes the changes to the journal, then makes them visible. Call this with the lock held. */
    void commit(List<GroupChange> changes) throws IOException {
        try {
            List<GroupChange> all = compacted.isEmpty() ? changes : afterFloors(changes);
            journal.append(all);
            mark.put(journal.sequence());
            table.apply(journal.sequence(), all);
            compacted.clear();
        } catch (StorageFullException e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) {
            throw fail(e);
        }
    }

    /** Returns the compactions that are not in the journal, followed by the changes. */
    private List<GroupChange> afterFloors(List<GroupChange> changes) {
        List<GroupChange> all = new ArrayList<>(compacted.size() + changes.size());
        for (RocksLog log : compacted) {
            all.add(GroupChange.ofLog(
                    log, new Log.Batch(Optional.empty(), OptionalLong.empty(), List.of(), Optional.of(log.floor()))));
        }
        all.addAll(changes);
        return all;
    }

    /**
     * Makes all later writes fail, because it is unknown what the failed one left on disk. Returns the exception to
     * throw.
     */
    private IOException fail(Throwable cause) {
        failure = cause;
        return new IOException("a write to the log failed, no further one is attempted: " + cause.getMessage(), cause);
    }

    /** Call this with the lock held. */
    void refuseUnlessUsable() throws IOException {
        if (closed) {
            throw new IOException("the storage is closed");
        }
        if (failure != null) {
            throw new IOException("an earlier write to the log failed: " + failure.getMessage(), failure);
        }
    }

    /**
     * Moves everything that is needed of the journal to RocksDB, and deletes the files, also the one that is being
     * filled. Writes continue meanwhile. After an exception, the logs are unchanged, and the call may be repeated.
     */
    public void checkpoint() throws IOException {
        // The storage is closed with the lock held, and waits for the caller then.
        try {
            while (!writing.tryLock(10, TimeUnit.MILLISECONDS)) {
                if (closed) {
                    throw new IOException("the storage is closed");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the checkpoint was interrupted", e);
        }
        try {
            endSegment();
        } finally {
            writing.unlock();
        }
        pool.releaseFull();
    }

    /** Begins a new file of the journal, unless a write is in progress. */
    public void tryEndSegment() throws IOException {
        // The storage is closed with the lock held, and waits for the caller then.
        if (writing.tryLock()) {
            try {
                endSegment();
            } finally {
                writing.unlock();
            }
        }
    }

    /** Call this with the lock held. */
    private void endSegment() throws IOException {
        refuseUnlessUsable();
        Segment next = pool.take(Blocks.BYTES);
        try {
            journal.use(next);
        } catch (IOException | RuntimeException | Error e) {
            throw fail(e);
        }
        commit(List.of());
    }

    /** Makes the last writes, then closes the resources of the storage with the lock held. A second call does nothing. */
    public void close(Resources resources) throws IOException {
        writing.lock();
        try {
            if (closed) {
                return;
            }
            closed = true;
            try (resources) {
                if (failure == null && !compacted.isEmpty()) {
                    commitFloors();
                }
                // After this, the mark on disk is exact, even after a power failure.
                mark.sync();
            }
        } finally {
            writing.unlock();
        }
    }

    private void commitFloors() throws IOException {
        try {
            commit(List.of());
        } catch (StorageFullException e) {
            LOG.debug("storage {} forgets its latest compactions, which is harmless", directory, e);
        }
    }
}
