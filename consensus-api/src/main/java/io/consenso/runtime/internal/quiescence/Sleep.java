// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.quiescence;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.log.FrameSender;
import io.consenso.runtime.internal.core.loop.EngineClock;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.LogEnd;
import io.consenso.spi.Frame;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Lets the replicas of an idle group sleep. They send nothing and need no timer, so one process can have thousands of
 * idle groups. While a replica sleeps, the clock of its engine stands still. For the engine no time passes, and the
 * leader stays the leader.
 *
 * <p>The leader asks the other members to sleep when nothing has happened for a while, and sleeps itself. A member agrees
 * if it is idle and has the whole log. If a member refuses or does not answer soon, the leader wakes up, unless this
 * member has sent nothing since the last attempt. The leader then repeats its request from time to time, because the
 * member may sleep with an older log, or not know yet that it is a member.
 *
 * <p>Each request, each other frame and the end of the connection to the leader wake a replica. The timeouts of the
 * protocol then continue. A follower that hears nothing from the leader wakes it before its election timeout ends.
 * Learners and witnesses have no election timeout, so they wake all members.
 *
 * <p>The leader of a sleeping group sends a member that does not answer only one frame per {@code sleepAfter}, or
 * per 30 s if that is shorter.
 *
 * <p>Loop lane only.
 */
final class Sleep {
    /** A transport stops connecting to a peer that gets no frames. A founder that returns empty needs that connection. */
    private static final long REPEAT_NANOS_MAX = Duration.ofSeconds(30).toNanos();

    private final PeerId self;
    private final FrameSender frames;
    private final TaskContext loop;
    private final EngineClock clock;
    private final ClockSpeed speed;
    private final long afterNanos;
    private final long electionTimeoutNanos;
    private long idleSince;
    private long commitIndex;
    private boolean isAsleep;

    // Used by all but a leader.
    private Optional<PeerId> leader = Optional.empty();

    /** When the leader was last heard or woken, in the time of the engine. */
    private long leaderHeardAt;

    private Optional<Refusal> refusal = Optional.empty();
    private boolean isLeaderHeardAfterRefusal;

    // Used only by a leader.
    private long answersUntil = Long.MAX_VALUE;
    private long repeatAt = Long.MAX_VALUE;
    private Set<PeerId> missing = new HashSet<>();
    private Set<PeerId> silent = new HashSet<>();

    /** A request that this replica has refused, and the end of its log at that time. */
    private record Refusal(LogEnd request, long lastIndex) {}

    /**
     * @param afterNanos how long a group must be idle; {@link Long#MAX_VALUE} if it must not sleep
     */
    Sleep(TaskContext loop, ClockSpeed speed, long afterNanos, long nowNanos) {
        this.loop = loop;
        this.speed = speed;
        this.afterNanos = afterNanos;
        self = loop.context().self();
        frames = loop.frames();
        clock = loop.clock();
        electionTimeoutNanos = loop.setup().timeoutNanos();
        idleSince = nowNanos;
        leaderHeardAt = clock.time(nowNanos);
    }

    boolean isAsleep() {
        return isAsleep;
    }

    /** Returns whether the member has sent nothing since this leader asked it to sleep. */
    boolean isSilent(PeerId peer) {
        return silent.contains(peer);
    }

    /** Continues the clock of the engine. */
    void end(long nowNanos) {
        if (isAsleep) {
            isAsleep = false;
            idleSince = nowNanos;
            speed.start(nowNanos);
            loop.activateAll();
            answersUntil = Long.MAX_VALUE;
            repeatAt = Long.MAX_VALUE;
            missing.clear();
        }
    }

    /** Wakes the leader. Otherwise this replica would hear nothing from it and start an election. */
    private void wakeLeader(Progress progress) {
        if (progress.role() != Role.LEADER && progress.leader().isPresent()) {
            wake(progress.leader().get());
        }
    }

    private void wake(PeerId peer) {
        frames.send(peer, Envelope.Kind.WAKE, Frame.of());
    }

