// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.transport.netty.Await;
import io.consenso.transport.netty.Cluster;
import io.consenso.transport.netty.FakePeer;
import io.consenso.transport.netty.LogCapture;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import io.consenso.transport.netty.NoLeaks;
import io.consenso.transport.netty.Recorder;
import io.consenso.transport.netty.internal.wire.WireFormat;
import io.consenso.transport.netty.proto.Handshake;
import io.consenso.transport.netty.proto.Hello;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(NoLeaks.class)
class HandshakeTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final PeerId C = PeerId.of("c");

    private Cluster cluster;
    private LogCapture log;

    @BeforeEach
    void open() throws IOException {
        cluster = new Cluster(List.of(A, B, C));
        log = new LogCapture();
    }

    @AfterEach
    void close() {
        cluster.close();
        log.close();
    }

    @Test
    void anotherClusterIsRefusedWithOneLineOnEachSide() throws IOException {
        NettyTransport a = cluster.start(
                A, options -> quick(options).toBuilder().cluster("blue").build());
        // With short pauses, b would dial too if a is delayed, and each side would log a second line.
        NettyTransport b = cluster.start(
                B,
                options -> options.toBuilder()
                        .reconnect(Duration.ofMinutes(1), Duration.ofMinutes(1))
                        .cluster("green")
                        .build());
        awaitRefusals(a, b);
        assertThat(log.warnings("a"))
                .singleElement()
                .asString()
                .contains("connection to b", "cluster id", "blue", "green");
        assertThat(log.warnings("b"))
                .singleElement()
                .asString()
                .contains("connection from", "cluster id", "blue", "green");
        assertThat(a.isConnected(B)).isFalse();
        assertThat(b.isConnected(A)).isFalse();
    }

    @Test
    void aPeerThatIsNotListedIsRefusedWithOneLineOnEachSide() throws IOException {
        NettyTransport a = cluster.start(A, HandshakeTest::quick);
        NettyTransport b = start(NettyOptions.builder(B, Map.of(B, cluster.address(B)))
                .acceptsUnknownPeers(false)
                .build());
        awaitRefusals(a, b);
        assertThat(log.warnings("a")).singleElement().asString().contains("a is not among the peers of b");
        assertThat(log.warnings("b")).singleElement().asString().contains("a is not among the peers of b");
    }

    @Test
    void aPeerAtTheAddressOfAnotherIsRefusedWithOneLineOnEachSide() throws IOException {
        InetSocketAddress addressOfC = cluster.address(C);
        NettyTransport a = start(NettyOptions.builder(A, Map.of(A, cluster.address(A), B, addressOfC))
                .build());
        NettyTransport c = start(NettyOptions.builder(C, Map.of(A, cluster.address(A), C, addressOfC))
                .build());
        awaitRefusals(a, c);
        assertThat(log.warnings("a")).singleElement().asString().contains("a tried to connect to b, but reached c");
        assertThat(log.warnings("c")).singleElement().asString().contains("a tried to connect to b, but reached c");
    }

    @Test
    void aCallerOfAnotherVersionIsRefusedWithAReason() throws IOException {
        NettyTransport b = cluster.start(B, HandshakeTest::quick);
        try (FakePeer a = FakePeer.dial(b.localAddress())) {
            a.magic().hello(98, 99, "default", "a", "b").awaitMagic();
            assertThat(a.nextHandshake().getHello().getHighestVersion()).isEqualTo(WireFormat.VERSION);
            assertThat(a.nextHandshake().getVerdict().getRefusal())
                    .isEqualTo("a speaks the protocol versions 98 to 99, b speaks 1 to 1; upgrade b");
            a.awaitClosed();
        }
        assertThat(log.warnings("b"))
                .singleElement()
                .asString()
                .contains("a speaks the protocol versions 98 to 99, b speaks 1 to 1; upgrade b");
        assertThat(b.stats().connectionsRefused()).isEqualTo(1);
    }

    /** Its Hello has the version 1 and no highest version. */
    @Test
    void aBuildOfStorageFormat1IsRefusedWithAReason() throws IOException {
        NettyTransport b = cluster.start(B, HandshakeTest::quick);
        try (FakePeer a = FakePeer.dial(b.localAddress())) {
            a.magic().hello(1, 0, "default", "a", "b").awaitMagic();
            a.nextHandshake();
            assertThat(a.nextHandshake().getVerdict().getRefusal())
                    .isEqualTo("a runs a build of storage format 1, which cannot work together with the build of b; "
                            + "upgrade a");
            a.awaitClosed();
        }
    }

    @Test
    void aNewerPeerThatStillSpeaksThisVersionIsAccepted() throws IOException {
        NettyTransport b = cluster.start(B, HandshakeTest::quick);
        try (FakePeer a = FakePeer.dial(b.localAddress())) {
            a.magic()
                    .hello(WireFormat.VERSION, WireFormat.VERSION + 1, "default", "a", "b")
                    .awaitMagic();
            a.nextHandshake();
            assertThat(a.nextHandshake().getVerdict().getRefusal()).isEmpty();
        }
    }

    @Test
    void aCalledPeerOfAnotherVersionIsRefusedWithAReason() throws IOException {
        try (ServerSocket server = listenAs(B)) {
            cluster.start(A, HandshakeTest::quick);
            try (FakePeer b = new FakePeer(server.accept())) {
                b.awaitMagic();
                Hello hello = b.nextHandshake().getHello();
                assertThat(hello.getFrom() + hello.getTo()).isEqualTo("ab");
                b.magic().hello(99, "default", "b", "a").verdict("");
                assertThat(b.nextHandshake().getVerdict().getRefusal()).endsWith("upgrade a");
                b.awaitClosed();
            }
        }
        Await.sure("one line", () -> log.warnings("a").size() == 1);
        assertThat(log.warnings("a").getFirst())
                .contains("connection to b", "b speaks the protocol versions 99 to 99, a speaks 1 to 1; upgrade a");
    }

    @Test
    void aCalledPeerThatTurnsOutToBeAnotherIsRefused() throws IOException {
        try (ServerSocket server = listenAs(B)) {
            cluster.start(A, HandshakeTest::quick);
            try (FakePeer c = new FakePeer(server.accept())) {
                c.magic()
                        .hello(WireFormat.VERSION, "default", "c", "a")
                        .verdict("")
                        .awaitMagic();
                c.nextHandshake();
                assertThat(c.nextHandshake().getVerdict().getRefusal())
                        .isEqualTo("a tried to connect to b, but reached c");
                c.awaitClosed();
            }
        }
    }

    @Test
    void aCallerWithTheIdOfTheCalledPeerIsRefused() throws IOException {
        NettyTransport a = cluster.start(A, HandshakeTest::quick);
        assertThat(catchThrowable(() -> FakePeer.connected(a.localAddress(), "a", "a")))
                .hasMessageContaining("a is not among the peers of a");
    }

    @Test
    void aNameThatIsNoPeerIdIsRefused() throws IOException {
        NettyTransport b = cluster.start(B, HandshakeTest::quick);
        try (FakePeer client = FakePeer.dial(b.localAddress())) {
            client.magic()
                    .hello(WireFormat.VERSION, "default", "not a\nname", "b")
                    .awaitMagic();
            client.nextHandshake();
            assertThat(client.nextHandshake().getVerdict().getRefusal()).contains("not among the peers");
            client.awaitClosed();
        }
        assertThat(log.warnings("b")).singleElement().asString().contains("not a\\nname is not among the peers");
    }

    @Test
    void aVerdictBeforeTheGreetingIsInvalid() throws IOException {
        NettyTransport b = cluster.start(B, HandshakeTest::quick);
        try (FakePeer a = FakePeer.dial(b.localAddress())) {
            a.magic().verdict("").awaitClosed();
        }
        assertThat(b.stats().badFrames()).isEqualTo(1);
        assertThat(log.warnings("b")).singleElement().asString().contains("unexpected handshake message");
    }

    @Test
    void framesBeforeTheEndOfTheHandshakeAreNotDelivered() throws IOException {
        NettyTransport b = cluster.start(B, HandshakeTest::quick);
        Recorder recorder = new Recorder();
        b.subscribe("g", recorder);
        try (FakePeer a = FakePeer.dial(b.localAddress())) {
            a.magic().hello(WireFormat.VERSION, "default", "a", "b").frame("g", Bytes.ofUtf8("early"));
            a.awaitClosed();
        }
        assertThat(recorder.frames).isEmpty();
        assertThat(recorder.disconnects).isEmpty();
    }

    @Test
    void aCallerThatSendsNothingIsDisconnected() throws IOException {
        NettyTransport b = cluster.start(
                B,
                options -> options.toBuilder()
                        .handshakeTimeout(Duration.ofMillis(50))
                        .build());
        try (FakePeer a = FakePeer.dial(b.localAddress())) {
            a.awaitClosed();
        }
        Await.sure("the line", () -> log.infos("b").toString().contains("no answer to the handshake within 50 ms"));
        assertThat(log.warnings("b")).isEmpty();
    }

    @Test
    void theFirstFrameMayFollowTheVerdictAtOnce() throws IOException {
        NettyTransport b = cluster.start(B, HandshakeTest::quick);
        Recorder recorder = new Recorder();
        b.subscribe("g", recorder);
        try (FakePeer a = FakePeer.connected(b.localAddress(), "a", "b")) {
            a.frame("g", Bytes.ofUtf8("first"));
            recorder.awaitFrame(Bytes.ofUtf8("first"));
        }
        Await.sure("onDisconnect", () -> recorder.disconnects.equals(List.of(A)));
    }

    @Test
    void aGreetingKeepsItsMeaningInLaterVersions() throws IOException {
        Hello hello = Hello.newBuilder()
                .setLowestVersion(2)
                .setCluster("x")
                .setFrom("a")
                .setTo("b")
                .setHighestVersion(3)
                .build();
        byte[] asSent = Handshake.newBuilder().setHello(hello).build().toByteArray();
        assertThat(asSent).isEqualTo(new byte[] {10, 13, 8, 2, 18, 1, 'x', 26, 1, 'a', 34, 1, 'b', 48, 3});
    }

    private void awaitRefusals(NettyTransport dialer, NettyTransport acceptor) {
        Await.sure("several attempts", () -> dialer.stats().connectionsRefused() >= 3);
        Await.sure("as many on the other side", () -> acceptor.stats().connectionsRefused() >= 3);
    }

    private NettyTransport start(NettyOptions options) throws IOException {
        NettyTransport transport = NettyTransport.bind(quick(options));
        cluster.transports.put(options.self(), transport);
        return transport;
    }

    private ServerSocket listenAs(PeerId id) throws IOException {
        InetSocketAddress address = cluster.address(id);
        return new ServerSocket(address.getPort(), 5, address.getAddress());
    }

    private static NettyOptions quick(NettyOptions options) {
        return options.toBuilder()
                .reconnect(Duration.ofMillis(1), Duration.ofMillis(10))
                .build();
    }
}
