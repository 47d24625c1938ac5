// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.apply.ApplyLane;
import io.consenso.runtime.internal.core.log.FrameSender;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.LogMemory;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.loop.LoopLane.Place;
import io.consenso.runtime.internal.loop.LoopLane.Reason;
import io.consenso.runtime.internal.member.DiskReplacementRequests;
import io.consenso.runtime.internal.member.GroupFormation;
import io.consenso.runtime.internal.member.Hello;
import io.consenso.runtime.internal.member.JoinHandshake;
import io.consenso.runtime.internal.member.MembershipRequests;
import io.consenso.runtime.internal.member.StorageNaming;
import io.consenso.runtime.internal.node.Duty;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.quiescence.Pacing;
import io.consenso.runtime.internal.repair.SnapshotDemand;
import io.consenso.runtime.internal.snapshot.SnapshotTransfer;
import io.consenso.runtime.internal.time.ClockRounds;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.Succession;
import io.consenso.spi.MalformedFrameException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * The work of a replica besides commands and queries: changes of the members, hand-overs, full disks, a leader
 * that cannot commit, catching up, and snapshots that others wait for. Lists the {@link Duties}, and calls these parts
 * in the order that they need. Loop lane only, unless a method says otherwise.
 *
 * <p>The order matters: for example, an engine refuses commands once a hand-over has begun.
 */
final class Operations {
    private final ReplicaContext context;
    private final LoopLane lane;
    private final StoredState stored;
    private final ApplyLane apply;
    private final SnapshotTransfer fetches;
    private final CurrentEngine<?> current;
    private final SnapshotDemand demand;
    private final GroupFormation formation;
    private final JoinHandshake invitations;
    private final GroupEntries groupEntries;
    private final ClockRounds clocks;
    private final MembershipRequests changes;
    private final StorageNaming naming;
    private final DiskReplacementRequests wishes;
    private final DiskSpace space;
    private final LocalRequests requests;
    private final LeadershipTransfer transfer;
    private final CatchUp catchUp;
    private final FailureTolerance redundancy;
    private final SuccessorSearch search;
    private final CommitWatch commits;
    private final Duties duties;

    Operations(
            ReplicaContext context,
            GroupSetup<?> setup,
            LoopLane lane,
            ReplicaLog log,
            LogMemory memory,
            LocalRequests requests,
            FrameSender frames,
            ApplyLane apply,
            SnapshotTransfer fetches,
            SnapshotDemand demand,
            GroupFormation formation,
            Pacing pacing,
            CurrentEngine<?> current,
            GroupEntries groupEntries,
            ClockRounds clocks,
            ShortPath shortPath) {
        this.context = context;
        this.lane = lane;
        this.requests = requests;
        this.apply = apply;
        this.fetches = fetches;
        stored = log.stored();
        this.current = current;
        this.demand = demand;
        this.formation = formation;
        invitations = formation.invitations();
        this.groupEntries = groupEntries;
        this.clocks = clocks;
        EngineFactory<?> protocol = setup.engine();
        changes =
                new MembershipRequests(context, stored, invitations, protocol, groupEntries.versions(), apply::version);
        naming = new StorageNaming(stored.peers(), formation, groupEntries.versions(), apply::version);
        wishes = new DiskReplacementRequests(
                context, protocol, log, formation, this::changeMembership, current::takeOver);
        space = new DiskSpace(context, protocol);
        transfer = new LeadershipTransfer(context, space);
        catchUp = new CatchUp(current, setup.kind());
        redundancy = new FailureTolerance(context, setup, pacing, shortPath, space);
        LongSupplier refusals = () -> memory.refusals() + lane.inbox().refusals();
        search =
                new SuccessorSearch(context.self(), protocol, log, frames, fetches, refusals, current, space, transfer);
        commits = new CommitWatch(context.name(), log.tail(), setup.timeoutNanos(), pacing, search);
        Duty seal = groupEntries.idleSeal();
        List<Duty> all = List.of(
                current, transfer, changes, naming, invitations, groupEntries, seal, space, demand, catchUp, clocks);
        duties = new Duties(setup.kind(), log.tail(), requests, apply.features(), all);
    }

    /** Hands leadership over. Throws if this replica has stopped. Any thread. */
    void transferLeadership(PeerId to, CompletableFuture<Void> future, long deadlineNanos) {
        transfer.request(to, future, deadlineNanos);
        lane.wake(Reason.DUTY, Place.HERE);
    }

    /** Changes the members of the group; see {@link MembershipRequests.Request}. Any thread. */
    CompletableFuture<Membership> changeMembership(Membership requested, Optional<PeerId> returning, boolean isForced) {
        CompletableFuture<Membership> future = new CompletableFuture<>();
        try {
            changes.add(new MembershipRequests.Request(
                    requested,
                    returning,
                    isForced,
                    future,
                    context.deadline(context.host().nanoTime())));
            lane.wake(Reason.DUTY, Place.HERE);
        } catch (ConsensusException refused) {
            future.completeExceptionally(refused);
        }
        return future;
    }

