// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.version;

import io.consenso.ConsensusException;
import io.consenso.GroupIdentity;
import io.consenso.PeerId;
import io.consenso.Version;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.internal.version.VersionCeiling;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.apply.AppliedState;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.EntryKind;
import io.consenso.runtime.internal.core.loop.EnvelopeFields;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Format;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.internal.wire.PeerFlag;
import io.consenso.runtime.proto.EntryHeader;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a leader log a higher version that all members support, and the identity of the group. Every replica copies both
 * into its hard state once it has applied them. A {@link VersionCeiling} may hold the version back.
 *
 * <p>A log below {@link Format#FLOOR} is either new, or comes from an earlier release. The leader applies all of it, and then
 * logs the floor before any command. It does not wait for silent members, the operator or a ceiling.
 */
public final class VersionProposals extends LoopTask implements EnvelopeFields {

    private static final String FLOOR_NAME = "version " + Format.FLOOR.library() + " of the library";
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(10);

    private final AppliedState apply;
    private final StoredState stored;
    private final VersionAgreement versions;
    private final IdentityProposal identity;
    private final InitialVersion initial;
    private final RaiseRequests requests;
    private final BooleanSupplier isChangingMembers;
    private final BooleanSupplier mayServe;
    private final BooleanSupplier mayRaise;
    private final @Nullable VersionCeiling ceiling;
    private final Runnable onCeiling = this::announceIfBehind;
    private boolean isListening;

    /** Commands wait while this leader cannot tell whether it must log the beginning of a history before them. */
    private final Holds.Hold newHistory;

    /** Keeps commands, timers and seals out of the log while they would be applied under the rules of an older version. */
    private final Holds.Hold belowFloor;

    /** Whether the last run of this leader has proposed all that is due. */
    private boolean isUpToDate;

    /**
     * Creates the task.
     *
     * @param mayServe false while this build may answer nothing, because it contradicts the log or the other members. It then does
     *     not even log the floor, so that the former build can still open the data
     * @param mayRaise false while any replica is known to differ. A version above the floor would then hide the difference, and
     *     prevent a downgrade to the former build
     */
    public VersionProposals(
            TaskContext loop,
            StoredState stored,
            VersionAgreement versions,
            InitialVersion initial,
            BooleanSupplier isChangingMembers,
            BooleanSupplier mayServe,
            BooleanSupplier mayRaise) {
        super(loop);
        this.versions = versions;
        this.initial = initial;
        requests = new RaiseRequests(loop, versions);
        this.isChangingMembers = isChangingMembers;
        this.mayServe = mayServe;
        this.mayRaise = mayRaise;
        apply = loop.appliedState();
        this.stored = stored;
        identity = new IdentityProposal(loop.context());
        ceiling = loop.context().node().versionCeilings().stream()
                .filter(each -> each.covers(loop.context().group()))
                .findFirst()
                .orElse(null);
        if (ceiling != null) {
            ceiling.onLogged(stored.version());
        }
        newHistory = loop.holds().create("the beginning of a new history", Holds.Scope.COMMANDS);
        belowFloor = loop.holds().create(FLOOR_NAME, Holds.Scope.COMMANDS);
    }

    /** Raises the version for the operator, if this replica leads. Returns the logged version. Any thread. */
    public CompletableFuture<Version> raise() {
        CompletableFuture<Version> call = new CompletableFuture<>();
        loop.context().callbacks().failAfter(CALL_TIMEOUT, call);
        submit(() -> requests.add(call));
        if (loop.lane().isStopped()) {
            loop.context().callbacks().fail(call, ReplicaContext.closedFault());
        }
        return call;
    }

    /**
     * Returns why the replica is not ready, if its group has not reached the floor. A witness receives no entry with a version, so
     * it does not wait. Any thread.
     */
    public Optional<String> problem() {
        return isBelowFloor() && loop.setup().kind().hasState()
                ? Optional.of("waits for " + FLOOR_NAME + ", but the group has version "
                        + apply.version().library()
                        + ". A leader with this build raises it unless the disks are full;"
                        + " one of release 0.8 needs consenso raise-version")
                : Optional.empty();
    }

    private boolean isBelowFloor() {
        return !Format.BASE.isPartOf(apply.version());
    }

    private void announceIfBehind() {
        if (!apply.version().includes(loop.context().version())) {
            announceApart();
        }
    }

    private boolean waitsForOperator() {
        return !loop.context().options().autoRaiseVersion()
                && !apply.version().includes(loop.context().version());
    }

    @Override
    public int flagsFor(PeerId to) {
        return PeerFlag.MANUAL.bitIf(waitsForOperator());
    }

    @Override
    protected State state() {
        if (!requests.isEmpty()
                || (loop.isLeader() && (isBelowFloor() || versions.awaitsReplay() || isRiseBlocked()))) {
            return State.BUSY;
        }
        boolean isStored = stored.version().includes(apply.version())
                && stored.groupId() == loop.context().identity().groupId();
        // An idle task sets no flags.
        return isStored && !belowFloor.isTaken() && !waitsForOperator() && (!loop.isLeader() || isUpToDate)
                ? State.IDLE
                : State.WATCHING;
    }

    /**
     * Returns whether the ceiling allows a higher version, but this leader cannot log it now. The group must then wake up,
     * because the leader may need a new comparison of the members' clocks, which it does not make while it sleeps.
     */
    private boolean isRiseBlocked() {
        return ceiling != null
                && !isUpToDate
                && !apply.version()
                        .includes(loop.context()
                                .version()
                                .common(ceiling.limit(loop.context().group())));
    }

    @Override
    protected long wakeAt(long nowNanos) {
        return pollWhile(belowFloor.isTaken() || newHistory.isTaken() || !requests.isEmpty(), nowNanos);
    }

    /** Listens from the first run on, because no {@link #onStop} follows a failed start. */
    @Override
    protected void beforeInputs() {
        if (ceiling != null && !isListening) {
            isListening = true;
            ceiling.listeners().add(onCeiling);
        }
    }

    @Override
    protected void beforeProposals(long nowNanos) {
        boolean knowsVersion = apply.hasAppliedInheritedLog();
        boolean isUrgent = loop.isLeader() && identity.isUrgent(apply.identity());
        belowFloor.set(loop.isLeader() && isBelowFloor());
        isUpToDate = loop.entries().mayAppend(EntryKind.VERSION)
                && knowsVersion
                && (isUrgent || isBelowFloor() || initial.isWaiting() || !isChangingMembers.getAsBoolean());
        newHistory.set(isUrgent && !isUpToDate);
        if (!requests.isEmpty()) {
            requests.advance(
                    Optional.ofNullable(ceiling)
                            .flatMap(VersionCeiling::obstacle)
                            .or(this::ownObstacle),
                    nowNanos);
        }
        if (isUpToDate) {
            proposeIfDue(requests.approved());
        }
    }

    private Optional<String> ownObstacle() {
        if (isChangingMembers.getAsBoolean()) {
            return Optional.of("the members are changing");
        }
        return isUpToDate && mayRaise.getAsBoolean()
                ? Optional.empty()
                : Optional.of(
                        "the leader " + loop.context().self() + " is not ready, or knows of replicas that differ");
    }

    private void proposeIfDue(Version requested) {
        Version approved = ceiling == null
                ? requested
                : requested.union(ceiling.limit(loop.context().group()));
        Version limit = ceiling == null ? loop.context().version() : approved;
        Optional<Version> raised = mayRaise.getAsBoolean()
                ? versions.next(
                        apply.version(),
                        loop.progress().membership(),
                        initial.isEmpty(),
                        waitsForOperator(),
                        approved,
                        limit)
                : Optional.empty();
        // A new group waits for the reports of its founders, to begin at their application version. The floor would end
        // that wait, because only a log without any version counts as new.
        boolean awaitsFounders = apply.version().equals(Version.FIRST) && initial.isWaiting();
        if (raised.isEmpty() && !awaitsFounders && mayServe.getAsBoolean()) {
            raised = versions.floor(apply.version());
        }
        Version version = raised.orElse(apply.version());
        Optional<GroupIdentity> logged =
                Format.BASE.isPartOf(version) ? identity.next(apply.identity()) : Optional.empty();
        if (raised.isPresent() || logged.isPresent()) {
            EntryHeader.Builder fields = EntryHeader.newBuilder().setVersion(EntryCodec.toProto(version));
            logged.map(IdentityCodec::encode).ifPresent(fields::setIdentity);
            loop.entries().append(logged.isPresent() ? EntryKind.IDENTITY : EntryKind.VERSION, fields);
        }
    }

    @Override
    protected void beforeMessages(Ready<?> ready, long nowNanos) {
        stored.raise(apply.version());
        if (ceiling != null) {
            ceiling.onLogged(stored.version());
        }
        stored.identify(loop.context().identity().groupId());
    }

    /** Allows the last proposals to be repeated if the engine has refused any. */
    @Override
    protected void afterPoll(Progress progress, long nowNanos) {
        if (!progress.refused().isEmpty()) {
            isUpToDate = false;
            versions.refused();
            identity.mayBeLost();
        }
    }

    @Override
    protected void onEnvelope(PeerId from, Envelope envelope, boolean isOtherStorage, long nowNanos) {
        if (!isOtherStorage) {
            versions.heard(from, envelope.version());
            activate();
        }
    }

    @Override
    protected void onStop(ConsensusException.Halted reason) {
        requests.abandon();
        if (ceiling != null) {
            ceiling.listeners().remove(onCeiling);
        }
    }

    @Override
    protected void onLeader(Progress before, Progress after) {
        isUpToDate = false;
        versions.leaderChanged();
        if (apply.appliedIndex() > 0 && !initial.isWaiting()) {
            versions.endFounding();
        }
        identity.mayBeLost();
    }
}
