// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import io.consenso.Bytes;
import io.consenso.runtime.proto.LeaseStamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The commands for one entry.
 *
 * @param timeMillis the time of the group
 * @param seed the seed of the entry
 * @param blocks the waiting blocks, in order
 * @param seal the outcomes of earlier entries; may be empty
 * @param lease null unless the group has lease timers, which only active replication has
 */
public record Work(
        long timeMillis,
        long seed,
        List<CommandBlock> blocks,
        Bytes seal,
        @Nullable LeaseStamp lease) {
    public Work(long timeMillis, long seed, List<CommandBlock> blocks, Bytes seal) {
        this(timeMillis, seed, blocks, seal, null);
    }
}
