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
import io.consenso.transport.netty.NettyTransport;
import io.consenso.transport.netty.NoLeaks;
import io.consenso.transport.netty.Security;
import io.consenso.transport.netty.internal.wire.ReceivedFrame;
import io.consenso.transport.netty.internal.wire.WireFormat;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how both sides of a connection learn that their frames wait. */
@ExtendWith(NoLeaks.class)
class CongestionTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final long MILLI = 1_000_000;
    private static final long RECENTLY = 500 * MILLI;

    private long now;
    private final List<Bytes> answers = new ArrayList<>();
    private final CongestionMeter sender = new CongestionMeter(() -> now - 77 * MILLI, answers::add);
    private final CongestionMeter receiver = new CongestionMeter(() -> now, sender::onHeartbeat);

    @Test
    void bothSidesKnowTheDelayOfABacklogUntilItsBytesStop() {
        for (int backlog = 0; backlog < 2; backlog++) {
            now += 60_000 * MILLI;
            trickle(3_000);

            assertThat(receiver.delayNanos(RECENTLY)).isBetween(2_900 * MILLI, 3_000 * MILLI);
            assertThat(sender.delayNanos(RECENTLY)).isBetween(2_900 * MILLI, 3_000 * MILLI);
            now += RECENTLY + 1;
            assertThat(receiver.delayNanos(RECENTLY)).isZero();
            assertThat(sender.delayNanos(RECENTLY)).isZero();
            receiver.onRead(false);
        }
    }

    @Test
    void aFullLinkWithAShortQueueHasAShortDelay() {
        for (int i = 0; i < 100; i++) {
            trickle(50);
            answers.forEach(receiver::onHeartbeat);
            answers.clear();
        }

        assertThat(receiver.delayNanos(RECENTLY)).isLessThanOrEqualTo(100 * MILLI);
        assertThat(sender.delayNanos(RECENTLY)).isBetween(1L, 100 * MILLI);
    }

    @Test
    void framesThatArriveQuicklyCauseNoReports() {
        for (int i = 0; i < 100; i++) {
            trickle(10);
            now += MILLI;
            receiver.onRead(false);
        }

        assertThat(answers).isEmpty();
        assertThat(receiver.delayNanos(RECENTLY)).isZero();
    }

    @Tag("process")
    @ParameterizedTest
    @EnumSource(Security.class)
    void aFrameThatArrivesSlowlyIsReportedToItsSender(Security security) throws IOException {
        try (Cluster cluster = new Cluster(List.of(A, B), security)) {
            NettyTransport b = cluster.startAlone(B, options -> options);
            try (FakePeer a = FakePeer.connected(cluster.address(B), "a", "b", security)) {
                assertThat(b.congestionNanos(A, Long.MAX_VALUE)).isZero();
                // This frame fits into one TLS record.
                a.hold().frame("g", Bytes.wrap(new byte[6_000]));

                Await.sure("b sees the congestion", () -> {
                    a.release(1);
                    return b.congestionNanos(A, Long.MAX_VALUE) > 0;
                });

                ReceivedFrame report = a.nextFrame();
                assertThat(report.group()).isEmpty();
                assertThat(report.payload().toArray()).hasSize(17).startsWith(1);
            }
            Await.sure("the congestion ends with the connection", () -> b.congestionNanos(A, Long.MAX_VALUE) == 0);
        }
    }

    @ParameterizedTest
    @EnumSource(Security.class)
    void theAnswerToAReportWaitsBehindTheQueuedFrames(Security security) throws IOException {
        try (Cluster cluster = new Cluster(List.of(A, B), security)) {
            NettyTransport b = cluster.startAlone(B, options -> options);
            try (FakePeer a = FakePeer.connected(cluster.address(B), "a", "b", security)) {
                Await.sure("a is connected", () -> b.isConnected(A));
                for (int i = 0; i < 12; i++) {
                    b.send("g", A, Frame.of(Bytes.wrap(new byte[1 << 20])));
                }
                Bytes report = Bytes.wrap(
                        ByteBuffer.allocate(17).put((byte) 1).putLong(42).array());
                ByteBuf record = WireFormat.heartbeat(UnpooledByteBufAllocator.DEFAULT, report);

                a.raw(ByteBufUtil.getBytes(record));
                record.release();

                Await.sure("b learns of the congestion", () -> b.congestionNanos(A, Long.MAX_VALUE) > 0);
                for (int i = 0; i < 12; i++) {
                    assertThat(a.nextFrame().group()).contains("g");
                }
                assertThat(a.nextFrame().payload().toArray())
                        .hasSize(17)
                        .startsWith(0)
                        .endsWith(42);
                assertThat(b.stats().framesSent()).isEqualTo(12);
            }
        }
    }

    private void trickle(int millis) {
        for (int passed = 0; passed < millis; passed += 10) {
            now += 10 * MILLI;
            receiver.onRead(true);
        }
    }
}
