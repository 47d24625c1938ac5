// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Nodes of the key-value store are killed, upgraded and given faulty disks, and must not lose data. */
@NullMarked
package io.consenso.tests.processes.kv;

import org.jspecify.annotations.NullMarked;
