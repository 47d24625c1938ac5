// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.apply;

import io.consenso.ForeignText;
import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.ReplicatedState;
import io.consenso.SnapshotMeta;
import io.consenso.engine.MembershipCodec;
import io.consenso.runtime.internal.files.DirectoryHeader;
import io.consenso.runtime.internal.files.LiveDirectory;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.node.HealthProblems;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.snapshot.IntactSnapshots;
import io.consenso.runtime.internal.snapshot.LastSnapshot;
import io.consenso.runtime.internal.snapshot.NonEmptySnapshot;
import io.consenso.runtime.internal.snapshot.SnapshotCodec;
import io.consenso.runtime.internal.snapshot.SnapshotTrigger;
import io.consenso.runtime.internal.snapshot.SnapshotWriter;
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
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Captures the state for a snapshot when one is due or requested, and restores it from one. Apply lane only.
 *
 * <p>A snapshot waits for the seal of its entry, except if it is requested, overdue, or the last one of a planned stop.
 * A leader can also write one before the others have contradicted its seal. After 30 s without the seal, the captured
 * state is released, and a new snapshot begins when the seal comes.
 */
public final class StateCapture {
    private static final Logger LOG = ForeignText.logger(StateCapture.class);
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
    private final Applier applier;
    private final SnapshotTrigger trigger;
    private final Events events;
    private final BooleanSupplier hasState;
    private final LongPredicate awaitsSeal;
    private final Supplier<LogPosition> position;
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

    /** Connects the captured states with the stored snapshots. */
    public interface Events {
        /**
         * The state was captured at a position and must be written. The group had these members there.
         */
        void captured(
                LogPosition at,
                Membership members,
                SnapshotTrigger.Kept kept,
                SnapshotHeader header,
                ReplicatedState.Snapshot state,
                List<CompletableFuture<SnapshotMeta>> checkpoints);

        /** Returns the members that formed the group. */
        Membership founders();

        /** Returns whether a peer is fetching the newest snapshot, which the next one would replace. */
        boolean isSnapshotFetched();

        /** Returns whether a peer is fetching or restoring a snapshot and will need the log after it. */
        boolean isSnapshotServed();
    }

    /** @param hasState whether an entry is applied, and the lane is not ending */
    StateCapture(
            ReplicaContext context,
            Host.Lane lane,
            ReplicatedState machine,
            IntactSnapshots store,
            Applier applier,
            SnapshotTrigger trigger,
            Events events,
            Supplier<LogPosition> position,
            BooleanSupplier hasState,
            LongPredicate awaitsSeal) {
        this.context = context;
        host = context.node().host();
        callbacks = context.callbacks();
        this.lane = lane;
        this.machine = machine;
        this.store = store;
        live = store.live();
        this.applier = applier;
        this.trigger = trigger;
        this.events = events;
        this.position = position;
        this.hasState = hasState;
        this.awaitsSeal = awaitsSeal;
    }

    void applied(Entry entry) {
        if (entry.kind() == Entry.Kind.MEMBERSHIP) {
            members = Optional.of(MembershipCodec.after(members(), entry.payload()));
            trigger.follow(members());
        }
        trigger.applied(entry.index(), entry.size());
    }

    private Membership members() {
        return members.orElseGet(events::founders);
    }

    /** Returns whether a caller, a peer or the storage waits for a snapshot. */
    boolean isRequested() {
        return !checkpoints.isEmpty();
    }

    /** Captures the state as soon as at least one entry is applied. */
    void checkpoint(CompletableFuture<SnapshotMeta> future) {
        checkpoints.add(future);
        captureIfDue();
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
        boolean isUseful = changes() > storedChanges && !trigger.isLarge() && !events.isSnapshotFetched();
        // If this build is stopped because it cannot read its log, the former one must apply that log again.
        boolean isSafe = hasState.getAsBoolean() && !applier.hasUnreadableLog();
        if (isUseful && isSafe && request.tryClaim() && trigger.begin(true, true, host.nanoTime())) {
            capture(position.get(), true);
        }
        if (!trigger.isInProgress()) {
            request.end();
        }
    }

    /** The state of a witness never changes. */
    private long changes() {
        return machine instanceof SurroundedState<?> state ? state.changes() : 0;
    }

