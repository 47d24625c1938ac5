// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.wire;

import io.consenso.spi.MalformedFrameException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Splits the received bytes into records and passes on the body of each record, in its own heap array, if the checksum
 * is right. The array grows in a few large steps as bytes arrive, so an announced length allocates nothing.
 */
@SuppressWarnings("FutureReturnValueIgnored") // if a channel cannot be closed, the next read tries again
public final class FrameReader extends ChannelInboundHandlerAdapter {
    private static final short TLS_HANDSHAKE = 0x1603;
    private static final byte[] EMPTY = new byte[0];

    /** At most the inverse share of a body is copied twice. */
    private static final int GROWTH = 16;

    /** Netty ignores a pause when the other side has closed the connection, and reads all that is left. */
    private static final int UNREAD_BYTES_MAX = 256 << 10;

    private final byte[] prefix = new byte[WireFormat.PREFIX_BYTES];
    private final ByteBuffer prefixView = ByteBuffer.wrap(prefix);
    private final CRC32C checksum = new CRC32C();
    private int prefixFilled;
    private State state = State.MAGIC;
    private int length;
    private int expectedChecksum;
    private byte[] body = EMPTY;
    private int bodyFilled;
    private int bodyBytesMax = WireFormat.HANDSHAKE_BYTES_MAX;
    private Gate gate = (_, _) -> true;

    /** The bytes that wait for the gate. They are on the heap and need no release. */
    private @Nullable ByteBuf unread;

    private enum State {
        MAGIC,
        PREFIX,
        GATE,
        BODY,
        OVER
    }

    /** Decides when a body is read, and counts its memory. */
    public interface Gate {
        /**
         * Returns whether the next body may be read now. If not, it is asked again when more bytes arrive or at {@link
         * #resume}, and must limit how many arrive meanwhile.
         *
         * @param arrived how many bytes have arrived after the prefix
         */
        boolean admits(int length, int arrived);

        /** Called when an incomplete body has grown. */
        default void onPart(int filled, int capacity) {}

        /** Called when the body has been passed on. */
        default void onComplete() {}

        /** Returns how many bytes the next read from the socket may take. */
        default int readBytesMax() {
            return Integer.MAX_VALUE;
        }

        /** Called when the connection has ended. */
        default void close() {}
    }

    /** Sets the maximum length of a body, in bytes, from the next record on. */
    public void allow(int bytesMax) {
        bodyBytesMax = bytesMax;
    }

    /** Sets the gate, from the next record on. */
    public void setGate(Gate next) {
        gate = next;
    }

    public int readBytesMax() {
        return gate.readBytesMax();
    }

    /** Returns whether only a part of a record has arrived. */
    public boolean isInRecord() {
        return state == State.BODY || prefixFilled > 0;
    }

