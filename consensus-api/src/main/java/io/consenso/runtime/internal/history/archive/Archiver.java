// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.archive;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.Version;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.MetricSource;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.bootstrap.HistoryFence;
import io.consenso.runtime.internal.clock.GroupClock;
import io.consenso.runtime.internal.core.apply.StateAccess;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.EntryKind;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.history.store.LogPoint;
import io.consenso.runtime.internal.node.HealthProblems;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.node.SharedArchives;
import io.consenso.runtime.internal.outcome.divergence.DigestComparison;
import io.consenso.runtime.internal.outcome.divergence.DivergenceGuard;
import io.consenso.runtime.internal.snapshot.Snapshots;
import io.consenso.spi.Entry;
import io.consenso.spi.Host;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Starts the steps of the {@link LogCopier} and the {@link SnapshotCopier} on the workers of the node, and takes their
 * results. It sends no frame, so its group may sleep meanwhile. Loop lane only, unless a method says otherwise.
 */
public final class Archiver extends LoopTask implements MetricSource {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.archive.Archiver");
    private static final long FLUSH_NANOS_MAX = Duration.ofSeconds(2).toNanos();

    /** In this time, the members compare their digests several times. */
    private static final long PAUSE_NANOS = Duration.ofSeconds(2).toNanos();

    private final StateAccess apply;
    private final StoredState stored;
    private final ReplicaContext context;
    private final Host host;
    private final Snapshots snapshots;
    private final DigestComparison digests;
    private final GroupClock clock;
    private final Supplier<Version> inEffect;
    private final SharedArchives.Shared shared;
    private final LogSchedule schedule;
    private final ArchiveHealth health;
    private final SnapshotTimes times;
    private final Job logJob;
    private final Job snapshotJob;
    private final TakeOverRecords takeOvers;
    private final RivalWatch rivals;
    private final long batchBytes;
    private volatile long floorAtStart;
    private volatile @Nullable Copiers copiers;
    private LogCopier.Result copied = new LogCopier.Result(LogPoint.ZERO, 0);
    private long logBytes;
    private long logBytesAtRound;
    private long trustedAfter;
    private int version;
    private long raisedAt;
    private long replayableFrom;
    private long differences;
    private long plannedFor;

    /** The entry after which this leader archives its own state, because members differ; or 0. */
    private long markIndex;

    private long snapshotAtNanos = NEVER;
    private volatile long stoppedAtNanos = NEVER;
    private volatile boolean isFlushed;
    private volatile boolean lacksSnapshot;
    private volatile boolean isClosed;

    private record Copiers(LogCopier log, SnapshotCopier snapshots) {}

    private Archiver(
            TaskContext loop,
            StoredState stored,
            StateAccess apply,
            Snapshots snapshots,
            DigestComparison digests,
            GroupClock clock,
            Supplier<Version> inEffect,
            HistoryFence fence) {
        super(loop);
        this.apply = apply;
        this.stored = stored;
        this.snapshots = snapshots;
        this.digests = digests;
        this.clock = clock;
        this.inEffect = inEffect;
        version = inEffect.get().application();
        context = loop.context();
        host = context.node().host();
        batchBytes = LogCopier.batchBytes(context);
        floorAtStart = loop.tail().floor().index();
        replayableFrom = localSnapshotIndex();
        schedule = new LogSchedule(context.options().archiveInterval(), host.nanoTime());
        health = new ArchiveHealth(context);
        times = new SnapshotTimes(host, snapshots.store().latest(), stored.copiedAt());
        snapshots.compaction().archived(0);
        shared = context.node().archives().acquire(context.options());
        logJob = new Job(this, host, shared.logs, Duration.ofSeconds(4), this::failed);
        snapshotJob = new Job(this, host, shared.snapshots, Duration.ofSeconds(16), this::failed);
        takeOvers = new TakeOverRecords(this, loop, stored, fence, shared);
        rivals = new RivalWatch(this, loop, shared);
    }

    /** Returns empty for a witness, and if the options have no archive. The result must be closed. */
    public static Optional<Archiver> of(
            TaskContext loop,
            StoredState stored,
            StateAccess apply,
            Snapshots snapshots,
            DigestComparison digests,
            GroupClock clock,
            Supplier<Version> inEffect,
            HistoryFence fence) {
        ReplicaOptions options = loop.context().options();
        boolean isWanted =
                options.archive().isPresent() || options.archiveStore().isPresent();
        return isWanted && loop.setup().kind().hasState()
                ? Optional.of(new Archiver(loop, stored, apply, snapshots, digests, clock, inEffect, fence))
                : Optional.empty();
    }

