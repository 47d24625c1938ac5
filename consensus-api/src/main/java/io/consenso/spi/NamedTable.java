// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import io.consenso.Internal;

/**
 * Stands for a {@code Table} in the testkit, which does not depend on the module for RocksDB. Do not implement it.
 *
 * @param <K> the keys
 * @param <V> the values
 */
@Internal
public interface NamedTable<K, V> {
    /** Returns the name of the table. */
    String name();
}
