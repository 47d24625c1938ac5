// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import io.consenso.Bytes;
import io.consenso.examples.kv.internal.store.Reply;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes replies in version 2 or 3 of the Redis protocol. Short replies share a buffer, and long ones take several. A
 * buffer counts as memory of the connection until the socket has accepted it.
 */
final class RespWriter {
    private static final int BUFFER_BYTES = 32 << 10;
    private static final int FIRST_BUFFER_BYTES = 256;

    /** The objects around a buffer in the queue of the channel. */
    private static final int BUFFER_OVERHEAD_BYTES = 256;

    private final Channel channel;
    private final ClientMemory.Account account;
    private final Runnable onSent;
    private @Nullable ByteBuf open;
    private int unsentBuffers;
    private long sentBytes;

    RespWriter(Channel channel, ClientMemory.Account account, Runnable onSent) {
        this.channel = channel;
        this.account = account;
        this.onSent = onSent;
    }

    /** Returns whether the socket has accepted all replies. */
    boolean isEmpty() {
        return open == null && unsentBuffers == 0;
    }

    long sentBytes() {
        return sentBytes;
    }

    void write(Reply reply, boolean isResp3) {
        switch (reply) {
            case Reply.Status(String text) -> line('+', text);
            case Reply.Failure(String text) -> line('-', text.replace('\r', ' ').replace('\n', ' '));
            case Reply.Int(long value) -> line(':', Long.toString(value));
            case Reply.Bulk(Bytes value) -> bulk('$', value);
            case Reply.Text(String text) -> bulk(isResp3 ? '=' : '$', Bytes.ofUtf8(isResp3 ? "txt:" + text : text));
            case Reply.Array(var items) -> list('*', items, isResp3);
            case Reply.Members(var items) -> list(isResp3 ? '~' : '*', items, isResp3);
            case Reply.Pairs(var items) -> list(isResp3 ? '%' : '*', items, isResp3);
            case Reply.Nil _, Reply.TooLong _ -> line(isResp3 ? '_' : '$', isResp3 ? "" : "-1");
        }
    }

    void flush() {
        if (open != null) {
            send(open);
            channel.flush();
        }
    }

    private void list(char kind, List<Reply> items, boolean isResp3) {
        line(kind, Integer.toString(kind == '%' ? items.size() / 2 : items.size()));
        items.forEach(item -> write(item, isResp3));
    }

    private void bulk(char kind, Bytes value) {
        line(kind, Integer.toString(value.length()));
        int at = 0;
        while (at < value.length()) {
            ByteBuf out = room(1);
            int end = Math.min(value.length(), at + BUFFER_BYTES - out.writerIndex());
            out.writeBytes(value.slice(at, end).asByteBuffer());
            at = end;
        }
        room(2).writeByte('\r').writeByte('\n');
    }

    private void line(char kind, String text) {
        ByteBuf out = room(text.length() + 3).writeByte(kind);
        out.writeCharSequence(text, StandardCharsets.ISO_8859_1);
        out.writeByte('\r').writeByte('\n');
    }

    private ByteBuf room(int bytes) {
        ByteBuf out = open;
        if (out == null) {
            out = channel.alloc().ioBuffer(FIRST_BUFFER_BYTES);
        } else if (out.writerIndex() + bytes > BUFFER_BYTES) {
            send(out);
            out = channel.alloc().ioBuffer(BUFFER_BYTES);
        }
        open = out;
        return out;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel
    private void send(ByteBuf out) {
        int length = out.readableBytes();
        long memory = out.capacity() + (long) BUFFER_OVERHEAD_BYTES;
        open = null;
        unsentBuffers++;
        account.add(memory);
        channel.write(out).addListener(_ -> {
            unsentBuffers--;
            sentBytes += length;
            account.release(memory);
            onSent.run();
        });
    }
}
