// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import io.consenso.Bytes;
import io.consenso.spi.Frame;
import io.consenso.spi.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelPromise;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The send queue of one connection. The sender's thread encodes the frames. The event loop writes all queued frames and
 * flushes once, so a burst of frames costs one system call.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the channel, which Connection handles
final class SendQueue {
    /**
     * Measured memory overhead of a queued frame, in bytes: the buffer object, the rounding of the pool and the queue
     * node.
     */
    static final int FRAME_COST_BYTES = 160;

    private final Channel channel;
    private final Counters counters;
    private final SendQuota quota;
    private final int frameBytesMax;
    private final long bytesMax;
    private final Queue<Queued> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicBoolean isWakeUpDue = new AtomicBoolean();
    private volatile boolean isEnding;
    private volatile boolean isClosed;

    // Accessed only on the event loop.
    private Turns.@Nullable Share turns;
    private int pieceBytesMax = Integer.MAX_VALUE;
    private Runnable onWritten = () -> {};
    private @Nullable Queued current;
    private int writesInProgress;
    private long writtenBytes;
    private boolean hasWritten;
    private boolean isHeartbeatDue;

    /** @param cost the memory that the frame holds on the account */
    private record Queued(ByteBuf bytes, MemoryBudget.Account account, long cost) {}

    SendQueue(Channel channel, NettyOptions options, Counters counters, SendQuota quota) {
        this.channel = channel;
        this.counters = counters;
        this.quota = quota;
        this.frameBytesMax = options.frameBytesMax();
        this.bytesMax = options.outboundBytesMax();
    }

    /**
     * Writes in turn with other clients, and long frames in pieces of this size, so that their progress is known. The
     * listener runs after each finished write.
     */
    void serveClient(Turns.Share ofClients, int pieceBytes, Runnable listener) {
        turns = ofClients;
        pieceBytesMax = pieceBytes;
        onWritten = listener;
    }

    /** Returns whether there is room for a frame that the sender can hold back. Thread-safe. */
    boolean hasRoom(long frameBytes) {
        long cost = frameBytes + FRAME_COST_BYTES;
        return waitingBytes.get() + cost <= bytesMax && quota.hasRoom(cost);
    }

    /** Queues a frame. Returns false if it is too long, or if the queue is full or ends. Thread-safe. */
    boolean send(Bytes header, Frame frame) {
        int overhead = WireFormat.overheadBytes(header);
        long payload = frame.length();
        if (overhead > WireFormat.OVERHEAD_BYTES_MAX || payload > frameBytesMax || isEnding) {
            return false;
        }
        long cost = overhead + payload + FRAME_COST_BYTES;
        MemoryBudget.Account account = waitingBytes.get() + cost <= bytesMax ? quota.tryAcquire(cost) : null;
        if (account == null) {
            return false;
        }
        ByteBuf encoded = null;
        try {
            encoded = WireFormat.frame(channel.alloc(), header, frame);
            waiting.add(new Queued(encoded, account, cost));
        } catch (Throwable t) {
            if (encoded != null) {
                encoded.release();
            }
            account.release(cost);
            throw t;
        }
        waitingBytes.addAndGet(cost);
        wakeUp();
        return true;
    }

    /** Sends a heartbeat, unless other bytes are on their way. So heartbeats never pile up. Event loop. */
    void answerPing() {
        isHeartbeatDue = true;
        wakeUp();
    }

    /** Writes the queued frames or a heartbeat now, without waiting for a turn. Event loop. */
    void sendHeartbeat() {
        isHeartbeatDue = true;
        drain();
    }

    /** Accepts no further frames, and closes the channel when the queued ones are written. Thread-safe. */
    void end() {
        isEnding = true;
        wakeUp();
    }

    boolean isEnding() {
        return isEnding;
    }

    /**
     * Schedules {@link #drain()} on the event loop. Calls from the event loop schedule it too, so that a burst is
     * written together.
     */
    void wakeUp() {
        if (isClosed) {
            discard();
        } else if (isWakeUpDue.compareAndSet(false, true)) {
            try {
                channel.eventLoop().execute(this::drainInTurn);
            } catch (RejectedExecutionException e) {
                // The transport is closing.
                isClosed = true;
                discard();
            } catch (Throwable t) {
                // Usually the process is out of memory. The frame stays in the queue until the next frame or heartbeat
                // schedules drain().
                isWakeUpDue.set(false);
            }
        }
    }

    private void drainInTurn() {
        if (turns == null) {
            drain();
        } else if (turns.isUsedUp()) {
            awaitTurn(turns);
        } else {
            long start = System.nanoTime();
            drain();
            turns.spend(System.nanoTime() - start);
        }
    }

    private void awaitTurn(Turns.Share ofClients) {
        try {
            ofClients.await(this::drainInTurn);
        } catch (OutOfMemoryError e) {
            isWakeUpDue.set(false);
        }
    }

    /**
     * Writes the queued frames. Must run on the event loop. Stops when the channel is not writable; {@link Connection}
     * calls this again when it is.
     */
    private void drain() {
        // Reset this before reading the queue: a sender that adds a frame later must schedule the next run.
        isWakeUpDue.set(false);
        try {
            while (!isClosed && channel.isWritable() && hasCurrent()) {
                writePiece();
            }
            if (isHeartbeatDue && writesInProgress == 0 && current == null && !isClosed) {
                ChannelPromise written = promise(null, 0);
                write(WireFormat.heartbeat(channel.alloc()), written);
            }
            isHeartbeatDue = false;
            if (writesInProgress > 0) {
                channel.flush();
            } else if (isEnding && current == null && waiting.isEmpty()) {
                channel.close();
            }
        } catch (OutOfMemoryError e) {
            // The frames stay, and the next heartbeat tries again.
        }
    }

    private boolean hasCurrent() {
        if (current == null) {
            current = waiting.poll();
            if (current != null) {
                waitingBytes.addAndGet(-current.cost);
                counters.sent(current.cost - FRAME_COST_BYTES);
            }
        }
        return current != null;
    }

    private void writePiece() {
        Queued frame = Objects.requireNonNull(current);
        int rest = frame.bytes.readableBytes();
        hasWritten = true;
        if (rest > pieceBytesMax) {
            ChannelPromise written = promise(null, pieceBytesMax);
            write(frame.bytes.readRetainedSlice(pieceBytesMax), written);
        } else {
            ChannelPromise written = promise(frame, rest + FRAME_COST_BYTES);
            current = null;
            write(frame.bytes, written);
        }
    }

    private void write(ByteBuf bytes, ChannelPromise written) {
        writesInProgress++;
        channel.write(bytes, written);
    }

    /** @param finished the frame that ends with this write, if any */
    private ChannelPromise promise(@Nullable Queued finished, long progress) {
        ChannelFutureListener listener = done -> afterWrite(done, finished, progress);
        return channel.newPromise().addListener(listener);
    }

    private void afterWrite(ChannelFuture done, @Nullable Queued finished, long progress) {
        writesInProgress--;
        writtenBytes += progress;
        if (finished != null) {
            finished.account.release(finished.cost);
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
    void close() {
        isClosed = true;
        Queued unfinished = current;
        current = null;
        if (unfinished != null) {
            unfinished.bytes.release();
        }
        discard();
        quota.close();
    }

    private void discard() {
        for (Queued frame = waiting.poll(); frame != null; frame = waiting.poll()) {
            frame.bytes.release();
            counters.dropped();
        }
    }
}
