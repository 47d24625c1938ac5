// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

/** Fills the tables in {@link RocksStateMachine#readSnapshot}, on its thread. There is no limit on the size. */
public interface TableLoader {
    /** Sets the value of a key, and its entries in the indexes. */
    <K, V> void put(Table<K, V> table, K key, V value);
}
