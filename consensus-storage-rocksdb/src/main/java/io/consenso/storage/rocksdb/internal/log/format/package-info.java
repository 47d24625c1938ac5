// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Encodes the keys, names and records that the journal and RocksDB store. Start with {@code Keys} and {@code
 * EntryRecord}.
 */
@NullMarked
package io.consenso.storage.rocksdb.internal.log.format;

import org.jspecify.annotations.NullMarked;
