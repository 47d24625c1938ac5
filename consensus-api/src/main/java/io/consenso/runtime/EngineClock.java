// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The clock of an engine. It stands still while the replica sleeps, and runs more slowly while many groups of the node
 * are awake. All groups together so send a limited number of heartbeats. See docs/adr/0023-slow-clocks.md.
 *
 * <p>A <em>slowdown</em> of n divides the speed by 2<sup>n</sup>. The leader chooses it and reports it in its frames.
 * Loop lane only.
 */
final class EngineClock {
    private static final int SLOWDOWN_MAX = 6;

    /** Elections are slowed down less than heartbeats, because clients wait for them. */
    private static final int ELECTION_SPEEDUP = 2;

    private final AtomicInteger awakeGroups;
    private final int groupsAtFullSpeed;

    /** The slowdown of each connected peer that has reported one. */
    private final Map<PeerId, Integer> reported = new HashMap<>();

    private boolean isRunning;
    private int slowdown;

    // The times of the host and of the engine at the last change of the speed.
    private long hostBase;
    private long engineBase;

    /** When the engine needs its next tick, in its own time. */
    private long dueAt = Long.MAX_VALUE;

    /**
     * Creates a clock that stands still.
     *
     * @param awakeGroups the number of running clocks of the node
     * @param groupsAtFullSpeed {@link Integer#MAX_VALUE} if the clock must not slow down
     */
    EngineClock(AtomicInteger awakeGroups, int groupsAtFullSpeed, long nowNanos) {
        this.awakeGroups = awakeGroups;
        this.groupsAtFullSpeed = groupsAtFullSpeed;
        engineBase = nowNanos;
    }

    long time(long nowNanos) {
        return isRunning ? engineBase + ((nowNanos - hostBase) >> slowdown) : engineBase;
    }

    int slowdown() {
        return slowdown;
    }

    /** Returns how long this duration of the engine takes on the host. */
    long stretch(long nanos) {
        return nanos << slowdown;
    }

    void start(long nowNanos) {
        if (!isRunning) {
            isRunning = true;
            hostBase = nowNanos;
            awakeGroups.incrementAndGet();
        }
    }

    void stop(long nowNanos) {
        if (isRunning) {
            change(0, nowNanos);
            isRunning = false;
            reported.clear();
            awakeGroups.decrementAndGet();
        }
    }

    void heard(PeerId peer, int ofPeer) {
        if (ofPeer == 0) {
            reported.remove(peer);
        } else {
            reported.put(peer, Math.min(ofPeer, SLOWDOWN_MAX));
        }
    }

    void disconnected(PeerId peer) {
        reported.remove(peer);
    }

    /** Chooses the speed after a poll, before its messages are sent. */
    void follow(Ready<?> ready, long nowNanos) {
        Progress progress = ready.progress();
        if (progress.role() != Role.LEADER) {
            int ofLeader = progress.leader().map(reported::get).orElse(0);
            change(Math.max(ofLeader, ownSlowdown() - ELECTION_SPEEDUP), nowNanos);
        } else if (time(nowNanos) >= dueAt) {
            // The heartbeats of this poll report the new speed. Otherwise the followers would expect the next ones
            // too early.
            change(ownSlowdown(), nowNanos);
        } else {
            change(Math.min(slowdown, ownSlowdown()), nowNanos);
        }
        dueAt = ready.wakeAtNanos();
    }

    private int ownSlowdown() {
        int multiples = Math.max(0, awakeGroups.get() - 1) / groupsAtFullSpeed;
        return Math.min(SLOWDOWN_MAX, Integer.SIZE - Integer.numberOfLeadingZeros(multiples));
    }

    private void change(int to, long nowNanos) {
        engineBase = time(nowNanos);
        hostBase = nowNanos;
        slowdown = isRunning ? to : 0;
    }

    /** Returns when the engine needs its next tick, in the time of the host. */
    long wakeAt() {
        return !isRunning || dueAt == Long.MAX_VALUE ? Long.MAX_VALUE : hostBase + stretch(dueAt - engineBase);
    }
}
