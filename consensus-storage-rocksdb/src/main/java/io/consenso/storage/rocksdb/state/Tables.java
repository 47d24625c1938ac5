// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.ConsensusException;
import java.util.Map;

/**
 * Reads and changes the tables for one command, on its thread. Reads see all earlier writes. A scan also sees writes to keys
 * that it has not reached yet, unless you use {@link Range#skipLaterWrites}. If the command throws, its writes are
 * undone.
 */
public interface Tables extends TableReader {
    /**
     * The maximum size of the writes of one command, which are kept in the heap. Each counts with its key, its value and 128
     * bytes more, and so does each changed entry of an index. Past it, a write throws {@link
     * ConsensusException.Rejected} with the code {@code WRITES_TOO_LARGE}.
     */
    int COMMAND_BYTES_MAX = 32 << 20;

    /** Sets the value of a key. See also {@link TableIndex#unique} and {@link Table#convertedIn}. */
    <K, V> void put(Table<K, V> table, K key, V value);

    /** Removes a key, if it exists. */
    <K> void delete(Table<K, ?> table, K key);

    /**
     * Removes all rows of a range of any size, which counts as a small write. For a range of a table, the time does not
     * depend on the rows. Their files are freed in the background. If a large part of a table with indexes goes, its entries
     * are hidden at once and removed while later commands run. The first scan that meets them has to pass them.
     *
     * <p>A range of an index is deleted row by row, so a caught exception may leave it partly deleted. This needs
     * little heap, but other commands wait, and a replica is not ready once a command has run for 2 s. To keep commands
     * short, delete the rows of {@code scan(range).limit(1000)} in each of several commands.
     */
    default <K, V> void deleteRange(Range<K, V> range) {
        scan(range).map(Map.Entry::getKey).toList().forEach(key -> delete(range.table(), key));
    }
}
