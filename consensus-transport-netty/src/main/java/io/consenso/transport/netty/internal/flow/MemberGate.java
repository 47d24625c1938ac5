// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.flow;

import io.consenso.spi.MemoryBudget;
import io.consenso.transport.netty.internal.wire.FrameReader;
import org.jspecify.annotations.Nullable;

/**
 * Counts the memory of the frame that is being read from a member. It never pauses, because heartbeats would wait
 * behind that frame. So each member can exceed the share by one frame. Must run on the event loop.
 */
public final class MemberGate implements FrameReader.Gate {
    private final Memory.Share share;
    private MemoryBudget.@Nullable Account charged;

    public MemberGate(Memory memory) {
        share = memory.share(MemoryBudget.Use.MEMBER_INPUT);
    }

    @Override
    public boolean admits(int length, int arrived) {
        return true;
    }

    @Override
    public void onPart(int filled, int capacity) {
        if (charged == null) {
            charged = share.account();
        }
        if (capacity > charged.heldBytes()) {
            charged.acquire(capacity - charged.heldBytes());
        }
    }

    @Override
    public void onComplete() {
        if (charged != null) {
            charged.release(charged.heldBytes());
            charged = null;
        }
    }

    @Override
    public void close() {
        share.close();
    }
}
