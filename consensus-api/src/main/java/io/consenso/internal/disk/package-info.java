// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Lets the runtime keep timers and events in the database of a state in RocksDB, recognize the errors of a disk, and share
 * the limit on open files. Exported only to that module and to the testkit.
 */
@NullMarked
package io.consenso.internal.disk;

import org.jspecify.annotations.NullMarked;
