// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.ForeignText;
import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.Standing;
import io.consenso.Standing.Phase;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.apply.ApplyLane;
import io.consenso.runtime.internal.core.log.FrameSender;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.ReadAhead;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.loop.LoopLane.Place;
import io.consenso.runtime.internal.loop.LoopLane.Reason;
import io.consenso.runtime.internal.member.GroupFormation;
import io.consenso.runtime.internal.node.Duty;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.quiescence.Pacing;
import io.consenso.runtime.internal.repair.IdleEngine;
import io.consenso.runtime.internal.repair.Repair;
import io.consenso.runtime.internal.repair.SnapshotDemand;
import io.consenso.runtime.internal.repair.StoredDamage;
import io.consenso.runtime.internal.repair.Takeover;
import io.consenso.runtime.internal.snapshot.SnapshotTrigger;
import io.consenso.runtime.internal.snapshot.Snapshots;
import io.consenso.runtime.proto.LogNeed;
import io.consenso.runtime.proto.SnapshotChunk;
import io.consenso.spi.Log;
import io.consenso.spi.LogView;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Holds the engine of a replica, and the state of the protocol after its last poll. The engine is idle until the replica
 * is a member, and a {@link Repair} or a {@link Takeover} can take its place. Loop lane only, unless a method says
 * otherwise.
 *
 * @param <M> the engine's message type
 */
public final class CurrentEngine<M> implements Duty {
    private static final Logger LOG = ForeignText.logger(CurrentEngine.class);

    private final LoopLane lane;
    private final FrameSender frames;
    private final Snapshots snapshots;
    private final ReplicaContext context;
    private final GroupSetup<M> setup;
    private final ReplicaLog log;
    private final ApplyLane apply;
    private final GroupFormation formation;
    private final SnapshotDemand demand;
    private final Pacing pacing;
    private final ReadAhead readAhead;
    private final StoredDamage damage;
    private final Compaction compaction;
    private final boolean isBackup;

    private Optional<SnapshotMeta> restored;
    private Engine<M> engine;

    /** The engine while damage is repaired. */
    private volatile @Nullable Repair<M> repair;

    private volatile Optional<Membership> founders;

    /** The members with which this replica forms the group, until it is a member. */
    private volatile Optional<Membership> founding;

    private volatile Progress progress;

    /** The last index that the apply lane was told to apply, or has restored. */
    private long handedToApply;

    /** @param restored the snapshot that the state machine has restored */
    CurrentEngine(
            ReplicaContext context,
            GroupSetup<M> setup,
            LoopLane lane,
            ReplicaLog log,
            FrameSender frames,
            ApplyLane apply,
            Snapshots snapshots,
            GroupFormation formation,
            SnapshotDemand demand,
            Pacing pacing,
            ReadAhead readAhead,
            Optional<SnapshotMeta> restored) {
        this.lane = lane;
        this.frames = frames;
        this.snapshots = snapshots;
        this.context = context;
        this.setup = setup;
        this.log = log;
        this.apply = apply;
        this.formation = formation;
        this.demand = demand;
        this.pacing = pacing;
        this.readAhead = readAhead;
        this.restored = restored;
        frames.compactWith(demand::storageAsks);
        damage = new StoredDamage(context, setup, log, snapshots.store());
        founders = log.stored().founders();
        founding = formation.founding();
        compaction = new Compaction(context, log.tail(), snapshots, apply, frames::send, () -> handedToApply);
        isBackup = log.stored().isRestored();
        Optional<Membership> members =
                restored.map(SnapshotMeta::membership).or(() -> founders).or(() -> founding);
        progress = idleProgress(members);
        engine = new IdleEngine<>(progress);
        members.ifPresent(formation::follow);
    }

    private Progress idleProgress(Optional<Membership> members) {
        return IdleEngine.progress(
                setup.kind().firstRole(members.isPresent()),
                0,
                restored.map(SnapshotMeta::index).orElse(0L),
                members.orElse(Membership.of(List.of(context.self()))));
    }

