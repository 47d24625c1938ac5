// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import io.consenso.Bytes;
import io.consenso.spi.Entry;
import java.io.IOException;
import java.util.List;

/** Adds to one history. Several writers need no lock, as long as all pass only committed entries. Thread-safe. */
public final class HistoryWriter {
    private final Archive archive;
    private final ArchivedHistory history;
    private final Registration registration;

    HistoryWriter(Archive archive, ArchivedHistory history, Registration registration) {
        this.archive = archive;
        this.history = history;
        this.registration = registration;
    }

    /** Returns a new reader of this history. */
    public ArchivedHistory history() {
        return archive.history(history.group(), history.identity());
    }

    /** Stores the entries that follow this point, in as many segments as they need, and returns the new end. */
    public LogPoint append(LogPoint previous, List<Entry> entries) throws IOException {
        LogPoint end = previous;
        for (int done = 0; done < entries.size(); done = (int) (end.index() - previous.index())) {
            end = Segment.write(history.log.folder, end, entries.subList(done, entries.size()));
        }
        return end;
    }

    /** Records that this entry is archived, and that the group had committed no later one at this time. */
    public void heartbeat(long index, long timeMillis) throws IOException {
        history.folder.put(
                ArchivedHistory.HEARTBEAT, Bytes.concat(List.of(Bytes.ofLong(index), Bytes.ofLong(timeMillis))));
    }

    /** Begins to upload a snapshot, whose content consists of these parts. */
    public SnapshotUpload snapshot(LogPoint point, SnapshotTime time, List<SnapshotPart> parts) throws IOException {
        // The archive may have been emptied since this writer began.
        if (history.registration().isEmpty()) {
            history.registry.put(history.name, registration::writeTo);
        }
        return new SnapshotUpload(history, point, time, parts);
    }

    /** Deletes up to so many expired objects of this group. Returns false if there may be more. */
    public boolean expire(long nowMillis, int countMax) throws IOException {
        return new Retention(registration.retentionMillis(), countMax).expire(archive, history, nowMillis);
    }
}