    /**
     * Wakes the leader if this follower hears nothing from it. A late frame may have woken only this replica, or a frame
     * about sleep may be lost. Returns when to call this method again.
     */
    private long wakeSilentLeader(Progress progress, long nowNanos) {
        // Heartbeats are at most half an election timeout apart.
        long silenceNanos = electionTimeoutNanos * 2 / 3;
        if (clock.time(nowNanos) - leaderHeardAt >= silenceNanos) {
            leaderHeardAt = clock.time(nowNanos);
            wakeLeader(progress);
        }
        return leader.isPresent() ? clock.hostTime(leaderHeardAt + silenceNanos) : Long.MAX_VALUE;
    }

    /**
     * Wakes the other members if this replica has no election timer and hears nothing from the leader. The others may
     * sleep because they did not reach this replica, or because the leader has failed. Returns when to call this method
     * again.
     */
    private long wakeOthers(Progress progress, long nowNanos) {
        long silenceNanos = 2 * electionTimeoutNanos;
        if (clock.time(nowNanos) - leaderHeardAt >= silenceNanos) {
            leaderHeardAt = clock.time(nowNanos);
            others(progress).forEach(this::wake);
        }
        return clock.hostTime(leaderHeardAt + silenceNanos);
    }

    private Set<PeerId> others(Progress progress) {
        Set<PeerId> others = new HashSet<>(progress.membership().members().keySet());
        others.remove(self);
        return others;
    }

    private void begin(long nowNanos) {
        isAsleep = true;
        speed.stop(nowNanos);
        loop.peers().recheckAll();
        loop.activateAll();
    }

    /** Wakes up when a connection has ended. The peer may be the leader, or this leader may have lost its majority. */
    void onDisconnect(PeerId peer, Progress progress, long nowNanos) {
        if (progress.role() == Role.LEADER || progress.leader().equals(Optional.of(peer))) {
            end(nowNanos);
        }
    }

    /**
     * Wakes up for a frame, unless the frame is about sleep or the peer sent it before its answer to the request to
     * sleep.
     */
    void onFrame(PeerId from, Envelope.Kind kind, Progress progress, long nowNanos) {
        if (kind != Envelope.Kind.CLOCK) {
            silent.remove(from);
        }
        boolean isFromLeader = leader.isPresent() && leader.get().equals(from);
        if (isFromLeader && kind == Envelope.Kind.ENGINE) {
            heardLeader(nowNanos);
        }
        if (isAsleep && wakes(from, kind, progress)) {
            end(nowNanos);
            if (!isFromLeader) {
                wakeLeader(progress);
            }
        }
    }

    /** Records a message of the leader's engine. */
    private void heardLeader(long nowNanos) {
        leaderHeardAt = clock.time(nowNanos);
        isLeaderHeardAfterRefusal = true;
    }

    private boolean wakes(PeerId from, Envelope.Kind kind, Progress progress) {
        return switch (kind) {
            case SLEEP, ASLEEP, REMOVED, DIGESTS, CLOCK, LOG_NEED -> false;
            // The sender may be a candidate whose addition this replica has missed.
            case ENGINE -> answersUntil == Long.MAX_VALUE || !missing.contains(from);
            case FORWARD, SNAPSHOT_REQUEST, SNAPSHOT_CHUNK -> true;
            // A process that was removed may not know that.
            case STORAGE_MISMATCH,
                    STORAGE_REPLACED,
                    HELLO,
                    HELLO_CONFIRMED,
                    CONFIG_MISMATCH,
                    WAKE,
                    SUCCESSION,
                    MIGRATION_QUESTION,
                    MIGRATION_ANSWER,
                    CONVERGENCE,
                    OUTCOME -> progress.membership().contains(from);
        };
    }