    /** Begins to form a group, unless the storage is bound to one. Any thread. */
    public void found(Membership members) {
        lane.submit(Reason.DUTY, () -> {
            if (formation.found(members)) {
                founding = Optional.of(members);
                engine = new IdleEngine<>(idleProgress(founding));
                beginIfMember();
            }
        });
    }

    /** Any thread. */
    public Standing standing() {
        Optional<Membership> formedBy = founders;
        Optional<Membership> forming = founding;
        long storageId = log.stored().storageId();
        if (formedBy.isPresent()) {
            return new Standing(isMember() ? Phase.MEMBER : Phase.OUTSIDE, formedBy, storageId);
        }
        Phase unbound = isBackup ? Phase.RESTORED : Phase.EMPTY;
        return new Standing(forming.isPresent() ? Phase.FOUNDING : unbound, forming, storageId);
    }

    Engine<M> get() {
        return engine;
    }

    /** Any thread. */
    Progress progress() {
        return progress;
    }

    @SuppressWarnings("ReferenceEquality") // saves the store
    void polled(Progress newest) {
        if (progress != newest) {
            progress = newest;
        }
    }

    long handedToApply() {
        return handedToApply;
    }

    /** Records that the apply lane gets, or has, the entries up to this index. */
    void handToApply(long index) {
        handedToApply = Math.max(handedToApply, index);
    }

    /** @throws IOException if the storage has damage that cannot be repaired */
    void begin() throws IOException {
        Optional<StoredDamage.Peers> peers = damage.atStart(restored);
        try {
            if (peers.isEmpty()) {
                beginIfMember();
            }
        } catch (UncheckedIOException e) {
            peers = Optional.of(damage.atStart(restored).orElseThrow(() -> e));
        }
        peers.ifPresent(this::beginRepair);
    }

    private void beginRepair(StoredDamage.Peers peers) {
        Repair.Parts tools = new Repair.Parts(
                context, setup.engine(), damage, log, apply, demand, frames, () -> lane.wake(Reason.DUTY, Place.APART));
        Repair<M> begun = new Repair<>(tools, peers, progress);
        engine = begun;
        repair = begun;
    }

    /** Creates the engine when this replica is a member of the group. Its timeouts start at that time. */
    void beginIfMember() {
        if (formation.isMember() && engine instanceof IdleEngine && !isRepairing()) {
            founders = log.stored().founders();
            engine = setup.engine().create(boot(readAhead));
        }
    }

    private EngineFactory.Boot boot(LogView entries) {
        return new EngineFactory.Boot(
                context.self(),
                log.stored().peers()::isSelf,
                founders.orElseThrow(),
                restored,
                log.stored().engine(),
                entries,
                context.host().random(),
                pacing.time(context.host().nanoTime()));
    }

    /**
     * Begins to make this replica the only member, under its own storage id. The engine must have been polled since its
     * last input. Returns false if that is not possible at the moment.
     *
     * @throws UnsupportedOperationException if the engine cannot continue alone
     */
    boolean takeOver() {
        if (engine instanceof IdleEngine || !findSnapshot()) {
            return engine instanceof Takeover;
        }
        EngineFactory.Boot boot = boot(log.tail());
        Log.Batch change = setup.engine().continueAlone(boot, log.stored().storageId());
        engine = new Takeover<>(log, change, progress, boot.nowNanos());
        return true;
    }

    /** Selects the newest snapshot for the next engine, unless it is damaged or still being restored. */
    private boolean findSnapshot() {
        Optional<SnapshotMeta> newest = snapshots.store().latest().map(SnapshotStore.Stored::meta);
        long index = newest.map(SnapshotMeta::index).orElse(0L);
        boolean isUsable = log.tail().floor().index() <= index && index <= handedToApply;
        if (isUsable) {
            restored = newest;
        }
        return isUsable;
    }

    /** Returns the members that formed the group, if this replica is a member. Any thread. */
    public Optional<Membership> founders() {
        return founders;
    }

