// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Opens, tunes, reads, writes and captures the RocksDB of a state machine. Start with {@code StateDatabase}, {@code
 * ColumnFamilies} and {@code FamilyReader}.
 */
@NullMarked
package io.consenso.storage.rocksdb.internal.database;

import org.jspecify.annotations.NullMarked;
