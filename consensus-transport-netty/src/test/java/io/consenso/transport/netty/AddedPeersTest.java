// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.consenso.Addresses;
import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.transport.netty.internal.wire.WireFormat;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests peers whose addresses are not known, or not correct, when the transport starts. */
@ExtendWith(NoLeaks.class)
class AddedPeersTest {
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

    @ParameterizedTest
    @CsvSource({"a, b", "b, a"})
    void onePeerThatKnowsTheOtherIsEnough(String knowing, String unknowing) throws IOException {
        NettyTransport one = cluster.start(PeerId.of(knowing), AddedPeersTest::quick);
        NettyTransport other = cluster.startAlone(PeerId.of(unknowing), AddedPeersTest::quick);
        requireConnected(one, other);
        assertThat(other.peers()).containsExactly(other.self());
        // It also works again after a restart.
        other.close();
        requireConnected(one, cluster.startAlone(PeerId.of(unknowing), AddedPeersTest::quick));
    }

    @ParameterizedTest
    @CsvSource({"a, b", "b, a"})
    void aPeerThatMovesIsReachedAtItsNewAddress(String staying, String moving) throws IOException {
        NettyTransport one = cluster.start(PeerId.of(staying), AddedPeersTest::quick);
        NettyTransport former = cluster.startAlone(PeerId.of(moving), AddedPeersTest::quick);
        requireConnected(one, former);
        try (NettyTransport moved = startElsewhere(former.self())) {
            one.connect(moved.self(), moved.address());
            one.send("g", former.self(), Frame.of(MARK));
            assertThat(one.isConnected(former.self())).isTrue();
            assertThat(moved.isConnected(one.self())).isFalse();
            former.close();
            requireConnected(one, moved);
        }
    }

    @Tag("process")
    @Test
    void theContactsIncludeAnUnknownPeerWhoseHandshakeIsSlow() throws IOException {
        NettyTransport b = cluster.startAlone(
                B,
                options -> options.toBuilder()
                        .handshakeTimeout(Duration.ofHours(1))
                        .build());
        try (FakePeer slow = FakePeer.dial(b.localAddress())) {
            Await.sure("accepted", () -> b.sockets() == 1);
            // On a busy machine, the call may have come too late.
            boolean isInTime = b.peersInContact().isEmpty();
            // A transport that starts later, and has no callers, serves as the clock.
            NettyTransport later = cluster.startAlone(A, options -> options);
            Await.sure("the end of the wait", () -> later.peersInContact().isPresent());
            assertThat(later.peersInContact()).contains(Set.of());
            assertThat(b.peersInContact().isEmpty()).isEqualTo(isInTime);

            slow.magic().hello(WireFormat.VERSION, "default", "a", "b").verdict("");
            Await.sure("in contact", () -> b.peersInContact().equals(Optional.of(Set.of(A))));
        }
    }

    /** Each attempt begins with a lookup. The attempts for a peer to which frames are sent serve as the clock. */
    @Test
    void aPeerIsNotDialedWhileNothingIsSentToIt() throws IOException {
        PeerId needed = PeerId.of("c");
        AtomicInteger sinceLastForB = new AtomicInteger();
        Resolver counting = address -> {
            if (address.getHostString().equals("c.test")) {
                sinceLastForB.incrementAndGet();
                throw new UnknownHostException(address.getHostString());
            }
            sinceLastForB.set(0);
            return List.of(address);
        };
        NettyTransport a = cluster.start(
                A, options -> hasty(options).toBuilder().resolver(counting).build());
        a.connect(needed, "c.test:7000");
        IntConsumer awaitAttempts = count -> Await.sure("only c is dialed", () -> {
            a.send("g", needed, Frame.of(MARK));
            return sinceLastForB.get() >= count;
        });

        awaitAttempts.accept(250);
        cluster.startAlone(B, AddedPeersTest::quick);
        awaitAttempts.accept(sinceLastForB.get() + 30);
        assertThat(a.isConnected(B)).isFalse();

        Await.sure("a connects again", () -> {
            a.send("g", B, Frame.of(MARK));
            return a.isConnected(B);
        });
    }

    @Test
    void aNewAddressEndsAnAttemptAtTheOldOne() throws IOException {
        InetSocketAddress old = cluster.address(B);
        try (ServerSocket silent = new ServerSocket(old.getPort(), 5, old.getAddress())) {
            NettyTransport a = cluster.start(
                    A,
                    options -> quick(options).toBuilder()
                            .handshakeTimeout(Duration.ofHours(1))
                            .build());
            silent.accept();
            try (NettyTransport b = startElsewhere(B)) {
                a.connect(B, b.address());
                requireConnected(a, b);
            }
        }
    }

