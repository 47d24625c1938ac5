// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.replica;

import io.consenso.PeerId;
import io.consenso.runtime.internal.core.loop.CurrentEngine;
import io.consenso.runtime.internal.core.loop.EngineClock;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;

/**
 * Keeps the engine from suspecting a peer whose heartbeats or answers wait behind other bytes, such as a long entry or
 * the entries of other groups. It causes no run of the loop. Loop lane only.
 *
 * <p>Bytes show that a node is alive, but not that its replica of this group is. So a silence is excused only while it is
 * at most twice as long as the delay of the link. The excuse ends half an election timeout ago, and needs bytes that have
 * arrived since then. So a timeout never counts from a later time than that of the last byte.
 */
final class CongestionWatch extends LoopTask {
    /** Lets a link of 2 MB/s carry about as much as a send queue holds. */
    private static final int SILENT_TIMEOUTS_MAX = 32;

    private final CurrentEngine<?> current;

    CongestionWatch(TaskContext loop, CurrentEngine<?> current) {
        super(loop);
        this.current = current;
    }

    @Override
    protected State state() {
        return State.IDLE;
    }

    @Override
    protected long dueAt(long nowNanos) {
        return loop.clock().nextSampleAt(nowNanos);
    }

    @Override
    protected void beforeTick(long nowNanos) {
        if (loop.isLeader()) {
            loop.progress().membership().members().keySet().forEach(peer -> excuse(peer, nowNanos));
        } else {
            loop.progress().leader().ifPresent(leader -> excuse(leader, nowNanos));
        }
    }

    private void excuse(PeerId peer, long nowNanos) {
        EngineClock clock = loop.clock();
        long timeout = loop.setup().timeoutNanos();
        long delay = loop.context().transport().congestionNanos(peer, clock.stretch(timeout / 2)) >> clock.slowdown();
        long explained = Math.min(2 * delay, SILENT_TIMEOUTS_MAX * timeout);
        if (explained > timeout / 2) {
            long time = clock.time(nowNanos);
            current.get().excuseSilence(peer, time - explained, time - timeout / 2);
        }
    }
}