    @Override
    protected State state() {
        return State.WATCHING;
    }

    @Override
    protected long wakeAt(long nowNanos) {
        if (copiers == null) {
            return takeOvers.dueAt(nowNanos);
        }
        long copyAt = Math.min(roundAt(), snapshotJob.beginsAt(snapshotAtNanos));
        return Math.min(copyAt, Math.min(takeOvers.dueAt(nowNanos), rivals.dueAt(nowNanos)));
    }

    private long roundAt() {
        return logJob.beginsAt(schedule.dueAt(
                logBytes - logBytesAtRound >= batchBytes, snapshots.compaction().waitsForArchive()));
    }

    /** The newest archived snapshot may have the state of another member. Only one at a later entry replaces it. */
    @Override
    protected void beforeProposals(long nowNanos) {
        if (markIndex == 0
                && loop.isLeader()
                && acceptsDifferences()
                && !digests.known().isEmpty()
                && loop.entries().tryAppend(EntryKind.EMPTY)) {
            markIndex = loop.tail().lastIndex() + 1;
        }
    }

    @Override
    protected void beforeMessages(Ready<?> ready, long nowNanos) {
        logBytes += Entry.sizeOf(ready.persist().entries());
    }

    @Override
    protected void afterPoll(Progress progress, long nowNanos) {
        takeOvers.proceed(nowNanos);
        // Not the applied index: a fetched snapshot moves that past entries that were never committed.
        schedule.observe(loop.isLeader(), progress.commitIndex(), nowNanos);
        DivergenceGuard guard = digests.outcomes().guard();
        boolean differs = !guard.isUndisputed() || guard.isOverruled();
        // That a fetched state agrees with the peers says nothing about the one that it has replaced.
        long replacedTo = stored.copiedAt() - 1;
        trustedAfter = Math.max(trustedAfter, differs ? progress.commitIndex() : replacedTo);
        updateReplayable(progress);
        times.observe(snapshots.store().latest(), stored.copiedAt());
        if (inEffect.get().application() > version) {
            version = inEffect.get().application();
            raisedAt = apply.appliedIndex();
            // The members may have converged on another state than the archived one.
            replayableFrom = Math.max(replayableFrom, acceptsDifferences() ? raisedAt : 0);
        }
        if (copiers == null) {
            ArchiveTarget.of(loop, stored, shared.store, clock).ifPresent(this::begin);
        }
        Copiers known = copiers;
        if (known == null) {
            return;
        }
        rivals.proceed(nowNanos);
        long missingSince = known.log().missingSinceMillis();
        if (missingSince > 0) {
            schedule.lacks(clock.millisAtLeast().orElse(0) - missingSince, nowNanos);
        }
        if (context.space().state().refusesCommands()) {
            // Not on a worker of the archive, because all of them may hang.
            known.snapshots().replacedUpload().ifPresent(upload -> apply.lane().defer(upload::close));
        }
        if (nowNanos >= roundAt()) {
            LogCopier.Round round = schedule.begin(idleAtMillis(), nowNanos);
            LogCopier.Result before = copied;
            logBytesAtRound = logBytes;
            logJob.run(() -> isClosed ? before : known.log().run(round), result -> onRound(known, result));
        }
        if (loop.isLeader() && !schedule.owes() && newestOfInterest() > plannedFor) {
            // The next round of an idle group can be a minute away.
            planSnapshot(known, nowNanos);
        }
        if (nowNanos >= snapshotJob.beginsAt(snapshotAtNanos)) {
            SnapshotCopier.Facts facts = facts(known);
            snapshotJob.run(() -> known.snapshots().step(facts), next -> onSnapshotStep(facts, next));
        }
    }

    /**
     * Any start may be that of another build. So this one is known to replay only the entries that it has applied
     * itself, with the outcomes that the log has sealed.
     */
    private void updateReplayable(Progress progress) {
        replayableFrom = Math.max(replayableFrom, stored.copiedAt());
        markIndex = loop.isLeader() ? markIndex : 0;
        if (markIndex <= progress.commitIndex()) {
            replayableFrom = Math.max(replayableFrom, markIndex);
        }
        long found = digests.outcomes().seals().differences();
        if (found > differences) {
            differences = found;
            replayableFrom = Math.max(replayableFrom, progress.commitIndex());
        }
    }

