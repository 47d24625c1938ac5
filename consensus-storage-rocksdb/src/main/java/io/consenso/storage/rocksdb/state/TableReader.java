// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads the tables of a {@link RocksStateMachine}. It is valid only during the call that received it, and so are its
 * streams. Afterwards they throw {@link IllegalStateException}.
 *
 * <p>An error of RocksDB is thrown as {@link java.io.IOError}. It halts the replica, even if the caller catches it.
 */
public interface TableReader {
    /** Returns the value of a key. */
    <K, V> Optional<V> get(Table<K, V> table, K key);

    /** Returns the rows of a range in order. The stream reads them as they are consumed, and need not be closed. */
    <K, V> Stream<Map.Entry<K, V>> scan(Range<K, V> range);

    /** Returns the {@linkplain io.consenso.Version#application() version of the group} at this position of the log. */
    int version();
}
