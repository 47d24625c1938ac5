// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.archive;

import io.consenso.ForeignText;
import io.consenso.runtime.internal.history.store.HistoryWriter;
import io.consenso.runtime.internal.history.store.LogCoverage;
import io.consenso.runtime.internal.history.store.LogPoint;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.snapshot.HeaderReader;
import io.consenso.runtime.internal.snapshot.IntactSnapshots;
import io.consenso.spi.SnapshotStore.Stored;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the end of the archive restorable: finds gaps, uploads snapshots, and deletes what has expired. Each step is
 * short, because the groups of a node take turns. For one worker at a time, unless a method says otherwise.
 */
final class SnapshotCopier {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.archive.Archiver");
    private static final long AGE_MILLIS_MAX = Duration.ofHours(6).toMillis();
    private static final int SNAPSHOTS_PER_RETENTION = 8;
    private static final long LOG_BYTES_MIN = 128 << 20;
    private static final int DELETIONS_PER_STEP = 200;
    private static final long UNCHECKED = -1;

    /** A restore could fetch about so many bytes in the time that the request for one segment adds. */
    private static final long REQUEST_BYTES = 128 << 10;

    /** After so many pauses without a confirmation, no other member with a state seems to run. */
    private static final int PAUSES_MAX = 15;

    private final ArchiveTarget target;
    private final ReplicaContext context;
    private final IntactSnapshots store;
    private final SnapshotTimes times;
    private final ArchiveHealth health;
    private volatile LogPoint newest = LogPoint.ZERO;
    private volatile long logBytesAtNewest;

    /** The jumps of the log at the last check, if that has found no gap. */
    private volatile long checkedJumps = UNCHECKED;

    private volatile @Nullable PinnedUpload upload;
    private volatile boolean isClosed;
    private boolean mayHaveExpired = true;
    private long pauses;

    /**
     * What the loop knows at the beginning of a step.
     *
     * @param logBytes how much the local log has grown since the start
     * @param raisedAt about the entry at which the application version last rose, or 0
     * @param replayableFrom the running build may be unable to restore from a snapshot before this entry
     * @param trustedAfter no local snapshot up to this entry may be archived
     * @param confirmedTo a local snapshot after this entry waits for a peer to agree
     */
    record Facts(
            LogCopier.Result log,
            long logBytes,
            long raisedAt,
            long replayableFrom,
            long trustedAfter,
            long confirmedTo,
            boolean isWriter) {}

    /** When the next step follows. */
    enum Next {
        AT_ONCE,
        AFTER_COMPARISON,
        AFTER_PAUSE,
        AFTER_LOCAL_SNAPSHOT,
        WHEN_DUE
    }

    SnapshotCopier(ArchiveTarget target, IntactSnapshots store, SnapshotTimes times, ArchiveHealth health) {
        this.target = target;
        this.store = store;
        this.times = times;
        this.health = health;
        context = target.context();
    }

    static LogPoint pointOf(IntactSnapshots store, Stored snapshot) throws IOException {
        try (InputStream in = new BufferedInputStream(store.open(snapshot))) {
            return new LogPoint(
                    snapshot.meta().index(),
                    new HeaderReader(in, snapshot).header().getTimeMillis());
        }
    }

    /** Returns whether the archive needs a check or a snapshot. Does not block. Any thread. */
    boolean isDue(Facts facts) {
        return facts.isWriter()
                && facts.log().end().index() > 0
                && (facts.log().jumps() != checkedJumps || isOutdated(facts) || pays(facts));
    }

    /** Returns whether no archived snapshot is known to contain this entry. Any thread. */
    boolean lacks(long index) {
        return newest.index() < index;
    }

    /** Returns whether the running build may need a newer snapshot. While its state is in dispute, it can give none. */
    private boolean isOutdated(Facts facts) {
        return lacks(facts.replayableFrom())
                && facts.trustedAfter() < facts.log().end().index();
    }

    /** Returns whether the end of the archived log cannot be restored. Any worker. */
    boolean hasGap(LogCopier.Result log) throws IOException {
        if (log.jumps() == checkedJumps) {
            return false;
        }
        LogCoverage coverage = target.coverage();
        LogPoint found = coverage.newestSnapshot();
        return coverage.endFrom(found.index()).orElse(found).index() < log.end().index();
    }

    /** Returns the local snapshot if it may become the newest one of the archive. */
    private Optional<Stored> candidate(Facts facts) {
        return store.latest().filter(local -> local.meta().index() > Math.max(newest.index(), facts.trustedAfter()));
    }

    /** Snapshots should not cost more than the log. But the log can expire only up to a snapshot. */
    private boolean pays(Facts facts) {
        long ageMillis = facts.log().end().timeMillis() - newest.timeMillis();
        long retentionMillis = context.options().archiveRetention().toMillis();
        boolean isOld =
                newest.index() == 0 || ageMillis >= Math.min(AGE_MILLIS_MAX, retentionMillis / SNAPSHOTS_PER_RETENTION);
        // An estimate, because a count would begin anew with each leader.
        long segments = Math.min(
                facts.log().end().index() - newest.index(),
                ageMillis / Math.max(1, context.options().archiveInterval().toMillis()));
        long logCostBytes = facts.logBytes() - logBytesAtNewest + segments * REQUEST_BYTES;
        return candidate(facts)
                .filter(local -> isOld
                        || isFirstOfVersion(local, facts)
                        || logCostBytes >= Math.max(LOG_BYTES_MIN, local.length()))
                .isPresent();
    }

