// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.restore;

import io.consenso.ForeignText;
import io.consenso.runtime.internal.history.store.ArchiveDamageException;
import io.consenso.runtime.internal.history.store.ArchivedHistory;
import io.consenso.runtime.internal.history.store.LogPoint;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.runtime.internal.history.store.RecordedHistory.Snapshot;
import io.consenso.runtime.internal.history.store.SnapshotChoice;
import io.consenso.spi.Entry;
import io.consenso.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;

/** The state of an archived history at a moment, and the last entry of that moment. Not thread-safe. */
public record RestorePoint(ArchivedHistory history, Moment moment, LogPoint last) {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.restore.RestorePoint");
    private static final int WRITE_BYTES = 1 << 20;

    /** Finds the point of a moment. If the archive lacks it, throws and names the nearest one. */
    public static RestorePoint find(ArchivedHistory history, Moment moment) throws IOException {
        RestorePoint point = new RestorePoint(history, moment, moment.lastEntryIn(history));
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
                + (later.isEmpty() ? empty : empty.next(later.getFirst())));
    }

    /**
     * Stores the newest intact snapshot from before the moment, and the entries after it. Streams both.
     *
     * @throws IllegalStateException if the target has data
     */
    public void restoreTo(RestoreTarget target) throws IOException {
        target.reserve();
        List<String> damage = new ArrayList<>();
        copy(SnapshotChoice.of(history, moment, last), target, damage);
        target.complete(this);
        damage.forEach(cause -> LOG.warn("{} was restored from earlier data, because {}", history, cause));
    }

    /** Returns whether a restore may start after this entry. Two times can have the same last entry, but other snapshots. */
    boolean mayStartAt(long index) throws IOException {
        SnapshotChoice choice = SnapshotChoice.of(history, moment, last);
        long early = choice.early().isEmpty() ? 0 : choice.early().getFirst().index();
        return index <= early
                || (choice.substitutes().stream().anyMatch(snapshot -> snapshot.index() == index)
                        && !choice.canStartAt(history, early));
    }

    private void copy(SnapshotChoice choice, RestoreTarget target, List<String> damage) throws IOException {
        for (Snapshot snapshot : choice.early()) {
            if (!choice.canStartAt(history, snapshot.index())) {
                break;
            } else if (tryCopy(snapshot, target, damage)) {
                logSkipped(choice);
                return;
            }
        }
        if (choice.canStartAt(history, 0)) {
            copyLog(LogPoint.ZERO, target, damage);
            logSkipped(choice);
            return;
        }
        for (Snapshot snapshot : choice.substitutes()) {
            if (choice.canStartAt(history, snapshot.index()) && tryCopy(snapshot, target, damage)) {
                LOG.warn(
                        "{} has no state from before {}; the snapshot of entry {} has no later command, but may have"
                                + " been taken later",
                        history,
                        moment,
                        snapshot.index());
                return;
            }
        }
        damage.add("no intact state from before that time leads to it, and a later build may have taken the snapshot of"
                + " entry " + choice.skippedTo());
        throw new IOException(history + " cannot be restored to " + moment + ": " + String.join("; ", damage)
                + "; to accept that snapshot, restore with --until " + last.index());
    }

    private void logSkipped(SnapshotChoice choice) {
        if (choice.skippedTo() > 0) {
            LOG.info(
                    "{}: skips the snapshot of entry {}, which may have been taken after {}; --until {} would use it",
                    history,
                    choice.skippedTo(),
                    moment,
                    last.index());
        }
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
            // Last, so that an interrupted restore leaves no snapshot without the log that follows it.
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
