// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.table;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.storage.rocksdb.internal.log.format.DamagedEntries;
import org.jspecify.annotations.Nullable;

/**
 * The part of a group's log that is kept in memory: everything except the payloads. Immutable.
 *
 * @param hardState the hard state of the engine, or null if none was written yet
 * @param floor the position up to which the log is compacted
 * @param runs the indexes and epochs of the entries above the floor
 */
record LogState(@Nullable Bytes hardState, LogPosition floor, EpochRuns runs) {
    static final LogState EMPTY = new LogState(null, LogPosition.ZERO, EpochRuns.EMPTY);

    long last() {
        return Math.max(floor.index(), runs.last());
    }

    /** Returns the state after a change. Ignores entries that are not above the floor. */
    LogState with(Log.Batch batch) {
        EpochRuns changed = runs;
        if (batch.truncateFrom().isPresent()) {
            changed = changed.truncateFrom(batch.truncateFrom().getAsLong());
        }
        for (Entry entry : batch.entries()) {
            if (entry.index() > floor.index()) {
                changed = changed.with(entry.index(), DamagedEntries.epochOf(entry));
            }
        }
        LogPosition newFloor =
                batch.compactTo().filter(to -> to.index() > floor.index()).orElse(floor);
        return new LogState(batch.hardState().orElse(hardState), newFloor, changed.dropThrough(newFloor.index()));
    }
}
