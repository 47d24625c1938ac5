// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CodecException;
import java.util.List;

/** Encodes one of several kinds of messages, as the number of its kind and its bytes. Add new kinds at the end. */
final class MessageCodec implements Codec<Message> {
    private final List<Message> kinds;

    MessageCodec(Message... kinds) {
        this.kinds = List.of(kinds);
    }

    @Override
    public Bytes encode(Message message) {
        for (int kind = 0; kind < kinds.size(); kind++) {
            if (kinds.get(kind).getClass() == message.getClass()) {
                return Bytes.concat(List.of(Bytes.of((byte) kind), Bytes.wrap(message.toByteArray())));
            }
        }
        throw new CodecException("no kind for " + message.getClass().getName());
    }

    @Override
    public Message decode(Bytes bytes) {
        if (bytes.isEmpty() || Byte.toUnsignedInt(bytes.get(0)) >= kinds.size()) {
            throw new CodecException("unknown kind of message");
        }
        try {
            return kinds.get(bytes.get(0))
                    .getParserForType()
                    .parseFrom(bytes.slice(1).toArray());
        } catch (InvalidProtocolBufferException e) {
            throw new CodecException(e);
        }
    }
}