    /** Lets a leader send the members to sleep if it is time. Returns when to call this method again. */
    long afterPoll(Progress progress, long nowNanos) {
        if (afterNanos == Long.MAX_VALUE) {
            return Long.MAX_VALUE;
        }
        if (!Objects.equals(leader, progress.leader())) {
            leader = progress.leader();
            leaderHeardAt = clock.time(nowNanos);
        }
        if (leader.isPresent()) {
            leaderHeardAt = Math.max(leaderHeardAt, loop.peers().heardAt(leader.get()));
        }
        idleSince = Math.max(idleSince, loop.busyAtNanos());
        boolean hasCommitted = progress.commitIndex() > commitIndex;
        commitIndex = progress.commitIndex();
        if (!loop.isIdle() || (isAsleep && hasCommitted)) {
            if (isAsleep) {
                end(nowNanos);
                wakeLeader(progress);
            }
            idleSince = nowNanos;
        } else if (nowNanos >= answersUntil) {
            giveUp(nowNanos);
        } else if (nowNanos >= repeatAt) {
            askMissing(progress);
            repeatLater(nowNanos);
        } else if (!isAsleep && progress.role() == Role.LEADER && nowNanos - idleSince >= afterNanos) {
            askMembers(progress, nowNanos);
        }
        if (isAsleep) {
            return Math.min(answersUntil, repeatAt);
        }
        return switch (progress.role()) {
            case LEADER -> idleSince + afterNanos;
            case LEARNER, WITNESS -> loop.isMember() ? wakeOthers(progress, nowNanos) : Long.MAX_VALUE;
            case FOLLOWER -> wakeSilentLeader(progress, nowNanos);
            case CANDIDATE -> Long.MAX_VALUE;
        };
    }

    private void askMembers(Progress progress, long nowNanos) {
        missing = others(progress);
        askMissing(progress);
        // No heartbeat is sent during this wait.
        answersUntil = missing.isEmpty() ? Long.MAX_VALUE : nowNanos + clock.stretch(electionTimeoutNanos / 4);
        begin(nowNanos);
    }

    private void askMissing(Progress progress) {
        Frame request = Frame.of(Headers.encode(end(progress)));
        missing.forEach(peer -> frames.send(peer, Envelope.Kind.SLEEP, request));
    }

    /**
     * Ends an attempt to sleep that some members have not answered. If all of them were already silent before this
     * attempt, they have probably stopped, and the group sleeps without them. Otherwise the leader wakes up.
     */
    private void giveUp(long nowNanos) {
        boolean isExpected = silent.containsAll(missing);
        silent = new HashSet<>(missing);
        answersUntil = Long.MAX_VALUE;
        if (isExpected) {
            repeatLater(nowNanos);
        } else {
            end(nowNanos);
        }
    }

    private void repeatLater(long nowNanos) {
        repeatAt = nowNanos + Math.max(Math.min(afterNanos, REPEAT_NANOS_MAX), electionTimeoutNanos);
    }

    /**
     * Answers the leader and sleeps if this replica may sleep. Otherwise wakes the leader.
     *
     * @param lastIndex the last entry of the log. A witness may not know that it is committed
     */
    void onRequest(PeerId from, LogEnd end, Progress progress, long lastIndex, boolean isIdle, long nowNanos) {
        boolean follows = progress.role() != Role.LEADER && progress.leader().equals(Optional.of(from));
        Optional<Refusal> again = Optional.of(new Refusal(end, lastIndex));
        // An engine may never send a witness the last entries. It had time for that since the last refusal.
        boolean getsNoMore = progress.role() == Role.WITNESS && isLeaderHeardAfterRefusal && refusal.equals(again);
        boolean isComplete = end.getEpoch() == progress.epoch() && (end.getIndex() == lastIndex || getsNoMore);
        // The leader takes a sleeping member for one that could answer at once.
        boolean isApplying = loop.appliedState().appliedIndex() < progress.commitIndex()
                && loop.appliedState().busySince(false) != Long.MAX_VALUE;
        if (follows && isIdle && !isApplying && isComplete && afterNanos < Long.MAX_VALUE) {
            if (!isAsleep) {
                // The task may have been idle during the last commits. Only later ones end the sleep.
                commitIndex = progress.commitIndex();
                begin(nowNanos);
            }
            frames.send(from, Envelope.Kind.ASLEEP, Frame.of(Headers.encode(end)));
        } else {
            refusal = again;
            isLeaderHeardAfterRefusal = false;
            wake(from);
        }
    }

    /** Handles the answer of a member. */
    void onAnswer(PeerId from, LogEnd end, Progress progress) {
        if (isAsleep && end.equals(end(progress))) {
            missing.remove(from);
            if (missing.isEmpty()) {
                answersUntil = Long.MAX_VALUE;
                repeatAt = Long.MAX_VALUE;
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
