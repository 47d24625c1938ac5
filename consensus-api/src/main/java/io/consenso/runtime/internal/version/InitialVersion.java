// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.version;

import io.consenso.ForeignText;
import io.consenso.Version;
import io.consenso.engine.Progress;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.apply.AppliedState;
import io.consenso.runtime.internal.core.log.FoundingRecord;
import io.consenso.runtime.internal.core.log.PeerStorages;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Keeps a new group unready, and its requests waiting, until the version of its founders is in effect.
 *
 * <p>It does not wait for a founder in {@code formWithout} or for a stopped migration, and otherwise only for half of the
 * request timeout. The group then serves at the version that it has, unless this build does not support that version.
 */
public final class InitialVersion extends LoopTask {
    private static final Logger LOG = ForeignText.logger(InitialVersion.class);
    private static final String AWAITED = "the version of a new group";

    private final StoredState stored;
    private final AppliedState apply;
    private final ReplicaOptions options;
    private final Supplier<Version> inEffect;
    private final BooleanSupplier isRestored;
    private final BooleanSupplier isMigrationStopped;
    private final Holds.Hold hold;
    private final Holds.Hold queries;

    private long untilNanos = NEVER;
    private volatile boolean hasEnded;

    public InitialVersion(
            TaskContext loop,
            StoredState stored,
            Supplier<Version> inEffect,
            BooleanSupplier isRestored,
            BooleanSupplier isMigrationStopped) {
        super(loop);
        this.stored = stored;
        this.isRestored = isRestored;
        this.isMigrationStopped = isMigrationStopped;
        this.inEffect = inEffect;
        apply = loop.appliedState();
        options = loop.context().options();
        hold = loop.holds().create(AWAITED, Holds.Scope.COMMANDS);
        queries = loop.holds().create(AWAITED, Holds.Scope.READ_INDEX);
        hasEnded = !loop.setup().kind().hasState() || (options.version() == 1 && options.autoRaiseVersion());
    }

    /** Returns why the replica is not ready, if it waits for the version. Any thread. */
    public Optional<String> problem() {
        return isWaiting() ? Optional.of("waits for " + AWAITED) : Optional.empty();
    }

    /** Returns whether the state comes from no snapshot and no command. Commands advance the log time. */
    boolean isEmpty() {
        return !isRestored.getAsBoolean() && apply.sessionCount() == 0 && apply.logMillis() == 0;
    }

    /** Any thread. */
    public boolean isWaiting() {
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

    /** Returns whether the log has no version yet, and the build of a founder stays unknown until that founder is started. */
    private boolean staysAtFirstVersion() {
        PeerStorages storages = stored.peers();
        boolean lacksFounder = loop.progress().leader().isPresent()
                && storages.voters().stream().anyMatch(voter -> storages.counted(voter) == FoundingRecord.NONE);
        return apply.version().equals(Version.FIRST) && lacksFounder;
    }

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
        if (!isWaiting() || (!isUnsupported() && staysAtFirstVersion())) {
            hasEnded = true;
        } else if ((nowNanos >= untilNanos || isMigrationStopped.getAsBoolean())
                && !isUnsupported()
                && apply.hasAppliedInheritedLog()) {
            hasEnded = true;
            LOG.warn(
                    "{}: the new group begins at version {}, because a founder is silent or a migration has not ended",
                    loop.context().name(),
                    inEffect.get().application());
        }
        hold.set(!hasEnded && loop.isLeader());
        queries.set(!hasEnded);
    }

    @Override
    protected void afterPoll(Progress progress, long nowNanos) {
        // The time of an election or of a snapshot fetch does not count.
        boolean isRunning = progress.leader().isPresent() && progress.fetch().isEmpty();
        untilNanos = isRunning
                ? Math.min(untilNanos, nowNanos + options.requestTimeout().toNanos() / 2)
                : NEVER;
    }
}
