// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The stored log of one group. This interface only reads; use {@link Storage#write} to change the log. Reads may run on
 * any thread. A read that runs during a write sees the log either before or after that write.
 */
public interface Log extends LogView {
    /** Returns the hard state that was written last. */
    Optional<Bytes> hardState();

    /**
     * An atomic change to a group's log. Either all parts take effect, in the order of the components, or none.
     *
     * @param hardState replaces the hard state, if present
     * @param truncateFrom deletes all entries from this index on, if present
     * @param entries the entries to write, in ascending order of their indexes; an entry replaces an existing one with
     *     the same index
     * @param compactTo deletes all entries up to this position (inclusive) and makes it the floor, if present; never
     *     lower than the current floor
     */
    record Batch(
            Optional<Bytes> hardState,
            OptionalLong truncateFrom,
            List<Entry> entries,
            Optional<LogPosition> compactTo) {
        /** A batch that changes nothing. */
        public static final Batch EMPTY =
                new Batch(Optional.empty(), OptionalLong.empty(), List.of(), Optional.empty());

        /** Copies the list. */
        public Batch {
            entries = List.copyOf(entries);
        }

        /** Returns whether the batch changes nothing. */
        @SuppressWarnings("ShortCircuitBoolean") // a new branch at the first compaction would discard compiled code
        public boolean isEmpty() {
            return hardState.isEmpty() & truncateFrom.isEmpty() & entries.isEmpty() & compactTo.isEmpty();
        }

        /**
         * Returns whether the batch must be synced to disk. A batch that only compacts the log need not be: losing it
         * in a crash is harmless.
         */
        public boolean mustBeDurable() {
            return hardState.isPresent() || truncateFrom.isPresent() || !entries.isEmpty();
        }
    }
}
