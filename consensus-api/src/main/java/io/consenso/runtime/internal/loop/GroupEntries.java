// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.GroupIdentity;
import io.consenso.Membership;
import io.consenso.Role;
import io.consenso.Version;
import io.consenso.engine.Engine;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.apply.ApplyLane;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.LogTail;
import io.consenso.runtime.internal.divergence.Seals;
import io.consenso.runtime.internal.feed.PendingChanges;
import io.consenso.runtime.internal.member.IdentityProposal;
import io.consenso.runtime.internal.member.VersionAgreement;
import io.consenso.runtime.internal.node.Duty;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.repair.SnapshotSupplier;
import io.consenso.runtime.internal.wire.EntryCodec;
import java.util.Optional;

/**
 * Proposes the entries without commands that a leader owes its group: a higher version, the identity, the time for due
 * timers, checks of the state, the positions of consumers, the parts of a migration, and empty ones for a peer that repairs
 * its log. Loop lane only.
 */
final class GroupEntries implements Duty {
    private final GroupSetup<?> setup;
    private final LogTail tail;
    private final ApplyLane apply;
    private final ProposalBatcher ordering;
    private final SnapshotSupplier supplier;
    private final VersionAgreement versions;
    private final IdentityProposal identity;
    private final MigrationTurn migration;
    private final Seals seals;
    private final IdleSeal idleSeal;
    private final PendingChanges consumers;

    private boolean delaysCommands;
    private boolean isConsulted;
    private volatile boolean isCheckWanted;

    GroupEntries(
            ReplicaContext context,
            GroupSetup<?> setup,
            LogTail tail,
            ApplyLane apply,
            ProposalBatcher ordering,
            SnapshotSupplier supplier) {
        this.setup = setup;
        this.tail = tail;
        this.apply = apply;
        this.ordering = ordering;
        this.supplier = supplier;
        versions = new VersionAgreement(
                context.self(), context.version(), apply.features().migrations()::loggable, tail.lastIndex() == 0);
        identity = new IdentityProposal(context);
        migration = new MigrationTurn(context, tail, apply, ordering);
        seals = apply.features().outcomes().seals();
        consumers = apply.features().consumers().pending();
        idleSeal = new IdleSeal(tail, apply, ordering, context.options().replyAfterSeal());
    }

    IdleSeal idleSeal() {
        return idleSeal;
    }

    VersionAgreement versions() {
        return versions;
    }

    /** Returns whether this leader has applied what earlier leaders may have logged about the version of the group. */
    boolean knowsVersion() {
        return apply.appliedIndex() >= seals.inheritedTo();
    }

    /**
     * Logs a higher version that all members support, and a new identity. Returns whether commands may follow. They must
     * wait while this leader cannot tell whether it can log the beginning of a history.
     */
    boolean beforeCommands(Engine<?> engine, Membership members, boolean isChangingMembers) {
        boolean isUrgent = identity.isUrgent(apply.identity());
        if (!knowsVersion()) {
            delaysCommands = isUrgent;
        } else if (!isChangingMembers || isUrgent) {
            isConsulted = true;
            // A new version would hide a difference, and end the way back to the former build.
            Optional<Version> raised = apply.features().outcomes().trust().mayRaiseVersion()
                    ? versions.next(apply.version(), members)
                    : Optional.empty();
            Version version = raised.orElse(apply.version());
            Optional<GroupIdentity> logged = identity.next(apply.identity(), version);
            if (raised.isPresent() || logged.isPresent()) {
                ordering.propose(engine, EntryCodec.encode(setup.style(), version, logged, ordering.stamp()));
            }
        }
        if (knowsVersion()) {
            migration.beforeCommands(engine);
        }
        return !delaysCommands;
    }

    /** Lets the next run of a leader log a check of the state. Any thread. */
    void wantCheck() {
        isCheckWanted = true;
    }

    boolean isCheckWanted() {
        return isCheckWanted;
    }

    /** Appends the empty entries that timers, a check, consumers or a peer need. */
    void afterCommands(Engine<?> engine) {
        // An entry that is not applied yet may fire the timer. If it does not, the apply lane wakes the loop again.
        if (isCheckWanted && !ordering.isHeld()) {
            isCheckWanted = false;
            ordering.proposeTick(engine, true);
        } else if (apply.appliedIndex() >= tail.lastIndex() && isTickDue() && !ordering.isHeld()) {
            ordering.proposeTick(engine, false);
        }
        // An entry would outdate the part of a migration that is being planned.
        boolean hasConsumers = consumers.isDue() && !ordering.isHeld();
        if (hasConsumers) {
            consumers.take().forEach(changes -> ordering.proposeConsumers(engine, changes));
        }
        for (long i = supplier.takeMissingEntries(tail.lastIndex()); i > 0; i--) {
            ordering.proposeEmpty(engine);
        }
        // Those entries reach the log only with the next poll, so a part that is planned now would miss them.
        if (!hasConsumers) {
            migration.afterCommands();
        }
    }

    /** Appends removals of consumers while commands are refused for lack of space. They free the events that are held. */
    void proposeRemovals(Engine<?> engine) {
        if (consumers.isDue() && !ordering.isHeld()) {
            consumers.takeRemovals().forEach(changes -> ordering.proposeConsumers(engine, changes));
        }
    }

    private boolean isTickDue() {
        return apply.features().isTimerDue() || ordering.owesLeaseStamp();
    }

    /** Call it before each full run. */
    void reset() {
        delaysCommands = false;
        isConsulted = false;
    }

    /** A leader is idle after a run that has proposed all entries that are due. */
    @Override
    public State state(Progress progress) {
        if (progress.role() == Role.LEADER
                && (versions.awaitsReplay() || ordering.owesLeaseStamp() || consumers.isDue())) {
            return State.BUSY;
        } else if (migration.isActive()) {
            return State.WATCHING;
        }
        return progress.role() != Role.LEADER || (isConsulted && knowsVersion()) ? State.IDLE : State.WATCHING;
    }

    @Override
    public long wakeAt(long nowNanos) {
        return Math.min(Duty.pollWhile(delaysCommands, nowNanos), migration.wakeAt(nowNanos));
    }

    void leaderChanged() {
        isConsulted = false;
        isCheckWanted = false;
        versions.leaderChanged();
        if (apply.appliedIndex() > 0) {
            versions.endFounding();
        }
        migration.reset();
        identity.mayBeLost();
        seals.leaderChanged(tail.lastIndex());
    }

    /** Allows the last proposals to be repeated, because the engine has refused some. */
    void refused() {
        isConsulted = false;
        versions.refused();
        migration.refused();
        identity.mayBeLost();
    }
}
