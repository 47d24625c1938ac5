// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.Bytes;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/**
 * Writes replies in version 2 or 3 of the Redis protocol. It uses one buffer for many replies, because the encoder of
 * the codec creates three buffers for each value and would be the slowest part of the server.
 */
final class RespWriter {
    private RespWriter() {}

    static void write(Reply reply, boolean isResp3, ByteBuf out) {
        if (reply instanceof Reply.Status status) {
            line('+', status.text(), out);
        } else if (reply instanceof Reply.Failure failure) {
            line('-', failure.text().replace('\r', ' ').replace('\n', ' '), out);
        } else if (reply instanceof Reply.Int number) {
            line(':', Long.toString(number.value()), out);
        } else if (reply instanceof Reply.Bulk bulk) {
            line('$', Integer.toString(bulk.value().length()), out);
            bulk(bulk.value(), out);
        } else if (reply instanceof Reply.Array array) {
            line('*', Integer.toString(array.items().size()), out);
            array.items().forEach(item -> write(item, isResp3, out));
        } else if (reply instanceof Reply.Pairs pairs) {
            line(isResp3 ? '%' : '*', Integer.toString(pairs.items().size() / (isResp3 ? 2 : 1)), out);
            pairs.items().forEach(item -> write(item, isResp3, out));
        } else if (isResp3) {
            line('_', "", out);
        } else {
            line('$', "-1", out);
        }
    }

    private static void bulk(Bytes value, ByteBuf out) {
        out.writeBytes(value.asByteBuffer());
        end(out);
    }

    private static void line(char kind, String text, ByteBuf out) {
        out.writeByte(kind);
        out.writeCharSequence(text, StandardCharsets.UTF_8);
        end(out);
    }

    private static void end(ByteBuf out) {
        out.writeByte('\r').writeByte('\n');
    }
}
