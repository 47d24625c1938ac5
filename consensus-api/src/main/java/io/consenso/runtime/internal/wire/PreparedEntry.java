// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import java.util.List;

/**
 * The content of a log entry that the leader has prepared from waiting commands.
 *
 * @param timeMillis the time of the entry
 * @param seed the seed of the entry
 * @param base the index of the last entry that changed the state on which the updates were computed; 0 if the content
 *     does not depend on the state
 * @param blocks the blocks of the entry; empty if there is nothing to order
 * @param left the remaining commands for the following entry, in order
 */
public record PreparedEntry(
        long timeMillis, long seed, long base, List<CommandBlock> blocks, List<CommandBlock> left) {}
