// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import io.consenso.spi.Entry;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** The snapshots and log entries of one history of one group, in an archive or a data directory. Not thread-safe. */
public interface RecordedHistory {
    /** Returns the name of the group. */
    String group();

    /** Returns the complete snapshots, the oldest first. A log that begins with entry 1 needs none. */
    List<Snapshot> snapshots() throws IOException;

    /**
     * Returns some consecutive entries, the first of which follows this index. Returns none at the end of the log; a later
     * call may find more. Throws if that entry is damaged, or is missing although the history goes on.
     */
    List<Entry> entriesAfter(long index) throws IOException;

    /** A state from which the log can be applied. */
    interface Snapshot {
        /** Returns the last entry that the snapshot contains. */
        long index();

        /** Returns the log time at that entry. */
        long timeMillis();

        /** Streams the same content as a backup has after its header, and fetches only what is read. Damage makes it throw. */
        InputStream open() throws IOException;
    }
}
