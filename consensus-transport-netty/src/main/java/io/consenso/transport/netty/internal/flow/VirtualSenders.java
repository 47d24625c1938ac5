// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.flow;

import io.consenso.spi.Host;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends the frames of virtual threads on a lane, in the order of the calls. Sending takes locks that heartbeats need, in
 * the memory budget and in the selector. Thread-safe, and takes no lock on a virtual thread.
 */
public final class VirtualSenders {
    /** The objects of a waiting frame. */
    private static final int FRAME_COST_BYTES = 160;

    private final Host.Lane lane;
    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();

    /** @param bytesMax how many bytes may wait, besides one frame */
    public VirtualSenders(Host.Lane lane, long bytesMax) {
        this.lane = lane;
        this.bytesMax = bytesMax;
    }

    /** Returns the size of the frames that have not reached their connections. */
    public long waitingBytes() {
        return bytes.get();
    }

    /** Runs {@code sending} on the lane. Returns false if too many bytes wait. */
    public boolean trySend(long frameBytes, Runnable sending) {
        if (bytes.get() >= bytesMax) {
            return false;
        }
        long cost = frameBytes + FRAME_COST_BYTES;
        Runnable task = () -> {
            try {
                sending.run();
            } finally {
                bytes.addAndGet(-cost);
            }
        };
        bytes.addAndGet(cost);
        try {
            lane.defer(task);
        } catch (OutOfMemoryError _) {
            bytes.addAndGet(-cost);
            return false;
        }
        return true;
    }

    /** Passes the waiting frames on, and drops later ones. */
    public void close() {
        lane.close();
    }
}
