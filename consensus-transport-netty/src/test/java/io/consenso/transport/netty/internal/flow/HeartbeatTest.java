// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.spi.MemoryBudget;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NoLeaks;
import io.consenso.transport.netty.internal.report.Counters;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests a connection after the process ran out of memory for a moment. */
@ExtendWith(NoLeaks.class)
class HeartbeatTest {
    private static final PeerId A = PeerId.of("a");

    private final FailingChannel channel = new FailingChannel();
    private final SendQueue outbox = new SendQueue(
            channel,
            NettyOptions.builder(A, Map.of(A, InetSocketAddress.createUnresolved("here", 1)))
                    .build(),
            new Counters(),
            new SendQuota(new Memory(MemoryBudget.of(1 << 20)), false));
    private final AtomicInteger silences = new AtomicInteger();

    @Test
    void theIdleTimeoutWorksAfterFailedHeartbeatAllocations() {
        NoMemory noMemory = new NoMemory();
        channel.config().setAllocator(noMemory);
        startHeartbeat();
        for (int tick = 1; tick <= 5; tick++) {
            assertThat(silences).hasValue(0);
            passOneTick();
        }
        assertThat(noMemory.requests).isEqualTo(4);
        assertThat(silences).hasValue(1);
    }

    @Test
    void aFrameThatTheEventLoopRefusedIsSentWithTheNextHeartbeat() {
        startHeartbeat();
        channel.isOutOfMemory = true;
        assertThatCode(() -> outbox.send("g", Frame.of(Bytes.ofUtf8("frame")))).doesNotThrowAnyException();
        channel.isOutOfMemory = false;
        channel.runPendingTasks();
        assertThat(channel.outboundMessages()).isEmpty();
        passOneTick();
        assertThat(outbox.hasWritten()).isTrue();
        channel.releaseOutbound();
    }

    private void startHeartbeat() {
        channel.freezeTime();
        new Heartbeat(channel, outbox, Duration.ofSeconds(1), () -> {}, silences::incrementAndGet);
    }

    private void passOneTick() {
        channel.advanceTimeBy(250, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
        channel.runPendingTasks();
    }

    private static final class FailingChannel extends EmbeddedChannel {
        private boolean isOutOfMemory;

        @Override
        public EventLoop eventLoop() {
            if (isOutOfMemory) {
                throw new OutOfMemoryError("thrown by the test");
            }
            return super.eventLoop();
        }
    }

    private static final class NoMemory extends AbstractByteBufAllocator {
        private int requests;

        @Override
        protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
            requests++;
            throw new OutOfMemoryError("thrown by the test");
        }

        @Override
        protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
            return newHeapBuffer(initialCapacity, maxCapacity);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return false;
        }
    }
}
