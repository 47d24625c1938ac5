// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Keeps the writes of commands until they go to RocksDB, and merges them into reads. Start with {@code IndexedBatch}. */
@NullMarked
package io.consenso.storage.rocksdb.internal.state.batch;

import org.jspecify.annotations.NullMarked;
