// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.wire;

import com.google.protobuf.CodedInputStream;
import io.consenso.Bytes;
import io.consenso.spi.MalformedFrameException;
import io.consenso.transport.netty.proto.FrameHeader;
import java.io.IOException;
import java.util.Optional;

/**
 * A received frame, split into header and payload.
 *
 * @param group the group that the frame belongs to; empty for a heartbeat
 * @param isPing whether the sender expects a heartbeat as a reply
 * @param payload a view of the received array, not a copy
 */
public record ReceivedFrame(Optional<String> group, boolean isPing, Bytes payload) {
    /** Returns where the payload begins. Returns 0 unless the header is complete and one byte holds its length. */
    public static int payloadAfterShortHeader(byte[] body) {
        return body.length > 0 && body[0] >= 0 && body[0] < body.length ? 1 + body[0] : 0;
    }

    public static ReceivedFrame parse(byte[] body) throws MalformedFrameException {
        try {
            CodedInputStream in = CodedInputStream.newInstance(body);
            int outer = in.pushLimit(in.readRawVarint32());
            FrameHeader header = FrameHeader.parseFrom(in);
            in.popLimit(outer);
            int start = in.getTotalBytesRead();
            Optional<String> group = header.hasGroup() ? Optional.of(header.getGroup()) : Optional.empty();
            return new ReceivedFrame(group, header.getPing(), Bytes.wrap(body, start, body.length - start));
        } catch (IOException e) {
            throw new MalformedFrameException("cannot parse the frame header", e);
        }
    }
}
