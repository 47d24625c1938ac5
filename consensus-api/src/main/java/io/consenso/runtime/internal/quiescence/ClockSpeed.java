// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.quiescence;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.core.loop.EngineClock;
import io.consenso.runtime.internal.node.NodeResources;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sets the speed of the {@link EngineClock}. It stands still while the replica sleeps, and runs more slowly while many
 * groups of the node are awake. All groups together therefore send a limited number of heartbeats. See
 * docs/build/many-groups.md.
 *
 * <p>A <em>slowdown</em> of n divides the speed by 2<sup>n</sup>. The leader chooses it and reports it in its frames.
 * A replica that has just started, or whose leader has sent one of the {@link StopNotices}, runs at full speed. It slows
 * down by one step with each attempt to elect a leader. Loop lane only.
 *
 * <p>After a failed election, further attempts slow down to at most a quarter of the group's slowdown. After a failed
 * process, they are that slow from the beginning, because many groups elect at once. A member that returns restores the
 * full speed.
 */
final class ClockSpeed {
    private static final int SLOWDOWN_MAX = 6;

    /** Elections are slowed down less than heartbeats, because clients wait for them. */
    private static final int ELECTION_SPEEDUP = 2;

    /** A lost entry must be sent again long before the deadlines of its commands. */
    private static final int SLOWDOWN_MAX_UNCOMMITTED = 3;

    /**
     * Replaces {@link #SLOWDOWN_MAX_UNCOMMITTED} if very many leaders wait. The node is then overloaded, and their
     * heartbeats add to it.
     */
    private static final int SLOWDOWN_MAX_OVERLOADED = 5;

    /** Frames of a failed peer may arrive shortly after the report that its connection has ended. */
    private static final long LATE_FRAMES_NANOS = Duration.ofMillis(250).toNanos();

    private final EngineClock clock;
    private final AtomicInteger awakeGroups;
    private final AtomicInteger waitingLeaders;
    private final int groupsAtFullSpeed;
    private final long electionTimeoutNanos;

    /** The slowdown of each connected peer that has reported one. */
    private final Map<PeerId, Integer> reported = new HashMap<>();

    /** For each peer whose connection has ended, the time until which its reports are ignored. */
    private final Map<PeerId, Long> ignoredUntil = new HashMap<>();

    /** The peers that were heard since their connections last ended. */
    private final Set<PeerId> present = new HashSet<>();

    private boolean isRunning;
    private boolean isLeader;

    /** Whether this replica counts among the waiting leaders. */
    private boolean isWaiting;

    /** Limits the slowdown while there is no leader. */
    private int leaderlessSlowdownMax;

    /**
     * When {@link #leaderlessSlowdownMax} rises at the latest, in the time of the engine. Learners and witnesses make
     * no attempts.
     */
    private long leaderlessStepAt;

    /** Whether a peer has returned since the last poll. It knows no leader before the next heartbeat. */
    private boolean hasPeerReturned;

    /** Whether this leader has woken up, and has not reported its speed to all members since then. */
    private boolean isFirstReportDue;

    /**
     * Whether the next poll would choose the same speed, unless the load of the node changes or a peer reports a
     * change.
     */
    private boolean isSettled;

    /**
     * Creates the object. The replica counts as awake from {@link #start} on.
     *
     * @param groupsAtFullSpeed {@link Integer#MAX_VALUE} if the clock must not slow down
     */
    ClockSpeed(EngineClock clock, NodeResources node, int groupsAtFullSpeed, long electionTimeoutNanos, long nowNanos) {
        awakeGroups = node.awakeGroups();
        waitingLeaders = node.waitingLeaders();
        this.groupsAtFullSpeed = groupsAtFullSpeed;
        this.electionTimeoutNanos = electionTimeoutNanos;
        this.clock = clock;
        electAtFullSpeed(nowNanos);
    }

    void start(long nowNanos) {
        if (!isRunning) {
            isRunning = true;
            isFirstReportDue = true;
            isSettled = false;
            clock.setRunning(true, nowNanos);
            awakeGroups.incrementAndGet();
        }
    }

    void stop(long nowNanos) {
        if (isRunning) {
            clock.setRunning(false, nowNanos);
            isRunning = false;
            reported.clear();

            awakeGroups.decrementAndGet();
            setWaiting(false);
        }
    }

    private void setWaiting(boolean waits) {
        if (isWaiting != waits) {
            isWaiting = waits;
            waitingLeaders.addAndGet(waits ? 1 : -1);
        }
    }

    /** Records a frame of any kind. A peer that returns may complete a majority. */
    void heard(PeerId peer, long nowNanos) {
        if (!present.contains(peer) && !isLate(peer, nowNanos)) {
            present.add(peer);
            hasPeerReturned = true;
            electAtFullSpeed(nowNanos);
        }
    }

    /** Returns whether the peer was heard since its connection last ended. */
    boolean isPresent(PeerId peer) {
        return present.contains(peer);
    }