    /**
     * Hands leadership over, because this replica will stop. The future completes when another replica leads, or when
     * none can take over. Any thread.
     */
    CompletableFuture<Void> resign() {
        CompletableFuture<Void> resigned = transfer.resign();
        lane.wake(Reason.DUTY, Place.HERE);
        return resigned;
    }

    /** Any thread. */
    CatchUp catchUp() {
        return catchUp;
    }

    /** Any thread. */
    FailureTolerance redundancy() {
        return redundancy;
    }

    Duties duties() {
        return duties;
    }

    ClockRounds clocks() {
        return clocks;
    }

    DiskSpace space() {
        return space;
    }

    boolean isResigning() {
        return transfer.isResigning();
    }

    boolean isHandingOver() {
        return !transfer.isIdle();
    }

    boolean isChangingMembers() {
        return !changes.isIdle();
    }

    /** Records an accepted frame. */
    void heard(PeerId peer, Envelope envelope) {
        groupEntries.versions().heard(peer, envelope.version());
        clocks.heard(peer, envelope.version());
        transfer.heard(peer);
        redundancy.heard(peer, envelope);
        if (envelope.kind() == Envelope.Kind.ENGINE) {
            space.heard(peer, envelope.disks().space());
            groupEntries.versions().heardFit(peer, (envelope.disks().space() & FailureTolerance.UNFIT) == 0);
        } else if (envelope.kind() == Envelope.Kind.SNAPSHOT_CHUNK) {
            search.onChunk();
        }
    }

    /** Handles an introduction from a process of this group. */
    void onGreeting(Hello greeting) {
        naming.onGreeting(greeting, current.progress());
        wishes.onGreeting(greeting, current.progress(), changes.isSubmitted());
    }

    void onSuccession(PeerId from, boolean isCounted, Bytes content) throws MalformedFrameException {
        Succession message = Headers.parse(content, Succession.parser()).header();
        if (current.progress().role() != Role.LEADER) {
            search.receive(from, isCounted, message);
        } else if (message.getStep() == Succession.Step.OFFER) {
            commits.onOffer(message, current.get(), current.progress());
        }
    }

    /** Looks for another leader if this one cannot commit. Call it after every poll, also on the {@link ShortPath}. */
    void watchCommits(Progress progress, boolean isSteady, long nowNanos) {
        commits.follow(progress, !isSteady && !space.allowsCommands(), nowNanos);
        search.follow();
    }

    void disconnected(PeerId peer) {
        groupEntries.versions().disconnected(peer);
        clocks.disconnected(peer);
        space.disconnected(peer);
        redundancy.disconnected(peer);
    }

    /** Founds the group, and takes the snapshot that the storage needs. Call it after the inputs of a run. */
    void beforeCommands() {
        if (!formation.isMember()) {
            formation.proceed();
            current.beginIfMember();
        }
        demand.serveStorage(current.get(), current.handedToApply());
    }

    /** Passes the requests to the engine. It may refuse commands afterwards. */
    void afterCommands(long nowNanos) {
        Engine<?> engine = current.get();
        Progress progress = current.progress();
        wishes.proceed(progress, changes.isSubmitted());
        if (groupEntries.knowsVersion()) {
            changes.start(engine, progress);
        }
        naming.start(engine, progress, groupEntries.knowsVersion() && !changes.isSubmitted());
        space.update(engine, progress, nowNanos);
        transfer.start(engine, progress, nowNanos);
        catchUp.ask(nowNanos);
    }

    /** Follows a poll, before its changes are written and its messages are sent. */
    void beforeMessages(Progress progress) {
        stored.peers().setLeader(progress.role() == Role.LEADER);
        stored.raise(apply.version());
        stored.identify(context.identity().groupId());
        catchUp.follow(progress);
    }

    /** Completes what a poll has decided. */
    void follow(Progress progress, long nowNanos) {
        requests.remote().follow(progress.role() == Role.LEADER, space.refusal().isPresent());
        transfer.follow(progress, nowNanos);
        changes.follow(progress, nowNanos);
    }

    /** Fetches the snapshot that the engine needs, if there is space for it. */
    void fetch(Progress progress) {
        fetches.want(space.allowsFetch() ? progress.fetch() : Optional.empty());
    }

    /** Does what is due at the end of a full run, before the duties are asked. */
    void settle(long nowNanos) {
        redundancy.settle(current.progress(), nowNanos);
        invitations.introduce(nowNanos);
    }

    /** Fails all requests and refuses new ones. */
    void close(ConsensusException.Halted reason) {
        transfer.close(reason);
        changes.close(reason);
    }
}
