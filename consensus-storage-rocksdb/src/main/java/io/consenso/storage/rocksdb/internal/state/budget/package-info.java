// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Shares native memory and open files among the databases of the state machines of a node. */
@NullMarked
package io.consenso.storage.rocksdb.internal.state.budget;

import org.jspecify.annotations.NullMarked;
