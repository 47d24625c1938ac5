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
import io.consenso.runtime.internal.core.apply.AppliedState;
import io.consenso.runtime.internal.core.apply.StatePart;
import io.consenso.runtime.internal.core.apply.StateRestore;
import io.consenso.runtime.internal.core.loop.CurrentEngine;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.files.CapturedDirectory.HeaderWriter;
import io.consenso.runtime.internal.files.DirectoryHeader;
import io.consenso.runtime.internal.files.LiveDirectory;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.node.HealthProblems;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.snapshot.SnapshotPolicy.Decision;
import io.consenso.runtime.internal.snapshot.SnapshotPolicy.Extent;
import io.consenso.runtime.internal.snapshot.SnapshotPolicy.Fact;
import io.consenso.runtime.internal.snapshot.SnapshotPolicy.Reason;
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
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Captures the state for a snapshot when {@link SnapshotPolicy} says so, and restores it from one. Apply lane only.
 *
 * <p>A captured state usually waits for the seal of its entry. A leader can write it before the others contradict
 * its seal. After 30 s without the seal, the state is released, and a new snapshot begins when the seal comes.
 */
final class StateCapture implements StatePart {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.apply.StateCapture");
    private static final int BUFFER_BYTES = 64 << 10;
    private static final long RECHECK_NANOS = Duration.ofSeconds(1).toNanos();

    /** A seal can stay out until the next command: if disks are full, or the leader has started from a snapshot. */
    private static final long SEAL_WAIT_NANOS = Duration.ofSeconds(30).toNanos();

    private final ReplicaContext context;
    private final Host host;
    private final Callbacks callbacks;
    private final Host.Lane lane;
    private final ReplicatedState machine;
    private final IntactSnapshots store;
    private final Optional<LiveDirectory> live;
    private final Optional<CapturePreparation> preparation;
    private final StateRestore apply;
    private final AppliedState.Watch watch;
    private final CurrentEngine<?> current;
    private final StateTrust trust;
    private final OtherCapture check;
    private final Optional<HeaderReader.Events> events;
    private final SnapshotHistory history;
    private final boolean hasFounders;
    private final Snapshots snapshots;
    private final List<CompletableFuture<SnapshotMeta>> checkpoints = new ArrayList<>();

    /** The members at the applied position. Empty if they are the founding ones. */
    private Optional<Membership> members = Optional.empty();

    private long timerAtNanos = Long.MAX_VALUE;

    // The number of changes of the state in the snapshot that began last, and in the newest stored one.
    private long capturedChanges;
    private long storedChanges;

    private @Nullable LastSnapshot last;
    private @Nullable Unwritten unwritten;

    /** The entry whose seal has not come in time, or 0. Until it comes, only a needed snapshot begins. */
    private long lateIndex;

    /** A captured state that waits for the seal of its entry. Once written, it would end the way back to a former build. */
    private record Unwritten(long index, ReplicatedState.Snapshot state, HeaderWriter header, Runnable write) {}

    StateCapture(
            TaskContext loop,
            CurrentEngine<?> current,
            StateRestore apply,
            Snapshots snapshots,
            StateTrust trust,
            OtherCapture check,
            Optional<HeaderReader.Events> events) {
        this.events = events;
        this.snapshots = snapshots;
        this.trust = trust;
        this.check = check;
        context = loop.context();
        host = context.node().host();
        callbacks = context.callbacks();
        this.apply = apply;
        this.current = current;
        lane = apply.lane();
        machine = apply.replication().state();
        store = snapshots.store();
        live = store.live();
        preparation = live.map(files -> new CapturePreparation(host, apply, files, this::captureIfDue));
        history = new SnapshotHistory(context.options(), host.nanoTime());
        hasFounders = loop.setup().founders().isPresent();
        loop.setup().founders().ifPresent(founders -> history.shiftAmong(founders, context.self()));
        watch = apply.newWatch(this::captureIfDue);
        watch.from(0, 0);
        check.takeTurnsWith(history::isInProgress, () -> lane.execute(this::captureIfDue));
    }

    @Override
    public void afterEntry(Entry entry, EntryCodec.Batch batch, long timeMillis) {
        if (batch.isOnlySeal()) {
            history.disregard(entry.index());
        }
    }

    @Override
    public void onApplied(Entry entry, long nowNanos) {
        if (entry.kind() == Entry.Kind.MEMBERSHIP) {
            setMembers(MembershipCodec.after(members(), entry.payload()));
        }
    }

