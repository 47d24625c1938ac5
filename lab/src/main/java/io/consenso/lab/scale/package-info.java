// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Measures partitions on many nodes in the simulator. The figures are the same on any machine.
 *
 * <p>For the throughput, each node has one core and one disk. Applying a command takes 500 µs of the core, and sending or
 * receiving a frame 10 µs. A synced write takes 0.4 ms on average, and the disk writes 500 MB/s. Each of 24 partitions has
 * 16 commands of 128 bytes in flight, from callers on all nodes.
 */
@NullMarked
package io.consenso.lab.scale;

import org.jspecify.annotations.NullMarked;
