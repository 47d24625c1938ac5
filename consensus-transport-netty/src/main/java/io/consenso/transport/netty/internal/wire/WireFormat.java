// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.wire;

import com.google.protobuf.MessageLite;
import io.consenso.Bytes;
import io.consenso.internal.Varints;
import io.consenso.spi.Frame;
import io.consenso.transport.netty.proto.FrameHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Encodes frames and handshake messages. {@link FrameReader} and {@link ReceivedFrame} decode them.
 *
 * <p>Each direction of a connection starts with {@link #MAGIC}. Records follow. A record consists of the length of the
 * body (4 bytes, big-endian), the CRC-32C of the body (4 bytes) and the body. During the handshake, the body is a
 * {@code Handshake} message. After it, the body consists of the length of the header (varint), a {@code FrameHeader}
 * and the payload.
 */
public final class WireFormat {
    /** "CNSO". */
    public static final int MAGIC = 0x434E534F;

    /** The highest protocol version that this build speaks. Two peers use the highest one that both speak. */
    public static final int VERSION = 1;

    /** The lowest protocol version that this build speaks. */
    public static final int LOWEST_VERSION = 1;

    /** The size of the length and the checksum. */
    public static final int PREFIX_BYTES = 2 * Integer.BYTES;

    /** Maximum size of a frame without its payload. Frames for a group with a longer name are dropped. */
    public static final int OVERHEAD_BYTES_MAX = 4096;

    /**
     * Maximum size of a handshake message. Real messages are much smaller. The limit prevents an unknown peer from
     * making this process allocate more.
     */
    static final int HANDSHAKE_BYTES_MAX = 4096;

    /** The tag of {@code FrameHeader.group}: the number of the field, and a type that has a length. */
    private static final byte GROUP_TAG = (FrameHeader.GROUP_FIELD_NUMBER << 3) | 2;

    private static final Bytes HEARTBEAT = delimited(FrameHeader.getDefaultInstance());
    private static final Bytes PING =
            delimited(FrameHeader.newBuilder().setPing(true).build());

    private WireFormat() {}

    public static ByteBuf magic() {
        return Unpooled.buffer(Integer.BYTES).writeInt(MAGIC);
    }

    /** Returns the encoded header of the group, preceded by its length. */
    public static Bytes header(String group) {
        ByteBuffer header = ByteBuffer.allocate(overheadBytes(group) - PREFIX_BYTES);
        putHeader(header, group);
        return Bytes.wrap(header.array());
    }

    /** Returns the size of a frame of this group without its payload. */
    public static int overheadBytes(String group) {
        int headerBytes = headerBytes(nameBytes(group));
        return PREFIX_BYTES + Varints.size(headerBytes) + headerBytes;
    }

    private static int headerBytes(int nameBytes) {
        return 1 + Varints.size(nameBytes) + nameBytes;
    }

    private static int nameBytes(String group) {
        return isAscii(group) ? group.length() : group.getBytes(StandardCharsets.UTF_8).length;
    }

    private static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= 0x80) {
                return false;
            }
        }
        return true;
    }

    /** Writes what {@link FrameHeader#writeDelimitedTo} would. Allocates nothing if the name is ASCII. */
    private static void putHeader(ByteBuffer target, String group) {
        byte[] utf8 = isAscii(group) ? null : group.getBytes(StandardCharsets.UTF_8);
        int nameBytes = utf8 == null ? group.length() : utf8.length;
        Varints.put(target, headerBytes(nameBytes));
        target.put(GROUP_TAG);
        Varints.put(target, nameBytes);
        for (int i = 0; i < nameBytes; i++) {
            target.put(utf8 == null ? (byte) group.charAt(i) : utf8[i]);
        }
    }

    private static Bytes delimited(FrameHeader header) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            header.writeDelimitedTo(out);
        } catch (IOException e) {
            throw new AssertionError("writing to memory cannot fail", e);
        }
        return Bytes.wrap(out.toByteArray());
    }

    public static ByteBuf heartbeat(ByteBufAllocator allocator, Bytes payload) {
        return record(allocator, Bytes.concat(List.of(HEARTBEAT, payload)));
    }

    public static ByteBuf ping(ByteBufAllocator allocator) {
        return record(allocator, PING);
    }

    public static ByteBuf message(ByteBufAllocator allocator, MessageLite message) {
        return record(allocator, Bytes.wrap(message.toByteArray()));
    }

    private static ByteBuf record(ByteBufAllocator allocator, Bytes body) {
        int length = PREFIX_BYTES + body.length();
        ByteBuf buffer = allocator.ioBuffer(length, length);
        try {
            ByteBuffer bytes = buffer.nioBuffer(0, length).position(PREFIX_BYTES);
            body.copyTo(bytes);
            seal(bytes, 0, new CRC32C());
            return buffer.writerIndex(length);
        } catch (Throwable t) {
            buffer.release();
            throw t;
        }
    }

    /**
     * Writes the record of a frame at the position of the buffer. This is the only copy of its parts.
     *
     * @param checksum is overwritten
     */
    public static void putFrame(ByteBuffer target, String group, Frame frame, CRC32C checksum) {
        int start = target.position();
        putHeader(target.position(start + PREFIX_BYTES), group);
        List<Bytes> parts = frame.parts();
        for (int i = 0; i < parts.size(); i++) {
            parts.get(i).copyTo(target);
        }
        seal(target, start, checksum);
    }

    /** Writes the length and the checksum of the record between the start and the position of the buffer. */
    private static void seal(ByteBuffer target, int start, CRC32C checksum) {
        int end = target.position();
        int limit = target.limit();
        checksum.reset();
        checksum.update(target.limit(end).position(start + PREFIX_BYTES));
        target.limit(limit).putInt(start, end - start - PREFIX_BYTES);
        target.putInt(start + Integer.BYTES, (int) checksum.getValue());
    }
}
