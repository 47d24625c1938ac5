// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import io.consenso.Bytes;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Measures how long frames wait on a congested connection between members. Must run on the event loop, unless a method
 * says otherwise.
 *
 * <p>A sender cannot see the bytes in the buffers of sockets and proxies. The receiver can: it spends most of its time
 * waiting for the rest of a record. It then sends <em>reports</em>, and the other side answers each. Both are heartbeats
 * that queue like frames, with the time of their sender and the last time that it has received. So each side knows the age
 * of the last round trip that it has completed. A connection that is not congested carries neither.
 */
final class CongestionMeter {
    private static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** After this time without congestion, the queues count as empty. */
    private static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long NEVER = -1;
    private static final int PAYLOAD_BYTES = 1 + 2 * Long.BYTES;
    private static final byte ANSWER = 0;
    private static final byte REPORT = 1;

    private final LongSupplier clock;
    private final long startNanos;
    private final Consumer<Bytes> heartbeats;

    // All times count from the start, so they are not negative.
    private boolean isWaiting;
    private long readAt;
    private long windowAt;
    private long waitedNanos;
    private long peerTime;

    /** When bytes that show a congestion have last arrived. */
    private volatile long congestedAt = NEVER;

    /** The answers to what this side has sent until this time have arrived. */
    private volatile long answeredTo;

    CongestionMeter(LongSupplier clock, Consumer<Bytes> heartbeats) {
        this.clock = clock;
        this.heartbeats = heartbeats;
        startNanos = clock.getAsLong();
    }

    /** Returns the delay, or 0 if no bytes have shown a congestion within this time. Any thread. */
    long delayNanos(long withinNanos) {
        return congestedAt == NEVER || now() - congestedAt > withinNanos ? 0 : now() - answeredTo;
    }

    /** Records the end of a read. Reads of whole records do not even need the clock. */
    void onRead(boolean endsInRecord) {
        if (!isWaiting && !endsInRecord) {
            return;
        }
        long now = now();
        waitedNanos += isWaiting ? now - readAt : 0;
        isWaiting = endsInRecord;
        readAt = now;
        if (now - windowAt >= WINDOW_NANOS) {
            if (2 * waitedNanos >= now - windowAt) {
                onCongestion(windowAt, now, REPORT);
            }
            windowAt = now;
            waitedNanos = 0;
        }
    }

    void onHeartbeat(Bytes payload) {
        if (payload.length() != PAYLOAD_BYTES) {
            return;
        }
        long now = now();
        ByteBuffer fields = ByteBuffer.wrap(payload.toArray());
        byte kind = fields.get();
        peerTime = fields.getLong();
        advanceTo(Math.min(now, fields.getLong()));
        if (kind == REPORT) {
            onCongestion(now - WINDOW_NANOS, now, ANSWER);
        }
    }

    private void onCongestion(long since, long now, byte kind) {
        if (congestedAt == NEVER || since - congestedAt > CALM_NANOS) {
            advanceTo(since);
        }
        congestedAt = now;
        ByteBuffer fields = ByteBuffer.allocate(PAYLOAD_BYTES);
        heartbeats.accept(
                Bytes.wrap(fields.put(kind).putLong(now).putLong(peerTime).array()));
    }

    private void advanceTo(long time) {
        if (time > answeredTo) {
            answeredTo = time;
        }
    }

    private long now() {
        return clock.getAsLong() - startNanos;
    }
}
