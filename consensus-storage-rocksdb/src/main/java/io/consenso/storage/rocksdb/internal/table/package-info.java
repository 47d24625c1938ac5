// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Keeps the logs of all groups, and moves their entries from the journal to RocksDB. */
@NullMarked
package io.consenso.storage.rocksdb.internal.table;

import org.jspecify.annotations.NullMarked;
