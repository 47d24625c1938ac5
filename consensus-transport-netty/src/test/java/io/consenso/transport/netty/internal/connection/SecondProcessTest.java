// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.transport.netty.Await;
import io.consenso.transport.netty.Cluster;
import io.consenso.transport.netty.FakePeer;
import io.consenso.transport.netty.LogCapture;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import io.consenso.transport.netty.NoLeaks;
import io.consenso.transport.netty.Recorder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests two processes with the same peer id: an operator's mistake, or a restart that the other side has not noticed.
 */
@ExtendWith(NoLeaks.class)
class SecondProcessTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final Bytes MARK = Bytes.ofUtf8("mark");

    private final Recorder recorder = new Recorder();
    private Cluster cluster;
    private NettyTransport b;

    @BeforeEach
    void open() throws IOException {
        cluster = new Cluster(List.of(A, B));
    }

    /** Only the peer dials, so no two connections cross. A ping may take half of the timeout. */
    private void startB(Duration handshakeTimeout) throws IOException {
        b = cluster.startAlone(
                B,
                options ->
                        options.toBuilder().handshakeTimeout(handshakeTimeout).build());
        b.subscribe("g", recorder);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aSecondProcessIsRefusedWithOneLineWhileTheFirstAnswersAndTakesOverWhenItEnds() throws IOException {
        startB(Duration.ofMinutes(1));
        NettyTransport first = cluster.start(A, SecondProcessTest::quick);
        cluster.awaitConnected();
        try (LogCapture log = new LogCapture();
                NettyTransport second = NettyTransport.bind(
                        quick(NettyOptions.builder(A, cluster.addresses).build()).toBuilder()
                                .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                                .build())) {
            Await.sure("refusals", () -> second.stats().connectionsRefused() >= 20);
            assertThat(recorder.disconnects).isEmpty();
            first.send("g", B, Frame.of(MARK));
            recorder.awaitFrame(MARK);
            assertThat(log.warnings("b")).singleElement().asString().contains("another process with the id a");
            assertThat(log.warnings("a")).singleElement().asString().contains("another process with the id a");

            first.close();
            Await.sure("the second one takes over", () -> second.isConnected(B) && b.isConnected(A));
            Await.sure("onDisconnect", () -> !recorder.disconnects.isEmpty());
            assertThat(recorder.disconnects).containsExactly(A);
        }
    }

    /** The machine of the first process lost its power, so its connection was not closed. */
    @Test
    @Tag("process")
    void aRestartedProcessReplacesAHalfOpenConnection() throws IOException {
        startB(Duration.ofSeconds(10));
        try (FakePeer dead = FakePeer.connected(b.localAddress(), "a", "b", 1)) {
            Await.sure("connected", () -> b.isConnected(A));
            NettyTransport restarted = cluster.start(A, SecondProcessTest::quick);
            Await.sure("the restarted one is connected", () -> restarted.isConnected(B));
            dead.awaitClosed();
            Await.sure("onDisconnect", () -> !recorder.disconnects.isEmpty());
            assertThat(recorder.disconnects).containsExactly(A);
            restarted.send("g", B, Frame.of(MARK));
            recorder.awaitFrame(MARK);
            assertThat(restarted.stats().connectionsRefused()).isZero();
        }
    }

    /** The idle timeout is one minute, so it does not help here. */
    private static NettyOptions quick(NettyOptions options) {
        return options.toBuilder()
                .reconnect(Duration.ofMillis(1), Duration.ofMillis(10))
                .handshakeTimeout(Duration.ofMinutes(1))
                .idleTimeout(Duration.ofMinutes(1))
                .build();
    }
}
