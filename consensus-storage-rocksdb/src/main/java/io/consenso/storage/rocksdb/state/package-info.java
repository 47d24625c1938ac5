// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Keeps the state of an application in RocksDB. Start with {@link io.consenso.storage.rocksdb.state.RocksStateMachine}. */
@NullMarked
package io.consenso.storage.rocksdb.state;

import org.jspecify.annotations.NullMarked;