    /** A state machine that has never taken a snapshot may have only a stub. Other outcomes in a rollout need a real one. */
    private boolean mayTakeSnapshot() {
        boolean hasOtherOutcomes = differences > 0 && acceptsDifferences();
        return snapshots.store().latest().isPresent()
                || (hasOtherOutcomes && !context.implied().postponesSnapshots());
    }

    private boolean acceptsDifferences() {
        return !context.options().haltOnDivergence().orElse(true);
    }

    private void begin(ArchiveTarget target) {
        copiers = new Copiers(
                new LogCopier(target, loop.tail(), snapshots.store()),
                new SnapshotCopier(target, snapshots.store(), times, health));
        // A restored snapshot belongs to the previous history.
        long restored = context.identity().backupIndex();
        trustedAfter = Math.max(trustedAfter, restored);
        floorAtStart = Math.max(floorAtStart, restored);
        health.expectFirstEntry(floorAtStart == 0);
        if (restored > 0
                && loop.isLeader()
                && snapshots.demand().covering(restored + 1).isEmpty()) {
            snapshots.demand().take();
        }
    }

    /** Returns a time after which all further entries will be stamped, if this replica knows one. */
    private OptionalLong idleAtMillis() {
        boolean isSettled =
                loop.isLeader() && loop.tail().lastIndex() == loop.progress().commitIndex();
        OptionalLong now = clock.millisAtLeast();
        return isSettled && now.isPresent() ? OptionalLong.of(now.getAsLong() - 1) : OptionalLong.empty();
    }

    private SnapshotCopier.Facts facts(Copiers known) {
        // An archive that is ahead of its leader has another writer.
        boolean isOvertaken =
                loop.isLeader() && copied.end().index() > loop.progress().commitIndex();
        boolean isWriter = schedule.isWriter(host.nanoTime()) && !isOvertaken;
        long needed = mayTakeSnapshot() ? replayableFrom : 0;
        // Such a leader goes on even if it is outvoted, and no other state fits the seals that it writes.
        boolean prevails =
                acceptsDifferences() && loop.isLeader() && known.snapshots().lacks(needed);
        long trusted =
                prevails ? Math.max(stored.copiedAt() - 1, context.identity().backupIndex()) : trustedAfter;
        return new SnapshotCopier.Facts(
                copied, logBytes, raisedAt, needed, trusted, digests.confirmedIndex(), isWriter);
    }

    private void onRound(Copiers known, LogCopier.Result result) {
        long now = host.nanoTime();
        copied = result;
        snapshots.compaction().archived(result.end().index());
        if (schedule.reached(result.end().index(), now)
                && loop.progress().leader().isPresent()) {
            String text = "copies entries that the leader has not archived. If this goes on, give all members the same"
                    + " archive, in a place that they share";
            context.problems().report(HealthProblems.Kind.ARCHIVE_STANDS_STILL, text);
            warn(text);
        }
        if (!schedule.isWriter(now)) {
            context.problems().clear(HealthProblems.Kind.ARCHIVE_GROWS);
        }
        planSnapshot(known, now);
    }

    private void planSnapshot(Copiers known, long nowNanos) {
        plannedFor = newestOfInterest();
        if (snapshotAtNanos == NEVER && known.snapshots().isDue(facts(known))) {
            snapshotAtNanos = nowNanos;
        }
    }

    private long newestOfInterest() {
        return Math.max(replayableFrom, localSnapshotIndex());
    }

    private long localSnapshotIndex() {
        return snapshots.store().latest().map(local -> local.meta().index()).orElse(0L);
    }

    private void onSnapshotStep(SnapshotCopier.Facts facts, SnapshotCopier.Next next) {
        long now = host.nanoTime();
        if (next == SnapshotCopier.Next.AFTER_LOCAL_SNAPSHOT
                && mayTakeSnapshot()
                && apply.appliedIndex() > facts.trustedAfter()) {
            snapshots.demand().take();
        }
        snapshotAtNanos = switch (next) {
            case AT_ONCE -> now;
            case AFTER_COMPARISON -> loop.progress().membership().voters().size() == 1 ? now : now + PAUSE_NANOS;
            case AFTER_PAUSE, AFTER_LOCAL_SNAPSHOT -> now + PAUSE_NANOS;
            case WHEN_DUE -> NEVER;
        };
    }

    private void failed() {
        schedule.failed();
        health.failures.incrementAndGet();
        failure().ifPresent(this::warn);
    }

