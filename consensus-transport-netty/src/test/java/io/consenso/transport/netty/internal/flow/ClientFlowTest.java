// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.MemoryBudget.Use;
import io.consenso.spi.Transport;
import io.consenso.transport.netty.Await;
import io.consenso.transport.netty.Cluster;
import io.consenso.transport.netty.FakePeer;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import io.consenso.transport.netty.NoLeaks;
import io.consenso.transport.netty.Recorder;
import io.consenso.transport.netty.Security;
import io.consenso.transport.netty.internal.wire.WireFormat;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what clients can take of the memory and the time of a member. */
@ExtendWith(NoLeaks.class)
@ParameterizedClass
@EnumSource(Security.class)
class ClientFlowTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final String GROUP = Transport.FROM_CLIENT + "g";
    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;

    private final MemoryBudget budget = MemoryBudget.of(20 * MIB);
    private final Security security;
    private final Cluster cluster;
    private final Recorder recorder = new Recorder();
    private final List<AutoCloseable> open = new ArrayList<>();
    private NettyTransport member;

    ClientFlowTest(Security security) throws IOException {
        this.security = security;
        cluster = new Cluster(List.of(A, B), security);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
        cluster.close();
        assertThat(budget.usedBytes()).isZero();
    }

    private void start(Duration idleTimeout) throws IOException {
        member = cluster.startAlone(
                B, options -> options.toBuilder().idleTimeout(idleTimeout).build());
        member.limit(budget, 100);
        member.subscribe(GROUP, recorder);
    }

    private void start() throws IOException {
        start(Duration.ofMinutes(1));
    }

    private FakePeer client() throws IOException {
        int before = recorder.connects.size();
        FakePeer client = FakePeer.client(member.localAddress(), security);
        open.add(client);
        Await.sure("connected", () -> recorder.connects.size() > before);
        return client;
    }

    private NettyTransport realClient(Duration idleTimeout) throws IOException {
        NettyTransport client = NettyTransport.bind(security.apply(NettyOptions.client(List.of(member.address()))
                .idleTimeout(idleTimeout)
                .build()));
        open.add(client);
        Await.sure("connected", () -> client.isConnected(addressOf(client)));
        return client;
    }

    private static PeerId addressOf(NettyTransport client) {
        return client.peers().stream()
                .filter(peer -> !peer.equals(client.self()))
                .findAny()
                .orElseThrow();
    }

    private static Bytes zeros(int length) {
        return Bytes.wrap(new byte[length]);
    }

    private static byte[] repeat(byte[] record, int count) {
        return Bytes.concat(Collections.nCopies(count, Bytes.wrap(record))).toArray();
    }

    private void requireServed(FakePeer client, String word) throws IOException {
        client.frame(GROUP, Bytes.ofUtf8(word));
        recorder.awaitFrame(Bytes.ofUtf8(word));
    }

    @Test
    void anAnnouncedLengthTakesNoMemory() throws IOException {
        start();
        for (int i = 0; i < 12; i++) {
            client().raw(FakePeer.prefix(30 * MIB, 0)).raw(new byte[100]);
        }
        FakePeer peer = FakePeer.connected(member.localAddress(), "a", "b", security);
        open.add(peer);
        peer.raw(FakePeer.prefix(30 * MIB, 0)).raw(new byte[100]);
        Await.sure("it is counted", () -> budget.usedBytes(Use.MEMBER_INPUT) > 0);
        requireServed(client(), "modest");
        assertThat(budget.usedBytes()).isLessThan(2 * KIB);
    }

    @Test
    void incompleteFramesOfManyClientsDoNotWaitForEachOther() throws IOException {
        start();
        byte[] frame = FakePeer.frameBytes(GROUP, zeros(100 * KIB));
        List<FakePeer> clients = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            clients.add(client().raw(Arrays.copyOf(frame, 10 * KIB)));
        }
        Await.sure("some wait", () -> budget.refusals(Use.CLIENT_INPUT) >= 20);
        assertThat(budget.usedBytes()).isLessThan(budget.bytesMax(Use.CLIENT_INPUT));
        requireServed(client(), "modest");
        for (FakePeer client : clients) {
            client.raw(Arrays.copyOfRange(frame, 10 * KIB, frame.length));
        }
        Await.sure("all arrive", () -> recorder.frames.size() == 31);
    }

    @Test
    @Tag("process")
    void aPausedClientIsNotTakenForSilent() throws IOException {
        Duration idleTimeout = Duration.ofSeconds(4);
        start(idleTimeout);
        MemoryBudget.Account others = budget.open(Use.CLIENT_INPUT);
        others.acquire(2 * MIB);
        NettyTransport client = realClient(idleTimeout);
        client.send(GROUP, addressOf(client), Frame.of(zeros(3 * MIB)));
        Await.sure("it waits", () -> budget.refusals(Use.CLIENT_INPUT) > 0);
        // A silent client is closed after the idle timeout.
        client().awaitClosed();
        assertThat(recorder.frames).isEmpty();
        others.close();
        Await.sure("it arrives", () -> recorder.frames.size() == 1);
        assertThat(recorder.disconnects).doesNotContain(recorder.connects.getFirst());
    }

    @Test
    @Tag("long")
    void aClientThatSendsSlowlyIsClosedWhenAnotherNeedsItsMemory() throws IOException {
        Duration idleTimeout = Duration.ofMillis(400);
        start(idleTimeout);
        NettyTransport client = realClient(idleTimeout);
        FakePeer slow = client().raw(FakePeer.prefix(30 * MIB, 0)).raw(new byte[5 * KIB]);
        Await.sure("it holds memory", () -> budget.usedBytes(Use.CLIENT_INPUT) >= 30 * MIB);
        // On a busy machine, a cold JVM needs longer than the idle timeout to encrypt a much longer frame.
        client.send(GROUP, addressOf(client), Frame.of(zeros(16 * KIB)));
        Await.sure("the other frame arrives", () -> {
            sendByte(slow);
            return !recorder.frames.isEmpty();
        });
        slow.awaitClosed();
    }

    /** The rest of the frame is one TLS record, which takes more than 20 idle timeouts. */
    @Test
    @Tag("long")
    void aClientThatSendsSlowlyStaysWhileMemoryIsFree() throws IOException {
        start(Duration.ofMillis(400));
        byte[] frame = FakePeer.frameBytes(GROUP, zeros(15 * KIB));
        FakePeer slow = client().raw(Arrays.copyOf(frame, 5 * KIB));
        slow.hold().raw(Arrays.copyOfRange(frame, 5 * KIB, frame.length));
        for (int i = 0; i < 500; i++) {
            slow.release(1);
            LockSupport.parkNanos(20_000_000);
        }
        slow.release(frame.length);
        recorder.awaitFrame(zeros(15 * KIB));
    }

    @Test
    @Tag("process")
    void aPausedClientWithTheDefaultTimeoutKeepsAMemberWithALongerOne() throws IOException {
        start(Duration.ofHours(1));
        MemoryBudget.Account others = budget.open(Use.CLIENT_INPUT);
        others.acquire(2 * MIB);
        NettyTransport client = realClient(Duration.ofMillis(1_500));
        client.send(GROUP, addressOf(client), Frame.of(zeros(3 * MIB)));
        Await.sure("it waits", () -> budget.refusals(Use.CLIENT_INPUT) > 0);
        Await.holds(Duration.ofMillis(2_500), () -> client.isConnected(addressOf(client)));
        others.close();
        recorder.awaitFrame(zeros(3 * MIB));
    }

    private static void sendByte(FakePeer slow) {
        try {
            slow.raw((byte) 0);
        } catch (IOException _) {
            // The member has closed the connection.
        }
    }

    @Test
    @Tag("process")
    void aClientThatDoesNotReadIsPausedAndClosedWhenAnotherNeedsItsMemory() throws IOException {
        Duration idleTimeout = Duration.ofSeconds(4);
        start(idleTimeout);
        realClient(idleTimeout);
        Await.sure("connected", () -> recorder.connects.size() == 1);
        FakePeer deaf = client();
        member.send("g", recorder.connects.get(1), Frame.of(zeros(8 * MIB)));
        deaf.frame(GROUP, Bytes.ofUtf8("more"));
        assertThat(member.hasRoom(recorder.connects.get(0), 100)).isTrue();
        assertThat(member.hasRoom(recorder.connects.get(0), MIB)).isFalse();
        Await.sure("there is room", () -> member.hasRoom(recorder.connects.get(0), MIB));
        Await.sure("it is closed", () -> recorder.disconnects.contains(recorder.connects.get(1)));
        assertThat(recorder.frames).isEmpty();
    }

    @Test
    void aClientContinuesWhenItHasReadItsAnswers() throws IOException {
        start();
        FakePeer client = client();
        member.send("g", recorder.connects.getFirst(), Frame.of(zeros(8 * MIB)));
        client.frame(GROUP, Bytes.ofUtf8("more"));
        assertThat(client.nextFrame().payload()).isEqualTo(zeros(8 * MIB));
        recorder.awaitFrame(Bytes.ofUtf8("more"));
    }

    @Test
    void aFrameThatFindsNoRoomClosesTheConnectionAfterTheEarlierOnes() throws IOException {
        start();
        FakePeer client = client();
        long count = 0;
        while (member.framesDropped() == 0) {
            member.send("g", recorder.connects.getFirst(), Frame.of(Bytes.ofLong(count++), zeros(100 * KIB)));
        }
        assertThat(budget.usedBytes()).isLessThan(budget.bytesMax(Use.CLIENT_OUTPUT));
        member.send("g", recorder.connects.getFirst(), Frame.of(Bytes.ofUtf8("after the gap")));
        for (long i = 0; i < count - 1; i++) {
            assertThat(client.nextFrame().payload().slice(0, 8).toLong()).isEqualTo(i);
        }
        assertThatThrownBy(client::nextFrame).isInstanceOf(EOFException.class);
    }

    @Test
    void aClientClosesItsConnectionIfItCannotSendAFrame() throws IOException {
        start();
        NettyTransport client = realClient(Duration.ofMinutes(1));
        client.send("g".repeat(5000), addressOf(client), Frame.of());
        Await.sure("it is closed", () -> recorder.disconnects.size() == 1);
    }

    @Test
    void aClientIsCountedWhileItIsConnected() throws IOException {
        start();
        FakePeer client = client();
        assertThat(member.clients()).isEqualTo(1);
        client.close();
        Await.sure("it is gone", () -> member.clients() == 0);
    }

    @Test
    void answersToPingsDoNotPileUp() throws IOException {
        start();
        ByteBuf ping = WireFormat.ping(UnpooledByteBufAllocator.DEFAULT);
        byte[] pings = repeat(ByteBufUtil.getBytes(ping), 20_000);
        ping.release();
        FakePeer client = client().raw(pings);
        requireServed(client, "end");
        member.send("g", recorder.connects.getFirst(), Frame.of());
        int answers = 0;
        while (client.nextRecord().group().isEmpty()) {
            answers++;
        }
        assertThat(answers).isBetween(1, 2_000);
    }

    @Test
    void aPostponedFrameIsOfferedAgainBeforeAnyLaterOne() throws IOException {
        start();
        AtomicInteger offers = new AtomicInteger();
        List<Integer> taken = new CopyOnWriteArrayList<>();
        AtomicLong heldMin = new AtomicLong(Long.MAX_VALUE);
        member.subscribe(GROUP + "2", new Transport.Receiver() {
            @Override
            public void onFrame(PeerId from, Bytes frame) {
                taken.add(frame.length());
            }

            @Override
            public boolean offerFrame(PeerId client, Bytes frame) {
                heldMin.accumulateAndGet(budget.usedBytes(Use.CLIENT_INPUT), Math::min);
                return offers.incrementAndGet() % 3 == 0 && Transport.Receiver.super.offerFrame(client, frame);
            }
        });
        client().frame(GROUP + "2", zeros(5_001))
                .frame(GROUP + "2", zeros(5_002))
                .frame(GROUP + "2", zeros(5_003));
        Await.sure("all are taken", () -> taken.size() == 3);
        assertThat(taken).containsExactly(5_001, 5_002, 5_003);
        assertThat(heldMin).hasValueGreaterThan(5_000);
    }

    @Test
    void theFrameOfAMemberOvertakesAFloodOfClients() throws IOException {
        start();
        FakePeer peer = FakePeer.connected(member.localAddress(), "a", "b", security);
        open.add(peer);
        Await.sure("connected", () -> member.isConnected(A));
        AtomicBoolean isSent = new AtomicBoolean();
        AtomicInteger ofClients = new AtomicInteger();
        AtomicInteger before = new AtomicInteger(-1);
        member.subscribe("g", (_, _) -> before.set(ofClients.get()));
        member.subscribe(GROUP + "2", (_, _) -> {
            ofClients.incrementAndGet();
            Await.sure("all is sent", isSent::get);
            if (before.get() < 0) {
                // The work of a receiver.
                LockSupport.parkNanos(1_000_000);
            }
        });
        List<FakePeer> clients = List.of(client(), client(), client(), client());
        for (FakePeer client : clients) {
            client.raw(repeat(FakePeer.frameBytes(GROUP + "2", Bytes.EMPTY), 500));
        }
        Await.sure("the flood has begun", () -> ofClients.get() > 0);
        peer.frame("g", Bytes.EMPTY);
        isSent.set(true);
        Await.sure("all arrive", () -> ofClients.get() == 2_000);
        assertThat(before.get()).isBetween(1, 100);
    }

    @Test
    void framesForAMemberStayWithinTheBudgetOfTheNode() throws IOException {
        member = cluster.startAlone(B, options -> options);
        open.add(FakePeer.connected(member.localAddress(), "a", "b", security));
        Await.sure("connected", () -> member.isConnected(A));
        member.limit(budget, 100);
        while (member.framesDropped() == 0) {
            member.send("g", A, Frame.of(zeros(100 * KIB)));
        }
        assertThat(budget.refusals(Use.MEMBER_OUTPUT)).isEqualTo(1);
        assertThat(budget.usedBytes()).isLessThan(budget.bytesMax(Use.MEMBER_OUTPUT));
        member.send("g", A, Frame.of(Bytes.ofUtf8("heartbeat")));
        assertThat(member.framesDropped()).isEqualTo(1);
    }
}
