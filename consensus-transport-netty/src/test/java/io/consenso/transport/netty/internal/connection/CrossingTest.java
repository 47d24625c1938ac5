// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.transport.netty.Await;
import io.consenso.transport.netty.Cluster;
import io.consenso.transport.netty.FakePeer;
import io.consenso.transport.netty.NettyTransport;
import io.consenso.transport.netty.NoLeaks;
import io.consenso.transport.netty.Recorder;
import io.consenso.transport.netty.internal.wire.WireFormat;
import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Both peers dial at once. The test plays b, and so decides in which order a sees the steps of both handshakes. */
@ExtendWith(NoLeaks.class)
class CrossingTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final Bytes MARK = Bytes.ofUtf8("mark");

    private final Recorder recorder = new Recorder();
    private Cluster cluster;
    private ServerSocket server;
    private NettyTransport a;
    private FakePeer ofA;
    private FakePeer ofB;

    @BeforeEach
    void dialFromBothSides() throws IOException {
        cluster = new Cluster(List.of(A, B));
        server = new ServerSocket(
                cluster.address(B).getPort(), 5, cluster.address(B).getAddress());
        a = cluster.start(
                A,
                options -> options.toBuilder()
                        .handshakeTimeout(Duration.ofMinutes(1))
                        .build());
        a.subscribe("g", recorder);
        ofA = nextCall();
        ofB = FakePeer.dial(a.localAddress());
    }

    @AfterEach
    void close() throws IOException {
        cluster.close();
        server.close();
        ofA.close();
        ofB.close();
    }

    @Test
    void aConnectionInUseIsNotReplaced() throws IOException {
        awaitAcceptance(greet(ofB)).verdict("");
        Await.sure("connected", () -> a.isConnected(B));

        assertClosedWithoutVerdict(greet(ofA));

        assertCarriesFrames(ofB);
    }

    /** b may already send frames on it. */
    @Test
    void anAcceptedCallStays() throws IOException {
        awaitAcceptance(greet(ofB));

        assertClosedWithoutVerdict(greet(ofA));

        assertCarriesFrames(ofB.verdict(""));
    }

    @Test
    void aCallIsNotAcceptedAfterTheOwnOne() throws IOException {
        assertThat(greet(ofA).nextHandshake().hasVerdict()).isTrue();

        assertThatIOException().isThrownBy(() -> awaitAcceptance(greet(ofB)));

        assertCarriesFrames(ofA.verdict(""));
    }

    @Test
    void anAcceptedCallThatFailsPreventsNoLaterConnection() throws IOException {
        awaitAcceptance(greet(ofB));
        assertClosedWithoutVerdict(greet(ofA));
        ofB.verdict("refused by the test").awaitClosed();

        try (FakePeer next = nextCall()) {
            assertThat(greet(next).nextHandshake().hasVerdict()).isTrue();
            assertCarriesFrames(next.verdict(""));
        }
    }

    private FakePeer nextCall() throws IOException {
        FakePeer call = new FakePeer(server.accept());
        call.awaitMagic();
        call.nextHandshake();
        return call;
    }

    private static FakePeer greet(FakePeer peer) throws IOException {
        return peer.magic().hello(WireFormat.VERSION, "default", "b", "a");
    }

    private static FakePeer awaitAcceptance(FakePeer peer) throws IOException {
        peer.awaitMagic();
        peer.nextHandshake();
        assertThat(peer.nextHandshake().getVerdict().getRefusal()).isEmpty();
        return peer;
    }

    private static void assertClosedWithoutVerdict(FakePeer peer) {
        assertThatIOException().isThrownBy(peer::nextHandshake);
    }

    private void assertCarriesFrames(FakePeer peer) throws IOException {
        peer.frame("g", MARK);
        recorder.awaitFrame(MARK);
        a.send("g", B, Frame.of(MARK));
        assertThat(peer.nextFrame().payload()).isEqualTo(MARK);
        assertThat(recorder.disconnects).isEmpty();
    }
}
