// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.maintenance;

import io.consenso.ForeignText;
import io.consenso.spi.Surroundings;
import io.consenso.storage.rocksdb.internal.file.Diagnosis;
import io.consenso.storage.rocksdb.internal.file.Logging;
import io.consenso.storage.rocksdb.internal.file.NativePath;
import io.consenso.storage.rocksdb.internal.log.file.Threads;
import io.consenso.storage.rocksdb.internal.log.group.Group;
import io.consenso.storage.rocksdb.internal.log.journal.JournalScan;
import io.consenso.storage.rocksdb.internal.log.journal.Segment;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentPool;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentReader;
import io.consenso.storage.rocksdb.internal.log.table.LogDatabase;
import io.consenso.storage.rocksdb.internal.log.table.LogTable;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.slf4j.Logger;

/**
 * Reads all stored data slowly, again and again, to find damage before the data is needed. It replaces damaged files of
 * the log by a checkpoint, because memory has everything except the entries. For damaged entries and snapshots, it asks
 * the node for a new snapshot, once per second.
 *
 * <p>It reads for a hundredth of the time, and pauses for {@code damageCheckInterval} after each pass. A checkpoint can
 * replace even a file that a start would refuse. An error of the disk, such as an unreadable sector, is only logged.
 */
public final class DamageCheck implements Closeable {
    private static final Logger LOG = ForeignText.logger(Logging.NAME);
    private static final long ASK_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long PAUSE_NANOS_MIN = Duration.ofMillis(100).toNanos();
    private static final int READ_BYTES = 256 << 10;

    /** The thread pauses this many times as long as it has read. */
    private static final int PAUSE_FACTOR = 100;

    private final Path directory;
    private final long storageId;
    private final LogDatabase database;
    private final LogTable logs;
    private final SegmentPool pool;
    private final Groups groups;
    private final long intervalNanos;
    private final Thread thread;
    private volatile boolean isClosed;
    private volatile boolean isJournalDamaged;
    private volatile long checkpointAtNanos = System.nanoTime();

    // Used by the thread only.
    private long workingSinceNanos;
    private long askAtNanos = System.nanoTime();

    /** The storage, as this class needs it. */
    public interface Groups {
        Collection<Group> all();

        void askForSnapshot(String group);

        /** Moves the whole journal to RocksDB. */
        void checkpoint() throws IOException;
    }

    /** @param interval the pause between two passes; zero for no passes */
    public DamageCheck(
            Path directory,
            long storageId,
            LogDatabase database,
            LogTable logs,
            SegmentPool pool,
            Groups groups,
            Duration interval,
            String threadName) {
        this.directory = directory;
        this.storageId = storageId;
        this.database = database;
        this.logs = logs;
        this.pool = pool;
        this.groups = groups;
        intervalNanos = TimeUnit.NANOSECONDS.convert(interval);
        thread = Surroundings.library().newThread(threadName, this::watch);
    }

    public void start() {
        thread.start();
    }

    private void watch() {
        while (!isClosed) {
            try {
                pause(intervalNanos == 0 ? ASK_NANOS : intervalNanos);
                if (intervalNanos > 0) {
                    pass(this::pace);
                }
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                report(e);
            }
        }
    }

    private void report(Throwable failure) {
        try {
            if (!isClosed) {
                LOG.warn("{}: the check for damage failed, and is repeated: {}", directory, failure.toString());
            }
        } catch (OutOfMemoryError _) {
            // Logging needs memory, too. The thread must go on, because nothing else repairs damage.
        }
    }

    /** Reads everything once. Calls {@code pace} after each file, and within long snapshots. */
    public void pass(Runnable pace) throws IOException {
        List<IOException> failures = new ArrayList<>();
        attempt(() -> checkJournal(pace), failures);
        for (Path table : database.tables()) {
            attempt(() -> checkTable(table), failures);
            pace.run();
        }
        for (Group group : groups.all()) {
            attempt(() -> group.snapshots().check(pace), failures);
        }
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }

    private interface Check {
        void run() throws IOException;
    }

