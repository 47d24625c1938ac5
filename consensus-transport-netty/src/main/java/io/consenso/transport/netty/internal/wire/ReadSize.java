// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.function.IntSupplier;

/** Sizes the reads from a socket as Netty does by default, but not above a limit that may change. */
@SuppressWarnings("deprecation") // the signatures of Netty use the type Handle
public final class ReadSize extends AdaptiveRecvByteBufAllocator {
    private static final int READS_PER_PASS = 16;

    private final IntSupplier bytesMax;

    public ReadSize(IntSupplier bytesMax) {
        this.bytesMax = bytesMax;
        maxMessagesPerRead(READS_PER_PASS);
    }

    @Override
    public Handle newHandle() {
        return new Limited((ExtendedHandle) super.newHandle());
    }

    private final class Limited extends DelegatingHandle implements ExtendedHandle {
        private final ExtendedHandle adaptive;

        Limited(ExtendedHandle adaptive) {
            super(adaptive);
            this.adaptive = adaptive;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            return allocator.ioBuffer(Math.min(guess(), bytesMax.getAsInt()));
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
            return adaptive.continueReading(maybeMoreData);
        }
    }
}
