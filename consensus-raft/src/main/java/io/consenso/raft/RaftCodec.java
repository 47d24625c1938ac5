// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.Bytes;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.parts.HeaderedFrame;
import io.consenso.raft.proto.Header;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import java.util.List;

/** Encodes a message as a {@link HeaderedFrame}. The payloads of an append follow the header. */
final class RaftCodec implements EngineFactory.Codec<Message> {
    @Override
    public Frame encode(Message message) {
        Frame frequent = FrequentFrames.encode(message);
        return frequent != null ? frequent : encodeAny(message);
    }

    static Frame encodeAny(Message message) {
        byte[] header = HeaderWriter.header(message).toByteArray();
        return HeaderedFrame.encode(header, message instanceof Message.Append append ? append.entries() : List.of());
    }

    @Override
    public Message decode(Bytes frame) throws MalformedFrameException {
        Message frequent = FrequentFrames.decode(frame);
        return frequent != null ? frequent : decodeAny(frame);
    }

    static Message decodeAny(Bytes frame) throws MalformedFrameException {
        HeaderedFrame parts = HeaderedFrame.decode(frame);
        try {
            return HeaderReader.message(Header.parseFrom(parts.header().toArray()), parts.payloads());
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new MalformedFrameException("malformed header: " + e.getMessage(), e);
        }
    }
}
