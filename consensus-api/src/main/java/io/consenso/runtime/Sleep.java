// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Progress;
import io.consenso.runtime.proto.LogEnd;
import io.consenso.spi.Frame;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Lets the replicas of an idle group sleep. They send nothing and need no timer, so one process can have thousands of
 * idle groups. While a replica sleeps, the clock of its engine stands still. For the engine no time passes, and the
 * leader stays the leader.
 *
 * <p>The leader asks the other members to sleep when nothing has happened for a while, and sleeps itself. A member agrees
 * if it is idle and has the whole log. If a member does not agree soon, the leader wakes up, unless this member has sent
 * nothing since the last attempt. Each request, each other frame and the end of the connection to the leader wake a
 * replica. The timeouts of the protocol then continue, so lost messages cause no harm. Learners and witnesses have no
 * election timeout. If they are awake and hear nothing from the leader, they wake the other members.
 *
 * <p>Loop lane only.
 */
final class Sleep {
    /** How long a leader waits for the answers of the other members. */
    private static final long ANSWER_NANOS = Duration.ofMillis(250).toNanos();

    /** How long a learner or a witness waits for the leader before it wakes the other members. */
    private static final long SILENCE_NANOS = Duration.ofSeconds(2).toNanos();

    private final PeerId self;
    private final FrameSender frames;
    private final EngineClock clock;
    private final long afterNanos;
    private long leaderHeardAt;
    private long idleSince;
    private long commitIndex;
    private boolean isAsleep;

    // Used only by a leader.
    private long answersUntil = Long.MAX_VALUE;
    private Set<PeerId> missing = new HashSet<>();
    private Set<PeerId> silent = new HashSet<>();

    /**
     * @param afterNanos how long a group must be idle; {@link Long#MAX_VALUE} if it must not sleep
     */
    Sleep(PeerId self, FrameSender frames, EngineClock clock, long afterNanos, long nowNanos) {
        this.self = self;
        this.frames = frames;
        this.clock = clock;
        this.afterNanos = afterNanos;
        idleSince = nowNanos;
        leaderHeardAt = nowNanos;
    }

    boolean isAsleep() {
        return isAsleep;
    }

    /** Continues the clock of the engine. */
    void end(long nowNanos) {
        if (isAsleep) {
            isAsleep = false;
            idleSince = nowNanos;
            leaderHeardAt = nowNanos;
            clock.start(nowNanos);
            answersUntil = Long.MAX_VALUE;
            missing.clear();
        }
    }

    /** Wakes the leader. Otherwise this replica would hear nothing from it and start an election. */
    private void wakeLeader(Progress progress) {
        if (progress.role() != Role.LEADER) {
            progress.leader().ifPresent(leader -> frames.send(leader, Envelope.Kind.WAKE, Frame.of()));
        }
    }

    /**
     * Wakes the other members if this replica has no election timer and hears nothing from the leader. The others may
     * sleep because they did not reach this replica, or because the leader has failed. Returns when to call this method
     * again.
     */
    private long wakeOthers(Progress progress, long nowNanos) {
        Set<PeerId> members = progress.membership().members().keySet();
        if (!members.contains(self)) {
            return Long.MAX_VALUE;
        }
        if (nowNanos - leaderHeardAt >= clock.stretch(SILENCE_NANOS)) {
            leaderHeardAt = nowNanos;
            members.stream()
                    .filter(peer -> !peer.equals(self))
                    .forEach(peer -> frames.send(peer, Envelope.Kind.WAKE, Frame.of()));
        }
        return leaderHeardAt + clock.stretch(SILENCE_NANOS);
    }

    private void begin(long nowNanos) {
        isAsleep = true;
        clock.stop(nowNanos);
    }

    /** Wakes up when a connection has ended. The peer may be the leader, or this leader may have lost its majority. */
    void onDisconnect(PeerId peer, Progress progress, long nowNanos) {
        if (progress.role() == Role.LEADER || progress.leader().equals(Optional.of(peer))) {
            end(nowNanos);
        }
    }

