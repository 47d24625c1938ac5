// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos.internal.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.Bytes;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.parts.HeaderedFrame;
import io.consenso.paxos.proto.Header;
import io.consenso.spi.Entry;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import java.util.List;

/** Encodes a message as a {@link HeaderedFrame}. The payloads of the entries follow the header. */
public final class PaxosCodec implements EngineFactory.Codec<Message> {
    @Override
    public Frame encode(Message message) {
        Frame frequent = FrequentFrames.encode(message);
        return frequent != null ? frequent : encodeAny(message);
    }

    static Frame encodeAny(Message message) {
        return HeaderedFrame.encode(HeaderWriter.header(message).toByteArray(), entries(message));
    }

    public static List<Entry> entries(Message message) {
        return switch (message) {
            case Message.Accept accept -> accept.entries();
            case Message.Promise promise -> promise.records();
            case Message.LearnReply reply -> reply.entries();
            case Message.Accepted _,
                    Message.Chosen _,
                    Message.Heartbeat _,
                    Message.HeartbeatReply _,
                    Message.Poll _,
                    Message.PollReply _,
                    Message.Prepare _,
                    Message.Nack _,
                    Message.TakeOver _,
                    Message.LearnRequest _,
                    Message.SnapshotOffer _,
                    Message.ReadIndexRequest _,
                    Message.ReadIndexReply _,
                    Message.ReadIndexRefused _,
                    Message.ReadProbe _,
                    Message.ReadProbeReply _ -> List.of();
        };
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
