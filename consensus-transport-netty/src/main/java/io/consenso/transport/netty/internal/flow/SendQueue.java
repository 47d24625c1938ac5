// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.flow;

import io.consenso.Bytes;
import io.consenso.spi.Frame;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.internal.flow.FrameBuffers.Buffer;
import io.consenso.transport.netty.internal.report.Counters;
import io.consenso.transport.netty.internal.wire.WireFormat;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelPromise;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The send queue of one connection. The sender's thread encodes the frames. The event loop writes all queued frames and
 * flushes once, so a burst of frames costs one system call.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the channel, which Connection handles
public final class SendQueue {
    private final Channel channel;
    private final Counters counters;
    private final SendQuota quota;
    private final FrameBuffers waiting;
    private final Runnable draining = this::drainInTurn;
    private final AtomicBoolean isWakeUpDue = new AtomicBoolean();
    private volatile int frameBytesMax;
    private volatile boolean isEnding;
    private volatile boolean isClosed;

    // Accessed only on the event loop.
    private FairScheduler.@Nullable Share timeShare;
    private int pieceBytesMax = Integer.MAX_VALUE;
    private Runnable onWritten = () -> {};
    private @Nullable Buffer current;
    private int writesInProgress;
    private long writtenBytes;
    private boolean hasWritten;
    private boolean isPingDue;

    private boolean isHeartbeatDue;

    public SendQueue(Channel channel, NettyOptions options, Counters counters, SendQuota quota) {
        this.channel = channel;
        this.counters = counters;
        this.quota = quota;
        this.frameBytesMax = options.frameBytesMax();
        waiting = new FrameBuffers(channel, quota, options.outboundBytesMax());
    }

    /**
     * Writes in turn with other clients, and long frames in pieces of this size, so that their progress is known. The
     * listener runs after each finished write.
     */
    void serveClient(FairScheduler.Share ofClients, int pieceBytes, Runnable listener) {
        timeShare = ofClients;
        pieceBytesMax = pieceBytes;
        onWritten = listener;
    }

    /** Lowers the length of the longest frame. Call it before the first frame. */
    public void limit(int bytesMax) {
        if (bytesMax < frameBytesMax) {
            frameBytesMax = bytesMax;
        }
    }

    public int frameBytesMax() {
        return frameBytesMax;
    }

    /** Returns whether there is room for a frame that the sender can hold back. Thread-safe. */
    public boolean hasRoom(long frameBytes) {
        return waiting.hasRoom(frameBytes);
    }

    /** Queues a frame. Returns false if it is too long, or if the queue is full or ends. Thread-safe. */
    public boolean send(String group, Frame frame) {
        int overhead = WireFormat.overheadBytes(group);
        long payload = frame.length();
        if (overhead > WireFormat.OVERHEAD_BYTES_MAX || payload > frameBytesMax || isEnding) {
            return false;
        }
        if (!waiting.add(group, frame, Math.toIntExact(overhead + payload))) {
            return false;
        }
        wakeUp();
        return true;
    }

    /** Queues a heartbeat with this payload behind all frames, or drops it if the queue is full. Event loop. */
    public void queueHeartbeat(Bytes payload) {
        waiting.addHeartbeat(payload);
        wakeUp();
    }

    /** Sends a heartbeat, unless other bytes are on their way. So heartbeats never pile up. Event loop. */
    public void answerPing() {
        isHeartbeatDue = true;
        wakeUp();
    }

    /** Writes the queued frames or a heartbeat now, without waiting for a turn. Event loop. */
    void sendHeartbeat() {
        isHeartbeatDue = true;
        drain();
    }

    /** Writes a ping ahead of the queued frames, without waiting for a turn. Event loop. */
    void sendPing() {
        isPingDue = true;
        drain();
    }

    /** Accepts no further frames, and closes the channel when the queued ones are written. Thread-safe. */
    public void end() {
        isEnding = true;
        wakeUp();
    }

    public boolean isEnding() {
        return isEnding;
    }

