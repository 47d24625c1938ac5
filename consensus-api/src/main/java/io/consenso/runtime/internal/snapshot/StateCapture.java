// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.ReplicatedState;
import io.consenso.SnapshotMeta;
import io.consenso.engine.MembershipCodec;
import io.consenso.runtime.internal.check.StateCheck;
import io.consenso.runtime.internal.core.apply.ApplyLane;
import io.consenso.runtime.internal.core.apply.StatePart;
import io.consenso.runtime.internal.core.loop.CurrentEngine;
import io.consenso.runtime.internal.core.loop.ReplicaLoop;
import io.consenso.runtime.internal.divergence.Outcomes;
import io.consenso.runtime.internal.files.DirectoryHeader;
import io.consenso.runtime.internal.files.LiveDirectory;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.node.HealthProblems;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.Entry;
import io.consenso.spi.Host;
import io.consenso.spi.SnapshotStore;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Captures the state for a snapshot when one is due or requested, and restores it from one. Apply lane only.
 *
 * <p>A snapshot waits for the seal of its entry, except if it is requested, overdue, or the last one of a planned stop.
 * A leader can also write one before the others have contradicted its seal. After 30 s without the seal, the captured
 * state is released, and a new snapshot begins when the seal comes.
 */
final class StateCapture implements StatePart {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.apply.StateCapture");
    private static final int BUFFER_BYTES = 64 << 10;
    private static final long PREPARATION_NANOS = Duration.ofMillis(250).toNanos();

    /** A seal can stay out until the next command: if disks are full, or the leader has started from a snapshot. */
    private static final long SEAL_WAIT_NANOS = Duration.ofSeconds(30).toNanos();

    private final ReplicaContext context;
    private final Host host;
    private final Callbacks callbacks;
    private final Host.Lane lane;
    private final ReplicatedState machine;
    private final IntactSnapshots store;
    private final Optional<LiveDirectory> live;
    private final ApplyLane apply;
    private final ApplyLane.Watch watch;
    private final CurrentEngine<?> current;
    private final Outcomes outcomes;
    private final StateCheck check;
    private final SnapshotTrigger trigger;
    private final Snapshots snapshots;
    private final List<CompletableFuture<SnapshotMeta>> checkpoints = new ArrayList<>();

    /** The members at the applied position. Empty if they are the founding ones. */
    private Optional<Membership> members = Optional.empty();

    private long timerAtNanos = Long.MAX_VALUE;
    private OptionalLong preparedAtNanos = OptionalLong.empty();

    // The number of changes of the state in the snapshot that began last, and in the newest stored one.
    private long capturedChanges;
    private long storedChanges;

    private @Nullable LastSnapshot last;
    private @Nullable Unwritten unwritten;

    /** The entry whose seal has not come in time, or 0. Until it comes, only a needed snapshot begins. */
    private long lateIndex;

    /** A captured state that waits for the seal of its entry. Once written, it would end the way back to a former build. */
    private record Unwritten(long index, ReplicatedState.Snapshot state, Runnable write) {}

    StateCapture(ReplicaLoop<?> loop, Snapshots snapshots, Outcomes outcomes, StateCheck check) {
        this.snapshots = snapshots;
        this.outcomes = outcomes;
        this.check = check;
        context = loop.context();
        host = context.node().host();
        callbacks = context.callbacks();
        apply = loop.apply();
        current = loop.current();
        lane = apply.lane();
        machine = apply.replication().state();
        store = snapshots.store();
        live = store.live();
        trigger = new SnapshotTrigger(
                context.options(), context.self(), loop.setup().founders(), host.nanoTime());
        watch = apply.newWatch(this::captureIfDue);
        watch.from(0, 0);
        check.takeTurnsWith(trigger::isInProgress, () -> lane.execute(this::captureIfDue));
    }

    @Override
    public void afterEntry(Entry entry, EntryCodec.Batch batch, long timeMillis) {
        if (batch.isOnlySeal()) {
            trigger.disregard(entry.index());
        }
    }

    @Override
    public void onApplied(Entry entry, long nowNanos) {
        if (entry.kind() == Entry.Kind.MEMBERSHIP) {
            members = Optional.of(MembershipCodec.after(members(), entry.payload()));
            trigger.onMembers(members());
        }
    }

    /** Takes a snapshot soon unless one contains this entry, and compacts the log only up to the entry. */
    void captureEarly(long index) {
        trigger.applied(apply.appliedIndex(), apply.appliedBytes());
        trigger.wantUpTo(index);
        captureIfDue();
    }

    private boolean mayCapture() {
        boolean isOver = apply.isStopped() || (apply.isEnding() && !isLastWanted());
        return !isOver
                && apply.appliedIndex() > 0
                && !check.holdsSnapshot()
                && outcomes.allowSnapshot(
                        apply.appliedIndex(), apply.commitIndex(), isRequested() || trigger.isOverdue());
    }

    private Membership members() {
        return members.orElseGet(() -> current.founders().orElseThrow());
    }

    /** Returns whether a caller, a peer or the storage waits for a snapshot. */
    boolean isRequested() {
        return !checkpoints.isEmpty();
    }

