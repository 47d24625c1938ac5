// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import io.consenso.runtime.internal.history.store.RecordedHistory.Snapshot;
import io.consenso.spi.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Sorts the snapshots up to the last entry of a moment by whether they were taken before that moment. A later one has the
 * same commands, but may have the state of a later build.
 *
 * @param early the snapshots that were taken before the moment, the newest first
 * @param substitutes the snapshots after those that may serve if no earlier state is left, the oldest first
 * @param skippedTo the index of the newest snapshot after the early ones, or 0
 */
public record SnapshotChoice(List<Snapshot> early, List<Snapshot> substitutes, long skippedTo) {
    /** Sorts the snapshots. All are early for a moment that is no time. */
    public static SnapshotChoice of(ArchivedHistory history, Moment moment, LogPoint last) throws IOException {
        List<Manifest> manifests = Manifest.list(history);
        Map<String, SnapshotTime> times = moment.isTime() ? SnapshotTime.list(history) : Map.of();
        List<Snapshot> early = new ArrayList<>();
        List<Snapshot> substitutes = new ArrayList<>();
        long skippedTo = 0;
        for (Manifest manifest : manifests) {
            if (manifest.index() > last.index()) {
                break;
            }
            SnapshotTime time = times.get(manifest.name());
            // A replica takes a snapshot before it applies the next command, so only a replay can take it much later.
            boolean precedesCommand = manifest.timeMillis() < last.timeMillis();
            if (time == null ? precedesCommand || !moment.isTime() : time.takenMillis() <= moment.timeMillis()) {
                early.add(0, manifest);
                substitutes.clear();
                skippedTo = 0;
            } else {
                skippedTo = manifest.index();
                if (time == null || precedesCommand || time.startedMillis() <= moment.timeMillis()) {
                    substitutes.add(manifest);
                }
            }
        }
        return new SnapshotChoice(List.copyOf(early), List.copyOf(substitutes), skippedTo);
    }

    /** Returns whether a snapshot is known to be taken after a time, and an earlier state leads to its entry. */
    static boolean isReplaceable(Manifest snapshot, Moment moment) throws IOException {
        ArchivedHistory history = snapshot.history();
        SnapshotTime time = SnapshotTime.list(history).get(snapshot.name());
        LogPoint before = new LogPoint(snapshot.index() - 1, 0);
        return time != null
                && time.takenMillis() > moment.timeMillis()
                && history.lastListed(before).map(LogPoint::index).orElse(-1L) == before.index()
                && hasLog(history, before.index(), snapshot.index());
    }

    /** Returns whether an intact log leads from this entry past the skipped snapshots. Reads that log. */
    public boolean canStartAt(ArchivedHistory history, long index) throws IOException {
        return hasLog(history, index, skippedTo);
    }

    private static boolean hasLog(ArchivedHistory history, long after, long last) throws IOException {
        try {
            for (long index = after; index < last; ) {
                List<Entry> entries = history.entriesAfter(index);
                if (entries.isEmpty()) {
                    return false;
                }
                index += entries.size();
            }
            return true;
        } catch (ArchiveDamageException _) {
            return false;
        }
    }
}
