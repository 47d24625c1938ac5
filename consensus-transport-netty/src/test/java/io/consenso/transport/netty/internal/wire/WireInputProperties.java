// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.wire;

import static io.consenso.tests.fixtures.AnyInput.checkBytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.spi.MalformedFrameException;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Gives any input to the decoders of records and frames. Opens no socket. */
class WireInputProperties {
    private static final byte[] BODY = Bytes.concat(List.of(WireFormat.header("group"), Bytes.ofUtf8("payload")))
            .toArray();

    @Property(tries = 200)
    void streamsOfRecords(@ForAll Random random) throws Exception {
        ByteBuffer stream = ByteBuffer.allocate(Integer.BYTES + 2 * (WireFormat.PREFIX_BYTES + BODY.length));
        stream.putInt(WireFormat.MAGIC);
        while (stream.hasRemaining()) {
            stream.putInt(BODY.length).putInt(Bytes.wrap(BODY).crc32c()).put(BODY);
        }
        checkBytes(random, List.of(stream.array()), MalformedFrameException.class, bytes -> {
            FrameReader reader = new FrameReader();
            reader.allow(32 << 20);
            EmbeddedChannel channel = new EmbeddedChannel(reader);
            try {
                channel.writeInbound(Unpooled.wrappedBuffer(bytes));
                // Zeros are records without a body, and four bytes of 0xFF are their own checksum.
                assertThat(channel.inboundMessages().stream().map(byte[].class::cast))
                        .allMatch(body ->
                                body.length == 0 || Bytes.wrap(body).equals(Bytes.wrap(BODY)) || body.length == 4);
            } finally {
                channel.finishAndReleaseAll();
            }
        });
    }

    @Property(tries = 300)
    void bodiesOfFrames(@ForAll Random random) throws Exception {
        checkBytes(random, List.of(BODY), MalformedFrameException.class, ReceivedFrame::parse);
    }
}