    /**
     * Schedules {@link #drain()} on the event loop. Calls from the event loop schedule it too, so that a burst is
     * written together.
     */
    public void wakeUp() {
        if (isClosed) {
            discard();
        } else if (!isWakeUpDue.get() && isWakeUpDue.compareAndSet(false, true)) {
            try {
                channel.eventLoop().execute(draining);
            } catch (RejectedExecutionException _) {
                // The transport is closing.
                isClosed = true;
                discard();
            } catch (Throwable _) {
                // Usually the process is out of memory. The frame stays in the queue until the next frame or heartbeat
                // schedules drain().
                isWakeUpDue.set(false);
            }
        }
    }

    private void drainInTurn() {
        if (timeShare == null) {
            drain();
        } else if (timeShare.isUsedUp()) {
            awaitTurn(timeShare);
        } else {
            long start = System.nanoTime();
            drain();
            timeShare.spend(System.nanoTime() - start);
        }
    }

    private void awaitTurn(FairScheduler.Share ofClients) {
        try {
            ofClients.await(draining);
        } catch (OutOfMemoryError _) {
            isWakeUpDue.set(false);
        }
    }

    /**
     * Writes the queued frames. Must run on the event loop. Stops when the channel is not writable; {@code Connection}
     * calls this again when it is.
     */
    private void drain() {
        // Reset this before reading the queue: a sender that adds a frame later must schedule the next run.
        isWakeUpDue.set(false);
        try {
            while (!isClosed && channel.isWritable() && (isPingDue || hasCurrent())) {
                if (isPingDue && current == null) {
                    ChannelPromise written = promise(null, 0);
                    write(WireFormat.ping(channel.alloc()), written);
                    isPingDue = false;
                } else {
                    writePiece();
                }
            }
            if (isHeartbeatDue && writesInProgress == 0 && current == null && !isClosed) {
                ChannelPromise written = promise(null, 0);
                write(WireFormat.heartbeat(channel.alloc(), Bytes.EMPTY), written);
            }
            isHeartbeatDue = false;
            if (writesInProgress > 0) {
                channel.flush();
            } else if (isEnding && current == null && waiting.isEmpty()) {
                channel.close();
            }
        } catch (OutOfMemoryError _) {
            // The frames stay, and the next heartbeat tries again.
        }
    }

    private boolean hasCurrent() {
        if (current == null) {
            current = waiting.poll();
            if (current != null) {
                counters.sent(current.frames(), current.length());
            }
        }
        return current != null;
    }

    private void writePiece() {
        Buffer frames = Objects.requireNonNull(current);
        int rest = frames.bytes().readableBytes();
        hasWritten = true;
        if (rest > pieceBytesMax) {
            ChannelPromise written = promise(null, pieceBytesMax);
            write(frames.bytes().readRetainedSlice(pieceBytesMax), written);
        } else {
            ChannelPromise written = promise(frames, rest + frames.cost() - frames.length());
            current = null;
            write(frames.bytes(), written);
        }
    }

    private void write(ByteBuf bytes, ChannelPromise written) {
        writesInProgress++;
        channel.write(bytes, written);
    }

    /** @param finished the buffer that ends with this write, if any */
    private ChannelPromise promise(@Nullable Buffer finished, long progress) {
        ChannelFutureListener listener = done -> afterWrite(done, finished, progress);
        return channel.newPromise().addListener(listener);
    }

    private void afterWrite(ChannelFuture done, @Nullable Buffer finished, long progress) {
        writesInProgress--;
        writtenBytes += progress;
        if (finished != null) {
            finished.onWritten();
        }
        if (!done.isSuccess()) {
            channel.close();
        } else if (isEnding) {
            wakeUp();
        } else {
            onWritten.run();
        }
    }

    /** Returns the memory of all frames, or parts of frames, that the socket has taken. Must run on the event loop. */
    long writtenBytes() {
        return writtenBytes;
    }

    /** Returns whether a frame was written since the last call. Must run on the event loop. */
    boolean hasWritten() {
        boolean answer = hasWritten;
        hasWritten = false;
        return answer;
    }

    /**
     * Drops all queued frames. A sender that adds a frame concurrently drops it in {@link #wakeUp()}. Must run on the
     * event loop.
     */
    public void close() {
        isClosed = true;
        Buffer unfinished = current;
        current = null;
        if (unfinished != null) {
            unfinished.bytes().release();
        }
        discard();
        quota.close();
    }

    private void discard() {
        for (Buffer frames = waiting.poll(); frames != null; frames = waiting.poll()) {
            frames.bytes().release();
            counters.dropped(frames.frames());
        }
    }
}
