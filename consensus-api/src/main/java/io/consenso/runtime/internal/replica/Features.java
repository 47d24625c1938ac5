// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.replica;

import io.consenso.runtime.internal.bootstrap.Bootstrap;
import io.consenso.runtime.internal.bootstrap.HistoryFence;
import io.consenso.runtime.internal.bootstrap.LostMemberNotices;
import io.consenso.runtime.internal.bootstrap.RemovalNotices;
import io.consenso.runtime.internal.clock.ClockRounds;
import io.consenso.runtime.internal.core.apply.ApplyLane;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.CurrentEngine;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.ReplicaLoop;
import io.consenso.runtime.internal.effects.StateEffects;
import io.consenso.runtime.internal.erasure.ExpiredData;
import io.consenso.runtime.internal.erasure.MemberErasure;
import io.consenso.runtime.internal.expiry.Expiry;
import io.consenso.runtime.internal.expiry.ExpiryEntries;
import io.consenso.runtime.internal.feed.ConsumerProposals;
import io.consenso.runtime.internal.feed.Feed;
import io.consenso.runtime.internal.files.LiveDirectory;
import io.consenso.runtime.internal.health.CatchUp;
import io.consenso.runtime.internal.health.FailureTolerance;
import io.consenso.runtime.internal.health.HangingLeader;
import io.consenso.runtime.internal.health.LearnerLags;
import io.consenso.runtime.internal.health.ServingAbility;
import io.consenso.runtime.internal.history.archive.Archiver;
import io.consenso.runtime.internal.history.restore.RestoredLog;
import io.consenso.runtime.internal.leadership.CommitWatch;
import io.consenso.runtime.internal.leadership.LeadershipTransfer;
import io.consenso.runtime.internal.leadership.SlowLeader;
import io.consenso.runtime.internal.membership.MembershipChanges;
import io.consenso.runtime.internal.migration.MemberCheck;
import io.consenso.runtime.internal.migration.MigrationTurn;
import io.consenso.runtime.internal.migration.Migrations;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.outcome.check.CheckRequests;
import io.consenso.runtime.internal.outcome.check.StateCheck;
import io.consenso.runtime.internal.outcome.divergence.DigestComparison;
import io.consenso.runtime.internal.outcome.divergence.DivergenceGuard;
import io.consenso.runtime.internal.outcome.divergence.IdleSeal;
import io.consenso.runtime.internal.outcome.divergence.Outcomes;
import io.consenso.runtime.internal.outcome.finality.OutcomeConfirmations;
import io.consenso.runtime.internal.prefetch.Prefetch;
import io.consenso.runtime.internal.quiescence.Pacing;
import io.consenso.runtime.internal.remote.ClientNotices;
import io.consenso.runtime.internal.repair.Convergence;
import io.consenso.runtime.internal.repair.Repairs;
import io.consenso.runtime.internal.snapshot.IntactSnapshots;
import io.consenso.runtime.internal.snapshot.Snapshots;
import io.consenso.runtime.internal.space.DiskSpace;
import io.consenso.runtime.internal.timer.GroupTimers;
import io.consenso.runtime.internal.version.InitialVersion;
import io.consenso.runtime.internal.version.LegacyEncodingSwitch;
import io.consenso.runtime.internal.version.OldestVersion;
import io.consenso.runtime.internal.version.VersionAgreement;
import io.consenso.runtime.internal.version.VersionProposals;
import io.consenso.spi.SnapshotStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Creates the features of a replica, and plugs them into its core. The two lists in this class name them all. A feature sees the
 * loop only as a {@code TaskContext}, so its further arguments show what else it may change.
 */
final class Features {
    final DiskSpace space;
    final LeadershipTransfer transfer;
    final CatchUp catchUp;
    final ServingAbility ability;
    final ClockRounds clocks;
    final DigestComparison digests;
    final DivergenceGuard guard;
    final StateEffects effects;
    final Expiry expiry;
    final Prefetch prefetch;
    final Migrations migrations;
    final CheckRequests checks;
    final Snapshots snapshots;
    final MemberErasure erasure;
    final RestoredLog restoredLog;
    final Bootstrap bootstrap;
    final ClientNotices clientNotices;
    final Repairs<?> repairs;
    final MembershipChanges members;
    final FailureTolerance tolerance;
    final LearnerLags lags;
    final InitialVersion initialVersion;
    final VersionProposals versionProposals;
    private final ReplicaLoop<?> loop;
    private final StoredState stored;
    private final CurrentEngine<?> current;
    private final ApplyLane apply;
    private final IntactSnapshots store;
    private final StateCheck check;
    private final ExpiryEntries expiryEntries;
    private final HistoryFence fence;
    private Optional<Archiver> archiver = Optional.empty();

