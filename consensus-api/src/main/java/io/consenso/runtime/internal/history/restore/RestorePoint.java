// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.restore;

import io.consenso.ForeignText;
import io.consenso.runtime.internal.history.store.ArchiveDamageException;
import io.consenso.runtime.internal.history.store.ArchivedHistory;
import io.consenso.runtime.internal.history.store.LogPoint;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.runtime.internal.history.store.RecordedHistory.Snapshot;
import io.consenso.spi.Entry;
import io.consenso.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;

/** The state of an archived history after one of its entries. Not thread-safe. */
public record RestorePoint(ArchivedHistory history, LogPoint last) {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.restore.RestorePoint");
    private static final int WRITE_BYTES = 1 << 20;

    /** Finds the point of a moment. If the archive lacks it, throws and names the nearest one. */
    public static RestorePoint find(ArchivedHistory history, Moment moment) throws IOException {
        RestorePoint point = new RestorePoint(history, moment.lastEntryIn(history));
        if (point.last.index() == 0 || (moment.isTime() && point.last.timeMillis() == 0)) {
            throw point.tooEarly(moment);
        }
        return point;
    }

    /** Returns the error for a time before the first command. That is a mistake rather than a wish for an empty state. */
    public IOException tooEarly(Moment moment) throws IOException {
        LogPoint empty = moment.includes(history.end()) ? history.end() : history.locate(moment);
        List<Entry> later = history.entriesAfter(empty.index());
        return new IOException(history + " cannot be restored to " + moment
                + ", because it had no command yet; the first moment that can be restored is "
                + (later.isEmpty() ? empty : empty.next(later.get(0))));
    }

    /**
     * Stores the newest intact snapshot up to this point, and the entries after it. Streams both, and reads them once.
     *
     * @throws IllegalStateException if the target has data
     */
    public void restoreTo(RestoreTarget target) throws IOException {
        target.reserve();
        List<Snapshot> snapshots = history.snapshots();
        List<String> damage = new ArrayList<>();
        boolean isCopied = false;
        for (int i = snapshots.size() - 1; i >= 0 && !isCopied; i--) {
            isCopied = snapshots.get(i).index() <= last.index() && tryCopy(snapshots.get(i), target, damage);
        }
        if (!isCopied) {
            copyLog(LogPoint.ZERO, target, damage);
        }
        target.complete(this);
        damage.forEach(cause -> LOG.warn("{} was restored from earlier data, because {}", history, cause));
    }

    private boolean tryCopy(Snapshot snapshot, RestoreTarget target, List<String> damage) throws IOException {
        try (SnapshotStore.Writing writing = target.createSnapshot(snapshot.index())) {
            try (InputStream in = snapshot.open()) {
                in.transferTo(writing.out());
            } catch (ArchiveDamageException e) {
                damage.add("the snapshot of entry " + snapshot.index() + " is unusable: " + e.getMessage());
                return false;
            }
            target.beginLogAfter(snapshot.index());
            copyLog(new LogPoint(snapshot.index(), snapshot.timeMillis()), target, damage);
            // Last, because release 0.4 takes a restore as complete once it has a snapshot.
            writing.commit();
            return true;
        }
    }

    private void copyLog(LogPoint from, RestoreTarget target, List<String> damage) throws IOException {
        List<Entry> unwritten = new ArrayList<>();
        long bytes = 0;
        for (LogPoint point = from; point.index() < last.index(); ) {
            for (Entry entry : entriesAfter(point, damage)) {
                point = point.next(entry);
                unwritten.add(entry);
                bytes += entry.size();
                if (bytes >= WRITE_BYTES || point.index() == last.index()) {
                    target.append(unwritten);
                    unwritten.clear();
                    bytes = 0;
                }
            }
        }
    }

    /** An earlier snapshot is no remedy for a damaged log, because it needs the same entries. */
    private List<Entry> entriesAfter(LogPoint point, List<String> damage) throws IOException {
        try {
            List<Entry> entries = history.entriesAfter(point.index());
            if (!entries.isEmpty()) {
                return entries.subList(0, (int) Math.min(entries.size(), last.index() - point.index()));
            }
            damage.add("the archive lacks the log after entry " + point.index());
        } catch (ArchiveDamageException e) {
            damage.add(String.valueOf(e.getMessage()));
        }
        throw new IOException(history + " cannot be restored to " + last + ": " + String.join("; ", damage) + "; "
                + (point.index() == 0
                        ? "no earlier moment can be restored either"
                        : "the last moment that can be restored is " + point));
    }
}
