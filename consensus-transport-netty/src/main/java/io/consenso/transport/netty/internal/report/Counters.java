// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.report;

import io.consenso.transport.netty.NettyStats;
import java.util.concurrent.atomic.LongAdder;

/** The counters for {@link NettyStats}. Thread-safe. */
public final class Counters {
    private final LongAdder framesSent = new LongAdder();
    private final LongAdder framesReceived = new LongAdder();
    private final LongAdder framesDropped = new LongAdder();
    private final LongAdder connectionsRefused = new LongAdder();
    private final LongAdder badFrames = new LongAdder();
    private final LongAdder bytesSent = new LongAdder();
    private final LongAdder bytesReceived = new LongAdder();

    public void sent(int frames, long bytes) {
        framesSent.add(frames);
        bytesSent.add(bytes);
    }

    public void received(long bytes) {
        framesReceived.increment();
        bytesReceived.add(bytes);
    }

    public void dropped() {
        framesDropped.increment();
    }

    public void dropped(int frames) {
        framesDropped.add(frames);
    }

    public void refused() {
        connectionsRefused.increment();
    }

    public void bad() {
        badFrames.increment();
    }

    public NettyStats read() {
        return new NettyStats(
                framesSent.sum(),
                framesReceived.sum(),
                framesDropped.sum(),
                connectionsRefused.sum(),
                badFrames.sum(),
                bytesSent.sum(),
                bytesReceived.sum());
    }
}
