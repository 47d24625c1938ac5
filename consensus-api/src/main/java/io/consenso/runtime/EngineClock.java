// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The clock of an engine. It stands still while the replica sleeps, and runs more slowly while many groups of the node
 * are awake. All groups together therefore send a limited number of heartbeats. See docs/many-groups.md.
 *
 * <p>A <em>slowdown</em> of n divides the speed by 2<sup>n</sup>. The leader chooses it and reports it in its frames.
 * Loop lane only.
 */
final class EngineClock {
    private static final int SLOWDOWN_MAX = 6;

    /** Elections are slowed down less than heartbeats, because clients wait for them. */
    private static final int ELECTION_SPEEDUP = 2;

    /** A lost entry must be sent again long before the deadlines of its commands. */
    private static final int SLOWDOWN_MAX_UNCOMMITTED = 3;

    /** Frames of a failed peer may arrive shortly after the report that its connection has ended. */
    private static final long LATE_FRAMES_NANOS = Duration.ofMillis(250).toNanos();

    private final AtomicInteger awakeGroups;
    private final int groupsAtFullSpeed;

    /** The slowdown of each connected peer that has reported one. */
    private final Map<PeerId, Integer> reported = new HashMap<>();

    /** For each peer whose connection has ended, the time until which its reports are ignored. */
    private final Map<PeerId, Long> ignoredUntil = new HashMap<>();

    private boolean isRunning;
    private int slowdown;

    /** Whether this leader has woken up, and has not reported its speed to all members since then. */
    private boolean isFirstReportDue;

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
            isFirstReportDue = true;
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

    void heard(PeerId peer, int ofPeer, long nowNanos) {
        if (ofPeer == 0) {
            reported.remove(peer);
        } else if (nowNanos >= ignoredUntil.getOrDefault(peer, Long.MIN_VALUE)) {
            reported.put(peer, Math.min(ofPeer, SLOWDOWN_MAX));
        }
    }

    /** A leader speeds up, because the peer suspects it now, or a witness must replace the peer. */
    void disconnected(PeerId peer, long nowNanos) {
        reported.remove(peer);
        ignoredUntil.values().removeIf(until -> until <= nowNanos);
        ignoredUntil.put(peer, nowNanos + LATE_FRAMES_NANOS);
        speedUp(nowNanos);
    }

    /** Lets a leader start again at full speed, and slow down in steps. */
    void speedUp(long nowNanos) {
        isFirstReportDue = false;
        change(0, nowNanos);
    }

    /** Chooses the speed after a poll, before its messages are sent. */
    void follow(Ready<?> ready, long lastIndex, long nowNanos) {
        Progress progress = ready.progress();
        if (progress.role() == Role.LEADER) {
            change(Math.min(nextSlowdown(ready, nowNanos), leaderSlowdown(progress, lastIndex)), nowNanos);
        } else {
            isFirstReportDue = false;
            int ofLeader = progress.leader().map(reported::get).orElse(0);
            change(Math.max(ofLeader, ownSlowdown() - ELECTION_SPEEDUP), nowNanos);
        }
        dueAt = ready.wakeAtNanos();
    }

    /**
     * Allows one step per heartbeat, so that a follower that misses a report does not start an election. After a sleep,
     * the first message to all members needs no steps: a follower that misses it still sleeps. The heartbeats of the
     * steps would overload a node on which thousands of groups wake at the same time.
     */
    private int nextSlowdown(Ready<?> ready, long nowNanos) {
        if (isFirstReportDue && sendsToAll(ready)) {
            isFirstReportDue = false;
            return SLOWDOWN_MAX;
        }
        return time(nowNanos) >= dueAt ? slowdown + 1 : slowdown;
    }

    private static boolean sendsToAll(Ready<?> ready) {
        long receivers = ready.sendNow().stream().map(Ready.Send::to).distinct().count();
        return receivers >= ready.progress().membership().members().size() - 1;
    }

    private int leaderSlowdown(Progress progress, long lastIndex) {
        if (progress.successor().isPresent() || progress.membership().change().isPresent()) {
            return 0;
        }
        return Math.min(ownSlowdown(), lastIndex > progress.commitIndex() ? SLOWDOWN_MAX_UNCOMMITTED : SLOWDOWN_MAX);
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
