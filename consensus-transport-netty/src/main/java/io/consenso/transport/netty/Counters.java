// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import java.util.concurrent.atomic.LongAdder;

/** The counters for {@link NettyStats}. Thread-safe. */
final class Counters {
    private final LongAdder framesSent = new LongAdder();
    private final LongAdder framesReceived = new LongAdder();
    private final LongAdder framesDropped = new LongAdder();
    private final LongAdder connectionsRefused = new LongAdder();
    private final LongAdder badFrames = new LongAdder();
    private final LongAdder bytesSent = new LongAdder();
    private final LongAdder bytesReceived = new LongAdder();

    void sent(int frames, long bytes) {
        framesSent.add(frames);
        bytesSent.add(bytes);
    }

    void received(long bytes) {
        framesReceived.increment();
        bytesReceived.add(bytes);
    }

    void dropped() {
        framesDropped.increment();
    }

    void dropped(int frames) {
        framesDropped.add(frames);
    }

    void refused() {
        connectionsRefused.increment();
    }

    void bad() {
        badFrames.increment();
    }

    NettyStats read() {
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
