// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.archive;

import io.consenso.runtime.internal.history.store.HistoryWriter;
import io.consenso.runtime.internal.history.store.LogCoverage;
import io.consenso.runtime.internal.history.store.LogPoint;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.snapshot.IntactSnapshots;
import io.consenso.spi.Entry;
import io.consenso.spi.LogView;
import io.consenso.spi.SnapshotStore.Stored;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Finds the first entry of the local log that the archive lacks, and copies from there. For one worker at a time. */
final class LogCopier {
    private static final long BATCH_BYTES_MIN = 256 << 10;
    private static final long BATCH_BYTES_MAX = 4 << 20;

    private final ArchiveTarget target;
    private final LogView log;
    private final IntactSnapshots snapshots;
    private @Nullable HistoryWriter writer;

    /** The archive needs no local entry up to this point. Null if it has nothing that the local log could continue. */
    private @Nullable LogPoint end;

    /** The end that the last listing has shown. The next one begins there, so it also finds objects that have vanished. */
    private long listedIndex;

    /** The last entry that is known to be the same in the archive and in the local log. */
    private long comparedIndex;

    private LogPoint localSnapshot = LogPoint.ZERO;
    private long jumps;
    private boolean hasFailed;
    private volatile long missingSinceMillis;

    /**
     * What one round does.
     *
     * @param lists whether it first looks at what others have written or deleted
     * @param copyTo a committed entry, towards which it copies one batch; or 0
     * @param idleAtMillis a time at which the group had no entry after {@code copyTo}
     */
    record Round(boolean lists, long copyTo, OptionalLong idleAtMillis) {}

    /**
     * How far the archive has come.
     *
     * @param jumps rises whenever the end may not connect to the previous one
     */
    record Result(LogPoint end, long jumps) {}

    LogCopier(ArchiveTarget target, LogView log, IntactSnapshots snapshots) {
        this.target = target;
        this.log = log;
        this.snapshots = snapshots;
    }

    /** Returns the size of a batch. Each worker of the node holds a few copies of one. */
    static long batchBytes(ReplicaContext context) {
        long share = context.node().budget().bytesMax() / 96;
        return Math.max(BATCH_BYTES_MIN, Math.min(BATCH_BYTES_MAX, share));
    }

    Result run(Round round) throws IOException {
        boolean lists = round.lists()
                || hasFailed
                || end == null
                || end.index() < log.floor().index();
        hasFailed = true;
        if (lists) {
            end = findEnd().orElse(null);
            listedIndex = end == null ? 0 : end.index();
        }
        if (end == null && round.copyTo() > 0) {
            end = localSnapshot();
            listedIndex = end.index();
        }
        if (end != null) {
            requireSameEntry(Math.min(end.index(), round.copyTo()));
        }
        if (end != null && end.index() < round.copyTo()) {
            List<Entry> missing = read(end.index() + 1, round.copyTo());
            missingSinceMillis = firstMillis(end, missing);
            end = writer().append(end, missing);
            comparedIndex = end.index();
        }
        missingSinceMillis = 0;
        if (end != null && end.index() == round.copyTo() && round.idleAtMillis().isPresent()) {
            writer().heartbeat(end.index(), round.idleAtMillis().getAsLong());
        }
        hasFailed = false;
        return new Result(end == null ? LogPoint.ZERO : end, jumps);
    }

    private static long firstMillis(LogPoint previous, List<Entry> entries) throws IOException {
        LogPoint point = previous;
        for (Entry entry : entries) {
            point = point.next(entry);
            if (point.timeMillis() > previous.timeMillis()) {
                return point.timeMillis();
            }
        }
        return 0;
    }

    /** Returns the log time of the first command whose upload is in progress or has failed, or 0. Any thread. */
    long missingSinceMillis() {
        return missingSinceMillis;
    }

    /** A copy of the data directories has the ids of the original, so only the entries tell the two apart. */
    private void requireSameEntry(long index) throws IOException {
        if (index > Math.max(comparedIndex, log.floor().index())) {
            Entry own = read(index, index).getFirst();
            if (target.contradicts(own)) {
                throw new IOException(
                        "the archive has another entry " + index + ", so this group or another one runs on"
                                + " a copy of the data directories; give this group a new location");
            }
            comparedIndex = index;
        }
    }

    private Optional<LogPoint> findEnd() throws IOException {
        LogCoverage coverage = target.coverage();
        long floor = log.floor().index();
        Optional<LogPoint> found = listedIndex == 0 ? Optional.empty() : coverage.endFrom(listedIndex);
        if (found.isPresent() && found.get().index() >= floor) {
            return found;
        }
        jumps++;
        // The archive may have been emptied.
        writer = null;
        found = coverage.endFrom(floor);
        if (found.isPresent()) {
            return found;
        }
        LogPoint snapshot = coverage.newestSnapshot();
        if (floor == 0 && snapshot.index() == 0) {
            return Optional.of(LogPoint.ZERO);
        }
        // The first local entries have expired, or are useless without a state before them.
        Optional<LogPoint> later = coverage.firstAfter(floor);
        return later.isPresent()
                ? coverage.endFrom(later.get().index())
                : Optional.of(snapshot).filter(point -> point.index() >= floor);
    }

    /** Keeps the result for the next attempt, because opening a snapshot reads all of it. */
    private LogPoint localSnapshot() throws IOException {
        Stored newest = snapshots.latest().orElseThrow(() -> new IOException("this replica has no intact snapshot"));
        if (newest.meta().index() != localSnapshot.index()) {
            localSnapshot = SnapshotCopier.pointOf(snapshots, newest);
        }
        return localSnapshot;
    }

    private List<Entry> read(long first, long last) throws IOException {
        List<Entry> entries = log.entries(first, last + 1, batchBytes(target.context()));
        if (entries.isEmpty() || entries.getFirst().index() != first) {
            throw new IOException("entry " + first + " has left the log before it was archived");
        }
        return entries;
    }

    private HistoryWriter writer() throws IOException {
        if (writer == null) {
            writer = target.register();
        }
        return writer;
    }
}