    private void warn(String text) {
        if (shared.mayWarn(host.nanoTime())) {
            LOG.warn("{}: {}", context.name(), text);
        }
    }

    private Optional<String> failure() {
        return logJob.failure()
                .map(cause -> "cannot archive the log (" + cause)
                .or(() -> snapshotJob.failure().map(cause -> "cannot archive a snapshot (" + cause))
                .or(() -> takeOvers.failure().map(cause -> "cannot check the archive for a take-over (" + cause))
                .map(text -> text + "). Check the location, the permissions and the space of the archive");
    }

    /** Returns whether this replica has dropped entries that it should have copied. */
    private boolean hasDroppedBacklog() {
        return schedule.owes() && backlogFrom() < loop.tail().floor().index();
    }

    private long backlogFrom() {
        return schedule.archived() > 0 ? schedule.archived() : floorAtStart;
    }

    /** Abandons the upload of a snapshot that a newer one has replaced. Returns whether none is left. Any thread. */
    public boolean tryEndReplacedUpload() {
        Copiers known = copiers;
        return known == null || known.snapshots().tryEndReplacedUpload();
    }

    /** Returns what an operator should know. Any thread. */
    @Override
    public Optional<String> advice() {
        long now = host.nanoTime();
        List<String> texts = new ArrayList<>();
        if (schedule.isLate(now)) {
            long seconds = Duration.ofNanos(schedule.lagNanos(now)).toSeconds();
            texts.add(
                    copiers == null
                            ? "archives nothing until the leader has logged the id of the group"
                            : "the archive is " + seconds + " s behind");
        }
        rivals.advice().ifPresent(texts::add);
        failure().ifPresent(texts::add);
        if (hasDroppedBacklog()) {
            texts.add("the log is compacted, so the archive may get a gap after entry " + backlogFrom());
        }
        health.gap().ifPresent(texts::add);
        return texts.stream().reduce((first, second) -> first + "; " + second);
    }

    /** Returns a figure of the archive. Any thread. */
    @Override
    public double read(Metric metric) {
        return switch (metric) {
            case ARCHIVE_INDEX -> (double) schedule.archived();
            case ARCHIVE_LAG_SECONDS -> schedule.lagNanos(host.nanoTime()) / 1e9;
            case ARCHIVE_INCOMPLETE -> health.needsSnapshot() || hasDroppedBacklog() ? 1 : 0;
            case ARCHIVE_GAPS -> health.gaps.doubleValue();
            case ARCHIVE_FAILURES -> health.failures.doubleValue();
            default -> Double.NaN;
        };
    }

    /** Begins to copy the rest. After a halt, that includes the command which has caused it. */
    @Override
    protected void onStop(ConsensusException.Halted reason) {
        stoppedAtNanos = host.nanoTime();
        rivals.reset();
        lacksSnapshot = health.needsSnapshot();
        Copiers known = copiers;
        if (known != null && (schedule.owes() || loop.isLeader())) {
            var round = new LogCopier.Round(true, schedule.owedTo(), idleAtMillis());
            logJob.run(() -> flush(known, round), _ -> {});
        }
    }

    private boolean flush(Copiers known, LogCopier.Round round) throws IOException {
        while (!isClosed && !isFlushed) {
            LogCopier.Result result = known.log().run(round);
            isFlushed = result.end().index() >= round.copyTo();
            if (isFlushed) {
                lacksSnapshot = known.snapshots().hasGap(result);
            }
        }
        return isFlushed;
    }

    /** Waits for the last steps. The limit counts from the stop, so the groups of a node wait together. Closing thread. */
    public void close() {
        if (stoppedAtNanos != NEVER) {
            long leftNanos = Math.max(0, stoppedAtNanos + FLUSH_NANOS_MAX - host.nanoTime());
            host.awaitUninterruptibly(CompletableFuture.allOf(logJob.ended(), snapshotJob.ended()), leftNanos);
        }
        isClosed = true;
        Copiers known = copiers;
        if (known != null) {
            known.snapshots().close();
            if (schedule.owes() && !isFlushed) {
                warn("stops before its last entries are archived; another member or the next start copies them");
            }
            if (lacksSnapshot) {
                LOG.warn(
                        "{}: stops while the archive lacks a snapshot to restore the latest moment; keep the data until"
                                + " another member or the next start has copied one",
                        context.name());
            }
        }
        context.node().archives().release(shared);
    }
}
