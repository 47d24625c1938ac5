// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.consenso.Bytes;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.FeedReply;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import java.io.IOException;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;

class ReplyFrameProperties {
    @Property(seed = "1", tries = 50)
    void aValueOfAnyLengthIsCutOutAndPutBack(@ForAll long id, @ForAll @Size(max = 300) byte[] value)
            throws IOException {
        ClientReply rest = ClientReply.newBuilder()
                .setId(id)
                .setFeed(FeedReply.newBuilder().setLost(true))
                .build();
        Bytes frame = Bytes.wrap(
                rest.toBuilder().setValue(ByteString.copyFrom(value)).build().toByteArray());

        assertThat(ReplyFrame.parse(frame)).isEqualTo(new ReplyFrame(rest, Bytes.of(value)));
        Bytes whole = Bytes.of(value);
        Frame halves = Frame.of(whole.slice(0, value.length / 2), whole.slice(value.length / 2));
        Bytes encoded = ReplyFrame.encode(rest, halves).toBytes();
        assertThat(ClientReply.parseFrom(encoded.toArray())).isEqualTo(ClientReply.parseFrom(frame.toArray()));
        assertThatThrownBy(() -> ReplyFrame.parse(frame.slice(0, frame.length() - 1)))
                .isInstanceOf(MalformedFrameException.class);
    }
}
