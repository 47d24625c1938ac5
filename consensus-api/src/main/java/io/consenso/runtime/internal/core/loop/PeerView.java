// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.Version;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Format;
import io.consenso.runtime.internal.wire.PeerFlag;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What a peer has said about itself since it connected. Loop lane only. */
public final class PeerView {
    private static final long NONE = Long.MIN_VALUE;
    private static final long LAG_NANOS = Duration.ofSeconds(1).toNanos();

    private @Nullable Version version;
    private byte flags;
    private boolean isAsleep;
    private long versionRound = NONE;
    private long flagsRound = NONE;
    private long fitSinceNanos = LoopTask.NEVER;
    private long reportedAtNanos;

    /** The time of that report on the {@link EngineClock}. */
    long heardAt = NONE;

    // An entry that this replica has applied, and the time by which the peer should have applied it too.
    private long goalIndex;
    private long goalAtNanos;
    private boolean hasMissedGoal;
    private boolean lags;

    PeerView() {}

    /** Records an envelope, and returns whether it has changed the version, a flag or the fitness. */
    boolean record(Envelope envelope, long round, long nowNanos, long engineNanos) {
        boolean wasFit = isFit();
        boolean hasChanged = !envelope.version().equals(version);
        if (hasChanged) {
            version = envelope.version();
            flags = 0;
            flagsRound = NONE;
        }
        versionRound = round;
        if (envelope.kind() == Envelope.Kind.ENGINE) {
            hasChanged |= !hasFlags() || flags != envelope.disks().flags();
            flags = envelope.disks().flags();
            flagsRound = round;
        }
        // An agreement to sleep requires the whole log, and a sleeping peer would not report that it has recovered.
        if (envelope.kind() == Envelope.Kind.ENGINE || envelope.kind() == Envelope.Kind.ASLEEP) {
            isAsleep = envelope.kind() == Envelope.Kind.ASLEEP;
            fitSinceNanos = isAsleep || !reports(PeerFlag.UNFIT) ? Math.min(fitSinceNanos, nowNanos) : LoopTask.NEVER;
            hasChanged |= lags && isAsleep;
            lags &= !isAsleep;
            reportedAtNanos = nowNanos;
            heardAt = engineNanos;
        }
        return hasChanged || wasFit != isFit();
    }

    /** Records how far the peer and this replica have applied the log. Returns whether {@link #lags} has changed. */
    boolean recordApplied(long index, long ownIndex, long nowNanos) {
        boolean lagged = lags;
        if (index >= goalIndex) {
            lags = hasMissedGoal && index < ownIndex;
            hasMissedGoal = false;
            goalIndex = ownIndex;
            goalAtNanos = nowNanos + LAG_NANOS;
        } else if (nowNanos >= goalAtNanos) {
            hasMissedGoal = true;
            lags = true;
        }
        return lags != lagged;
    }

    /** Returns whether the peer is known to apply entries more than a second after this replica. */
    public boolean lags() {
        return lags;
    }

    /** Returns whether the peer is known to support the format. */
    public boolean supports(Format format) {
        return version != null && format.isPartOf(version);
    }

    /** Returns the version, if the peer has reported it since this {@linkplain Peers#beginRound round} began. */
    public Optional<Version> versionSince(long round) {
        return versionRound >= round ? Optional.ofNullable(version) : Optional.empty();
    }

    /** Returns whether the engine of the peer's present build has sent a frame. */
    public boolean hasFlags() {
        return hasFlagsSince(0);
    }

    public boolean hasFlagsSince(long round) {
        return flagsRound >= round;
    }

    /** Returns whether the last frame of the peer's engine had the flag. */
    public boolean reports(PeerFlag flag) {
        return flag.isIn(flags);
    }

    /** Returns false if the peer is known to hang or to be suspended. */
    public boolean canServe() {
        return isAsleep || !reports(PeerFlag.CANNOT_SERVE);
    }

    /** Returns whether the peer is known not to be {@link PeerFlag#UNFIT}. */
    public boolean isFit() {
        return fitSinceNanos != LoopTask.NEVER;
    }

    /** Returns for how long after this time the peer has been fit, up to its last {@linkplain Peers#recheck checked} frame. */
    public long fitNanosAfter(long sinceNanos) {
        return isFit() ? reportedAtNanos - Math.max(fitSinceNanos, sinceNanos) : 0;
    }
}
