// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Loads RocksDB, gives it paths that it can use, and tells why the use of a file has failed. Start with {@code
 * Diagnosis} and {@code Platform}.
 *
 * <p>Both halves of the module share only this package and {@code space}. The packages {@code log.*} implement
 * {@code RocksStorage}: the logs and snapshots of all groups. The packages {@code state.*} implement {@code
 * RocksStateMachine}: the tables of an application. Each half has its own databases, and neither imports the other.
 */
@NullMarked
package io.consenso.storage.rocksdb.internal.file;

import org.jspecify.annotations.NullMarked;
