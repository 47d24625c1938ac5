// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.overload;

import com.google.protobuf.MessageLite;
import io.consenso.transport.netty.proto.FrameHeader;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.zip.CRC32C;

/** A socket that speaks the records of the wire format, and never blocks. It skips long records to save time. */
final class CrowdSocket {
    private static final int PREFIX_BYTES = 8;
    private static final int SHORT_BYTES_MAX = 4096;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final byte[] MAGIC = "CNSO".getBytes(StandardCharsets.US_ASCII);

    private final SocketChannel channel;
    private final SelectionKey key;
    private final Queue<ByteBuffer> unsent = new ArrayDeque<>();
    private final ByteBuffer record = ByteBuffer.allocate(PREFIX_BYTES + SHORT_BYTES_MAX);
    private int skipped = MAGIC.length;
    private boolean isInLongRecord;
    private boolean isReading = true;

    /** Receives the records. */
    interface Reader {
        void onRecord(ByteBuffer body) throws IOException;

        void onLongRecord() throws IOException;
    }

    /** Starts to connect. The owner is the attachment of its key. */
    CrowdSocket(InetSocketAddress member, Selector selector, Object owner) throws IOException {
        channel = SocketChannel.open();
        try {
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES);
            channel.setOption(StandardSocketOptions.SO_SNDBUF, BUFFER_BYTES);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            // Otherwise closed connections would use up the ports.
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            int ops = channel.connect(member) ? SelectionKey.OP_WRITE : SelectionKey.OP_CONNECT;
            key = channel.register(selector, ops, owner);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        record.limit(PREFIX_BYTES);
    }

    void sendMagic() {
        unsent.add(ByteBuffer.wrap(MAGIC));
    }

    void sendFrame(FrameHeader header, MessageLite payload) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream(payload.getSerializedSize() + 64);
        header.writeDelimitedTo(body);
        payload.writeTo(body);
        sendRecord(body.toByteArray());
    }

    void sendRecord(byte[] body) {
        CRC32C checksum = new CRC32C();
        checksum.update(body);
        unsent.add(ByteBuffer.allocate(PREFIX_BYTES + body.length)
                .putInt(body.length)
                .putInt((int) checksum.getValue())
                .put(body)
                .flip());
    }

    boolean hasUnsent() {
        return !unsent.isEmpty();
    }

    void stopReading() {
        isReading = false;
    }

    /** Writes what the socket takes. */
    void flush() throws IOException {
        if (!channel.finishConnect()) {
            return;
        }
        while (hasUnsent()) {
            channel.write(unsent.element());
            if (unsent.element().hasRemaining()) {
                break;
            }
            unsent.remove();
        }
        key.interestOps((isReading ? SelectionKey.OP_READ : 0) | (hasUnsent() ? SelectionKey.OP_WRITE : 0));
    }

    /** Reads once. The buffer is only used during the call. */
    void read(ByteBuffer buffer, Reader reader) throws IOException {
        if (channel.read(buffer.clear()) < 0) {
            throw new EOFException();
        }
        buffer.flip();
        while (buffer.hasRemaining()) {
            int count = Math.min(buffer.remaining(), skipped > 0 ? skipped : record.remaining());
            if (skipped > 0) {
                skipped -= count;
            } else {
                record.put(buffer.slice(buffer.position(), count));
            }
            buffer.position(buffer.position() + count);
            if (skipped == 0 && isInLongRecord) {
                isInLongRecord = false;
                reader.onLongRecord();
            } else if (!record.hasRemaining()) {
                onFilled(reader);
            }
        }
    }

    private void onFilled(Reader reader) throws IOException {
        int length = record.getInt(0);
        if (length > SHORT_BYTES_MAX) {
            skipped = length;
            isInLongRecord = true;
        } else if (record.limit() < PREFIX_BYTES + length) {
            record.limit(PREFIX_BYTES + length);
            return;
        } else {
            reader.onRecord(record.slice(PREFIX_BYTES, length));
        }
        record.clear().limit(PREFIX_BYTES);
    }

    void close() throws IOException {
        channel.close();
    }
}
