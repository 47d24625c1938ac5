// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.Membership;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.LogView;
import java.util.List;
import java.util.Optional;

/**
 * Holds the engine of a replica, and the state of the protocol after its last poll. The engine is idle until the storage
 * has entered a group, and a feature can suspend it. Loop lane only, unless a method says otherwise.
 *
 * @param <M> the engine's message type
 */
public final class CurrentEngine<M> {
    private final ReplicaContext context;
    private final GroupSetup<M> setup;
    private final StoredState stored;
    private final LogView entries;
    private final EngineClock clock;
    private final LoopTasks tasks;
    private Engine<M> engine;
    private boolean isSuspended;
    private Optional<SnapshotMeta> restored = Optional.empty();
    private volatile Optional<Membership> founders;
    private volatile Progress progress;

    /** The index of committed members that do not contain this replica, according to a peer. */
    private volatile long removedAt;

    private long handedToApply;

    CurrentEngine(
            ReplicaContext context,
            GroupSetup<M> setup,
            StoredState stored,
            LogView entries,
            EngineClock clock,
            LoopTasks tasks) {
        this.context = context;
        this.setup = setup;
        this.stored = stored;
        this.entries = entries;
        this.clock = clock;
        this.tasks = tasks;
        founders = stored.founders();
        progress = idleProgress(Optional.empty());
        engine = new IdleEngine<>(progress);
    }

    private Progress idleProgress(Optional<Membership> members) {
        return IdleEngine.progress(
                setup.kind().firstRole(members.isPresent()),
                0,
                restored.map(SnapshotMeta::index).orElse(0L),
                members.orElse(Membership.of(List.of(context.self()))));
    }

    public Engine<M> get() {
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

    /** Returns the snapshot with which the next engine starts. */
    public Optional<SnapshotMeta> restored() {
        return restored;
    }

    /** Sets that snapshot. The state machine must have reached it. */
    public void setRestored(Optional<SnapshotMeta> snapshot) {
        restored = snapshot;
    }

    /** Sets the members that the replica knows at its start. Call it before the first run. */
    public void setFirstMembers(Optional<Membership> members) {
        progress = idleProgress(members);
        engine = new IdleEngine<>(progress);
    }

    /** Lets the idle engine report these members from its next poll on. */
    public void awaitFounding(Membership members) {
        engine = new IdleEngine<>(idleProgress(Optional.of(members)));
    }

    /** Creates the engine when this replica is a member of the group. Its timeouts start at that time. */
    public void beginIfMember() {
        if (stored.isMember() && engine instanceof IdleEngine && !isSuspended) {
            founders = stored.founders();
            engine = setup.engine().create(boot(entries));
            tasks.activate(LoopTasks.ALL);
        }
    }

    /** Returns what an engine would start with now. */
    public EngineFactory.Boot boot(LogView log) {
        return new EngineFactory.Boot(
                context.self(),
                stored.peers()::isSelf,
                founders.orElseThrow(),
                restored,
                stored.engine(),
                log,
                context.host().random(),
                clock.time(context.host().nanoTime()));
    }

    /** Discards the engine, and polls the substitute instead. The replica neither votes nor acknowledges meanwhile. */
    public void suspend(IdleEngine<M> substitute) {
        engine = substitute;
        isSuspended = true;
        tasks.activate(LoopTasks.ALL);
    }

    public boolean isSuspended() {
        return isSuspended;
    }

    /** Starts a new engine. It knows nothing of the last one, as after a restart. */
    public void resume() {
        engine = new IdleEngine<>(progress);
        isSuspended = false;
        beginIfMember();
    }

    /** Returns the last index that the apply lane was told to apply, or has restored. */
    public long handedToApply() {
        return handedToApply;
    }

    public void setHandedToApply(long index) {
        handedToApply = index;
    }

    /** Returns the members that formed the group, if this replica is a member. Any thread. */
    public Optional<Membership> founders() {
        return founders;
    }

    /** Returns whether this replica is a member, as far as it knows. Any thread. */
    public boolean isMember() {
        return founders.isPresent()
                && stored.peers().isListed()
                && removedAt <= progress.membership().index();
    }

    /** Records that the committed members at this index lack this replica. Returns whether that is news. */
    public boolean learnOfRemoval(long membershipIndex) {
        boolean isNews = membershipIndex > Math.max(removedAt, stored.peers().membershipIndex());
        if (isNews) {
            removedAt = membershipIndex;
        }
        return isNews;
    }
}
