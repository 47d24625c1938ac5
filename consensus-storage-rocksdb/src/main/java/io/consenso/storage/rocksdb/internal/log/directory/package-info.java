// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Identifies and locks the directory of a storage, and marks its last acknowledged write. Start with {@code Identity}
 * and {@code HighWaterMark}.
 */
@NullMarked
package io.consenso.storage.rocksdb.internal.log.directory;

import org.jspecify.annotations.NullMarked;