    @Test
    void anAlternativeIsTriedWhileTheMainAddressIsSilent() throws IOException {
        InetSocketAddress old = cluster.address(B);
        try (ServerSocket silent = new ServerSocket(old.getPort(), 5, old.getAddress());
                NettyTransport b = startElsewhere(B)) {
            NettyTransport a = cluster.start(
                    A,
                    options -> quick(options).toBuilder()
                            .handshakeTimeout(Duration.ofHours(1))
                            .build());
            silent.accept();
            a.setAlternatives(B, List.of("no address", b.address()));
            requireConnected(a, b);
            assertThat(a.addressOf(B)).contains(b.address());

            a.setAlternatives(B, List.of());
            requireArrives(a, b);
            assertThat(a.addressOf(B)).contains(Addresses.format(old));
        }
    }

    @Test
    void theCalledPeerReturnsTheAddressThatTheCallerHasConfirmed() throws IOException {
        NettyTransport b = cluster.startAlone(B, options -> options);
        NettyTransport a = cluster.start(A, AddedPeersTest::quick);
        requireConnected(a, b);
        String unused = Addresses.format(new Cluster(List.of(A)).address(A));
        b.connect(A, unused);
        assertThat(b.addressOf(A)).contains(unused);
        b.setAlternatives(A, List.of(a.address()));
        assertThat(b.addressOf(A)).contains(a.address());
    }

    @Test
    void ofTwoAddressesThatWorkTheFirstConnectionStays() throws IOException {
        InetSocketAddress main = cluster.address(B);
        try (ServerSocket first = new ServerSocket(main.getPort(), 5, main.getAddress());
                ServerSocket second = new ServerSocket(0, 5, main.getAddress())) {
            NettyTransport a = cluster.start(A, AddedPeersTest::quick);
            a.setAlternatives(B, List.of(Addresses.format(main.getHostString(), second.getLocalPort())));
            Await.sure("both attempts", () -> a.sockets() == 2);
            try (FakePeer kept = FakePeer.accepted(first, "b", "a")) {
                Await.sure("connected", () -> a.isConnected(B));
                try (FakePeer late = new FakePeer(second.accept())) {
                    late.magic().hello(WireFormat.VERSION, "default", "b", "a");
                    late.awaitClosed();
                }
                a.send("g", B, Frame.of(MARK));
                assertThat(kept.nextFrame().payload()).isEqualTo(MARK);
            }
        }
    }

    @Test
    void aCallerThatLooksForAnotherPeerIsStillDialed() throws IOException {
        NettyTransport a = cluster.startAlone(A, AddedPeersTest::hasty);
        NettyTransport b = cluster.start(
                B,
                options -> options.toBuilder()
                        .reconnect(Duration.ofMillis(1), Duration.ofMillis(30))
                        .build());
        a.connect(PeerId.of("c"), b.address());
        Await.sure("connected", () -> {
            a.send("g", PeerId.of("c"), Frame.of(MARK));
            return b.isConnected(A);
        });
    }

    /** The peer with the smaller id has made a connection, and then the other one connects too. */
    @Test
    void ofTwoConnectionsTheOneOfTheSmallerIdStays() throws IOException {
        Recorder recorder = new Recorder();
        InetSocketAddress addressOfB = cluster.address(B);
        try (ServerSocket server = new ServerSocket(addressOfB.getPort(), 5, addressOfB.getAddress())) {
            NettyTransport a = cluster.start(A, AddedPeersTest::quick);
            a.subscribe("g", recorder);
            try (FakePeer ofA = FakePeer.accepted(server, "b", "a");
                    FakePeer ofB = FakePeer.dial(a.localAddress())) {
                Await.sure("connected", () -> a.isConnected(B));
                ofB.magic().hello(WireFormat.VERSION, "default", "b", "a");
                assertThat(ofA.nextFrame().isPing()).isTrue();
                ofA.heartbeat();
                ofB.awaitClosed();
                ofA.frame("g", MARK);
                recorder.awaitFrame(MARK);
                assertThat(recorder.disconnects).isEmpty();
                assertThat(a.stats().connectionsRefused()).isZero();
            }
        }
    }

    /** The peer with the larger id has made a connection, and then the other one connects too. */
    @Test
    void aConnectionOfTheSmallerIdReplacesTheOther() throws IOException {
        InetSocketAddress addressOfA = cluster.address(A);
        try (ServerSocket server = new ServerSocket(addressOfA.getPort(), 5, addressOfA.getAddress())) {
            NettyTransport b = cluster.start(B, AddedPeersTest::quick);
            try (FakePeer ofB = FakePeer.accepted(server, "a", "b")) {
                Await.sure("connected", () -> b.isConnected(A));
                try (FakePeer ofA = FakePeer.connected(b.localAddress(), "a", "b")) {
                    ofB.awaitClosed();
                    b.send("g", A, Frame.of(MARK));
                    assertThat(ofA.nextFrame().payload()).isEqualTo(MARK);
                }
            }
        }
    }

