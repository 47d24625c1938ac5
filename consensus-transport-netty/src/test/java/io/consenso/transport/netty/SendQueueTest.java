// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.spi.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(NoLeaks.class)
class SendQueueTest {
    private static final PeerId A = PeerId.of("a");
    private static final Bytes HEADER = WireFormat.header("g");
    private static final Frame FRAME = Frame.of(Bytes.wrap(new byte[1000]));

    private final CountsFlushes flushes = new CountsFlushes();
    private final EmbeddedChannel channel = new EmbeddedChannel(flushes);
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
            outbox.send(HEADER, FRAME);
        }
        assertThat(flushes.count).isZero();
        channel.runPendingTasks();
        assertThat(flushes.count).isEqualTo(1);
        assertThat(releaseOutbound()).isEqualTo(5);
        assertThat(outbox.hasWritten()).isTrue();
        assertThat(outbox.hasWritten()).isFalse();
    }

    @Test
    void framesAreDroppedWhileTheQueueIsFull() {
        for (int i = 0; i < 7; i++) {
            assertThat(outbox.send(HEADER, FRAME)).isEqualTo(i < 5);
        }
        assertThat(budget.usedBytes()).isBetween(5000L, 6000L);
        channel.runPendingTasks();
        outbox.send(HEADER, FRAME);
        channel.runPendingTasks();
        assertThat(releaseOutbound()).isEqualTo(6);
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void nothingIsKeptAfterClose() {
        outbox.send(HEADER, FRAME);
        outbox.close();
        assertThat(outbox.send(HEADER, FRAME)).isFalse();
        channel.runPendingTasks();
        assertThat(releaseOutbound()).isZero();
        assertThat(counters.read().framesDropped()).isEqualTo(1);
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void smallFramesAreCountedWithTheMemoryThatTheyTake() {
        Frame small = Frame.of(Bytes.wrap(new byte[1]));
        int dropped = 0;
        for (int i = 0; i < 100; i++) {
            dropped += outbox.send(HEADER, small) ? 0 : 1;
        }
        assertThat(dropped).isBetween(50, 70);
        channel.runPendingTasks();
        releaseOutbound();
        for (int i = 0; i < 30; i++) {
            outbox.send(HEADER, small);
        }
        channel.runPendingTasks();
        assertThat(releaseOutbound()).isEqualTo(30);
    }

    private int releaseOutbound() {
        int count = 0;
        for (ByteBuf frame = channel.readOutbound(); frame != null; frame = channel.readOutbound()) {
            frame.release();
            count++;
        }
        return count;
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
