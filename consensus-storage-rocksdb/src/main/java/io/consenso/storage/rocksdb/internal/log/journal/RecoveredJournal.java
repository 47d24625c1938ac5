// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.journal;

import io.consenso.storage.rocksdb.internal.log.directory.Identity;
import io.consenso.storage.rocksdb.internal.log.journal.JournalScan.Extent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The journal after all checks.
 *
 * @param segments the segments that contain needed records or copies of them, in order
 * @param last the last record, or null if there is none, for example in a new storage
 * @param sequence the sequence number of the last record, or of the first one if there is none
 * @param incarnation the highest incarnation of a record, even of a torn one, which a later write may complete
 * @param extents where the needed records and their copies are
 */
public record RecoveredJournal(
        List<Segment> segments, @Nullable JournalRecord last, long sequence, long incarnation, List<Extent> extents) {
    /** Returns an incarnation that no record has, so that the order of the copies of a record is known. */
    public long nextIncarnation(Identity stored) {
        return 1 + Math.max(stored.incarnation(), incarnation);
    }
}
