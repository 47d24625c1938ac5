// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Measures a replica whose state is in RocksDB and much larger than the heap.
 *
 * <p>{@code lab/bench disk-state} runs one replica of a {@code RocksStateMachine} with 256 MiB of heap and the default
 * options. Its values have 1 KiB, do not compress, and are overwritten at random as fast as possible. A restart lasts
 * until the process has answered a query and a command.
 */
@NullMarked
package io.consenso.lab.diskstate;

import org.jspecify.annotations.NullMarked;
