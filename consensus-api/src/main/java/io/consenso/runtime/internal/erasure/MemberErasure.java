// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.erasure;

import io.consenso.ConsensusException;
import io.consenso.ReplicatedState;
import io.consenso.SnapshotMeta;
import io.consenso.UserData;
import io.consenso.Version;
import io.consenso.internal.disk.ErasableState;
import io.consenso.internal.disk.ErasableState.Step;
import io.consenso.internal.disk.ReservedRows;
import io.consenso.internal.metrics.Metric;
import io.consenso.runtime.internal.core.apply.StatePart;
import io.consenso.runtime.internal.core.apply.StateRestore;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.files.Leftovers;
import io.consenso.runtime.internal.history.archive.Archiver;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.outcome.divergence.Seals;
import io.consenso.runtime.internal.snapshot.CompactionReason;
import io.consenso.runtime.internal.snapshot.Snapshots;
import io.consenso.runtime.internal.timer.GroupTimers;
import io.consenso.runtime.internal.timer.TimerManifest;
import io.consenso.runtime.proto.EraseReply;
import io.consenso.runtime.proto.EraseRequest;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.Storage;
import io.consenso.spi.Surroundings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Erases the files of this member for a {@link GroupErasure}: awaits the {@link ExpiredData}, rewrites the state, takes a
 * snapshot, drops the log up to an entry, and lets the storage remove what it has kept. Each step is safe on its own, so a crash
 * only ends the run. Thread-safe.
 */
public final class MemberErasure implements StatePart {
    private static final long ANSWER_NANOS = Duration.ofMillis(200).toNanos();

    private final TaskContext loop;
    private final ReplicaContext context;
    private final StateRestore apply;
    private final Snapshots snapshots;
    private final GroupTimers timers;
    private final ExpiredData expired;
    private final Seals seals;
    private final Supplier<Optional<Archiver>> archiver;
    private final Supplier<Optional<String>> difference;

    /** Random, so that a caller notices a restart. 0 until it is asked for. Guarded by this. */
    private long nextNumber;

    private volatile @Nullable ErasureRun last;

    /** @param difference why this replica may differ from the others */
    public MemberErasure(
            TaskContext loop,
            StateRestore apply,
            Snapshots snapshots,
            GroupTimers timers,
            ExpiredData expired,
            Seals seals,
            Supplier<Optional<Archiver>> archiver,
            Supplier<Optional<String>> difference) {
        this.loop = loop;
        this.apply = apply;
        this.snapshots = snapshots;
        this.timers = timers;
        this.expired = expired;
        this.seals = seals;
        this.archiver = archiver;
        this.difference = difference;
        context = loop.context();
    }

    /** Answers a request. The barrier completes when all acknowledged commands are applied. */
    public CompletableFuture<EraseReply> answer(EraseRequest request, Supplier<CompletableFuture<?>> barrier) {
        if (request.getRun() == 0) {
            requireSound();
            EraseReply.Builder reply = EraseReply.newBuilder().setRun(nextNumber());
            return hasState()
                    ? barrier.get()
                            .thenCompose(_ ->
                                    request.getIsPrepared() ? CompletableFuture.completedFuture(reply) : prepare(reply))
                            .thenApply(prepared -> prepared.setAppliedIndex(apply.appliedIndex())
                                    .build())
                    : CompletableFuture.completedFuture(reply.build());
        }
        ErasureRun run = runFor(request);
        if (run.number == request.getRun() && run.ended.isDone()) {
            run.requireValid();
            requireSound();
            require(!hasState() || loop.reportedProgress().fetch().isEmpty(), "it is fetching a snapshot");
            return CompletableFuture.completedFuture(
                    EraseReply.newBuilder().setDone(true).build());
        }
        var later = new CompletableFuture<EraseReply>();
        context.callbacks()
                .at(context.host().nanoTime() + ANSWER_NANOS, () -> later.complete(EraseReply.getDefaultInstance()));
        return later;
    }

    /**
     * A seal repeats the short replies of commands in a later entry, which might not be erased. So seals that are written from
     * now on leave these replies out. A leader also waits for the seals that it has proposed before, so that they are erased.
     */
    private CompletableFuture<EraseReply.Builder> prepare(EraseReply.Builder reply) {
        long index = apply.appliedIndex();
        seals.hideRepliesUpTo(index);
        var hasNoProposedSeal = new CompletableFuture<Boolean>();
        context.callbacks().failAfter(context.options().requestTimeout(), hasNoProposedSeal);
        pollSeals(index, hasNoProposedSeal);
        return hasNoProposedSeal.thenCompose(_ -> expired.prepare(reply));
    }

    private void pollSeals(long index, CompletableFuture<Boolean> result) {
        if (result.isDone() || !seals.hasProposedSealUpTo(index)) {
            result.complete(true);
        } else {
            context.callbacks().at(context.host().nanoTime() + LoopTask.POLL_NANOS, () -> pollSeals(index, result));
        }
    }

