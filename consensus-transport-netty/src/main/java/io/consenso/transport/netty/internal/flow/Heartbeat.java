// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.flow;

import io.consenso.transport.netty.internal.thread.EventLoops;
import io.consenso.transport.netty.internal.wire.WireFormat;
import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Detects a peer that no longer sends but has not closed its connection, as after a network failure. TCP alone would
 * retransmit for many minutes, and would resume late once the network works again. Must run on the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the channel, which Connection handles
public final class Heartbeat {
    /** The ticks in one idle timeout. */
    static final int TICKS = 4;

    private final Channel channel;
    private final SendQueue outbox;
    private final Runnable onTick;
    private final Runnable onSilence;
    private final Future<?> ticking;
    private final List<Promise<Boolean>> pings = new ArrayList<>();
    private int silentTicks;

    public Heartbeat(Channel channel, SendQueue outbox, Duration idleTimeout, Runnable onTick, Runnable onSilence) {
        this.channel = channel;
        this.outbox = outbox;
        this.onTick = onTick;
        this.onSilence = onSilence;
        long tickNanos = idleTimeout.toNanos() / TICKS;
        // A fixed delay, not a fixed rate: after a pause of the process, a fixed rate would run all missed ticks before
        // the first read and report a timeout.
        ticking = EventLoops.repeat(channel.eventLoop(), this::tick, tickNanos, tickNanos);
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
            channel.writeAndFlush(WireFormat.ping(channel.alloc()), channel.voidPromise());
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

    private void tick() {
        if (!channel.isOpen()) {
            // After an error the connection may be missing from the pipeline. Then nothing else stops this task.
            ticking.cancel(false);
            return;
        }
        onTick.run();
        silentTicks++;
        if (silentTicks > TICKS) {
            onSilence.run();
            return;
        }
        // This also writes the frames whose sender has failed to schedule that.
        if (!outbox.hasWritten()) {
            outbox.sendHeartbeat();
        }
    }
}
