// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.consenso.Bytes;
import io.consenso.internal.Varints;
import io.consenso.runtime.internal.wire.ClientFrame.Field;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A frame for a remote client. Protocol Buffers would copy a long value several times, so the value is kept apart.
 *
 * @param reply the reply, without its value
 * @param value a slice of the frame
 */
public record ReplyFrame(ClientReply reply, Bytes value) {
    private static final int VALUE_TAG = (ClientReply.VALUE_FIELD_NUMBER << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    public static Frame encode(ClientReply reply, Frame value) {
        Bytes fields = Bytes.wrap(reply.toByteArray());
        if (value.length() == 0) {
            return Frame.of(fields);
        }
        byte[] prefix = new byte[Varints.size(VALUE_TAG) + Varints.size(value.length())];
        int end = Varints.put(prefix, Varints.put(prefix, 0, VALUE_TAG), value.length());
        List<Bytes> parts = new ArrayList<>(2 + value.parts().size());
        parts.add(fields);
        parts.add(Bytes.wrap(prefix, 0, end));
        parts.addAll(value.parts());
        return new Frame(parts);
    }

    public static ReplyFrame parse(Bytes frame) throws MalformedFrameException {
        try {
            Optional<Field> value = Field.find(frame, ClientReply.VALUE_FIELD_NUMBER);
            return value.isEmpty()
                    ? new ReplyFrame(ClientReply.parseFrom(frame.asByteBuffer()), Bytes.EMPTY)
                    : new ReplyFrame(
                            ClientReply.parseFrom(value.get().rest()),
                            value.get().value());
        } catch (InvalidProtocolBufferException | MalformedFrameException e) {
            throw new MalformedFrameException("a reply of " + frame.length() + " bytes cannot be read", e);
        }
    }
}
