// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.consenso.Bytes;
import io.consenso.runtime.proto.ClientQuery;
import io.consenso.runtime.proto.ClientRequest;
import io.consenso.spi.MalformedFrameException;
import java.util.List;
import java.util.Optional;

/**
 * A frame of a remote client. Protocol Buffers would copy a long query twice, so the query is cut out first.
 *
 * @param request the request, without the bytes of a query
 * @param query a slice of the frame; empty unless the request is a query
 */
public record ClientFrame(ClientRequest request, Bytes query) {
    // Unknown fields would take many times their length.
    private static final Parser<ClientRequest> REQUESTS = DiscardUnknownFieldsParser.wrap(ClientRequest.parser());
    private static final Parser<ClientQuery> QUERIES = DiscardUnknownFieldsParser.wrap(ClientQuery.parser());

    /** Returns whether the frame contains commands. Copies nothing. */
    public static boolean hasCommands(Bytes frame) throws MalformedFrameException {
        return Field.find(frame, ClientRequest.COMMANDS_FIELD_NUMBER).isPresent();
    }

    /** @param bytesMax the maximum length of the frame without the bytes of a query */
    public static ClientFrame parse(Bytes frame, long bytesMax) throws MalformedFrameException {
        Optional<Field> outer = Field.find(frame, ClientRequest.QUERY_FIELD_NUMBER);
        Optional<Field> inner =
                outer.isEmpty() ? outer : Field.find(outer.get().value(), ClientQuery.QUERY_FIELD_NUMBER);
        Bytes query = inner.map(Field::value).orElse(Bytes.EMPTY);
        if (frame.length() - query.length() > bytesMax) {
            throw new MalformedFrameException("the request of a client is too long: " + frame.length() + " bytes");
        }
        try {
            if (inner.isEmpty()) {
                return new ClientFrame(REQUESTS.parseFrom(frame.asByteBuffer()), query);
            }
            ClientRequest request = REQUESTS.parseFrom(outer.orElseThrow().rest()).toBuilder()
                    .setQuery(QUERIES.parseFrom(inner.get().rest()))
                    .build();
            return new ClientFrame(request, query);
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedFrameException("the request of a client cannot be read: " + e.getMessage());
        }
    }

    /** A field with a length: its tag begins at {@code start}, its value at {@code valueStart}. */
    private record Field(Bytes message, int start, int valueStart, int end) {
        static Optional<Field> find(Bytes message, int number) throws MalformedFrameException {
            Cursor cursor = new Cursor(message);
            while (cursor.at < message.length()) {
                int start = cursor.at;
                long tag = cursor.varint();
                switch ((int) (tag & 7)) {
                    case 0 -> cursor.varint();
                    case 1 -> cursor.skip(Long.BYTES);
                    case 5 -> cursor.skip(Integer.BYTES);
                    case 2 -> {
                        int valueStart = cursor.skip(cursor.varint());
                        if (tag >>> 3 == number) {
                            return Optional.of(new Field(message, start, valueStart, cursor.at));
                        }
                    }
                    default -> throw new MalformedFrameException("the request of a client has an invalid tag");
                }
            }
            return Optional.empty();
        }

        Bytes value() {
            return message.slice(valueStart, end);
        }

        /** Returns the message without this field. */
        byte[] rest() {
            return Bytes.concat(List.of(message.slice(0, start), message.slice(end)))
                    .toArray();
        }
    }

    private static final class Cursor {
        private final Bytes message;
        private int at;

        Cursor(Bytes message) {
            this.message = message;
        }

        long varint() throws MalformedFrameException {
            long value = 0;
            for (int shift = 0; shift < Long.SIZE; shift += 7) {
                byte next = message.get(skip(1));
                value |= (next & 0x7fL) << shift;
                if (next >= 0) {
                    return value;
                }
            }
            throw new MalformedFrameException("the request of a client has an invalid number");
        }

        /** Returns the position before the bytes. */
        int skip(long bytes) throws MalformedFrameException {
            if (bytes < 0 || bytes > message.length() - at) {
                throw new MalformedFrameException("the request of a client ends too early");
            }
            int before = at;
            at += (int) bytes;
            return before;
        }
    }
}