    /** A file that cannot be read must not hide the damage in others. */
    private static void attempt(Check check, List<IOException> failures) {
        try {
            check.run();
        } catch (IOException e) {
            failures.add(e);
        }
    }

    private void checkJournal(Runnable pace) throws IOException {
        long last = logs.sequence();
        List<Segment> segments = pool.needed();
        List<Long> firsts = segments.stream().map(Segment::firstSequence).toList();
        for (int i = 0; i < segments.size(); i++) {
            Segment segment = segments.get(i);
            long first = firsts.get(i);
            long end = i + 1 < firsts.size() ? Math.min(firsts.get(i + 1), last + 1) : last + 1;
            try {
                long missing = firstMissing(segment, first);
                if (missing < end && isNeeded(segment, first)) {
                    LOG.warn("{}: record {} is damaged; the file is replaced", segment, missing);
                    isJournalDamaged = true;
                }
            } catch (IOException e) {
                if (isNeeded(segment, first)) {
                    throw e;
                }
            }
            pace.run();
        }
    }

    /** A file may be deleted or used again while it is read. */
    private boolean isNeeded(Segment segment, long first) {
        return pool.needed().contains(segment) && segment.firstSequence() == first;
    }

    private long firstMissing(Segment segment, long first) throws IOException {
        JournalScan scan = JournalScan.of(new SegmentReader(READ_BYTES), List.of(segment), storageId, first);
        List<JournalScan.Extent> extents = new ArrayList<>(scan.extents());
        extents.sort(Comparator.comparingLong(extent -> extent.first().sequence()));
        long next = first;
        for (JournalScan.Extent extent : extents) {
            if (extent.first().sequence() <= next) {
                next = Math.max(next, extent.last().sequence() + 1);
            }
        }
        return next;
    }

    private void checkTable(Path table) throws IOException {
        try (Options options = new Options();
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(NativePath.of(table));
            reader.verifyChecksum();
        } catch (RocksDBException e) {
            if (!database.tables().contains(table)) {
                return;
            }
            if (!Files.notExists(table) && !Diagnosis.isDamage(e)) {
                throw new IOException(table + " cannot be read: " + e.getMessage(), e);
            }
            database.noteDamage();
            LOG.warn("{} is damaged; RocksDB is rebuilt: {}", table, e.getMessage());
        }
    }

    /** Asks for snapshots, and replaces damaged files. */
    public void repair() throws IOException {
        for (Group group : groups.all()) {
            if (group.damage().isPresent()) {
                groups.askForSnapshot(group.log().group());
            }
        }
        if ((isJournalDamaged || database.isDamaged()) && System.nanoTime() - checkpointAtNanos >= 0) {
            try {
                groups.checkpoint();
                isJournalDamaged = false;
            } catch (IOException e) {
                checkpointAtNanos = System.nanoTime() + RETRY_NANOS;
                throw e;
            }
        }
    }

    private void pace() {
        long pauseNanos = PAUSE_FACTOR * (System.nanoTime() - workingSinceNanos);
        if (pauseNanos >= PAUSE_NANOS_MIN || isClosed) {
            pause(pauseNanos);
        }
    }

    private void pause(long nanos) {
        long start = System.nanoTime();
        for (long now = start; now - start < nanos && !isClosed; now = System.nanoTime()) {
            if (now - askAtNanos >= 0) {
                askAtNanos = now + ASK_NANOS;
                tryRepair();
            }
            LockSupport.parkNanos(Math.min(nanos - (now - start), askAtNanos - now));
        }
        if (isClosed) {
            throw new CancellationException();
        }
        workingSinceNanos = System.nanoTime();
    }

    private void tryRepair() {
        try {
            repair();
        } catch (IOException e) {
            if (!isClosed) {
                LOG.warn("{}: replacing damaged files failed, and is repeated: {}", directory, e.toString());
            }
        }
    }

    /** Waits until the thread has ended, because another storage may use the directory afterwards. */
    @Override
    public void close() {
        isClosed = true;
        Threads.awaitEnd(thread, () -> LockSupport.unpark(thread));
    }
}