    private boolean hasState() {
        return loop.setup().kind().hasState();
    }

    private synchronized long nextNumber() {
        if (nextNumber == 0) {
            nextNumber = context.host().random().nextLong() | 1;
        }
        return nextNumber;
    }

    /** Returns the requested run, or an earlier one that must end first. */
    private synchronized ErasureRun runFor(EraseRequest request) {
        ErasureRun run = last;
        boolean isNext = request.getRun() == nextNumber;
        if (run != null
                && (isNext ? !run.ended.isDone() : run.number == request.getRun() && run.index >= request.getIndex())) {
            return run;
        }
        require(isNext, "it has restarted, or another erasure has begun");
        nextNumber = 0;
        run = new ErasureRun(request.getRun(), request.getIndex(), context, apply);
        last = run;
        plan(run);
        run.start();
        return run;
    }

    /** The log and the last snapshot may be the only way back for a replica that is damaged or differs. */
    private void requireSound() {
        Optional<String> problem = loop.fault()
                .map(cause -> "it has halted: " + UserData.reason(cause))
                .or(difference)
                .or(() -> snapshots.store().damage().map(Storage.Damage::cause));
        require(problem.isEmpty(), problem.orElse(""));
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new ConsensusException.ChangeRefused(otherwise);
        }
    }

    /** The files of a fetched snapshot may be older than the erasure of their sender. */
    @Override
    public void restore(SnapshotHeader header, Version group, long index) {
        ErasureRun run = last;
        if (run != null && hasState()) {
            run.spoil("it has fetched a snapshot meanwhile");
        }
    }

    private void plan(ErasureRun run) {
        if (!hasState()) {
            run.steps.add(eraseStorage());
            return;
        }
        run.steps.add(once("looking for expired data", true, () -> {
            require(apply.appliedIndex() >= run.index, "it lacks entry " + run.index);
            run.steps.addAll(expired.steps(run.remains::add));
            planState(run);
        }));
    }

    private void planState(ErasureRun run) {
        run.steps.add(once("preparing the state", true, () -> {
            // The replies go as late as possible, because a client may still ask for one.
            Runnable forgetReplies = apply.markReplies();
            run.steps.addAll(stepsOfState());
            run.steps.add(once("forgetting replies and timers", true, () -> {
                forgetReplies.run();
                Optional.ofNullable(timers.manifest()).ifPresent(TimerManifest::renewExamples);
            }));
            run.steps.add(once("beginning a snapshot", false, () -> planAfterState(run)));
        }));
    }

    private List<Step> stepsOfState() {
        ReplicatedState state = apply.replication().state();
        if (snapshots.store().live().isEmpty()) {
            return List.of();
        }
        // Without the reserved rows, the directory belongs to a wrapper, which may have further files.
        return state.feature(ReservedRows.class)
                .flatMap(_ -> state.feature(ErasableState.class))
                .orElseThrow(() -> new ConsensusException.NotSupported(
                        "of the states in files, only a RocksStateMachine can be erased"))
                .erasure(context.storage().stateDisk()::availableBytes);
    }

    private void planAfterState(ErasureRun run) throws IOException {
        requireSound();
        Optional<Leftovers> leftovers = snapshots.store().leftovers();
        CompletableFuture<SnapshotMeta> taken = snapshots.checkpointWithoutDeadline();
        run.steps.add(new Step(
                "taking a snapshot",
                false,
                () -> taken.isDone() && taken.join().index() >= run.index,
                snapshots.writer()::progress));
        run.steps.add(new Step(
                "dropping the log, which waits for an archive",
                false,
                () -> tryDropLog(run.index),
                () -> archiver.get()
                        .map(known -> (long) known.read(Metric.ARCHIVE_INDEX))
                        .orElse(0L)));
        run.steps.add(new Step(
                "ending the upload of an old snapshot",
                false,
                () -> archiver.get().map(Archiver::tryEndReplacedUpload).orElse(true)));
        run.steps.add(new Step(
                "deleting the files of old snapshots",
                false,
                () -> leftovers.isEmpty() || leftovers.get().areGone()));
        run.steps.add(eraseStorage());
    }

    private boolean tryDropLog(long index) {
        requireSound();
        if (context.storage().log(context.group()).floor().index() >= index) {
            return true;
        }
        snapshots.exchange().submit(() -> snapshots.compaction().compactTo(index, CompactionReason.ERASURE));
        return false;
    }

    private Step eraseStorage() {
        return once("rewriting the log", false, () -> context.storage().eraseDeleted(context.group()));
    }

    private static Step once(String activity, boolean isOnApplyLane, Surroundings.Action<IOException> action) {
        return new Step(activity, isOnApplyLane, () -> {
            action.run();
            return true;
        });
    }
}