    /** Asks the gate again, and continues with the bytes that wait. Must run on the event loop. */
    public void resume(ChannelHandlerContext ctx) {
        try {
            channelRead(ctx, Unpooled.EMPTY_BUFFER);
        } catch (Throwable t) {
            ctx.fireExceptionCaught(t);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws MalformedFrameException {
        ByteBuf received = (ByteBuf) message;
        try {
            if (state == State.OVER) {
                // An earlier attempt to close the channel failed.
                ctx.close();
                return;
            }
            boolean isOnHeap = unread != null;
            ByteBuf in = afterUnread(received);
            while (ctx.channel().isOpen() && (in.isReadable() || state == State.GATE)) {
                if (!read(ctx, in)) {
                    keep(ctx, isOnHeap ? in : copy(in));
                    return;
                }
            }
        } catch (Throwable t) {
            // The rest of the buffer is lost, so the start of the next frame is unknown.
            state = State.OVER;
            throw t;
        } finally {
            received.release();
        }
    }

    private ByteBuf afterUnread(ByteBuf received) {
        ByteBuf earlier = unread;
        unread = null;
        if (earlier == null) {
            return received;
        }
        return received.isReadable() ? Unpooled.copiedBuffer(earlier, copy(received)) : earlier;
    }

    private static ByteBuf copy(ByteBuf buffer) {
        return Unpooled.wrappedBuffer(ByteBufUtil.getBytes(buffer));
    }

    private void keep(ChannelHandlerContext ctx, ByteBuf rest) {
        if (rest.readableBytes() > UNREAD_BYTES_MAX) {
            state = State.OVER;
            ctx.close();
        } else if (rest.isReadable()) {
            unread = rest;
        }
    }

    /** Returns false if the gate is closed. */
    private boolean read(ChannelHandlerContext ctx, ByteBuf in) throws MalformedFrameException {
        if (state == State.MAGIC) {
            readMagic(in);
        } else if (state == State.PREFIX) {
            readPrefix(in);
        } else if (state == State.BODY || gate.admits(length, in.readableBytes())) {
            state = State.BODY;
            readBody(ctx, in);
        } else {
            return false;
        }
        return true;
    }

    private void readMagic(ByteBuf in) throws MalformedFrameException {
        if (fillPrefix(in, Integer.BYTES)) {
            if (prefixView.getInt(0) != WireFormat.MAGIC) {
                throw new MalformedFrameException("not a Consenso connection, the first bytes are 0x"
                        + HexFormat.of().formatHex(prefix, 0, 4)
                        + (prefixView.getShort(0) == TLS_HANDSHAKE ? "; the other side uses TLS" : ""));
            }
            state = State.PREFIX;
        }
    }

    private void readPrefix(ByteBuf in) throws MalformedFrameException {
        long both;
        if (prefixFilled == 0 && in.readableBytes() >= WireFormat.PREFIX_BYTES) {
            both = in.readLong();
        } else if (fillPrefix(in, WireFormat.PREFIX_BYTES)) {
            both = prefixView.getLong(0);
        } else {
            return;
        }
        length = (int) (both >>> Integer.SIZE);
        expectedChecksum = (int) both;
        if (length < 0 || length > bodyBytesMax) {
            String remedy =
                    bodyBytesMax == WireFormat.HANDSHAKE_BYTES_MAX ? "" : "; both sides need the same frameBytesMax";
            throw new MalformedFrameException("a frame of " + Integer.toUnsignedLong(length)
                    + " bytes exceeds the limit of " + bodyBytesMax + remedy);
        }
        bodyFilled = 0;
        state = State.GATE;
    }

    private void readBody(ChannelHandlerContext ctx, ByteBuf in) throws MalformedFrameException {
        int count = Math.min(length - bodyFilled, in.readableBytes());
        if (count == length) {
            byte[] whole = new byte[length];
            in.readBytes(whole);
            passOn(ctx, whole);
            return;
        }
        if (bodyFilled + count > body.length) {
            body = Arrays.copyOf(body, capacityFor(bodyFilled + count));
        }
        in.readBytes(body, bodyFilled, count);
        bodyFilled += count;
        if (bodyFilled < length) {
            gate.onPart(bodyFilled, body.length);
        } else {
            byte[] complete = body;
            body = EMPTY;
            passOn(ctx, complete);
        }
    }

    private int capacityFor(int bytes) {
        int capacity = length;
        while (capacity / GROWTH >= bytes) {
            capacity /= GROWTH;
        }
        return capacity;
    }

    private void passOn(ChannelHandlerContext ctx, byte[] complete) throws MalformedFrameException {
        checksum.reset();
        checksum.update(complete, 0, complete.length);
        if ((int) checksum.getValue() != expectedChecksum) {
            throw new MalformedFrameException("wrong checksum in a frame of " + complete.length + " bytes");
        }
        state = State.PREFIX;
        ctx.fireChannelRead(complete);
        gate.onComplete();
    }

    /**
     * Returns whether the prefix now holds the wanted number of bytes. After true, the next call starts a new prefix.
     */
    private boolean fillPrefix(ByteBuf in, int wanted) {
        int count = Math.min(wanted - prefixFilled, in.readableBytes());
        in.readBytes(prefix, prefixFilled, count);
        prefixFilled += count;
        if (prefixFilled < wanted) {
            return false;
        }
        prefixFilled = 0;
        return true;
    }
}
