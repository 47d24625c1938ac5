// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import io.consenso.transport.netty.FakePeer;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

class WireFormatProperties {
    @Property(tries = 300)
    void framesAreReadBackHoweverTheirBytesAreCut(
            @ForAll @Size(max = 5) List<byte[]> payloads,
            @ForAll String group,
            @ForAll @IntRange(min = 1, max = 40) int piece)
            throws MalformedFrameException {
        List<ReceivedFrame> read = new ArrayList<>();
        for (byte[] body : read(stream(group, payloads), piece)) {
            read.add(ReceivedFrame.parse(body));
        }
        // A lone surrogate cannot be encoded in UTF-8. Both sides must use the same replacement.
        Optional<String> asCarried = Optional.of(new String(Bytes.ofUtf8(group).toArray(), StandardCharsets.UTF_8));
        assertThat(read)
                .isEqualTo(payloads.stream()
                        .map(payload -> new ReceivedFrame(asCarried, false, Bytes.of(payload)))
                        .toList());
    }

    @Property(tries = 300)
    void aFrameIsEncodedAsByTheGeneratedCode(
            @ForAll("names") String group,
            @ForAll @Size(max = 3) List<byte[]> parts,
            @ForAll @IntRange(max = 9) int at) {
        Frame frame = new Frame(parts.stream().map(Bytes::wrap).toList());
        byte[] expected = FakePeer.frameBytes(group, frame.toBytes());
        ByteBuffer target = ByteBuffer.allocate(at + expected.length + 1).position(at);

        WireFormat.putFrame(target, group, frame, new CRC32C());

        assertThat(Arrays.copyOfRange(target.array(), at, target.position())).isEqualTo(expected);
        assertThat(target.remaining()).isEqualTo(1);
        assertThat(WireFormat.overheadBytes(group) + frame.length()).isEqualTo(expected.length);
    }

    /** Any text, and names around the lengths at which a varint gets its second byte. */
    @Provide
    Arbitrary<String> names() {
        return Arbitraries.oneOf(
                Arbitraries.strings().all(),
                Arbitraries.strings().withCharRange('~', '\u0081').withChars('\ud800', '\udc00'),
                Arbitraries.strings().ascii().ofMinLength(122).ofMaxLength(131));
    }

    @Property(tries = 300)
    void aFrameWithOneDamagedBitIsNotDelivered(@ForAll byte[] payload, @ForAll @IntRange(min = 0) int damage) {
        byte[] bytes = stream("g", List.of(payload));
        // Do not damage the length: with a longer one, the reader waits for more bytes.
        int bit = (Integer.BYTES + Integer.BYTES) * 8 + damage % ((bytes.length - 8) * 8);
        bytes[bit / 8] ^= (byte) (1 << bit % 8);
        assertThatThrownBy(() -> read(bytes, bytes.length)).isInstanceOf(MalformedFrameException.class);
    }

    private static byte[] stream(String group, List<byte[]> payloads) {
        List<Bytes> parts = new ArrayList<>();
        parts.add(Bytes.of(new byte[] {'C', 'N', 'S', 'O'}));
        payloads.forEach(payload -> parts.add(Bytes.wrap(FakePeer.frameBytes(group, Bytes.of(payload)))));
        return Bytes.concat(parts).toArray();
    }

    private static List<byte[]> read(byte[] bytes, int piece) {
        FrameReader reader = new FrameReader();
        reader.allow(1 << 20);
        EmbeddedChannel channel = new EmbeddedChannel(reader);
        for (int at = 0; at < bytes.length; at += piece) {
            channel.writeInbound(
                    Unpooled.wrappedBuffer(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + piece))));
        }
        List<byte[]> bodies = new ArrayList<>();
        for (byte[] body = channel.readInbound(); body != null; body = channel.readInbound()) {
            bodies.add(body);
        }
        channel.finish();
        return bodies;
    }
}