    /** Restores the newest snapshot between the two lists: the parts of the state take part, and tasks start from it. */
    Features(ReplicaLoop<?> loop, IntactSnapshots store, Optional<SnapshotStore.Stored> newest) throws IOException {
        this.loop = loop;
        this.store = store;
        stored = loop.log().stored();
        current = loop.current();
        apply = loop.apply();
        ReplicaContext context = loop.context();
        space = new DiskSpace(loop, loop.requests());
        ability = new ServingAbility(loop, apply);
        transfer = new LeadershipTransfer(loop, current, loop.end(), space, ability::mayTakeOver);
        catchUp = new CatchUp(loop, current);
        clocks = new ClockRounds(loop, loop.batcher().fields());
        digests = new DigestComparison(loop, stored, apply, catchUp, transfer);
        Outcomes outcomes = digests.outcomes();
        guard = outcomes.guard();
        effects = new StateEffects(
                context,
                apply,
                outcomes,
                new GroupTimers(loop, apply, loop.batcher().fields(), clocks));
        expiryEntries = new ExpiryEntries(loop, clocks.clock(), space);
        expiry = new Expiry(context, apply, outcomes, effects.feed(), expiryEntries);
        prefetch = new Prefetch(loop, apply, loop.log().tail(), effects.timers().timers());
        check = new StateCheck(loop, apply, digests, effects);
        checks = new CheckRequests(loop, check);
        try {
            migrations = new Migrations(context, apply, outcomes, effects.ofCommands());
            snapshots = new Snapshots(
                    loop,
                    stored,
                    current,
                    apply,
                    loop.requests(),
                    loop.router(),
                    store,
                    outcomes,
                    check,
                    effects.feed().map(Feed::snapshotEvents));
            erasure = new MemberErasure(
                    loop,
                    apply,
                    snapshots,
                    effects.timers(),
                    new ExpiredData(context, apply, expiry, expiryEntries),
                    outcomes.seals(),
                    this::archiver,
                    guard::problem);
            var oldest = new OldestVersion(loop, stored, migrations::inEffect, snapshots.compaction());
            initialVersion = new InitialVersion(
                    loop,
                    stored,
                    migrations::inEffect,
                    oldest::isRestored,
                    () -> migrations.advice().isPresent());
            // Each part sees what the earlier ones have made of an entry or a version.
            apply.register(List.of(
                    new LegacyEncodingSwitch(apply),
                    oldest,
                    outcomes,
                    effects,
                    effects.consumers(),
                    migrations,
                    expiry,
                    prefetch,
                    check,
                    erasure,
                    snapshots.capture()));
            snapshots.restoreAtStart(newest);

            restoredLog = new RestoredLog(
                    loop, loop.log(), current, snapshots.demand(), effects.feed(), outcomes.seals(), guard);
            bootstrap = new Bootstrap(loop, loop.log(), current, loop.executor(), restoredLog::isPending);
            fence = new HistoryFence(loop, loop.log(), bootstrap);
            clientNotices = new ClientNotices(loop);
            repairs = new Repairs<>(loop, loop.log(), current, apply, snapshots);
            boolean isFounding = loop.log().tail().lastIndex() == 0;
            var versions = new VersionAgreement(context, loop.peers(), isFounding);
            members = new MembershipChanges(loop, loop.log(), current, bootstrap, versions);
            versionProposals = new VersionProposals(
                    loop,
                    stored,
                    versions,
                    initialVersion,
                    members::isRequested,
                    guard::mayServe,
                    guard::mayRaiseVersion);
            lags = new LearnerLags(loop, () -> outcomes.digest().last() != null);
            Pacing pacing = new Pacing(loop, loop.log(), loop.router(), members::isRequested, lags::onPosition);
            tolerance =
                    new FailureTolerance(loop, pacing, space, ability, () -> digests.isSound() && !fence.isHolding());
            archiver =
                    Archiver.of(loop, stored, apply, snapshots, digests, clocks.clock(), migrations::inEffect, fence);
            loop.register(Stream.concat(tasks(versions, oldest, pacing).stream(), archiver.stream())
                    .toList());
            check.repeatDisputed();
        } catch (Throwable t) {
            // The restored sessions use the memory budget, and a state in files is open.
            closeState();
            RestoredLog.explainRefusal(stored, context.name(), t);
            throw t;
        }
    }

    private List<LoopTask> tasks(VersionAgreement versions, OldestVersion oldest, Pacing pacing) {
        var migrationCheck = new MemberCheck(loop, apply, migrations);
        Convergence convergence = new Convergence(loop, stored, digests, snapshots, repairs, transfer);
        versions.prepareWith(convergence::prepare);
        return List.of(
                restoredLog,
                fence,
                new LostMemberNotices(loop, stored, bootstrap),
                bootstrap,
                new RemovalNotices(loop, current),
                new CongestionWatch(loop, current),
                clientNotices,
                snapshots.demand(),
                snapshots.exchange(),
                oldest,
                // These propose entries, which need the time. A migration and a seal must know of all other entries.
                clocks,
                initialVersion,
                versionProposals,
                checks,
                effects.timers(),
                expiryEntries,
                new ConsumerProposals(loop, effects.consumers(), space),
                repairs,
                convergence,
                new MigrationTurn(loop, apply, migrations, migrationCheck, space),
                migrationCheck,
                new IdleSeal(loop, loop.batcher().fields(), digests.outcomes().seals()),
                // After these, the engine may refuse proposals.
                members,
                space,
                new HangingLeader(loop, ability, transfer),
                new SlowLeader(loop, loop.requests(), transfer),
                transfer,
                new CommitWatch(
                        loop, loop.log(), current, loop.router(), space, transfer, snapshots.transfer()::isRestoring),
                // These judge the result of the others.
                catchUp,
                pacing,
                ability,
                tolerance,
                lags,
                prefetch.task(),
                OutcomeConfirmations.install(loop, stored, apply, loop.requests(), digests),
                digests);
    }

    /** Returns the last task, which only a replica with an archive has. */
    Optional<Archiver> archiver() {
        return archiver;
    }

    /** Ends the apply lane, and closes what belongs to the state. */
    void closeState() {
        apply.beginClose();
        check.close();
        apply.close(() -> store.live().ifPresent(LiveDirectory::close));
        effects.feed().ifPresent(Feed::close);
        archiver.ifPresent(Archiver::close);
    }
}
