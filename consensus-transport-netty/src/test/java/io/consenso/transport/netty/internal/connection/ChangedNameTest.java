// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.transport.netty.Await;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Tests names whose first address does not lead to the peer. Asks no resolver of the system. */
class ChangedNameTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final InetSocketAddress ANY = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final InetSocketAddress NAME = InetSocketAddress.createUnresolved("b.test", 7000);

    /** The kernel accepts connections for a process that hangs, and so does a proxy without a target. */
    @Test
    void aChangedNameEndsAnAttemptAtAProcessThatHangs() throws IOException {
        try (ServerSocket hanging = new ServerSocket(0, 5, ANY.getAddress());
                NettyTransport b = NettyTransport.bind(B, Map.of(B, ANY))) {
            AtomicReference<InetSocketAddress> target =
                    new AtomicReference<>((InetSocketAddress) hanging.getLocalSocketAddress());
            NettyOptions options = NettyOptions.builder(A, Map.of(A, ANY, B, NAME))
                    .handshakeTimeout(Duration.ofHours(1))
                    .resolver(_ -> List.of(target.get()))
                    .build();
            try (NettyTransport a = NettyTransport.bind(options);
                    Socket attempt = hanging.accept()) {
                assertThat(attempt.isConnected()).isTrue();
                target.set(b.localAddress());
                Await.sure("connected at the new address", () -> a.isConnected(B));
            }
        }
    }
}
