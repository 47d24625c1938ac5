// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.spi.MemoryBudget;
import io.consenso.transport.netty.FakePeer;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NoLeaks;
import io.consenso.transport.netty.internal.report.Counters;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(NoLeaks.class)
class SendQueueTest {
    private static final PeerId A = PeerId.of("a");
    private static final Frame FRAME = Frame.of(Bytes.wrap(new byte[1000]));
    private static final Frame SHORT = Frame.of(Bytes.ofLong(1));
    private static final int SHORT_BYTES = 20;

    private final CountsFlushes flushes = new CountsFlushes();
    private final CountsWakeUps channel = new CountsWakeUps(flushes);
    private final Counters counters = new Counters();
    private final MemoryBudget budget = MemoryBudget.of(1 << 20);
    private final SendQueue outbox = new SendQueue(
            channel,
            NettyOptions.builder(A, Map.of(A, InetSocketAddress.createUnresolved("here", 1)))
                    .frameBytesMax(1000)
                    .outboundBytesMax(6000)
                    .build(),
            counters,
            new SendQuota(new Memory(budget), false));

    @Test
    void aBurstIsSentInOneFlush() {
        for (int i = 0; i < 5; i++) {
            outbox.send("g", FRAME);
        }
        assertThat(flushes.count).isZero();
        channel.runPendingTasks();
        assertThat(flushes.count).isEqualTo(1);
        assertThat(releaseOutbound()).isEqualTo(5);
        assertThat(outbox.hasWritten()).isTrue();
        assertThat(outbox.hasWritten()).isFalse();
    }

    @Test
    void aBurstOfShortFramesWakesTheEventLoopOnce() {
        channel.wakeUps = 0;
        for (int i = 0; i < 100; i++) {
            outbox.send("g", SHORT);
        }
        assertThat(channel.wakeUps).isEqualTo(1);
        channel.runPendingTasks();
        assertThat(flushes.count).isEqualTo(1);
        releaseOutbound();
    }

    @Test
    void framesAreDroppedWhileTheQueueIsFull() {
        for (int i = 0; i < 7; i++) {
            assertThat(outbox.send("g", FRAME)).isEqualTo(i < 5);
        }
        assertThat(budget.usedBytes()).isBetween(5000L, 6000L);
        channel.runPendingTasks();
        outbox.send("g", FRAME);
        channel.runPendingTasks();
        assertThat(releaseOutbound()).isEqualTo(6);
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void nothingIsKeptAfterClose() {
        outbox.send("g", FRAME);
        outbox.close();
        assertThat(outbox.send("g", FRAME)).isFalse();
        channel.runPendingTasks();
        assertThat(releaseOutbound()).isZero();
        assertThat(counters.read().framesDropped()).isEqualTo(1);
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void shortFramesShareBuffersAndAreCountedWithTheMemoryThatThoseTake() {
        int queued = 0;
        while (outbox.send("g", SHORT)) {
            queued++;
        }
        assertThat(queued * SHORT_BYTES).isBetween(3000, 6000);
        assertThat(budget.usedBytes()).isBetween(5800L, 6000L);
        channel.runPendingTasks();
        assertThat(releaseOutbound()).isLessThan(queued / 10);
        assertThat(counters.read().framesSent()).isEqualTo(queued);
        assertThat(counters.read().bytesSent()).isEqualTo((long) queued * SHORT_BYTES);
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void theBuffersFollowTheSizeOfTheBursts() {
        sendBursts(3, 100);
        assertThat(sendBursts(1, 100)).isEqualTo(1);
        sendBursts(10, 1);
        outbox.send("g", SHORT);
        assertThat(budget.usedBytes()).isLessThan(500);
        outbox.send("g", SHORT);
        outbox.close();
        assertThat(counters.read().framesDropped()).isEqualTo(2);
    }

    /** Returns how many buffers were written. */
    private int sendBursts(int bursts, int frames) {
        for (int burst = 0; burst < bursts; burst++) {
            for (int i = 0; i < frames; i++) {
                assertThat(outbox.send("g", SHORT)).isTrue();
            }
            channel.runPendingTasks();
        }
        return releaseOutbound();
    }

    @Test
    void shortAndLongFramesKeepTheirOrder() {
        Random random = new Random(1);
        List<Bytes> expected = new ArrayList<>();
        for (int i = 0; i < 2000; i++) {
            byte[] payload = new byte[random.nextInt(random.nextBoolean() ? 50 : 1001)];
            random.nextBytes(payload);
            if (outbox.send("g", Frame.of(Bytes.wrap(payload)))) {
                expected.add(Bytes.wrap(FakePeer.frameBytes("g", Bytes.wrap(payload))));
            }
            if (random.nextInt(10) == 0 || i == 1999) {
                channel.runPendingTasks();
            }
        }
        List<Bytes> written = new ArrayList<>();
        for (ByteBuf frames = channel.readOutbound(); frames != null; frames = channel.readOutbound()) {
            written.add(Bytes.wrap(ByteBufUtil.getBytes(frames)));
            frames.release();
        }
        assertThat(expected).hasSizeBetween(1000, 1999);
        assertThat(Bytes.concat(written)).isEqualTo(Bytes.concat(expected));
        assertThat(budget.usedBytes()).isZero();
    }

    private int releaseOutbound() {
        int count = 0;
        for (ByteBuf frame = channel.readOutbound(); frame != null; frame = channel.readOutbound()) {
            frame.release();
            count++;
        }
        return count;
    }

    /** A sender asks for the event loop only to give it a task. */
    private static final class CountsWakeUps extends EmbeddedChannel {
        private int wakeUps;

        CountsWakeUps(ChannelHandler handler) {
            super(handler);
        }

        @Override
        public EventLoop eventLoop() {
            wakeUps++;
            return super.eventLoop();
        }
    }

    private static final class CountsFlushes extends ChannelOutboundHandlerAdapter {
        private int count;

        @Override
        public void flush(ChannelHandlerContext ctx) {
            count++;
            ctx.flush();
        }
    }
}