    /** Captures the state as soon as at least one entry is applied. */
    void checkpoint(CompletableFuture<SnapshotMeta> future) {
        checkpoints.add(future);
        if (apply.isStopped()) {
            onStop(ReplicaContext.closedFault());
        } else {
            captureIfDue();
        }
    }

    /** Captures the state of a closing replica, after the snapshot in progress, if it has changed and is not large. */
    void captureLast(LastSnapshot request) {
        last = request;
        captureIfDue();
    }

    /** Returns whether a closing replica waits for a snapshot that has not begun. */
    boolean isLastWanted() {
        return last != null && last.isOpen();
    }

    private void continueLast(LastSnapshot request) {
        if (trigger.isInProgress()) {
            return;
        }
        // A peer continues an interrupted fetch only if the snapshot stays.
        boolean isUseful = apply.changes() > storedChanges && !trigger.isLarge() && !snapshots.isFetched();
        // If this build is stopped because it cannot read its log, the former one must apply that log again.
        boolean isSafe = mayCapture() && !outcomes.hasUnreadableLog();
        if (isUseful && isSafe && request.tryClaim() && trigger.begin(true, true, host.nanoTime())) {
            capture(apply.applied(), true);
        }
        if (!trigger.isInProgress()) {
            request.end();
        }
    }

    void captureIfDue() {
        trigger.applied(apply.appliedIndex(), apply.appliedBytes());
        if (unwritten != null && mayCapture()) {
            writeIfSealed(isRequested() || last != null || trigger.isOverdue());
        } else {
            discardUnwritten();
        }
        if (last != null) {
            continueLast(last);
        } else if (mayCapture() && !isSealLate()) {
            long now = host.nanoTime();
            boolean asked = !checkpoints.isEmpty();
            if (asked || trigger.isDue(now)) {
                captureUnlessServed(asked, now);
            }
            armInterval();
        }
        if (unwritten != null || isRequested() || timerAtNanos == Long.MAX_VALUE) {
            watch.from(0, 0);
        } else {
            trigger.aim(watch, host.nanoTime());
        }
    }

    private boolean isSealLate() {
        return lateIndex > 0 && outcomes.awaitsSeal(lateIndex) && !isRequested() && !trigger.isOverdue();
    }

    private void captureUnlessServed(boolean asked, long now) {
        boolean isServed = snapshots.server().isServing();
        boolean mustWait = asked ? snapshots.isFetched() : isServed;
        boolean isOverdue = trigger.isOverdue();
        if ((!mustWait || isOverdue) && isPrepared(now) && trigger.begin(asked, isServed, now)) {
            if (isServed && isOverdue) {
                String text = "catchUpBytesMax of log were written before a peer caught up with its snapshot, so it "
                        + "needs another one; if this repeats, raise catchUpBytesMax";
                context.problems()
                        .report(HealthProblems.Kind.PEER_MISSES_LOG, null, text, snapshots.server()::isServing);
                LOG.warn("{}: {}", context.name(), text);
            }
            capture(apply.applied(), asked || isOverdue);
        }
    }

    /** Gives a state in files the time to prepare, because commands wait while it is captured. */
    private boolean isPrepared(long now) {
        if (preparedAtNanos.isEmpty()
                && !trigger.isInProgress()
                && live.isPresent()
                && live.get().prepareCapture(apply.version())) {
            preparedAtNanos = OptionalLong.of(now + PREPARATION_NANOS);
            lane.after(PREPARATION_NANOS, this::captureIfDue);
        }
        return now >= preparedAtNanos.orElse(now);
    }

    /** Starts the timer for the next snapshot. */
    private void armInterval() {
        long now = host.nanoTime();
        boolean asked = !checkpoints.isEmpty();
        long left = asked ? SnapshotTrigger.LOOK_AGAIN_NANOS : trigger.intervalLeftNanos(now);
        if (!(asked || trigger.isArmed()) || now + left >= timerAtNanos) {
            return;
        }
        timerAtNanos = now + left;
        after(left, self -> {
            self.timerAtNanos = Long.MAX_VALUE;
            self.captureIfDue();
        });
    }

    /** The timer holds only a weak reference, so that it does not keep the state machine of a closed replica in memory. */
    private void after(long delayNanos, Consumer<StateCapture> task) {
        WeakReference<StateCapture> weak = new WeakReference<>(this);
        lane.after(delayNanos, () -> {
            StateCapture self = weak.get();
            if (self != null) {
                task.accept(self);
            }
        });
    }

