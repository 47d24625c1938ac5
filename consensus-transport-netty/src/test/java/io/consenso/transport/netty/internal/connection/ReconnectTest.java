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
import io.consenso.transport.netty.Resolver;
import io.consenso.transport.netty.internal.thread.EventLoops;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(NoLeaks.class)
class ReconnectTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final Bytes MARK = Bytes.ofUtf8("mark");

    private Cluster cluster;

    @BeforeEach
    void open() throws IOException {
        cluster = new Cluster(List.of(A, B));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aCalledPeerThatRestartsIsFoundAgain() throws IOException {
        reconnectsAfterRestart(B, A);
    }

    @Test
    void aCallingPeerReconnectsAfterARestart() throws IOException {
        reconnectsAfterRestart(A, B);
    }

    private void reconnectsAfterRestart(PeerId restarted, PeerId other) throws IOException {
        try (LogCapture log = new LogCapture()) {
            reconnectsAfterRestart(restarted, other, log);
        }
    }

    private void reconnectsAfterRestart(PeerId restarted, PeerId other, LogCapture log) throws IOException {
        cluster.start(A, ReconnectTest::quick);
        cluster.start(B, ReconnectTest::quick);
        cluster.awaitConnected();
        Recorder recorder = new Recorder();
        Recorder ofAnotherGroup = new Recorder();
        Recorder ofTheClosed = new Recorder();
        cluster.get(other).subscribe("g", recorder);
        cluster.get(other).subscribe("h", ofAnotherGroup);
        cluster.get(restarted).subscribe("g", ofTheClosed);

        cluster.get(restarted).close();
        Await.sure("onDisconnect", () -> recorder.disconnects.equals(List.of(restarted)));
        Await.sure("onDisconnect", () -> ofAnotherGroup.disconnects.equals(List.of(restarted)));
        assertThat(cluster.get(other).isConnected(restarted)).isFalse();
        assertThat(ofTheClosed.disconnects).isEmpty();

        recorder.connects.clear();
        cluster.start(restarted, ReconnectTest::quick);
        cluster.awaitConnected();
        Await.sure("onConnect", () -> recorder.connects.contains(restarted));
        assertThat(log.infos(other.value()))
                .extracting(line -> line.replaceAll(" at .*| to [ab]\\b(?! was)|, will retry.*", ""))
                .containsSubsequence(
                        other + ": connected",
                        other + ": the connection to " + restarted + " was closed",
                        other + ": connected");
        cluster.get(restarted).send("g", other, Frame.of(MARK));
        recorder.awaitFrame(MARK);
    }

    @Test
    void aPeerIsListeningWhileItIsPausedButNotWhenItIsGone() throws IOException {
        NettyTransport a = cluster.start(
                A,
                options -> quick(options).toBuilder()
                        .handshakeTimeout(Duration.ofMillis(500))
                        .build());
        cluster.start(B, ReconnectTest::quick);
        cluster.awaitConnected();
        assertThat(a.isListening(B)).isTrue();

        cluster.get(B).close();
        Await.sure("the process is gone", () -> !a.isListening(B));

        try (ServerSocket paused = new ServerSocket()) {
            paused.setSoTimeout(60_000);
            paused.bind(cluster.address(B));
            try (Socket unanswered = paused.accept()) {
                unanswered.setSoTimeout(60_000);
                unanswered.getInputStream().readAllBytes();
                assertThat(a.isListening(B))
                        .as("after a handshake without an answer")
                        .isTrue();
            }
        }
    }

    @Test
    void aPeerIsNotListeningIfAProxyClosesTheConnection() throws IOException {
        try (ServerSocket proxy = new ServerSocket()) {
            proxy.setSoTimeout(60_000);
            proxy.bind(cluster.address(B));
            NettyTransport a = cluster.start(
                    A,
                    options -> options.toBuilder()
                            .reconnect(Duration.ofSeconds(2), Duration.ofSeconds(2))
                            .build());
            try (Socket accepted = proxy.accept()) {
                Await.sure("the socket is open", () -> accepted.isConnected() && a.isListening(B));
            }
            Await.sure("the socket is closed", () -> !a.isListening(B));
        }
    }

    @Test
    void aPeerThatStartsLaterIsConnectedAndLoggedOnce() throws IOException {
        try (LogCapture log = new LogCapture()) {
            AtomicInteger attempts = new AtomicInteger();
            NettyOptions options =
                    quick(NettyOptions.builder(A, cluster.addresses).build());
            cluster.transports.put(A, bind(options, address -> {
                attempts.incrementAndGet();
                return List.of(address);
            }));
            Await.sure("attempts", () -> attempts.get() > 3);
            cluster.startAlone(B, ReconnectTest::quick);
            cluster.awaitConnected();
            assertThat(log.infos("a").stream().filter(line -> line.contains("cannot connect to b")))
                    .hasSize(1);
        }
    }

    @Test
    void aPeerIsConnectedAfterALookupThatRanOutOfMemory() throws IOException {
        AtomicInteger lookups = new AtomicInteger();
        cluster.transports.put(
                A, bind(quick(NettyOptions.builder(A, cluster.addresses).build()), address -> {
                    if (lookups.getAndIncrement() == 0) {
                        throw new OutOfMemoryError("thrown by the test");
                    }
                    return List.of(address);
                }));
        cluster.startAlone(B, ReconnectTest::quick);
        cluster.awaitConnected();
    }

    @Test
    void aPeerIsConnectedAfterNoThreadCouldBeCreatedForItsLookup() throws IOException {
        Endpoint endpoint =
                Endpoint.of(quick(NettyOptions.builder(A, cluster.addresses).build()), Optional.empty());
        Link link = Objects.requireNonNull(endpoint.links().get(B));
        EventLoops loops = EventLoops.start(1, Duration.ZERO, new DefaultThreadFactory("consenso-transport-a", true));
        AtomicInteger lookups = new AtomicInteger();
        Executor failsOnce = lookup -> {
            if (lookups.incrementAndGet() == 2) {
                throw new OutOfMemoryError("thrown by the test");
            }
            lookup.run();
        };
        try {
            new Dialer(endpoint, link, cluster.address(B), loops, loops.group().next(), Resolver.SYSTEM, failsOnce)
                    .start();
            Await.sure("the failure", () -> lookups.get() >= 2);
            cluster.startAlone(B, ReconnectTest::quick);
            Await.sure("connected", () -> link.connection() != null);
        } finally {
            endpoint.channels().close().awaitUninterruptibly();
            loops.group().shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    /** Simulates a cut link with a listener whose queue is full, so it does not answer. */
    @Test
    @SuppressWarnings("try") // they only have to be open
    void anUnansweredAttemptToConnectIsSoonRepeated() throws IOException {
        InetSocketAddress address = cluster.address(B);
        AtomicInteger attempts = new AtomicInteger();
        try (ServerSocket _ = new ServerSocket(address.getPort(), 1, address.getAddress());
                Socket _ = new Socket(address.getAddress(), address.getPort());
                Socket _ = new Socket(address.getAddress(), address.getPort())) {
            NettyOptions options = quick(
                            NettyOptions.builder(A, cluster.addresses).build())
                    .toBuilder()
                    .handshakeTimeout(Duration.ofHours(1))
                    .idleTimeout(Duration.ofMillis(100))
                    .build();
            cluster.transports.put(A, bind(options, to -> {
                attempts.incrementAndGet();
                return List.of(to);
            }));
            Await.sure("attempts", () -> attempts.get() > 3);
        }
        cluster.startAlone(
                B,
                options -> quick(options).toBuilder()
                        .idleTimeout(Duration.ofMillis(100))
                        .build());
        cluster.awaitConnected();
    }

    @Test
    void theAddressIsResolvedAgainForEachAttempt() throws IOException {
        Map<PeerId, InetSocketAddress> addresses = new HashMap<>(cluster.addresses);
        InetSocketAddress byName = InetSocketAddress.createUnresolved("b.example.invalid", 1);
        InetSocketAddress deadEnd = new Cluster(List.of(B)).address(B);
        addresses.put(B, byName);
        AtomicInteger attempts = new AtomicInteger();
        Resolver moving = address -> {
            assertThat(address).isEqualTo(byName);
            return switch (attempts.getAndIncrement()) {
                case 0 -> throw new UnknownHostException("not yet");
                case 1 -> List.of(deadEnd);
                default -> List.of(cluster.address(B));
            };
        };
        cluster.transports.put(A, bind(quick(NettyOptions.builder(A, addresses).build()), moving));
        cluster.startAlone(B, ReconnectTest::quick);
        cluster.awaitConnected();
        assertThat(attempts.get()).isGreaterThanOrEqualTo(3);
    }

    @Test
    void eachAddressOfANameIsTried() throws IOException {
        InetSocketAddress deadEnd = new Cluster(List.of(B)).address(B);
        List<InetSocketAddress> found = List.of(deadEnd, cluster.address(B));
        cluster.transports.put(A, bind(quick(optionsWithNameOfB()), _ -> found));
        cluster.startAlone(B, ReconnectTest::quick);
        cluster.awaitConnected();
    }

    /** The former address accepts connections and never answers, so an attempt there would not end. */
    @Test
    @SuppressWarnings("try") // it only has to be open
    void theNewAddressOfANameIsTriedBeforeTheLastGoodOne() throws IOException {
        InetSocketAddress former = cluster.address(B);
        AtomicReference<List<InetSocketAddress>> found = new AtomicReference<>(List.of(former));
        NettyTransport b = cluster.startAlone(B, ReconnectTest::quick);
        NettyTransport a = NettyTransport.bind(quick(optionsWithNameOfB()).toBuilder()
                .handshakeTimeout(Duration.ofHours(1))
                .reconnect(Duration.ofMillis(50), Duration.ofHours(1))
                .resolver(_ -> found.get())
                .build());
        cluster.transports.put(A, a);
        cluster.awaitConnected();
        try (Cluster moved = new Cluster(List.of(B))) {
            NettyTransport movedB = moved.startAlone(B, ReconnectTest::quick);
            found.set(List.of(moved.address(B), former));
            b.close();
            try (ServerSocket _ = new ServerSocket(former.getPort(), 5, former.getAddress())) {
                Await.sure("connected", () -> movedB.isConnected(A));
            }
        }
    }

    @Test
    void anUnresolvedAddressFromAResolverIsReported() throws IOException {
        try (LogCapture log = new LogCapture()) {
            InetSocketAddress unresolved = InetSocketAddress.createUnresolved(
                    "127.0.0.1", cluster.address(B).getPort());
            cluster.start(
                    A,
                    options -> options.toBuilder()
                            .resolver(_ -> List.of(unresolved))
                            .build());
            Await.sure("the line", () -> log.infos("a").toString().contains("must return resolved addresses"));
        }
    }

    @Test
    void theLastGoodAddressIsUsedWhileTheNameServerHangs() throws IOException {
        reconnectsWithoutNameServer(_ -> {
            Await.sure("the end of the test", () -> Thread.currentThread().isInterrupted());
            throw new UnknownHostException("thrown by the test");
        });
    }

    @Test
    void theLastGoodAddressIsUsedWhileTheNameIsUnknown() throws IOException {
        reconnectsWithoutNameServer(_ -> {
            throw new UnknownHostException("thrown by the test");
        });
    }

    @Test
    @Tag("slow")
    void aLookupThatNeverReturnsIsRepeated() throws IOException {
        AtomicInteger lookups = new AtomicInteger();
        Resolver hangsTwice = _ -> {
            if (lookups.incrementAndGet() <= 2) {
                Await.sure("the end of the test", () -> Thread.currentThread().isInterrupted());
            }
            return List.of(cluster.address(B));
        };
        cluster.startAlone(B, ReconnectTest::quick);
        NettyOptions options = quick(optionsWithNameOfB()).toBuilder()
                .idleTimeout(Duration.ofSeconds(1))
                .handshakeTimeout(Duration.ofMillis(100))
                .build();
        cluster.transports.put(A, bind(options, hangsTwice));
        cluster.awaitConnected();
        // A handshake that takes too long causes another lookup.
        assertThat(lookups.get()).isGreaterThanOrEqualTo(3);
    }

    private void reconnectsWithoutNameServer(Resolver broken) throws IOException {
        AtomicInteger lookups = new AtomicInteger();
        Resolver breaks = name -> lookups.getAndIncrement() == 0 ? List.of(cluster.address(B)) : broken.resolve(name);
        cluster.startAlone(B, ReconnectTest::quick);
        cluster.transports.put(A, bind(quick(optionsWithNameOfB()), breaks));
        cluster.awaitConnected();
        cluster.get(B).close();
        Await.sure("disconnected", () -> !cluster.get(A).isConnected(B));
        cluster.startAlone(B, ReconnectTest::quick);
        cluster.awaitConnected();
        Await.sure("another lookup", () -> lookups.get() > 1);
    }

    private NettyOptions optionsWithNameOfB() {
        Map<PeerId, InetSocketAddress> addresses = new HashMap<>(cluster.addresses);
        addresses.put(B, InetSocketAddress.createUnresolved("b.example.invalid", 1));
        return NettyOptions.builder(A, addresses)
                .idleTimeout(Duration.ofMinutes(1))
                .build();
    }

    @Test
    void aSecondConnectionOfAPeerReplacesTheFirst() throws IOException {
        NettyTransport b = cluster.startAlone(B, ReconnectTest::quick);
        Recorder recorder = new Recorder();
        b.subscribe("g", recorder);
        try (FakePeer first = FakePeer.connected(b.localAddress(), "a", "b")) {
            Await.sure("connected", () -> b.isConnected(A));
            try (FakePeer second = FakePeer.connected(b.localAddress(), "a", "b")) {
                first.awaitClosed();
                Await.sure("onDisconnect", () -> recorder.disconnects.equals(List.of(A)));
                assertThat(b.isConnected(A)).isTrue();
                second.frame("g", MARK);
                recorder.awaitFrame(MARK);
                b.send("g", A, Frame.of(MARK));
                assertThat(second.nextFrame().payload()).isEqualTo(MARK);
            }
        }
        Await.sure("onDisconnect again", () -> recorder.disconnects.equals(List.of(A, A)));
    }

    private static NettyOptions quick(NettyOptions options) {
        return options.toBuilder()
                .reconnect(Duration.ofMillis(1), Duration.ofMillis(20))
                .build();
    }

    private static NettyTransport bind(NettyOptions options, Resolver resolver) throws IOException {
        return NettyTransport.bind(options.toBuilder().resolver(resolver).build());
    }
}
