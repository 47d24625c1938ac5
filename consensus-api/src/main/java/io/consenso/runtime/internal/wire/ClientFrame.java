// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.internal.LengthPrefixed;
import io.consenso.runtime.proto.ChangeRequest;
import io.consenso.runtime.proto.ClientFailure;
import io.consenso.runtime.proto.ClientQuery;
import io.consenso.runtime.proto.ClientRequest;
import io.consenso.runtime.proto.ClientRequestOrBuilder;
import io.consenso.runtime.proto.FeedRequest;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.Surroundings;
import java.util.Optional;

/**
 * A frame of a remote client. Protocol Buffers would copy a long query twice, so the query is cut out first.
 *
 * @param request the request, without the bytes of a query
 * @param query a slice of the frame; empty unless the request is a query
 */
public record ClientFrame(ClientRequest request, Bytes query) {
    static final String UNREADABLE = "the request of a client cannot be read: ";

    // Unknown fields would take many times their length.
    private static final Parser<ClientRequest> REQUESTS = DiscardUnknownFieldsParser.wrap(ClientRequest.parser());
    private static final Parser<ClientQuery> QUERIES = DiscardUnknownFieldsParser.wrap(ClientQuery.parser());

    /** Begins a request of the application. A stack overflow in a static initializer would break that message for good. */
    public static ClientRequest.Builder newRequest() {
        Surroundings.requireStack();
        return ClientRequest.newBuilder();
    }

    /**
     * Initializes the classes with which callers build requests. That takes more stack than a call checks for, and an
     * overflow in a static initializer breaks a class for good.
     */
    @SuppressWarnings("RedundantSetterCall") // each call initializes classes
    public static void loadClasses() {
        var _ = ClientRequest.newBuilder()
                .setFeed(FeedRequest.newBuilder())
                .setChange(ChangeRequest.newBuilder())
                .setQuery(
                        ClientQuery.newBuilder().setQuery(UnsafeByteOperations.unsafeWrap(Bytes.EMPTY.asByteBuffer())))
                .build()
                .toByteArray();
    }

    /** Returns whether the frame contains commands. Copies nothing. */
    public static boolean hasCommands(Bytes frame) throws MalformedFrameException {
        return Field.find(frame, ClientRequest.COMMANDS_FIELD_NUMBER).isPresent();
    }

    /** Returns whether the request may change the group. Client and replica then take care not to execute it twice. */
    public static boolean isChange(ClientRequestOrBuilder request) {
        return switch (request.getRequestCase()) {
            case CHANGE, TRANSFER_TO, REPLACE_STORAGE, REMOVE_CONSUMER, SKIP_EVENT, RAISE_VERSION -> true;
            case LOCATE,
                    OPEN,
                    COMMANDS,
                    QUERY,
                    STATUS,
                    CHECKPOINT,
                    READ_SNAPSHOT,
                    FEED,
                    CHECK,
                    CHECKED,
                    GROUPS_AFTER,
                    INSPECT,
                    ERASE,
                    REQUEST_NOT_SET -> false;
        };
    }

    /** Parses a frame that has at most {@code bytesMax} bytes besides those of a query. */
    public static ClientFrame parse(Bytes frame, long bytesMax) throws MalformedFrameException {
        Optional<Field> outer = Field.find(frame, ClientRequest.QUERY_FIELD_NUMBER);
        Optional<Field> inner =
                outer.isEmpty() ? outer : Field.find(outer.get().value(), ClientQuery.QUERY_FIELD_NUMBER);
        Bytes query = inner.map(Field::value).orElse(Bytes.EMPTY);
        requireLength(frame, frame.length() - query.length(), bytesMax);
        try {
            if (inner.isEmpty()) {
                return new ClientFrame(REQUESTS.parseFrom(frame.asByteBuffer()), query);
            }
            ClientRequest request = without(outer.orElseThrow())
                    .setQuery(QUERIES.parseFrom(inner.get().rest()))
                    .build();
            return new ClientFrame(request, query);
        } catch (InvalidProtocolBufferException e) {
            throw unreadable(e);
        }
    }

    static void requireLength(Bytes frame, int countedBytes, long bytesMax) throws MalformedFrameException {
        if (countedBytes > bytesMax) {
            throw new MalformedFrameException("the request of a client is too long: " + frame.length() + " bytes");
        }
    }

    /** Returns the other fields of the request that contains this one. */
    static ClientRequest.Builder without(Field field) throws MalformedFrameException {
        try {
            return REQUESTS.parseFrom(field.rest()).toBuilder();
        } catch (InvalidProtocolBufferException e) {
            throw unreadable(e);
        }
    }

    private static MalformedFrameException unreadable(InvalidProtocolBufferException cause) {
        return new MalformedFrameException(UNREADABLE + cause.getMessage());
    }

    /** A field with a length: its tag begins at {@code start}, its value at {@code valueStart}. */
    record Field(Bytes message, int start, int valueStart, int end) {
        static Optional<Field> find(Bytes message, int number) throws MalformedFrameException {
            LengthPrefixed cursor = new LengthPrefixed(message, UNREADABLE);
            while (cursor.hasNext()) {
                int start = cursor.position();
                long tag = cursor.varint();
                int valueStart = skipValue(cursor, tag);
                if (tag == (((long) number << 3) | 2)) {
                    return Optional.of(new Field(message, start, valueStart, cursor.position()));
                }
            }
            return Optional.empty();
        }

        Bytes value() {
            return message.slice(valueStart, end);
        }

        /** Returns the message without this field. */
        byte[] rest() {
            byte[] rest = new byte[message.length() - (end - start)];
            message.slice(0, start).copyTo(rest, 0);
            message.slice(end).copyTo(rest, start);
            return rest;
        }
    }

    /** Skips the value of a field with this tag. Returns its position, after its length if it has one. */
    static int skipValue(LengthPrefixed cursor, long tag) throws MalformedFrameException {
        return switch ((int) (tag & 7)) {
            case 0 -> {
                int start = cursor.position();
                cursor.varint();
                yield start;
            }
            case 1 -> cursor.skip(Long.BYTES);
            case 2 -> cursor.skip(cursor.varint());
            case 5 -> cursor.skip(Integer.BYTES);
            default -> throw new MalformedFrameException("the request of a client has an invalid tag");
        };
    }

    /** Returns the exception for a refused change. */
    public static ConsensusException.ChangeRefused refusal(ClientFailure failure) {
        return new ConsensusException.ChangeRefused(ForeignText.line(failure.getMessage()), failure.getNotFound());
    }
}
