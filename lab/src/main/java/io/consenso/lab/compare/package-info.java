// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Compares the engines in the simulator. The same seed gives the same figures on any machine.
 *
 * <p>A synced write takes 0.4 ms on average, a message 0.5 ms, and a write to a slow disk 30 ms. Computing takes no
 * time. 32 clients beside the leader send commands of 100 bytes.
 */
@NullMarked
package io.consenso.lab.compare;

import org.jspecify.annotations.NullMarked;
