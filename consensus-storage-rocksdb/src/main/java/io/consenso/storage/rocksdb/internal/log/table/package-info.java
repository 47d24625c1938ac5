// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the logs of all groups, and moves their entries from the journal to RocksDB. Start with {@code LogTable},
 * {@code Checkpoint} and {@code Recovery}.
 */
@NullMarked
package io.consenso.storage.rocksdb.internal.log.table;

import org.jspecify.annotations.NullMarked;
