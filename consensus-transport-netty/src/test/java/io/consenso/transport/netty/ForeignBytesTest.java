// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.transport.netty.internal.wire.WireFormat;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Sends invalid bytes. They must close only the connection on which they arrive: b and c stay connected. */
@ExtendWith(NoLeaks.class)
class ForeignBytesTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final PeerId C = PeerId.of("c");
    private static final Bytes MARK = Bytes.ofUtf8("mark");

    private Cluster cluster;
    private NettyTransport b;
    private Recorder recorder;
    private LogCapture log;

    @BeforeEach
    void open() throws IOException {
        log = new LogCapture();
        cluster = new Cluster(List.of(A, B, C));
        b = cluster.start(
                B,
                options -> options.toBuilder()
                        .frameBytesMax(1000)
                        .acceptsUnknownPeers(false)
                        .build());
        cluster.start(C, options -> options.toBuilder().frameBytesMax(1000).build());
        cluster.awaitConnected();
        recorder = new Recorder();
        b.subscribe("g", recorder);
    }

    @AfterEach
    void otherConnectionsStayOpenAndOneLineIsLogged() {
        cluster.get(C).send("g", B, Frame.of(MARK));
        recorder.awaitFrame(MARK);
        assertThat(recorder.disconnects).doesNotContain(C);
        assertThat(b.stats().badFrames()).isEqualTo(1);
        assertThat(log.warnings("b")).hasSize(1);
        cluster.close();
        log.close();
    }

    @Test
    void anHttpRequestEndsItsConnection() throws IOException {
        client("GET / HTTP/1.1\r\nHost: here\r\n\r\n".getBytes(US_ASCII));
        assertThat(log.warnings("b").getFirst()).contains("not a Consenso connection, the first bytes are 0x47455420");
    }

    @Test
    void manyForeignConnectionsAreOneWarning() throws IOException {
        for (int i = 0; i < 20; i++) {
            try (FakePeer scanner = FakePeer.dial(b.localAddress())) {
                scanner.magic()
                        .hello(WireFormat.VERSION, "default", "scanner" + i, "b")
                        .awaitClosed();
            }
        }
        client(new byte[100]);
    }

    @Test
    void randomBytesEndTheirConnection() throws IOException {
        byte[] garbage = new byte[100_000];
        new Random(1).nextBytes(garbage);
        client(garbage);
    }

    @Test
    void theRightMagicAndALongLengthEndTheirConnection() throws IOException {
        try (FakePeer client = FakePeer.dial(b.localAddress())) {
            client.magic().raw(FakePeer.prefix(1 << 30, 0)).awaitClosed();
        }
        assertThat(log.warnings("b").getFirst()).contains("a frame of 1073741824 bytes exceeds the limit of 4096");
    }

    @Test
    void anOversizedFrameEndsItsConnection() throws IOException {
        afterHandshake(FakePeer.frameBytes("g", Bytes.wrap(new byte[10_000])));
        assertThat(log.warnings("b").getFirst()).contains("a frame of 10004 bytes");
    }

    @Test
    void aNegativeLengthEndsItsConnection() throws IOException {
        afterHandshake(FakePeer.prefix(-1, 0));
        assertThat(log.warnings("b").getFirst()).contains("a frame of 4294967295 bytes");
    }

    @Test
    void aFrameWithoutReadableHeaderEndsItsConnection() throws IOException {
        Bytes headerBeyondTheEnd = Bytes.of((byte) 100, (byte) 1);
        byte[] prefix = FakePeer.prefix(headerBeyondTheEnd.length(), headerBeyondTheEnd.crc32c());
        afterHandshake(
                Bytes.concat(List.of(Bytes.wrap(prefix), headerBeyondTheEnd)).toArray());
        assertThat(log.warnings("b").getFirst()).contains("cannot parse the frame header");
    }

    @Test
    void aDamagedFrameEndsItsConnectionAfterThoseBeforeIt() throws IOException {
        byte[] damaged = FakePeer.frameBytes("g", Bytes.ofUtf8("second"));
        damaged[damaged.length - 1] ^= 1;
        try (FakePeer a = FakePeer.connected(b.localAddress(), "a", "b")) {
            a.frame("g", Bytes.ofUtf8("first")).raw(damaged).frame("g", Bytes.ofUtf8("third"));
            a.awaitClosed();
        } finally {
            Await.sure("onDisconnect", () -> recorder.disconnects.equals(List.of(A)));
            assertThat(recorder.frames).containsExactly(Bytes.ofUtf8("first"));
        }
        assertThat(log.warnings("b").getFirst()).contains("connection to a", "checksum");
    }

    private void client(byte[] bytes) throws IOException {
        try (FakePeer client = FakePeer.dial(b.localAddress())) {
            client.raw(bytes).awaitClosed();
        }
    }

    private void afterHandshake(byte[] bytes) throws IOException {
        try (FakePeer a = FakePeer.connected(b.localAddress(), "a", "b")) {
            a.raw(bytes).awaitClosed();
        }
    }
}
