// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.ConsensusException;

/**
 * Reads and changes the tables for one command, on its thread. Reads see all earlier writes. A scan also sees writes to keys
 * that it has not reached yet. If the command throws, its writes are undone.
 */
public interface Tables extends TableReader {
    /**
     * The maximum size of the writes of one command, which are kept in the heap. Each counts with its key, its value and 128
     * bytes more. Past it, a write throws {@link ConsensusException.Rejected}.
     */
    int COMMAND_BYTES_MAX = 32 << 20;

    /** Sets the value of a key. */
    <K, V> void put(Table<K, V> table, K key, V value);

    /** Removes a key, if it exists. */
    <K> void delete(Table<K, ?> table, K key);
}