    /** A later build may refuse the snapshots and the log of an earlier version. */
    private boolean isFirstOfVersion(Stored local, Facts facts) {
        return newest.index() < facts.raisedAt()
                && facts.raisedAt() <= local.meta().index();
    }

    Next step(Facts facts) throws IOException {
        PinnedUpload current = upload;
        if (isClosed) {
            return Next.WHEN_DUE;
        } else if (current != null) {
            return proceed(current, facts);
        } else if (!facts.isWriter()) {
            checkedJumps = UNCHECKED;
            health.stoppedWriting();
            return Next.WHEN_DUE;
        } else if (mayHaveExpired && facts.log().jumps() == checkedJumps) {
            expire();
            return Next.AT_ONCE;
        }
        return isDue(facts) ? check(facts) : Next.WHEN_DUE;
    }

    /** A store may forbid deletions. So a failure stops nothing, and the next attempt follows the next snapshot. */
    private void expire() {
        try {
            mayHaveExpired = !target.register().expire(context.host().wallMillis(), DELETIONS_PER_STEP);
            health.expired(Optional.empty());
        } catch (IOException | RuntimeException e) {
            mayHaveExpired = false;
            health.expired(Optional.of(e));
        }
    }

    private Next check(Facts facts) throws IOException {
        LogCoverage coverage = target.coverage();
        long end = facts.log().end().index();
        LogPoint found = coverage.newestSnapshot();
        if (!found.equals(newest)) {
            newest = found;
            logBytesAtNewest = facts.logBytes();
        }
        LogPoint restorable = coverage.endFrom(found.index()).orElse(found);
        boolean hasGap = restorable.index() < end;
        health.checked(restorable, hasGap);
        checkedJumps = hasGap ? UNCHECKED : facts.log().jumps();
        long local = candidate(facts).map(stored -> stored.meta().index()).orElse(0L);
        if (!hasGap && isOutdated(facts)) {
            return local >= facts.replayableFrom() ? begin(facts) : Next.AFTER_LOCAL_SNAPSHOT;
        } else if (!hasGap) {
            return pays(facts) ? begin(facts) : Next.AT_ONCE;
        }
        boolean endsGap =
                local > 0 && coverage.endFrom(local).map(LogPoint::index).orElse(local) >= end;
        return endsGap ? begin(facts) : Next.AFTER_LOCAL_SNAPSHOT;
    }

    private Next begin(Facts facts) throws IOException {
        HistoryWriter writer = target.register();
        // Only now, because a busy group may replace its snapshot during each call of a slow store.
        Stored local = isClosed ? null : candidate(facts).orElse(null);
        if (local == null) {
            return Next.AFTER_PAUSE;
        }
        pauses = 0;
        upload = new PinnedUpload(writer, pointOf(store, local), times.of(local), store.pin(local));
        if (isClosed) {
            release();
        }
        return Next.AFTER_COMPARISON;
    }

    /** An upload goes on after a change of the leader, because frequent changes would otherwise let none end. */
    private Next proceed(PinnedUpload current, Facts facts) throws IOException {
        long index = current.point.index();
        boolean isUnconfirmed = index > facts.confirmedTo();
        boolean isAlone = isUnconfirmed && ++pauses > PAUSES_MAX;
        boolean mayHideGap = !health.needsSnapshot() && facts.log().jumps() != checkedJumps;
        if (index <= facts.trustedAfter()
                || !current.isWorthKeeping()
                || (isAlone && (!facts.isWriter() || mayHideGap))) {
            release();
            return step(facts);
        } else if (isUnconfirmed && !(isAlone && (health.needsSnapshot() || isOutdated(facts)))) {
            // The log usually gives the same moments. If it may not, the only state is better than none.
            return Next.AFTER_PAUSE;
        } else if (index > facts.log().end().index()) {
            // Readers would take the entries that are still on their way for a gap.
            return Next.AFTER_PAUSE;
        } else if (current.step()) {
            release();
            LOG.info("{}: has archived the snapshot at entry {}", context.name(), index);
            newest = current.point;
            logBytesAtNewest = facts.logBytes();
            mayHaveExpired = true;
        }
        return Next.AT_ONCE;
    }

    /** Returns the upload if only it keeps its snapshot on the disk. Any thread. */
    Optional<PinnedUpload> replacedUpload() {
        return Optional.ofNullable(upload).filter(PinnedUpload::takesSpace);
    }

    /** Returns false until the next step has noticed, because the current one may still complete the upload. Any thread. */
    boolean tryEndReplacedUpload() {
        PinnedUpload current = upload;
        if (current == null || !current.isReplaced()) {
            return true;
        }
        current.close();
        return false;
    }

    private void release() {
        PinnedUpload current = upload;
        upload = null;
        if (current != null) {
            current.close();
        }
    }

    /** Abandons the upload, without waiting for a step that hangs. Any thread. */
    void close() {
        isClosed = true;
        release();
    }
}
