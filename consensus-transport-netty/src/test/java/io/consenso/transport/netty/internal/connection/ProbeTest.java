// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Addresses;
import io.consenso.PeerId;
import io.consenso.transport.netty.Cluster;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import io.consenso.transport.netty.Resolver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests that a probe finds whatever listens at the address of a peer. */
class ProbeTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final PeerId C = PeerId.of("c");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void aPeerOfAnotherClusterAnswersAndAClosedPortDoesNot() throws IOException {
        try (Cluster cluster = new Cluster(List.of(A, B, C))) {
            cluster.start(B, options -> options.toBuilder().cluster("other").build());
            NettyTransport a = cluster.start(A, options -> options);
            assertThat(a.probe(Set.of(B, C), TIMEOUT)).isEqualTo(Map.of(B, Addresses.format(cluster.address(B))));
            assertThat(a.probe(Set.of(C), TIMEOUT)).isEmpty();
        }
    }

    @Test
    void aSilentListenerAtAnAlternativeAddressAnswers() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, LOOPBACK);
                Cluster cluster = new Cluster(List.of(A, B))) {
            NettyTransport a = cluster.start(A, options -> options);
            String address = Addresses.format(LOOPBACK.getHostAddress(), silent.getLocalPort());
            a.setAlternatives(B, List.of(address));
            assertThat(a.probe(Set.of(B), TIMEOUT)).isEqualTo(Map.of(B, address));
        }
    }

    @Test
    void thisProcessAtTheFormerAddressOfAPeerIsNoAnswer() throws IOException {
        try (Cluster cluster = new Cluster(List.of(A, B))) {
            NettyTransport a = cluster.start(A, options -> options);
            a.connect(B, a.address());
            assertThat(a.probe(Set.of(B), TIMEOUT)).isEmpty();
        }
    }

    @Test
    void anUnknownNameIsNoAnswer() throws IOException {
        try (NettyTransport a = bind(_ -> {
            throw new UnknownHostException();
        })) {
            assertThat(a.probe(Set.of(B), TIMEOUT)).isEmpty();
        }
    }

    @Test
    void aLookupThatHangsProvesNothing() throws IOException {
        CompletableFuture<List<InetSocketAddress>> lookup = new CompletableFuture<>();
        try (NettyTransport a = bind(_ -> lookup.join())) {
            assertThatThrownBy(() -> a.probe(Set.of(B), Duration.ofMillis(10)))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("cannot try b.invalid:1");
        } finally {
            lookup.complete(List.of());
        }
    }

    private static NettyTransport bind(Resolver resolver) throws IOException {
        Map<PeerId, InetSocketAddress> peers =
                Map.of(A, new InetSocketAddress(LOOPBACK, 0), B, InetSocketAddress.createUnresolved("b.invalid", 1));
        return NettyTransport.bind(
                NettyOptions.builder(A, peers).resolver(resolver).build());
    }
}
