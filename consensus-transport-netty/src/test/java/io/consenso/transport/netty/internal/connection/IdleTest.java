// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import io.consenso.transport.netty.Await;
import io.consenso.transport.netty.Cluster;
import io.consenso.transport.netty.FakePeer;
import io.consenso.transport.netty.LogCapture;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import io.consenso.transport.netty.NoLeaks;
import io.consenso.transport.netty.Recorder;
import io.consenso.transport.netty.Security;
import io.consenso.transport.netty.internal.wire.WireFormat;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a silent connection is closed, and that a healthy one stays whatever the two idle timeouts are. */
@ExtendWith(NoLeaks.class)
@ParameterizedClass
@EnumSource(Security.class)
class IdleTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");

    private final Security security;
    private final Cluster cluster;

    IdleTest(Security security) throws IOException {
        this.security = security;
        cluster = new Cluster(List.of(A, B), security);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private NettyTransport startB(Duration idleTimeout) throws IOException {
        return cluster.startAlone(
                B, options -> options.toBuilder().idleTimeout(idleTimeout).build());
    }

    private FakePeer connectA() throws IOException {
        return FakePeer.connected(cluster.address(B), "a", "b", security);
    }

    @Test
    void aPeerThatSendsNothingIsDisconnected() throws IOException {
        startB(Duration.ofMillis(40));
        try (LogCapture log = new LogCapture();
                FakePeer a = connectA()) {
            a.awaitClosed();
            Await.sure("one line", () -> log.warnings("b").size() == 1);
            assertThat(log.warnings("b").getFirst()).contains("no data received for 40 ms");
        }
    }

    @Test
    @Tag("process")
    void aSilentPeerIsDisconnectedAtOnceAlthoughTheSocketIsFull() throws IOException {
        NettyTransport b = startB(Duration.ofSeconds(1));
        try (LogCapture log = new LogCapture();
                FakePeer a = connectA()) {
            Await.sure("connected", () -> b.isConnected(A));
            // More than the socket takes, but not much more, because TLS encrypts the rest before it closes.
            b.send("g", A, Frame.of(Bytes.wrap(new byte[6 << 20])));
            Await.sure("it is silent", () -> !log.warnings("b").isEmpty());
            long start = System.nanoTime();
            Await.sure("it is closed", () -> !b.isConnected(A));
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(2));
            a.awaitClosed();
        }
    }

    @Test
    @Tag("process")
    void aPartOfARecordEndsTheSilence() throws IOException {
        NettyTransport b = startB(Duration.ofSeconds(1));
        try (FakePeer a = connectA()) {
            Await.sure("connected", () -> b.isConnected(A));
            a.hold().frame("g", Bytes.wrap(new byte[6_000]));
            Await.holds(Duration.ofSeconds(2), () -> {
                a.release(1);
                return b.isConnected(A);
            });
        }
    }

    @Test
    @Tag("process")
    void anIdlePeerSendsHeartbeats() throws IOException {
        NettyTransport b = startB(Duration.ofHours(1));
        try (FakePeer a = connectA()) {
            for (int i = 0; i < 3; i++) {
                assertThat(a.nextRecord().group()).isEmpty();
            }
            assertThat(b.isConnected(A)).isTrue();
            assertThat(b.stats().framesReceived()).isZero();
        }
    }

    @Test
    @Tag("process")
    void aPeerThatOnlyAnswersPingsStays() throws IOException {
        NettyTransport b = startB(Duration.ofSeconds(1));
        try (FakePeer a = connectA()) {
            for (int i = 0; i < 4; i++) {
                assertThat(a.nextFrame().isPing()).isTrue();
                a.heartbeat();
            }
            assertThat(b.isConnected(A)).isTrue();
        }
    }

    @Test
    @Tag("process")
    void aPingDoesNotSplitAFrameForAClient() throws IOException {
        Recorder recorder = new Recorder();
        NettyTransport b = startB(Duration.ofSeconds(2));
        b.subscribe(Transport.FROM_CLIENT + "g", recorder);
        Bytes large = Bytes.wrap(new byte[2 << 20]);
        try (FakePeer client = FakePeer.client(b.localAddress(), security)) {
            Await.sure("connected", () -> !recorder.connects.isEmpty());
            b.send("g", recorder.connects.getFirst(), Frame.of(large));
            Await.holds(Duration.ofMillis(1_200), recorder.disconnects::isEmpty);
            client.heartbeat();
            assertThat(client.nextFrame().payload()).isEqualTo(large);
            assertThat(client.nextFrame().isPing()).isTrue();
        }
    }

    @Test
    @Tag("process")
    void aPingIsAnsweredAtOnceButAHeartbeatIsNot() throws IOException {
        startB(Duration.ofHours(1));
        try (FakePeer a = connectA()) {
            // Of its own accord, b sends a heartbeat every 375 ms.
            long start = System.nanoTime();
            for (int i = 0; i < 40; i++) {
                ByteBuf ping = WireFormat.ping(UnpooledByteBufAllocator.DEFAULT);
                a.raw(ByteBufUtil.getBytes(ping));
                ping.release();
                assertThat(a.nextRecord().group()).isEmpty();
            }
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(10));

            // Only a few of its own heartbeats arrive in this time. Answers would be thousands.
            int received = 0;
            for (long end = System.nanoTime() + 750_000_000; System.nanoTime() - end < 0; received++) {
                a.heartbeat();
                assertThat(a.nextRecord().group()).isEmpty();
            }
            assertThat(received).isLessThan(20);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 1, 3600", "true, 3600, 1", "false, 1, 3600", "false, 3600, 1"})
    @Tag("long")
    void sidesWithDifferentTimeoutsStayConnected(boolean isClient, int dialerSeconds, int acceptorSeconds)
            throws IOException {
        NettyTransport b = startB(Duration.ofSeconds(acceptorSeconds));
        NettyOptions.Builder options =
                isClient ? NettyOptions.client(List.of(b.address())) : NettyOptions.builder(A, cluster.addresses);
        options.idleTimeout(Duration.ofSeconds(dialerSeconds));
        try (NettyTransport dialer = NettyTransport.bind(security.apply(options.build()))) {
            Recorder recorder = new Recorder();
            dialer.subscribe("g", recorder);
            Await.sure(
                    "connected",
                    () -> dialer.peers().stream()
                            .anyMatch(peer -> !peer.equals(dialer.self()) && dialer.isConnected(peer)));
            Await.holds(Duration.ofSeconds(2), recorder.disconnects::isEmpty);
        }
    }
}