    /** Records the slowdown in a frame of the engine. */
    void reported(PeerId peer, int ofPeer, long nowNanos) {

        if (ofPeer == 0) {
            reported.remove(peer);
        } else if (!isLate(peer, nowNanos)) {
            reported.put(peer, Math.min(ofPeer, SLOWDOWN_MAX));
        }
    }

    private boolean isLate(PeerId peer, long nowNanos) {
        Long until = ignoredUntil.get(peer);
        return until != null && nowNanos < until;
    }

    /** Lets the next attempt to elect a leader run at full speed. Has no effect while there is a leader. */
    void electAtFullSpeed(long nowNanos) {
        limitLeaderlessSlowdown(0, nowNanos);
    }

    private void limitLeaderlessSlowdown(int max, long nowNanos) {
        leaderlessSlowdownMax = Math.min(max, SLOWDOWN_MAX);
        leaderlessStepAt = clock.time(nowNanos) + 2 * electionTimeoutNanos;
    }

    /** A leader speeds up, because the peer suspects it now, or a witness must replace the peer. */
    void disconnected(PeerId peer, long nowNanos) {
        reported.remove(peer);

        present.remove(peer);
        ignoredUntil.values().removeIf(until -> until <= nowNanos);
        ignoredUntil.put(peer, nowNanos + LATE_FRAMES_NANOS);
        speedUp(nowNanos);
    }

    /** Lets a leader start again at full speed, and slow down in steps. */
    void speedUp(long nowNanos) {
        isFirstReportDue = false;
        clock.setSlowdown(0, nowNanos);
    }

    /**
     * Chooses the speed after a poll, before its messages are sent.
     *
     * @param hasLeader whether a leader is known that has not stopped
     */
    void choose(Ready<?> ready, long lastIndex, boolean hasLeader, long nowNanos) {
        Progress progress = ready.progress();
        if (hasLeader) {
            leaderlessSlowdownMax = SLOWDOWN_MAX;
        } else if (clock.time(nowNanos) >= Math.min(clock.dueAt(), leaderlessStepAt)) {
            limitLeaderlessSlowdown(leaderlessSlowdownMax + 1, nowNanos);
        }
        setWaiting(isRunning
                && progress.role() == Role.LEADER
                && lastIndex > progress.commitIndex()
                && ownSlowdown() > SLOWDOWN_MAX_UNCOMMITTED);
        if (progress.role() == Role.LEADER) {
            // At the speed of its election, a new leader would step down while other groups overload the node.
            int next = Math.max(nextSlowdown(ready, nowNanos), isLeader ? 0 : ownSlowdown() - ELECTION_SPEEDUP);
            clock.setSlowdown(Math.min(next, leaderSlowdown(progress)), nowNanos);
            if (hasPeerReturned && clock.slowdown() > 0 && ready.wakeAtNanos() != Long.MAX_VALUE) {
                // Skips to the next heartbeat. To speed up and slow down again would cost a heartbeat per step.
                clock.skipTo(ready.wakeAtNanos(), nowNanos);
            }
        } else {
            isFirstReportDue = false;
            int ofLeader = hasLeader ? reported.getOrDefault(progress.leader().orElseThrow(), 0) : 0;
            clock.setSlowdown(
                    Math.max(ofLeader, Math.min(ownSlowdown() - ELECTION_SPEEDUP, leaderlessSlowdownMax)), nowNanos);
        }
        isLeader = progress.role() == Role.LEADER;
        hasPeerReturned = false;
        int own = ownSlowdown();
        isSettled = hasLeader
                && !isFirstReportDue
                && !isWaiting
                && (!isLeader || (clock.slowdown() == own && own <= SLOWDOWN_MAX_UNCOMMITTED));
    }

    boolean isSettled() {
        return isSettled;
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
        return clock.time(nowNanos) >= clock.dueAt() ? clock.slowdown() + 1 : clock.slowdown();
    }

    private static boolean sendsToAll(Ready<?> ready) {
        long receivers = ready.sendNow().stream().map(Ready.Send::to).distinct().count();
        return receivers >= ready.progress().membership().members().size() - 1;
    }

    private int leaderSlowdown(Progress progress) {
        if (progress.successor().isPresent() || progress.membership().change().isPresent()) {
            return 0;
        }
        if (!isWaiting) {
            return ownSlowdown();
        }
        return Math.min(Math.max(SLOWDOWN_MAX_UNCOMMITTED, slowdownFor(waitingLeaders.get())), SLOWDOWN_MAX_OVERLOADED);
    }

    private int ownSlowdown() {
        return slowdownFor(awakeGroups.get());
    }

    private int slowdownFor(int groups) {
        int multiples = Math.max(0, groups - 1) / groupsAtFullSpeed;
        return Math.min(SLOWDOWN_MAX, Integer.SIZE - Integer.numberOfLeadingZeros(multiples));
    }
}
