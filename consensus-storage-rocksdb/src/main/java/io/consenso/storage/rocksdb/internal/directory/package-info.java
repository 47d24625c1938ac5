// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Identifies and locks the directory of a storage, and marks its last acknowledged write. */
@NullMarked
package io.consenso.storage.rocksdb.internal.directory;

import org.jspecify.annotations.NullMarked;
