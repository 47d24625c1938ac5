// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.Standing;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.CurrentEngine;
import io.consenso.runtime.internal.core.loop.LoopLane;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.ReadyExecutor;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.StorageMismatch;
import io.consenso.spi.MalformedFrameException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Connects the {@link GroupFormation} with the loop, and starts the engine as soon as the storage has entered a group. */
public final class Bootstrap extends LoopTask {
    private final ReadyExecutor<?> executor;
    private final StoredState stored;
    private final CurrentEngine<?> current;
    private final GroupFormation formation;
    private final JoinHandshake joinHandshake;
    private final GroupIdInquiry inquiry;
    private final FoundingWatch watch;
    private final boolean isBackup;
    private final BooleanSupplier isHeld;
    private Optional<Membership> heldFounders = Optional.empty();
    private Consumer<Hello> listener = _ -> {};

    /** The members with which this replica forms the group, until it is a member. */
    private volatile Optional<Membership> founding;

    /** Begins to form the group, unless the storage belongs to a member. The newest snapshot must be restored. */
    public Bootstrap(TaskContext loop, ReplicaLog log, CurrentEngine<?> current, ReadyExecutor<?> executor) {
        this(loop, log, current, executor, () -> false);
    }

    /** Forms no group while the condition holds. Its owner must activate this task afterwards. */
    public Bootstrap(
            TaskContext loop,
            ReplicaLog log,
            CurrentEngine<?> current,
            ReadyExecutor<?> executor,
            BooleanSupplier isHeld) {
        super(loop);
        this.executor = executor;
        this.isHeld = isHeld;
        stored = log.stored();
        this.current = current;
        formation = new GroupFormation(loop.context(), loop.setup(), log, loop.frames(), isHeld);
        joinHandshake = formation.joinHandshake();
        inquiry = new GroupIdInquiry(loop.context());
        founding = formation.founding();
        watch = new FoundingWatch(
                loop.context().self(),
                stored,
                loop.setup().founders().isPresent() && !stored.isRestored(),
                loop.context().host().nanoTime());
        isBackup = stored.isRestored();
        Optional<Membership> members = current.restored()
                .map(SnapshotMeta::membership)
                .or(stored::founders)
                .or(formation::founding);
        current.setFirstMembers(members);
        members.ifPresent(formation::onMembers);
    }

    public GroupFormation formation() {
        return formation;
    }

    /** Sets the handler for the hellos of processes that belong to this group, or want to join it. */
    public void onHello(Consumer<Hello> handler) {
        listener = handler;
    }

    /** Begins to form a group, unless the storage is bound to one. Any thread. */
    public void found(Membership members) {
        submit(() -> foundUnlessHeld(members));
    }

    private void foundUnlessHeld(Membership members) {
        heldFounders = isHeld.getAsBoolean() ? Optional.of(members) : Optional.empty();
        if (heldFounders.isEmpty() && formation.found(members)) {
            founding = Optional.of(members);
            current.awaitFounding(members);
            current.beginIfMember();
        }
    }

    /** Returns how far this storage has come on its way into a group. Any thread. */
    public Standing standing() {
        Optional<Membership> formedBy = current.founders();
        Optional<Membership> forming = founding;
        if (formedBy.isPresent()) {
            return new Standing(
                    current.isMember() ? Standing.Phase.MEMBER : Standing.Phase.OUTSIDE, formedBy, stored.storageId());
        }
        Standing.Phase unbound = isBackup ? Standing.Phase.RESTORED : Standing.Phase.EMPTY;
        return new Standing(forming.isPresent() ? Standing.Phase.FOUNDING : unbound, forming, stored.storageId());
    }

    /** Returns whether the voters in the settings are still founding a new group. Any thread. */
    public boolean awaitsFounding() {
        return watch.awaitsFounding();
    }

    @Override
    protected State state() {
        return joinHandshake.awaitsReplies() ? State.WATCHING : State.IDLE;
    }

    @Override
    protected long wakeAt(long nowNanos) {
        return joinHandshake.wakeAt();
    }

    @Override
    protected long dueAt(long nowNanos) {
        return joinHandshake.inquiryDueAt();
    }

    @Override
    protected void beforeProposals(long nowNanos) {
        if (!formation.isMember()) {
            heldFounders.ifPresent(this::foundUnlessHeld);
            formation.proceed();
            current.beginIfMember();
        }
    }

    @Override
    protected void beforeMessages(Ready<?> ready, long nowNanos) {
        formation.handshakes().takeReplies().forEach(executor::sendAfterWrite);
    }

    @Override
    protected void afterPoll(Progress progress, long nowNanos) {
        joinHandshake.sendHellos(nowNanos);
        watch.afterPoll(nowNanos);
    }

    @Override
    protected void onLeader(Progress before, Progress after) {
        if (after.leader().isPresent()) {
            watch.end();
        }
    }

    @Override
    protected boolean handles(Envelope.Kind kind) {
        return kind.isAboutStorages();
    }

    @Override
    protected void receive(PeerId from, Envelope envelope, long nowNanos) throws MalformedFrameException {
        // The frame may change which storages count, and whether this one is a member.
        loop.activateAll();
        if (envelope.kind() == Envelope.Kind.STORAGE_MISMATCH) {
            StorageMismatch report =
                    Headers.parse(envelope.content(), StorageMismatch.parser()).header();
            watch.end();
            formation.mismatches().onReport(from, envelope.storageId(), report);
        } else if (envelope.kind() == Envelope.Kind.CONFIG_MISMATCH) {
            Hello refusal = Hello.parse(from, envelope);
            watch.onHello(refusal);
            formation.onConfigMismatch(refusal);
        } else {
            Hello hello = Hello.parse(from, envelope);
            watch.onHello(hello);
            if (formation.onHello(hello, loop.progress().leader().isPresent())) {
                listener.accept(hello);
            }
        }
        formation.idUpgrade().takeDropped().forEach(current.get()::forgotten);
        current.beginIfMember();
    }

    @Override
    protected void onEnvelope(PeerId from, Envelope envelope, boolean isOtherStorage, long nowNanos) {
        boolean lacksGroupId =
                !loop.setup().kind().hasState() && loop.context().identity().groupId() == 0;
        if (lacksGroupId && envelope.kind() == Envelope.Kind.ENGINE) {
            loop.peers().recheck(from);
            if (inquiry.isDue()) {
                joinHandshake.sendHello(from, envelope.storageId());
            }
        }
    }

    @Override
    protected void onUnknownSender(PeerId from, Envelope envelope) {
        joinHandshake.heardUnknown(from, envelope.storageId());
    }

    @Override
    protected void onConnect(PeerId peer) {
        if (joinHandshake.awaitsReplies()) {
            loop.lane().submit(() -> joinHandshake.onConnect(peer), LoopLane.Place.APART);
        }
    }

    @Override
    protected void onMembers(Membership members) {
        formation.onMembers(members);
    }
}
