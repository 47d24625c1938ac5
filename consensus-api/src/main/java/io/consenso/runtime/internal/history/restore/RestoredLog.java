// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.restore;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.CurrentEngine;
import io.consenso.runtime.internal.core.loop.IdleEngine;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.feed.Feed;
import io.consenso.runtime.internal.outcome.divergence.DivergenceGuard;
import io.consenso.runtime.internal.outcome.divergence.Seals;
import io.consenso.runtime.internal.repair.LogDrop;
import io.consenso.runtime.internal.snapshot.SnapshotDemand;
import io.consenso.spi.Log;
import io.consenso.spi.LogView;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;

/**
 * Applies the entries that a restore has stored, takes a snapshot, and drops them. The group is formed only then, on what
 * has become an ordinary restored backup. So no engine and no other member ever sees these entries.
 *
 * <p>Only the last step changes the log, so a replica that crashes goes on from its newest snapshot.
 */
public final class RestoredLog extends LoopTask {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.restore.RestoredLog");

    private static final String MOMENTS =
            "A build restores the moments from the first archived snapshot after its rollout"
                    + " until the next rollout, so the latest moment needs the build that ran last";

    private final Seals seals;
    private final DivergenceGuard guard;
    private final CurrentEngine<?> current;
    private final ReplicaLog replicaLog;
    private final SnapshotDemand snapshots;
    private final Optional<Feed> feed;
    private final Holds.Hold hold;
    private final long lastIndex;
    private boolean isDropping;
    private boolean hasAdvised;

    /** Creates the task. The newest snapshot must be restored. */
    public RestoredLog(
            TaskContext loop,
            ReplicaLog replicaLog,
            CurrentEngine<?> current,
            SnapshotDemand snapshots,
            Optional<Feed> feed,
            Seals seals,
            DivergenceGuard guard) {
        super(loop);
        this.seals = seals;
        this.guard = guard;
        this.current = current;
        this.replicaLog = replicaLog;
        this.snapshots = snapshots;
        this.feed = feed;
        lastIndex = loop.tail().lastIndex();
        hold = loop.holds().create("the end of the restored log", Holds.Scope.SERVING);
        if (exists(replicaLog.stored(), loop.tail())) {
            hold.set(true);
            seals.beginRestoredLog(lastIndex);
            replicaLog.stored().beginHistoryIfRestored(loop.context(), lastIndex);
        }
    }

    private static boolean exists(StoredState state, LogView log) {
        return state.isRestored() && log.lastIndex() > log.floor().index();
    }

    /**
     * Returns the members of a restored log that begins with entry 1, and so has no snapshot to name them. Throws {@link
     * IllegalArgumentException} if a restore was interrupted.
     */
    public static Optional<Membership> members(StoredState state, Log log, PeerId self) {
        if (RestoreTarget.isIncomplete(log)) {
            throw new IllegalArgumentException("the archive was not restored completely; restore it again");
        }
        return exists(state, log) && log.floor().index() == 0
                ? Optional.of(Membership.of(List.of(self)))
                : Optional.empty();
    }

    /** Returns whether the group must not be formed yet. Any thread. */
    public boolean isPending() {
        return hold.isTaken();
    }

    /** Returns why the replica is not ready, until the log is dropped. Any thread. */
    public Optional<String> problem() {
        if (!isPending()) {
            return Optional.empty();
        }
        long applied = loop.appliedState().appliedIndex();
        return Optional.of(
                applied < lastIndex
                        ? "applies the restored log, at entry " + applied + " of " + lastIndex
                        : "takes a snapshot of the restored state");
    }

    /** Returns which moments this build can restore, if it has stopped within the restored log. Any thread. */
    public Optional<String> advice() {
        if (!isPending() || (loop.fault().isEmpty() && guard.problem().isEmpty())) {
            return Optional.empty();
        }
        long confirmed = seals.sealedTo(loop.appliedState().appliedIndex());
        String own = confirmed == 0
                ? ""
                : "this build can restore entry " + confirmed + ": move the data aside, and restore with --until "
                        + confirmed + ". ";
        return confirmed < lastIndex ? Optional.of(own + MOMENTS) : Optional.empty();
    }

    /** Logs which moments a build can restore, if it has refused a restored snapshot. */
    public static void explainRefusal(StoredState state, String replica, Throwable cause) {
        if (state.isRestored() && cause instanceof IllegalArgumentException) {
            LOG.warn(
                    "{}: refuses the restored snapshot. If it is from an archive, another --until may work. {}",
                    replica,
                    MOMENTS);
        }
    }

    @Override
    protected void onStop(ConsensusException.Halted reason) {
        logAdvice();
    }

    private void logAdvice() {
        advice().filter(_ -> !hasAdvised).ifPresent(text -> {
            hasAdvised = true;
            LOG.warn("{}: {}", loop.context().name(), text);
        });
    }

    @Override
    protected void onStart() {
        if (isPending()) {
            LOG.info(
                    "{}: applies the restored log up to entry {}",
                    loop.context().name(),
                    lastIndex);
            Membership members = loop.progress().membership();
            current.suspend(new IdleEngine<>(IdleEngine.progress(Role.FOLLOWER, 0, lastIndex, members)));
        }
    }

    @Override
    protected State state() {
        return isPending() ? State.BUSY : State.IDLE;
    }

    @Override
    protected long wakeAt(long nowNanos) {
        return pollWhile(isPending(), nowNanos);
    }

    @Override
    protected void beforeProposals(long nowNanos) {
        logAdvice();
        if (!isPending() || !loop.appliedState().hasFinished(lastIndex)) {
            return;
        }
        if (!isDropping) {
            snapshots.covering(lastIndex).ifPresentOrElse(snapshot -> drop(snapshot, nowNanos), snapshots::take);
        } else if (!current.isSuspended()) {
            feed.ifPresent(events -> events.backupEndsAt(loop.appliedState().identity(), lastIndex));
            hold.set(false);
            loop.appliedState().proceed();
            loop.activateAll();
        }
    }

    /** {@code Repairs} ends the {@link LogDrop} after its write, and selects the snapshot for the first engine. */
    private void drop(SnapshotMeta snapshot, long nowNanos) {
        var change = new Log.Batch(Optional.empty(), OptionalLong.empty(), List.of(), Optional.of(snapshot.position()));
        current.suspend(new LogDrop<>(replicaLog, change, loop.progress(), nowNanos));
        isDropping = true;
    }
}
