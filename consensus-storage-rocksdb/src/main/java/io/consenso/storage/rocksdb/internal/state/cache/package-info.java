// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Keeps single rows in native memory, in front of RocksDB. Start with {@code CachedRows}. */
@NullMarked
package io.consenso.storage.rocksdb.internal.state.cache;

import org.jspecify.annotations.NullMarked;
