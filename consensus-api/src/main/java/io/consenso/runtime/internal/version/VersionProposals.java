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
 */
public final class VersionProposals extends LoopTask implements EnvelopeFields {
    /** A new history needs this version for its first entry, which cannot wait for the operator. */
    private static final Version WITH_IDENTITY = new Version(3, 1);

    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(10);

    private final AppliedState apply;
    private final StoredState stored;
    private final VersionAgreement versions;
    private final IdentityProposal identity;
    private final InitialVersion initial;
    private final RaiseRequests requests;
    private final BooleanSupplier isChangingMembers;
    private final BooleanSupplier mayRaise;
    private final @Nullable VersionCeiling ceiling;
    private final Runnable onCeiling = this::announceIfBehind;
    private boolean isListening;

    /** Commands wait while this leader cannot tell whether it must log the beginning of a history before them. */
    private final Holds.Hold newHistory;

    /** Whether the last run of this leader has proposed all that is due. */
    private boolean isUpToDate;

    /**
     * Creates the task.
     *
     * @param mayRaise false while a new version would hide a divergence, and prevent a downgrade to the former build
     */
    public VersionProposals(
            TaskContext loop,
            StoredState stored,
            VersionAgreement versions,
            InitialVersion initial,
            BooleanSupplier isChangingMembers,
            BooleanSupplier mayRaise) {
        super(loop);
        this.versions = versions;
        this.initial = initial;
        requests = new RaiseRequests(loop, versions);
        this.isChangingMembers = isChangingMembers;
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
        return PeerFlag.MANUAL.bitIf(waitsForOperator() && !versions.misreadsFlags(to, apply.version()));
    }

    @Override
    protected State state() {
        if (!requests.isEmpty() || (loop.isLeader() && (versions.awaitsReplay() || isRiseBlocked()))) {
            return State.BUSY;
        }
        boolean isStored = stored.version().includes(apply.version())
                && stored.groupId() == loop.context().identity().groupId();
        // An idle task sets no flags.
        return isStored && !waitsForOperator() && (!loop.isLeader() || isUpToDate) ? State.IDLE : State.WATCHING;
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
        return pollWhile(newHistory.isTaken() || !requests.isEmpty(), nowNanos);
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
        boolean precedesCommands = isUrgent || (loop.isLeader() && lacksFirstVersion());
        isUpToDate = loop.entries().mayAppend(EntryKind.VERSION)
                && knowsVersion
                && (precedesCommands || initial.isWaiting() || !isChangingMembers.getAsBoolean());
        newHistory.set(precedesCommands && !isUpToDate);
        if (!requests.isEmpty()) {
            requests.advance(
                    Optional.ofNullable(ceiling)
                            .flatMap(VersionCeiling::obstacle)
                            .or(this::ownObstacle),
                    nowNanos);
        }
        if (isUpToDate) {
            proposeIfDue(isUrgent ? requests.approved().union(WITH_IDENTITY) : requests.approved());
        }
    }

    /** The version of a new group must precede its first session, or the first commands would get the legacy encoding. */
    private boolean lacksFirstVersion() {
        return apply.version().equals(Version.FIRST)
                && Format.LOSSLESS_JSON.isPartOf(loop.context().version())
                && initial.isEmpty();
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
        Version version = raised.orElse(apply.version());
        Optional<GroupIdentity> logged = identity.next(apply.identity(), version);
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