    /** Wakes up for a frame, unless the frame is about sleep or the peer sent it before its answer. */
    void onFrame(PeerId from, Envelope.Kind kind, Progress progress, long nowNanos) {
        silent.remove(from);
        if (progress.leader().equals(Optional.of(from))) {
            leaderHeardAt = nowNanos;
        }
        if (isAsleep && wakes(from, kind, progress)) {
            end(nowNanos);
            if (!progress.leader().equals(Optional.of(from))) {
                wakeLeader(progress);
            }
        }
    }

    private boolean wakes(PeerId from, Envelope.Kind kind, Progress progress) {
        return switch (kind) {
            case SLEEP, ASLEEP, REMOVED -> false;
            case ENGINE -> !missing.contains(from);
            // A learner that was down when it was removed does not know that.
            case WAKE -> progress.membership().contains(from);
            default -> true;
        };
    }

    /**
     * Follows the engine after a poll. A leader sends the members to sleep if it is time. Returns when to call this
     * method again.
     *
     * @param isIdle whether this replica has no work and its whole log is committed
     */
    long follow(Progress progress, boolean isIdle, long nowNanos) {
        if (afterNanos == Long.MAX_VALUE) {
            return Long.MAX_VALUE;
        }
        if (!isIdle || progress.commitIndex() > commitIndex) {
            commitIndex = progress.commitIndex();
            if (isAsleep) {
                end(nowNanos);
                wakeLeader(progress);
            }
            idleSince = nowNanos;
        } else if (nowNanos >= answersUntil) {
            giveUp(nowNanos);
        } else if (!isAsleep && progress.role() == Role.LEADER && nowNanos - idleSince >= afterNanos) {
            askMembers(progress, nowNanos);
        }
        if (isAsleep) {
            return answersUntil;
        }
        return switch (progress.role()) {
            case LEADER -> idleSince + afterNanos;
            case LEARNER, WITNESS -> wakeOthers(progress, nowNanos);
            case FOLLOWER, CANDIDATE -> Long.MAX_VALUE;
        };
    }

    private void askMembers(Progress progress, long nowNanos) {
        missing = new HashSet<>(progress.membership().members().keySet());
        missing.remove(self);
        LogEnd end = end(progress);
        missing.forEach(peer -> frames.send(peer, Envelope.Kind.SLEEP, Frame.of(Headers.encode(end))));
        answersUntil = missing.isEmpty() ? Long.MAX_VALUE : nowNanos + clock.stretch(ANSWER_NANOS);
        begin(nowNanos);
    }

    /** Ends an attempt. Members that were silent before it as well have probably stopped, and the others may sleep. */
    private void giveUp(long nowNanos) {
        boolean isExpected = silent.containsAll(missing);
        silent = missing;
        missing = new HashSet<>();
        answersUntil = Long.MAX_VALUE;
        if (!isExpected) {
            end(nowNanos);
        }
    }

    /**
     * Answers the leader and sleeps if this replica may sleep.
     *
     * @param lastIndex the last entry of the log. A witness may not know that it is committed
     */
    void onRequest(PeerId from, LogEnd end, Progress progress, long lastIndex, boolean isIdle, long nowNanos) {
        boolean follows = progress.role() != Role.LEADER && progress.leader().equals(Optional.of(from));
        boolean isComplete = end.getEpoch() == progress.epoch() && end.getIndex() == lastIndex;
        if (follows && isIdle && isComplete && afterNanos < Long.MAX_VALUE) {
            if (!isAsleep) {
                begin(nowNanos);
            }
            frames.send(from, Envelope.Kind.ASLEEP, Frame.of(Headers.encode(end)));
        }
    }

    /** Handles the answer of a member. */
    void onAnswer(PeerId from, LogEnd end, Progress progress) {
        if (isAsleep && end.equals(end(progress))) {
            missing.remove(from);
            if (missing.isEmpty()) {
                answersUntil = Long.MAX_VALUE;
            }
        }
    }

    private static LogEnd end(Progress progress) {
        return LogEnd.newBuilder()
                .setEpoch(progress.epoch())
                .setIndex(progress.commitIndex())
                .build();
    }
}
