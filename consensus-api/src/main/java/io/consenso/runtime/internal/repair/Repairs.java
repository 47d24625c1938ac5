// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.repair;

import io.consenso.ForeignText;
import io.consenso.LogPosition;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.apply.StateRestore;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.loop.CurrentEngine;
import io.consenso.runtime.internal.core.loop.EntryKind;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.snapshot.Snapshots;
import io.consenso.runtime.proto.SnapshotChunk;
import io.consenso.runtime.proto.SnapshotNeed;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Suspends the engine for a {@link Repair} or a {@link LogDrop}, and starts a new one afterwards. It also helps peers
 * that repair their data.
 *
 * @param <M> the engine's message type
 */
public final class Repairs<M> extends LoopTask {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.loop.CurrentEngine");

    private final CurrentEngine<M> current;
    private final ReplicaLog log;
    private final StateRestore apply;
    private final Snapshots snapshots;
    private final StoredDamage damage;
    private final SnapshotSupplier supplier;
    private final StateReplacement replacement;
    private final Holds.Hold hold;
    private volatile @Nullable Repair<M> repair;

    public Repairs(
            TaskContext loop, ReplicaLog log, CurrentEngine<M> current, StateRestore apply, Snapshots snapshots) {
        super(loop);
        this.snapshots = snapshots;
        this.current = current;
        this.log = log;
        this.apply = apply;
        damage = new StoredDamage(loop.context(), loop.setup(), log, snapshots.store());
        supplier = new SnapshotSupplier(loop.context(), loop.setup(), loop.frames(), log, apply, snapshots.demand());
        replacement = new StateReplacement(loop, log.stored(), snapshots, damage);
        hold = loop.holds().create("the repair of damaged data", Holds.Scope.APPLYING);
        apply.onUnreadableEntry(this::reportUnreadable);
        snapshots.onStateDamaged(this::onStateDamaged);
        snapshots.onRepairFrames(this::onNeed, this::onAnswer);
    }

    /** Returns why the replica replaces its data, while it does so. Any thread. */
    public Optional<String> describe() {
        return Optional.ofNullable(repair).map(Repair::describe).or(replacement::describe);
    }

    StateReplacement replacement() {
        return replacement;
    }

    /** Throws if the storage has damage that cannot be repaired. */
    @Override
    protected void onStart() throws IOException {
        Optional<StoredDamage.Peers> peers = damage.atStart(current.restored());
        try {
            if (peers.isEmpty()) {
                current.beginIfMember();
            }
        } catch (UncheckedIOException e) {
            peers = Optional.of(damage.atStart(current.restored()).orElseThrow(() -> e));
        }
        peers.ifPresent(this::beginRepair);
    }

    private void onStateDamaged(String cause) {
        // In this order, because a repair may end now. The loop begins one, or halts if no peer has the data.
        if (repair == null && snapshots.store().isStateDamaged()) {
            reportUnreadable(new UncheckedIOException(new IOException(cause)));
        }
    }

    /** Lets the loop fail as if it had read the entry itself. Any thread. */
    private void reportUnreadable(UncheckedIOException cause) {
        submit(() -> {
            // A repair may have replaced the entry in the meantime.
            if (repair == null) {
                throw cause;
            }
        });
    }

    /** Begins or continues a repair. Returns false if no snapshot can replace the entry. */
    @Override
    protected boolean onUnreadableLog() {
        damage.forgetFindings();
        StoredDamage.Peers peers = damage.peersIn(loop.progress().membership());
        boolean isRepairable =
                repair == null ? damage.isRepairable(apply.appliedIndex(), peers) : repair.coversNewDamage();
        if (!damage.isInLog() || !isRepairable) {
            return false;
        }
        if (repair == null) {
            beginRepair(peers);
        }
        return true;
    }

    private void beginRepair(StoredDamage.Peers peers) {
        Repair<M> begun = new Repair<>(loop, log, apply, damage, snapshots.demand(), peers);
        hold.set(true);
        current.suspend(begun);
        repair = begun;
    }

    /** Selects the newest snapshot for the next engine, unless it is damaged or still being restored. */
    private void findSnapshot() {
        Optional<SnapshotMeta> newest = snapshots.store().latest().map(SnapshotStore.Stored::meta);
        long index = newest.map(SnapshotMeta::index).orElse(0L);
        if (log.tail().floor().index() <= index && index <= current.handedToApply()) {
            current.setRestored(newest);
        }
    }

    /** The substitute of the engine sets its own timer. */
    @Override
    protected State state() {
        return current.isSuspended() ? State.BUSY : State.IDLE;
    }

    @Override
    protected void beforeInputs() {
        Repair<M> running = repair;
        if (running != null && running.isFinished()) {
            LOG.warn("{}: has repaired its data", loop.context().name());
            current.setRestored(running.snapshot());
            current.setHandedToApply(running.snapshot().map(SnapshotMeta::index).orElse(0L));
            apply.forgetCommitIndex();
            hold.set(false);
            apply.proceed();
            repair = null;
            current.resume();
        } else if (current.get() instanceof LogDrop<M> drop && drop.isFinished()) {
            findSnapshot();
            current.resume();
            // The state machine is ahead of the snapshot.
            long index = current.handedToApply();
            log.tail()
                    .epochAt(index)
                    .ifPresent(epoch -> current.get().committedElsewhere(new LogPosition(index, epoch)));
        }
    }

    /** Appends the entries that a damaged peer needs. If that is not possible now, the peer asks again. */
    @Override
    protected void afterProposals(long nowNanos) {
        long missing = supplier.takeMissingEntries(log.tail().lastIndex());
        while (missing > 0 && loop.entries().tryAppend(EntryKind.EMPTY)) {
            missing--;
        }
    }

    private void onNeed(PeerId from, SnapshotNeed need) {
        activate();
        supplier.onNeed(from, need, current.get(), loop.progress(), current.isMember());
    }

    private void onAnswer(PeerId from, SnapshotChunk answer) throws MalformedFrameException {
        Repair<M> running = repair;
        if (running != null) {
            running.onAnswer(from, answer);
        } else {
            replacement.onAnswer(from, answer);
        }
    }
}
