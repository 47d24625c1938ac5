// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import io.consenso.spi.MalformedFrameException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Splits the received bytes into records and passes on the body of each record, in its own heap array, if the checksum
 * is right. ReceivedFrame bytes are copied once, directly into that array. There is no intermediate buffer that grows
 * until a record is complete.
 */
@SuppressWarnings("FutureReturnValueIgnored") // if a channel cannot be closed, the next read tries again
final class FrameReader extends ChannelInboundHandlerAdapter {
    private static final short TLS_HANDSHAKE = 0x1603;

    private final byte[] prefix = new byte[WireFormat.PREFIX_BYTES];
    private final ByteBuffer prefixView = ByteBuffer.wrap(prefix);
    private int prefixFilled;
    private byte @Nullable [] body;
    private int bodyFilled;
    private boolean isMagicRead;
    private boolean isOver;
    private int bodyBytesMax = WireFormat.HANDSHAKE_BYTES_MAX;

    /** Sets the maximum length of a body, in bytes, from the next record on. */
    void allow(int bytesMax) {
        bodyBytesMax = bytesMax;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws MalformedFrameException {
        ByteBuf in = (ByteBuf) message;
        try {
            if (isOver) {
                // An earlier attempt to close the channel failed.
                ctx.close();
            }
            while (!isOver && ctx.channel().isOpen() && in.isReadable()) {
                read(ctx, in);
            }
        } catch (Throwable t) {
            // The rest of the buffer is lost, so the start of the next frame is unknown.
            isOver = true;
            throw t;
        } finally {
            in.release();
        }
    }

    private void read(ChannelHandlerContext ctx, ByteBuf in) throws MalformedFrameException {
        if (!isMagicRead) {
            readMagic(in);
        } else if (body == null) {
            readPrefix(in);
        } else {
            readBody(body, in);
        }
        if (body != null && bodyFilled == body.length) {
            ctx.fireChannelRead(take(body));
        }
    }

    private void readMagic(ByteBuf in) throws MalformedFrameException {
        if (fillPrefix(in, Integer.BYTES)) {
            if (prefixView.getInt(0) != WireFormat.MAGIC) {
                throw new MalformedFrameException("not a Consenso connection, the first bytes are 0x"
                        + HexFormat.of().formatHex(prefix, 0, 4)
                        + (prefixView.getShort(0) == TLS_HANDSHAKE ? "; the other side uses TLS" : ""));
            }
            isMagicRead = true;
        }
    }

    private void readPrefix(ByteBuf in) throws MalformedFrameException {
        if (fillPrefix(in, WireFormat.PREFIX_BYTES)) {
            int length = prefixView.getInt(0);
            if (length < 0 || length > bodyBytesMax) {
                throw new MalformedFrameException(
                        "a frame of " + Integer.toUnsignedLong(length) + " bytes exceeds the limit of " + bodyBytesMax);
            }
            body = new byte[length];
            bodyFilled = 0;
        }
    }

    private void readBody(byte[] target, ByteBuf in) {
        int count = Math.min(target.length - bodyFilled, in.readableBytes());
        in.readBytes(target, bodyFilled, count);
        bodyFilled += count;
    }

    private byte[] take(byte[] complete) throws MalformedFrameException {
        CRC32C checksum = new CRC32C();
        checksum.update(complete);
        if ((int) checksum.getValue() != prefixView.getInt(Integer.BYTES)) {
            throw new MalformedFrameException("wrong checksum in a frame of " + complete.length + " bytes");
        }
        body = null;
        return complete;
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
