// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.flow;

import io.consenso.Bytes;
import io.consenso.spi.Frame;
import io.consenso.spi.MemoryBudget.Account;
import io.consenso.transport.netty.internal.wire.WireFormat;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The encoded frames that wait for one connection, in Netty buffers. A long frame has its own buffer. Short frames
 * share one until it is full or taken, so the pool, the budget and the channel are called once for many of them. The
 * size of these buffers follows the size of the bursts. Thread-safe.
 */
public final class FrameBuffers {
    /** Measured memory overhead of a queued buffer, in bytes: its objects and the rounding of the pool. */
    public static final int BUFFER_COST_BYTES = 160;

    private static final int SHARED_BYTES_MIN = 256;
    private static final int SHARED_BYTES_MAX = 16 << 10;

    private final Channel channel;
    private final SendQuota quota;
    private final long bytesMax;

    // Changed with the lock held.
    private final CRC32C checksum = new CRC32C();
    private volatile long heldBytes;
    private @Nullable Buffer first;
    private @Nullable Buffer last;
    private int sharedBytes = SHARED_BYTES_MIN;

    /** Whole frames that are written together. */
    static final class Buffer {
        private final ByteBuf bytes;
        private final int capacity;
        private final Account account;

        /** A view of the bytes, while more frames may be added. */
        private @Nullable ByteBuffer target;

        private int length;
        private int frames;
        private @Nullable Buffer next;

        private Buffer(ByteBuf bytes, int capacity, Account account) {
            this.bytes = bytes;
            this.capacity = capacity;
            this.account = account;
            target = bytes.nioBuffer(0, capacity);
        }

        /** Returns false if the frame does not fit, or the buffer is finished. An error changes nothing. */
        private boolean add(String group, Frame frame, int frameBytes, CRC32C checksum) {
            if (target == null || frameBytes > capacity - length) {
                return false;
            }
            WireFormat.putFrame(target.clear().position(length), group, frame, checksum);
            bytes.writerIndex(length + frameBytes);
            length += frameBytes;
            frames++;
            return true;
        }

        ByteBuf bytes() {
            return bytes;
        }

        int length() {
            return length;
        }

        int frames() {
            return frames;
        }

        /** Returns the memory that this buffer holds of the budget. */
        long cost() {
            return costOf(capacity);
        }

        /** Returns the memory to the budget. */
        void onWritten() {
            account.release(cost());
        }
    }

    /** @param bytesMax how much memory the waiting buffers may take */
    FrameBuffers(Channel channel, SendQuota quota, long bytesMax) {
        this.channel = channel;
        this.quota = quota;
        this.bytesMax = bytesMax;
    }

    private static long costOf(long capacity) {
        return capacity + BUFFER_COST_BYTES;
    }

    private boolean isWithinLimit(long capacity) {
        return heldBytes + costOf(capacity) <= bytesMax;
    }

    /** Returns whether there is room for a frame that the sender can hold back. */
    boolean hasRoom(long frameBytes) {
        return isWithinLimit(frameBytes) && quota.hasRoom(costOf(frameBytes));
    }

    /**
     * Encodes and adds a frame. Returns false if there is no room.
     *
     * @param frameBytes the length of its record
     */
    boolean add(String group, Frame frame, int frameBytes) {
        if (SendQuota.isShort(costOf(frameBytes))) {
            return addShort(group, frame, frameBytes);
        }
        // Without the lock, because the copy may take milliseconds.
        Account account = tryAcquire(frameBytes);
        if (account == null) {
            return false;
        }
        Buffer own = encode(group, frame, frameBytes, frameBytes, account);
        own.target = null;
        append(own);
        return true;
    }

    /** Adds a heartbeat if there is room. It does not count as a frame. */
    void addHeartbeat(Bytes payload) {
        ByteBuf record = WireFormat.heartbeat(channel.alloc(), payload);
        Account account = tryAcquire(record.capacity());
        if (account == null) {
            record.release();
            return;
        }
        Buffer own = new Buffer(record, record.capacity(), account);
        own.target = null;
        append(own);
    }

    private synchronized boolean addShort(String group, Frame frame, int frameBytes) {
        if (last != null && last.target != null) {
            if (last.add(group, frame, frameBytes, checksum)) {
                return true;
            }
            last.target = null;
            sharedBytes = Math.min(2 * sharedBytes, SHARED_BYTES_MAX);
        }
        Account ample =
                sharedBytes > frameBytes && isWithinLimit(sharedBytes) ? quota.tryAhead(costOf(sharedBytes)) : null;
        Account account = ample != null ? ample : tryAcquire(frameBytes);
        if (account == null) {
            return false;
        }
        append(encode(group, frame, frameBytes, ample != null ? sharedBytes : frameBytes, account));
        return true;
    }

    private @Nullable Account tryAcquire(int capacity) {
        return isWithinLimit(capacity) ? quota.tryAcquire(costOf(capacity)) : null;
    }

    /** Returns a new buffer with this frame. After an error, the account has its memory back. */
    private Buffer encode(String group, Frame frame, int frameBytes, int capacity, Account account) {
        ByteBuf bytes = null;
        try {
            bytes = channel.alloc().ioBuffer(capacity, capacity);
            Buffer buffer = new Buffer(bytes, capacity, account);
            buffer.add(group, frame, frameBytes, new CRC32C());
            return buffer;
        } catch (Throwable t) {
            if (bytes != null) {
                bytes.release();
            }
            account.release(costOf(capacity));
            throw t;
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // the lock is held
    private synchronized void append(Buffer buffer) {
        if (last == null) {
            first = buffer;
        } else {
            finish(last);
            last.next = buffer;
        }
        last = buffer;
        heldBytes += buffer.cost();
    }

    /** Ends the filling of a buffer. If it was mostly empty, the next one is smaller. */
    private void finish(Buffer buffer) {
        if (buffer.target != null && buffer.length <= sharedBytes / 4 && sharedBytes > SHARED_BYTES_MIN) {
            sharedBytes /= 2;
        }
        buffer.target = null;
    }

    /** Takes the oldest buffer. The caller must release its bytes, and call {@link Buffer#onWritten}. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // the lock is held
    synchronized @Nullable Buffer poll() {
        Buffer taken = first;
        if (taken != null) {
            finish(taken);
            first = taken.next;
            taken.next = null;
            last = first == null ? null : last;
            heldBytes -= taken.cost();
        }
        return taken;
    }

    boolean isEmpty() {
        return heldBytes == 0;
    }
}
