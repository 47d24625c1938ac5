// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Stores the snapshots of a group as files. Start with {@code SnapshotDirectory}. */
@NullMarked
package io.consenso.storage.rocksdb.internal.log.snapshot;

import org.jspecify.annotations.NullMarked;
