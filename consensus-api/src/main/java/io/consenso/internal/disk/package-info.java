// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Lets the runtime keep timers and events in the database of a state in RocksDB. Exported only to that module. */
@NullMarked
package io.consenso.internal.disk;

import org.jspecify.annotations.NullMarked;
