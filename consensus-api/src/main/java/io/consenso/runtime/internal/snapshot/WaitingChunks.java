// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.runtime.internal.node.SharedBandwidth;
import io.consenso.spi.Host;
import java.util.LinkedHashMap;
import java.util.Map;

/** The chunks of one replica that wait for the bandwidth of the node, in the order of their requests. Lane only. */
final class WaitingChunks {
    private final SharedBandwidth bandwidth;
    private final Host.Lane lane;
    private final Map<Object, Chunk> waiting = new LinkedHashMap<>();
    private long grantedBytes;
    private boolean isReserving;

    private record Chunk(int bytes, Runnable send) {}

    WaitingChunks(SharedBandwidth bandwidth, Host.Lane lane) {
        this.bandwidth = bandwidth;
        this.lane = lane;
    }

    /** Sends the chunk when its turn comes. Returns false, and does nothing, if one with this key waits already. */
    boolean add(Object key, int bytes, Runnable send) {
        boolean isNew = waiting.putIfAbsent(key, new Chunk(bytes, send)) == null;
        if (!isReserving) {
            proceed();
        }
        return isNew;
    }

    private void proceed() {
        while (!waiting.isEmpty()) {
            Map.Entry<Object, Chunk> first = waiting.entrySet().iterator().next();
            Chunk chunk = first.getValue();
            if (chunk.bytes() > grantedBytes) {
                lane.after(bandwidth.reserve(), this::onGranted);
                isReserving = true;
                return;
            }
            grantedBytes -= chunk.bytes();
            waiting.remove(first.getKey());
            chunk.send().run();
        }
    }

    private void onGranted() {
        isReserving = false;
        grantedBytes += bandwidth.portionBytes();
        proceed();
    }
}