    /**
     * Before {@code a} starts, {@code b} already tries to reach it about every millisecond. So both often connect at
     * the same time.
     */
    @Test
    void simultaneousConnectionsEndInOneThatLosesNothing() throws IOException {
        NettyTransport b = cluster.start(B, AddedPeersTest::hasty);
        Recorder ofB = new Recorder();
        b.subscribe("g", ofB);
        for (int round = 0; round < Seeds.share(100); round++) {
            Recorder ofA = new Recorder();
            NettyTransport a = cluster.start(A, AddedPeersTest::hasty);
            a.subscribe("g", ofA);
            IntSupplier disconnects = () -> ofA.disconnects.size() + ofB.disconnects.size();
            int before = disconnects.getAsInt();
            ofB.frames.clear();
            List<Bytes> first = sendOnOneConnection(a, b, 0);
            BooleanSupplier haveArrived = () -> ofA.frames.equals(first) && ofB.frames.equals(first);
            Await.sure(
                    "all frames or a disconnect", () -> haveArrived.getAsBoolean() || disconnects.getAsInt() > before);
            if (!haveArrived.getAsBoolean()) {
                // The connection of a has replaced that of b, perhaps after the sending. That happens only once.
                List<Bytes> second = sendOnOneConnection(a, b, first.size());
                Await.sure("all frames", () -> ofA.frames.containsAll(second) && ofB.frames.containsAll(second));
            }
            a.close();
            Await.sure("disconnected", () -> !b.isConnected(A));
        }
    }

    private static List<Bytes> sendOnOneConnection(NettyTransport a, NettyTransport b, int from) {
        Await.sure("one connection", () -> a.sockets() == 1 && b.sockets() == 1 && a.isConnected(B));
        Await.sure("on both sides", () -> b.isConnected(A));
        List<Bytes> frames =
                LongStream.range(from, from + 20).mapToObj(Bytes::ofLong).toList();
        for (Bytes frame : frames) {
            a.send("g", B, Frame.of(frame));
            b.send("g", A, Frame.of(frame));
        }
        return frames;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "b", "b:", ":7", "b:0", "b:65536", "b:x", "::1:7", "http://b:7", "b :7", "[]:7"})
    void anInvalidAddressIsNamedInTheError(String address) throws IOException {
        NettyTransport a = cluster.startAlone(A, AddedPeersTest::quick);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> a.connect(B, address))
                .withMessageContaining("host:port")
                .withMessageEndingWith("but is '" + address + "'");
        assertThat(a.peers()).containsExactly(A);
    }

    @Test
    void theAddressContainsTheConfiguredHostAndTheActualPort() throws IOException {
        InetSocketAddress listen = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        InetSocketAddress advertised = InetSocketAddress.createUnresolved("a.example", 7000);
        try (NettyTransport a = NettyTransport.bind(
                NettyOptions.builder(A, Map.of(A, advertised)).listen(listen).build())) {
            assertThat(a.address()).isEqualTo("a.example:7000");
        }
        try (NettyTransport a = NettyTransport.bind(A, Map.of(A, listen))) {
            assertThat(a.address()).isEqualTo("localhost:" + a.localAddress().getPort());
        }
        assertThat(Addresses.format("::1", 7)).isEqualTo("[::1]:7");
        assertThat(Addresses.format(Addresses.parse("[::1]:7"))).isEqualTo("[::1]:7");
    }

    private static NettyTransport startElsewhere(PeerId id) throws IOException {
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        return NettyTransport.bind(
                quick(NettyOptions.builder(id, Map.of(id, any)).build()));
    }

    /** Waits until a frame has arrived in each direction. */
    private static void requireConnected(NettyTransport one, NettyTransport other) {
        Await.sure("connected", () -> one.isConnected(other.self()) && other.isConnected(one.self()));
        requireArrives(one, other);
        requireArrives(other, one);
    }

    private static void requireArrives(NettyTransport from, NettyTransport to) {
        Recorder recorder = new Recorder();
        to.subscribe("g", recorder);
        from.send("g", to.self(), Frame.of(MARK));
        recorder.awaitFrame(MARK);
        to.unsubscribe("g");
    }

    private static NettyOptions quick(NettyOptions options) {
        return options.toBuilder()
                .reconnect(Duration.ofMillis(1), Duration.ofMillis(10))
                .build();
    }

    private static NettyOptions hasty(NettyOptions options) {
        return options.toBuilder()
                .reconnect(Duration.ofMillis(1), Duration.ofMillis(1))
                .build();
    }
}