    /** A replica without founders takes its shift from the members, which moves the limit of its log. */
    private void setMembers(Membership applied) {
        members = Optional.of(applied);
        if (!hasFounders && applied.isVoter(context.self())) {
            history.shiftAmong(applied, context.self());
        }
        watch.from(0, 0);
    }

    /** Takes a snapshot soon unless one contains this entry, and compacts the log only up to the entry. */
    void captureEarly(long index) {
        history.advised(Math.min(index, apply.appliedIndex()));
        captureIfDue();
    }

    private Membership members() {
        // Only a restored log is applied before the group is formed.
        return members.or(current::founders).orElseGet(() -> Membership.of(List.of(context.self())));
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

    private boolean is(Fact fact) {
        long index = apply.appliedIndex();
        long bytes = apply.appliedBytes();
        return switch (fact) {
            case REQUESTED -> !checkpoints.isEmpty();
            case CLOSING -> last != null;
            case LOG_LONG ->
                index >= history.logLimit(bytes).index()
                        || bytes >= history.logLimit(bytes).bytes();
            case INTERVAL_OVER -> history.hasNewEntries(index) && history.isIntervalOver(host.nanoTime());
            case ADVISED -> history.isAdvised();
            case FAILED -> history.hasFailed();
            case RETRY_PAUSE -> history.hasFailed() && history.pauseLeftNanos(host.nanoTime()) > 0;
            case OVERDUE -> history.isOverdue(bytes);
            case IN_PROGRESS -> history.isInProgress();
            case STATE_UNAVAILABLE -> index == 0 || check.holdsSnapshot() || hasEnded();
            case SUSPECT -> trust.isSuspect(index, apply.commitIndex());
            case UNCONFIRMED -> trust.isUnconfirmed();
            case SEAL_LATE -> lateIndex > 0 && trust.awaitsSeal(lateIndex);
            case PEER_CATCHES_UP -> snapshots.server().isServing();
            case PEER_FETCHES -> snapshots.server().isFetched();
            case STORAGE_WAITS ->
                snapshots.demand().isUrgent()
                        || (live.isPresent() && context.space().state().refusesCommands());
            case UNCHANGED -> apply.changes() <= storedChanges;
            case LARGE -> history.isLarge();
            case UNREADABLE_LOG -> trust.hasUnreadableLog();
        };
    }

    private boolean hasEnded() {
        return apply.isStopped() || (apply.isEnding() && (last == null || !last.isOpen()));
    }

    private void captureIfDue() {
        if (unwritten != null && SnapshotPolicy.mayCapture(this::is)) {
            write(SnapshotPolicy.waitsForSeal(this::is));
        } else {
            discardUnwritten();
        }
        history.awaitTurn(context.node().timedSnapshots(), apply.appliedIndex(), host.nanoTime());
        Reason reason = SnapshotPolicy.reason(this::is);
        Decision decision = SnapshotPolicy.decide(reason, this::is);
        if (last != null) {
            if (decision == Decision.BEGIN && last.tryClaim()) {
                capture(reason, true);
            }
            if (!history.isInProgress()) {
                last.end();
            }
        } else if (decision != Decision.SKIP) {
            if (decision == Decision.BEGIN
                    && preparation.map(CapturePreparation::isDone).orElse(true)) {
                warnIfPeerMissesLog();
                capture(reason, is(Fact.PEER_CATCHES_UP));
            }
            armInterval();
        }
        Extent next = nextDecision();
        watch.from(next.index(), next.bytes());
    }

    /** Returns the length of the log up to which no entry can change the decision. */
    private Extent nextDecision() {
        if (history.isInProgress()) {
            return unwritten == null ? Extent.ENDLESS : Extent.NONE;
        }
        // If the timer is missing or set for a later time, the next entry must set it.
        long now = host.nanoTime();
        boolean isTimed = timerAtNanos <= now + history.pauseLeftNanos(now);
        boolean isDue = SnapshotPolicy.reason(this::is) != Reason.NONE;
        return isTimed && !isDue ? history.logLimit(apply.appliedBytes()) : Extent.NONE;
    }

    private void warnIfPeerMissesLog() {
        if (is(Fact.PEER_CATCHES_UP) && is(Fact.OVERDUE)) {
            String text = "catchUpBytesMax of log were written before a peer caught up with its snapshot, so it "
                    + "needs another one; if this repeats, raise catchUpBytesMax";
            context.problems().report(HealthProblems.Kind.PEER_MISSES_LOG, null, text, snapshots.server()::isServing);
            LOG.warn("{}: {}", context.name(), text);
        }
    }

    /** Starts the timer for the next snapshot, or for another decision if one is due but must wait. */
    private void armInterval() {
        long now = host.nanoTime();
        boolean asked = !checkpoints.isEmpty();
        long leftMin = Math.min(history.pauseNanos(), RECHECK_NANOS);
        long left = asked ? RECHECK_NANOS : Math.max(history.pauseLeftNanos(now), leftMin);
        boolean hasWork = history.hasFailed() || history.hasNewEntries(apply.appliedIndex());
        if (!(asked || (hasWork && !history.isInProgress())) || now + left >= timerAtNanos) {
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
    private void capture(Reason reason, boolean isServed) {
        // First, because the snapshot is neither requested nor overdue once it has begun.
        boolean waitsForSeal = SnapshotPolicy.waitsForSeal(this::is);
        LogPosition applied = apply.applied();
        Extent at = new Extent(applied.index(), apply.appliedBytes());
        LogRetention kept = history.begin(reason, at, isServed, host.nanoTime());
        List<CompletableFuture<SnapshotMeta>> waiting = List.copyOf(checkpoints);
        checkpoints.clear();
        preparation.ifPresent(CapturePreparation::reset);
        lateIndex = 0;
        capturedChanges = apply.changes();
        SnapshotHeader fields;
        ReplicatedState.Snapshot state;
        try {
            fields = apply.captureHeader();
            state = live.isPresent() ? live.get().capture(apply.version(), machine) : stream();
        } catch (Throwable t) {
            history.failed(host.nanoTime());
            LOG.warn("{}: capturing the state at {} failed; retrying later", context.name(), applied.index(), t);
            context.problems().report(HealthProblems.Kind.SNAPSHOT_FAILS, SnapshotWriter.explain(t));
            waiting.forEach(future -> callbacks.fail(future, t));
            return;
        }
        SnapshotMeta meta = new SnapshotMeta(applied.index(), applied.epoch(), members());
        var header = new SnapshotWriter.Header(
                fields, events.map(HeaderReader.Events::captureSpilled).orElse(SnapshotHeader::writeDelimitedTo));
        unwritten = new Unwritten(
                applied.index(), state, header.writer(), () -> snapshots.write(meta, kept, header, state, waiting));
        write(waitsForSeal);
        if (unwritten != null) {
            long index = applied.index();
            after(SEAL_WAIT_NANOS, self -> self.endWait(index));
        }
    }

    private ReplicatedState.Snapshot stream() {
        boolean isFirst = store.latest().isEmpty();
        if (isFirst && last != null) {
            return new NonEmptySnapshot(machine.snapshot(), new NonEmptySnapshot.EmptyException());
        } else if (isFirst && !current.isMember() && context.implied().postponesSnapshots()) {
            return new NonEmptySnapshot(
                    machine.snapshot(),
                    new IOException("snapshot() has written nothing, so the restored state would be lost."
                            + " If the state is really empty, start once without snapshotEvery"));
        }
        return machine.snapshot();
    }

    private void endWait(long index) {
        if (unwritten != null && unwritten.index() == index) {
            lateIndex = index;
            discardUnwritten();
        }
    }

    private void write(boolean waitsForSeal) {
        Unwritten next = unwritten;
        if (next != null && !(waitsForSeal && trust.awaitsSeal(next.index()))) {
            unwritten = null;
            next.write().run();
        }
    }

    /** Gives up a captured state that waits for its seal. */
    void discardUnwritten() {
        Unwritten dropped = unwritten;
        if (dropped != null) {
            unwritten = null;
            dropped.header().close();
            history.failed(host.nanoTime());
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
            history.finished(host.nanoTime());
            history.setLength(durable.get().length(), store.linkedBytes(durable.get()));
        } else {
            history.failed(host.nanoTime());
        }
        captureIfDue();
    }

    void load(SnapshotStore.Stored snapshot) throws IOException {
        try (InputStream in = new BufferedInputStream(store.open(snapshot), BUFFER_BYTES)) {
            HeaderReader read = new HeaderReader(in, snapshot);
            SnapshotHeader header = read.header();
            // Opened now, because damage must be found before the state changes.
            try (InputStream again = read.needsSecondPass() ? store.open(snapshot) : InputStream.nullInputStream()) {
                if (header.hasDirectory()) {
                    restoreDirectory(snapshot, DirectoryHeader.unmarked(header));
                } else {
                    restoreStream(snapshot, header, in);
                }
                if (events.isPresent()) {
                    read.complete(events.get(), again);
                }
            }
            history.restored(new Extent(snapshot.meta().index(), header.getLogBytes()), host.nanoTime());
            history.setLength(snapshot.length(), store.linkedBytes(snapshot));
        }
        storedChanges = apply.changes();
        setMembers(snapshot.meta().membership());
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