    /** Returns whether this replica is a member, as far as it knows. Any thread. */
    public boolean isMember() {
        Membership members = progress.membership();
        return founders.isPresent()
                && log.stored().peers().isListed()
                && !formation.removals().isRemovedAfter(members);
    }

    /** Returns what the operator must do about a storage that does not count. Any thread. */
    public Optional<String> storageAdvice() {
        return formation.mismatches().advice();
    }

    /** Returns what is damaged and how far the repair is, while no engine runs because of that. Any thread. */
    public Optional<String> repair() {
        return Optional.ofNullable(repair).map(Repair::describe);
    }

    /** Reports that the apply lane cannot read a committed entry. Any thread. */
    public void unreadable(UncheckedIOException cause) {
        lane.submit(Reason.DUTY, () -> {
            // A repair may have replaced the entry in the meantime.
            if (repair == null) {
                throw cause;
            }
        });
    }

    /**
     * Allows the engine to compact the log. Keeps the entries after a snapshot that a peer is fetching or restoring.
     * Snapshot lane.
     */
    public void snapshotTaken(SnapshotMeta meta, SnapshotTrigger.Kept kept) {
        Compaction.Taken taken = compaction.describe(meta, kept);
        lane.submit(Reason.DUTY, () -> compaction.snapshotTaken(engine, progress, taken));
    }

    /** Follows the advice of the storage as far as {@link Compaction} allows. Any thread. */
    public void compactionAdvised(Storage.CompactionAdvice advice) {
        if (compaction.followsAdvice()) {
            lane.submit(Reason.DUTY, () -> compaction.follow(engine, advice));
        }
    }

    public void snapshotInstalled(SnapshotMeta meta) {
        lane.submit(Reason.DUTY, () -> {
            handToApply(meta.index());
            snapshots.transfer().restored();
            engine.snapshotInstalled(meta);
        });
    }

    /** Reports that a fetched snapshot was damaged before the state machine could restore it. */
    public void snapshotLost() {
        lane.submit(Reason.DUTY, snapshots.transfer()::lost);
    }

    public void fetchFailed(Progress.Fetch fetch) {
        lane.submit(Reason.DUTY, () -> engine.fetchFailed(fetch));
    }

    /** The engine sets its own timer. */
    @Override
    public State state(Progress polled) {
        boolean isInTransition = isRepairing()
                || polled.successor().isPresent()
                || polled.fetch().isPresent()
                || polled.membership().change().isPresent();
        return isInTransition ? State.BUSY : State.IDLE;
    }

    /** Returns whether a repair or a takeover has the place of the engine. */
    boolean isRepairing() {
        return repair != null || engine instanceof Takeover;
    }

    void onLogNeed(PeerId from, LogNeed need) {
        compaction.receive(engine, progress, from, need);
    }

    /** Passes on the answer of a peer that the repair has asked for a snapshot. */
    void onSupply(PeerId from, SnapshotChunk answer) throws MalformedFrameException {
        if (repair != null) {
            repair.onAnswer(from, answer);
        }
    }

    /** Begins or continues a repair after a read of the log has failed. Returns false if no snapshot can replace the entry. */
    boolean tryRepair() {
        damage.forgetFindings();
        StoredDamage.Peers peers = damage.peersIn(progress.membership());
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

    /** Starts a new engine after a repair or a takeover. It knows nothing of the last one, as after a restart. */
    void endRepair() {
        if (repair != null && repair.isFinished()) {
            LOG.warn("{}: has repaired its data", context.name());
            restored = repair.snapshot();
            handedToApply = restored.map(SnapshotMeta::index).orElse(0L);
            apply.resume();
            engine = new IdleEngine<>(progress);
            repair = null;
            beginIfMember();
        } else if (engine instanceof Takeover<M> takeover && takeover.isFinished()) {
            findSnapshot();
            engine = new IdleEngine<>(progress);
            beginIfMember();
            // The state machine is ahead of the snapshot.
            log.tail()
                    .epochAt(handedToApply)
                    .ifPresent(epoch -> engine.committedElsewhere(new LogPosition(handedToApply, epoch)));
        }
    }
}