    /**
     * Captures the state. If that fails, for example because memory is low, the state is still valid, so the replica
     * continues.
     */
    private void capture(LogPosition applied, boolean isNeeded) {
        List<CompletableFuture<SnapshotMeta>> waiting = List.copyOf(checkpoints);
        checkpoints.clear();
        preparedAtNanos = OptionalLong.empty();
        lateIndex = 0;
        capturedChanges = apply.changes();
        SnapshotHeader header;
        ReplicatedState.Snapshot state;
        try {
            header = apply.captureHeader();
            state = live.isPresent() ? live.get().capture(apply.version(), machine) : stream();
        } catch (Throwable t) {
            trigger.failed(host.nanoTime());
            LOG.warn("{}: capturing the state at {} failed; retrying later", context.name(), applied.index(), t);
            context.problems().report(HealthProblems.Kind.SNAPSHOT_FAILS, SnapshotWriter.explain(t));
            waiting.forEach(future -> callbacks.fail(future, t));
            return;
        }
        SnapshotMeta meta = new SnapshotMeta(applied.index(), applied.epoch(), members());
        SnapshotTrigger.Kept kept = trigger.kept();
        unwritten = new Unwritten(applied.index(), state, () -> snapshots.write(meta, kept, header, state, waiting));
        writeIfSealed(isNeeded);
        if (unwritten != null) {
            long index = applied.index();
            after(SEAL_WAIT_NANOS, self -> self.endWait(index));
        }
    }

    private ReplicatedState.Snapshot stream() {
        boolean isFirstAtClose = last != null && store.latest().isEmpty();
        return isFirstAtClose ? new NonEmptySnapshot(machine.snapshot()) : machine.snapshot();
    }

    private void endWait(long index) {
        if (unwritten != null && unwritten.index() == index) {
            lateIndex = index;
            discardUnwritten();
        }
    }

    /** A snapshot that is needed does not wait, because the seal needs a quorum and space in the log. */
    private void writeIfSealed(boolean isNeeded) {
        Unwritten next = unwritten;
        if (next != null && (isNeeded || !outcomes.awaitsSeal(next.index()))) {
            unwritten = null;
            next.write().run();
        }
    }

    /** Gives up a captured state that waits for its seal. */
    void discardUnwritten() {
        Unwritten dropped = unwritten;
        if (dropped != null) {
            unwritten = null;
            trigger.failed(host.nanoTime());
            try {
                dropped.state().release();
            } catch (Exception e) {
                LOG.warn("{}: a snapshot's release() threw", context.name(), e);
            }
        }
    }

    /** Records that the snapshot is durable, or that it has failed and must be taken again later. */
    void finished(Optional<SnapshotStore.Stored> durable) {
        if (durable.isPresent()) {
            storedChanges = Math.max(storedChanges, capturedChanges);
            trigger.finished(durable.get().length(), host.nanoTime());
            trigger.linked(store.linkedBytes(durable.get()));
        } else {
            trigger.failed(host.nanoTime());
        }
        captureIfDue();
    }

    void load(SnapshotStore.Stored snapshot) throws IOException {
        try (InputStream in = new BufferedInputStream(store.open(snapshot), BUFFER_BYTES)) {
            SnapshotHeader header = SnapshotHeader.parseDelimitedFrom(in);
            if (header == null) {
                throw new IOException("snapshot " + snapshot.meta().position() + " is empty");
            }
            if (header.hasDirectory()) {
                restoreDirectory(snapshot, DirectoryHeader.unmarked(header));
            } else {
                restoreStream(snapshot, header, in);
            }
            trigger.restored(snapshot.meta().index(), header.getLogBytes(), snapshot.length(), host.nanoTime());
            trigger.linked(store.linkedBytes(snapshot));
        }
        storedChanges = apply.changes();
        watch.from(0, 0);
        members = Optional.of(snapshot.meta().membership());
        trigger.onMembers(members());
    }

    private void restoreStream(SnapshotStore.Stored snapshot, SnapshotHeader header, InputStream in)
            throws IOException {
        if (live.isPresent()) {
            live.get().openEmpty();
        }
        apply.restoreHeader(header, snapshot.meta().index());
        apply.restoreFromFiles(header, snapshot.meta().index());
        SnapshotCodec.readState(header, machine, in, count -> store.read(snapshot, snapshot.length() - count, count));
    }

    private void restoreDirectory(SnapshotStore.Stored snapshot, SnapshotHeader header) throws IOException {
        long index = snapshot.meta().index();
        LiveDirectory directory = live.orElseThrow(() -> new IllegalArgumentException(
                "the snapshot at " + index + " is a directory, but the state machine is no DiskState"));
        directory.restore(snapshot, () -> {
            if (header.getVersion().getApplication() > apply.version().application()) {
                // As with a stream, versionRaised() may use the state, and the snapshot replaces what it changes.
                directory.ensureOpen();
            }
            apply.restoreHeader(header, index);
        });

        apply.restoreFromFiles(header, index);
    }

    /** Returns whether the state is in files that are damaged, so that a snapshot must replace it. */
    boolean isStateDamaged() {
        return store.isStateDamaged();
    }

    /** Returns whether a stream still reads the files of the state. If so, runs the task when that has ended. */
    boolean deferWhileStreaming(Runnable task) {
        return live.isPresent() && live.get().deferWhileStreaming(task);
    }

    @Override
    public void onFault() {
        store.halted();
    }

    @Override
    public void onStop(ConsensusException.Halted reason) {
        discardUnwritten();
        checkpoints.forEach(future -> callbacks.fail(future, ReplicaContext.closedFault()));
        checkpoints.clear();
    }
}