    void captureIfDue() {
        if (unwritten != null && hasState.getAsBoolean()) {
            writeIfSealed(isRequested() || last != null || trigger.isOverdue());
        } else {
            discardUnwritten();
        }
        if (last != null) {
            continueLast(last);
        } else if (hasState.getAsBoolean() && !isSealLate()) {
            long now = host.nanoTime();
            boolean asked = !checkpoints.isEmpty();
            if (asked || trigger.isDue(now)) {
                captureUnlessServed(asked, now);
            }
            armInterval();
        }
    }

    private boolean isSealLate() {
        return lateIndex > 0 && awaitsSeal.test(lateIndex) && !isRequested() && !trigger.isOverdue();
    }

    private void captureUnlessServed(boolean asked, long now) {
        boolean isServed = events.isSnapshotServed();
        boolean mustWait = asked ? events.isSnapshotFetched() : isServed;
        boolean isOverdue = trigger.isOverdue();
        if ((!mustWait || isOverdue) && isPrepared(now) && trigger.begin(asked, isServed, now)) {
            if (isServed && isOverdue) {
                String text = "catchUpBytesMax of log were written before a peer caught up with its snapshot, so it "
                        + "needs another one; if this repeats, raise catchUpBytesMax";
                context.problems().report(HealthProblems.Kind.PEER_MISSES_LOG, null, text, events::isSnapshotServed);
                LOG.warn("{}: {}", context.name(), text);
            }
            capture(position.get(), asked || isOverdue);
        }
    }

    /** Gives a state in files the time to prepare, because commands wait while it is captured. */
    private boolean isPrepared(long now) {
        if (preparedAtNanos.isEmpty()
                && !trigger.isInProgress()
                && live.isPresent()
                && live.get().prepareCapture(applier.version())) {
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
        capturedChanges = changes();
        SnapshotHeader header;
        ReplicatedState.Snapshot state;
        try {
            header = applier.capture().toBuilder().setLogBytes(trigger.bytes()).build();
            state = live.isPresent() ? live.get().capture(applier.version(), machine) : stream();
        } catch (Throwable t) {
            trigger.failed(host.nanoTime());
            LOG.warn("{}: capturing the state at {} failed; retrying later", context.name(), applied.index(), t);
            context.problems().report(HealthProblems.Kind.SNAPSHOT_FAILS, SnapshotWriter.explain(t));
            waiting.forEach(future -> callbacks.fail(future, t));
            return;
        }
        Membership group = members();
        SnapshotTrigger.Kept kept = trigger.kept();
        unwritten = new Unwritten(
                applied.index(), state, () -> events.captured(applied, group, kept, header, state, waiting));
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
        if (next != null && (isNeeded || !awaitsSeal.test(next.index()))) {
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

    void restore(SnapshotStore.Stored snapshot) throws IOException {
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
        storedChanges = changes();
        members = Optional.of(snapshot.meta().membership());
        trigger.follow(members());
    }

    private void restoreStream(SnapshotStore.Stored snapshot, SnapshotHeader header, InputStream in)
            throws IOException {
        if (live.isPresent()) {
            live.get().openEmpty();
        }
        applier.restore(header, snapshot.meta().index());
        applier.restoreEffects(header, snapshot.meta().index());
        SnapshotCodec.readState(header, machine, in, count -> store.read(snapshot, snapshot.length() - count, count));
    }

    private void restoreDirectory(SnapshotStore.Stored snapshot, SnapshotHeader header) throws IOException {
        long index = snapshot.meta().index();
        LiveDirectory directory = live.orElseThrow(() -> new IllegalArgumentException(
                "the snapshot at " + index + " is a directory, but the state machine is no DiskState"));
        directory.restore(snapshot, () -> {
            if (header.getVersion().getApplication() > applier.version().application()) {
                // As with a stream, versionRaised() may use the state, and the snapshot replaces what it changes.
                directory.ensureOpen();
            }
            applier.restore(header, index);
        });
        EffectsDisk.requireKept(header, index, machine);
        applier.restoreEffects(header, index);
    }

    /** Returns whether the state is in files that are damaged, so that a snapshot must replace it. */
    boolean isStateDamaged() {
        return store.isStateDamaged();
    }

    /** Returns whether a stream still reads the files of the state. If so, runs the task when that has ended. */
    boolean deferWhileStreaming(Runnable task) {
        return live.isPresent() && live.get().deferWhileStreaming(task);
    }

    /** Closes a state in files. Any thread, after the last task of the lane and the last view. */
    void closeState() {
        live.ifPresent(LiveDirectory::close);
    }

    void refuseAll() {
        discardUnwritten();
        checkpoints.forEach(future -> callbacks.fail(future, ReplicaContext.closedFault()));
        checkpoints.clear();
    }
}
