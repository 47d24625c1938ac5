// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Stores the logs and snapshots of all groups of a node in one directory. A journal makes each write durable, and one
 * synced write can serve several groups. Entries that outlive the journal move to one RocksDB database. Each snapshot
 * is a file. Damaged data is reported, never ignored. Start with {@link io.consenso.storage.rocksdb.RocksStorage}.
 */
@NullMarked
package io.consenso.storage.rocksdb;

import org.jspecify.annotations.NullMarked;
