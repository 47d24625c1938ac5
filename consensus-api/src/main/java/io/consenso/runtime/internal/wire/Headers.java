// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.consenso.Bytes;
import io.consenso.internal.LengthPrefixed;
import io.consenso.spi.MalformedFrameException;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Encodes and decodes a Protocol Buffers header that is followed by other bytes: a varint length, the header and the
 * rest.
 */
public final class Headers {
    private Headers() {}

    /**
     * A decoded header and the bytes after it.
     *
     * @param header the parsed header
     * @param rest a slice of the input
     * @param <H> the type of the header
     */
    public record Parsed<H>(H header, Bytes rest) {}

    /** Encodes a header without further bytes. */
    public static Bytes encode(MessageLite header) {
        return Bytes.wrap(withRoomFor(header, 0));
    }

    /** Encodes a header, followed by {@code payloadBytes} zero bytes for the caller to fill in. */
    static byte[] withRoomFor(MessageLite header, int payloadBytes) {
        int size = header.getSerializedSize();
        int prefix = CodedOutputStream.computeUInt32SizeNoTag(size);
        byte[] encoded = new byte[prefix + size + payloadBytes];
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(encoded, 0, prefix + size);
            out.writeUInt32NoTag(size);
            header.writeTo(out);
            out.checkNoSpaceLeft();
        } catch (IOException e) {
            throw new UncheckedIOException("the serialized size of the header is wrong", e);
        }
        return encoded;
    }

    public static <H> Parsed<H> parse(Bytes bytes, Parser<H> parser) throws MalformedFrameException {
        LengthPrefixed pieces = new LengthPrefixed(bytes);
        Bytes header = pieces.next();
        try {
            return new Parsed<>(parser.parseFrom(header.toArray()), pieces.rest());
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedFrameException("a header is invalid", e);
        }
    }
}
