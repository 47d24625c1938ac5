// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.version;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.Version;
import io.consenso.engine.Progress;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.apply.ApplyLane;
import io.consenso.runtime.internal.core.apply.StatePart;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.ReplicaLoop;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.proto.SnapshotHeader;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;

/**
 * Keeps a new group unready, and its commands waiting, until the version of its founders is in effect.
 *
 * <p>A founder may have failed before it has reported its version, or a migration may stop. The group then serves at the
 * version that it has after half of the request timeout, unless this build does not support that version.
 */
public final class InitialVersion extends LoopTask implements StatePart {
    private static final Logger LOG = ForeignText.logger(InitialVersion.class);
    private static final String AWAITED = "the version of a new group";

    private final ApplyLane apply;
    private final ReplicaOptions options;
    private final Supplier<Version> inEffect;
    private final UnaryOperator<Version> loggable;
    private final Holds.Hold hold;

    /** What this replica and all peers that it has heard support. */
    private Version common;

    private long untilNanos = NEVER;
    private volatile boolean hasEnded;
    private volatile boolean isRestored;

    /**
     * Creates the task, which is also a part of the state.
     *
     * @param loggable lowers a version that all members support to one that may be logged
     */
    public InitialVersion(ReplicaLoop<?> loop, Supplier<Version> inEffect, UnaryOperator<Version> loggable) {
        super(loop);
        this.inEffect = inEffect;
        this.loggable = loggable;
        apply = loop.apply();
        options = loop.context().options();
        common = loop.context().version();
        hold = loop.holds().create(AWAITED, Holds.Scope.COMMANDS);
        hasEnded = !loop.setup().kind().hasState() || (options.version() == 1 && options.autoRaiseVersion());
    }

    /** Returns why the replica is not ready, if it waits for the version. Any thread. */
    public Optional<String> problem() {
        return isWaiting()
                ? Optional.of("waits for " + AWAITED + "; all founders must run, and support version "
                        + options.oldestVersion() + " or higher")
                : Optional.empty();
    }

    /** Returns whether the state comes from no snapshot and no command. Commands advance the log time. */
    boolean isEmpty() {
        return !isRestored && apply.sessionCount() == 0 && apply.logMillis() == 0;
    }

    boolean isWaiting() {
        if (hasEnded) {
            return false;
        }
        Version logged = apply.version();
        return isUnsupported()
                || (isEmpty()
                        && (logged.equals(Version.FIRST) || !inEffect.get().includes(logged)));
    }

    private boolean isUnsupported() {
        return inEffect.get().application() < options.oldestVersion();
    }

    @Override
    public void restore(SnapshotHeader header, Version group, long index) {
        isRestored = true;
    }

    /** Does nothing. Both supertypes declare this method. */
    @Override
    public void onStop(ConsensusException.Halted reason) {}

    @Override
    protected State state() {
        return hasEnded ? State.IDLE : State.WATCHING;
    }

    @Override
    protected long wakeAt(long nowNanos) {
        return pollWhile(!hasEnded && untilNanos != NEVER, nowNanos);
    }

    @Override
    protected void beforeProposals(long nowNanos) {
        if (!isWaiting() || (!isUnsupported() && loggable.apply(common).equals(Version.FIRST))) {
            hasEnded = true;
        } else if (nowNanos >= untilNanos && !isUnsupported() && apply.hasAppliedInheritedLog()) {
            hasEnded = true;
            LOG.warn(
                    "{}: the new group begins at version {}, because a founder is silent or a migration has not ended",
                    loop.context().name(),
                    inEffect.get().application());
        }
        hold.set(!hasEnded && loop.isLeader());
    }

    @Override
    protected void afterPoll(Progress progress, long nowNanos) {
        // The time of an election or of a snapshot fetch does not count.
        boolean isRunning = progress.leader().isPresent() && progress.fetch().isEmpty();
        untilNanos = isRunning
                ? Math.min(untilNanos, nowNanos + options.requestTimeout().toNanos() / 2)
                : NEVER;
    }

    @Override
    protected void onEnvelope(PeerId from, Envelope envelope, boolean isOtherStorage, long nowNanos) {
        if (!hasEnded && !isOtherStorage) {
            common = common.common(envelope.version());
        }
    }
}
