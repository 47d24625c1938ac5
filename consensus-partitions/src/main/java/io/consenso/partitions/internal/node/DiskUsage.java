// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.partitions.proto.Holding;
import io.consenso.partitions.proto.NodeState;
import io.consenso.runtime.NodeAccess;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The free space of this node and the sizes of its copies, as it reports them. Each new figure makes the directory decide
 * again, and a new size sends all holdings, so small changes are left out. Lane of the channel only.
 */
final class DiskUsage {
    /** The sizes are read once in so many intervals. */
    private static final int PERIOD = 10;

    /** A figure is kept until it is wrong by one part in so many. */
    private static final int PRECISION = 32;

    private OptionalLong freeBytes = OptionalLong.empty();
    private Map<Integer, Long> sizes = Map.of();
    private long revision;
    private long ticks;

    /** Measures. Call it once in each interval. */
    void tick(NodeAccess access, Map<Integer, HeldReplica> copies) {
        OptionalLong free = access.freeBytes();
        if (free.isEmpty()
                || freeBytes.isEmpty()
                || Math.abs(free.getAsLong() - freeBytes.getAsLong()) > free.getAsLong() / PRECISION) {
            freeBytes = free;
        }
        if (ticks++ % PERIOD == 0) {
            measure(copies);
        }
    }

    private void measure(Map<Integer, HeldReplica> copies) {
        Map<Integer, Long> now = new HashMap<>();
        copies.forEach((partition, held) -> now.put(partition, NodeAccess.stateBytes(held.replica())));
        long totalBytes = now.values().stream().mapToLong(Long::longValue).sum();
        long errorBytes = now.entrySet().stream()
                .mapToLong(size -> Math.abs(size.getValue() - sizes.getOrDefault(size.getKey(), 0L)))
                .sum();
        if (errorBytes > totalBytes / PRECISION
                || (errorBytes > 0 && !now.keySet().equals(sizes.keySet()))) {
            sizes = now;
            revision++;
        }
    }

    /** Returns a number that rises when the sizes change. */
    long revision() {
        return revision;
    }

    void describe(NodeState.Builder state) {
        freeBytes.ifPresent(state::setFreeBytes);
    }

    Holding withSize(Holding holding) {
        return holding.toBuilder()
                .setSizeBytes(sizes.getOrDefault(holding.getPartition(), 0L))
                .build();
    }
}
