// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import io.consenso.Bytes;
import java.util.List;

/**
 * The commands for one entry.
 *
 * @param timeMillis the time of the leader's clock
 * @param seed the seed of the entry
 * @param blocks the waiting blocks, in order
 * @param seal the outcomes of earlier entries; may be empty
 */
public record Work(long timeMillis, long seed, List<CommandBlock> blocks, Bytes seal) {}
