// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.flow;

import io.consenso.transport.netty.internal.thread.EventLoops;
import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Detects a peer that no longer sends but has not closed its connection, as after a network failure. TCP alone would
 * retransmit for many minutes, and would resume late once the network works again. Must run on the event loop.
 *
 * <p>Neither side knows the idle timeout of the other. So a side pings a silent peer before it gives up.
 */
public final class Heartbeat {
    /** The ticks in one idle timeout. */
    static final int TICKS = 4;

    /** This leaves three ticks for the answer. */
    private static final int SILENT_TICKS_BEFORE_PING = 2;

    /**
     * A quarter of the default idle timeout. A ping is not seen while it waits behind a long frame, or while reading is
     * paused. A peer with the default timeout must get heartbeats then, however long the timeout of this side is.
     */
    private static final long BEAT_NANOS_MAX = Duration.ofMillis(375).toNanos();

    private final Channel channel;
    private final SendQueue outbox;
    private final Runnable onTick;
    private final Runnable onSilence;
    private final Future<?> ticking;
    private final List<Promise<Boolean>> pings = new ArrayList<>();
    private final long beatsPerTick;
    private long beats;
    private int silentTicks;

    public Heartbeat(Channel channel, SendQueue outbox, Duration idleTimeout, Runnable onTick, Runnable onSilence) {
        this.channel = channel;
        this.outbox = outbox;
        this.onTick = onTick;
        this.onSilence = onSilence;
        long tickNanos = idleTimeout.toNanos() / TICKS;
        beatsPerTick = (tickNanos - 1) / BEAT_NANOS_MAX + 1;
        long beatNanos = tickNanos / beatsPerTick;
        // A fixed delay, not a fixed rate: after a pause of the process, a fixed rate would run all missed ticks before
        // the first read and report a timeout.
        ticking = EventLoops.repeat(channel.eventLoop(), this::beat, beatNanos, beatNanos);
    }

    /** Records that data has arrived, even if it is only part of a frame. */
    public void onData() {
        silentTicks = 0;
        if (!pings.isEmpty()) {
            completePings(true);
        }
    }

    /** Sends a ping. The result is true when any data arrives, or false when the connection has ended. */
    public void ping(Promise<Boolean> isAlive) {
        pings.add(isAlive);
        if (ticking.isCancelled()) {
            completePings(false);
        } else {
            outbox.sendPing();
        }
    }

    private void completePings(boolean isAlive) {
        pings.forEach(ping -> ping.trySuccess(isAlive));
        pings.clear();
    }

    public void stop() {
        ticking.cancel(false);
        completePings(false);
    }

    private void beat() {
        if (!channel.isOpen()) {
            // After an error the connection may be missing from the pipeline. Then nothing else stops this task.
            ticking.cancel(false);
            return;
        }
        boolean isTick = ++beats % beatsPerTick == 0;
        if (isTick) {
            onTick.run();
            silentTicks++;
        }
        if (silentTicks > TICKS) {
            onSilence.run();
        } else if (isTick && silentTicks >= SILENT_TICKS_BEFORE_PING) {
            outbox.sendPing();
        } else if (!outbox.hasWritten()) {
            // If a sender ran out of memory while it scheduled a write, its frame is still in the queue. This call
            // writes such frames too, so they do not have to wait for the next sender.
            outbox.sendHeartbeat();
        }
    }
}
