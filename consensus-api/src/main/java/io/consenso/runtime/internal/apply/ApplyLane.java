// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.apply;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.LogPosition;
import io.consenso.MigratingState;
import io.consenso.ReplicatedState;
import io.consenso.SnapshotMeta;
import io.consenso.Status;
import io.consenso.Version;
import io.consenso.engine.InvariantViolation;
import io.consenso.internal.calls.Leases;
import io.consenso.runtime.internal.core.log.LogTail;
import io.consenso.runtime.internal.core.request.CallbackTurns;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.core.request.Read;
import io.consenso.runtime.internal.core.request.ReplyMemory;
import io.consenso.runtime.internal.core.request.Sessions;
import io.consenso.runtime.internal.divergence.DivergenceGuard;
import io.consenso.runtime.internal.divergence.Outcomes;
import io.consenso.runtime.internal.divergence.Replay;
import io.consenso.runtime.internal.feed.Feed;
import io.consenso.runtime.internal.node.Histogram;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.node.ReplicaHost;
import io.consenso.runtime.internal.snapshot.IntactSnapshots;
import io.consenso.runtime.internal.snapshot.LastSnapshot;
import io.consenso.runtime.internal.snapshot.SnapshotTrigger;
import io.consenso.runtime.internal.time.GroupTime;
import io.consenso.runtime.internal.wire.PreparedEntry;
import io.consenso.runtime.internal.wire.Work;
import io.consenso.runtime.proto.MigrationPart;
import io.consenso.runtime.proto.Style;
import io.consenso.spi.Entry;
import io.consenso.spi.Host;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Runs the state machine on the apply lane. Applies committed entries in order, and runs queries, snapshots and the work
 * of a leader between them.
 */
public final class ApplyLane {
    private static final Logger LOG = ForeignText.logger(ApplyLane.class);
    private static final long SLICE_BYTES = 1 << 20;

    private final ReplicaContext context;
    private final ReplicationStyle replication;
    private final ReplyMemory replyMemory;
    private final Sessions sessions;
    private final ReplyExpiry replyExpiry;
    private final Applier applier;
    private final StateCapture capture;
    private final Installation installation;
    private final QueryRunner queries;
    private final LeaderWork leaderWork;
    private final StateFeatures features;
    private final DivergenceGuard trust;
    private final GroupTime time;
    private final SnapshotTrigger trigger;
    private final LogTail tail;
    private final LocalRequests requests;
    private final Host host;
    private final ReplicaHost.HaltingLane lane;
    private final ApplyTasks tasks;
    private final Runnable applyingCommitted;
    private final AppliedPosition position = new AppliedPosition();
    private final Consumer<Entry> announcing = position::reach;
    private final Events events;

    private final Histogram latency = new Histogram();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile long committed;
    private volatile boolean isPaused;
    private volatile boolean closing;
    private volatile boolean stopped;

    /** Receives the events of the apply lane. */
    public interface Events extends StateCapture.Events {
        /** The loop lane has something to send. */
        void wake();

        /** A committed entry cannot be read. The state is intact. */
        void unreadable(UncheckedIOException cause);

        /** The replica must halt. */
        void fault(Throwable cause);

        /** A check has digested the whole state. Any thread. */
        void digested(long index, int digest, boolean isCanonical);

        /** The snapshot of a peer at this index has replaced the state. */
        void copied(long index);

        /** A mismatch with the seals has begun or ended. */
        void mismatchChanged();

        /** Returns whether a replica at this index has caught up. */
        boolean hasCaughtUp(long index);

        /** The state machine applies nothing any more. */
        void stopped(ConsensusException.Halted reason);
    }

    public ApplyLane(
            ReplicaContext context,
            ReplicationStyle replication,
            LogTail tail,
            LocalRequests requests,
            IntactSnapshots store,
            SnapshotTrigger trigger,
            Events events) {
        this.context = context;
        this.replication = replication;
        ReplicatedState machine = replication.state();
        host = context.node().host();
        lane = context.host().lane(context.name() + "-apply");
        time = GroupTime.of(context, lane, events::wake);
        Replay replay = new Replay(tail.lastIndex(), host.wallMillis(), events::hasCaughtUp);
        Outcomes outcomes = new Outcomes(context, isPlain(), replay, events::mismatchChanged);
        trust = outcomes.trust();
        features = new StateFeatures(context, replication, outcomes, time, this::logMillis, new FromCheck());
        replyMemory = new ReplyMemory(context.node().budget().open(MemoryBudget.Use.STORED_REPLIES));
        sessions = new Sessions(replyMemory);
        replyExpiry = new ReplyExpiry(lane, replyMemory, sessions);
        applier = new Applier(context, replication, requests, sessions, features, lane, events::wake);
        queries = new QueryRunner(
                context, machine, features.views(), requests, this::isEnding, events::fault, this::serveLater);
        this.tail = tail;
        this.requests = requests;
        tasks = new ApplyTasks(host, lane, this::refuseAllIfStopped, queries::deliver);
        applyingCommitted = tasks.timed(this::applyCommitted);
        leaderWork = new LeaderWork(machine, applier, features.migrations(), position, this::fail);
        this.events = events;
        this.trigger = trigger;
        capture = new StateCapture(
                context,
                lane,
                machine,
                store,
                applier,
                trigger,
                events,
                position::get,
                this::mayCapture,
                outcomes::awaitsSeal);
        installation = new Installation(context, lane, requests, position, capture, features, new FromInstallation());
        if (machine.feature(Leases.class).isPresent()) {
            keepLeases();
        }
        requests.onLeasesDeclared(this::keepHiddenLeases);
    }

    private boolean isPlain() {
        ReplicatedState machine = replication.state();
        return !StateFeatures.hasAny(machine)
                && machine.feature(MigratingState.class).isEmpty()
                && machine.feature(Leases.class).isEmpty()
                && replication.newAdmission(context.name()).isEmpty();
    }

    private void keepHiddenLeases() {
        keepLeases();
        LOG.warn(
                "{}: the state machine wraps one of coordination or ShedLock, and hides its features. So after each start, a"
                        + " callback that blocks before the first request for a lock stops this replica. Let feature() also"
                        + " offer the features of the wrapped machine",
                context.name());
    }

    /** Limits the wait for callbacks from now on; see {@link CallbackTurns}. */
    private void keepLeases() {
        requests.proposals().completeIn(new CallbackTurns(context, requests, lane, position::index, () -> committed));
    }

    private boolean mayCapture() {
        boolean isOver = stopped || (closing && !capture.isLastWanted());
        return !isOver
                && position.index() > 0
                && !features.check().holdsSnapshot()
                && features.outcomes()
                        .allowSnapshot(position.index(), committed, capture.isRequested() || trigger.isOverdue());
    }

    /** Watches the timers of a restored snapshot. Call it when the loop can run. */
    public void start() {
        if (features.effects() != null) {
            lane.execute(this::publishTime);
        }
    }

    private void publishTime() {
        time.publish(logMillis());
    }

    private long logMillis() {
        return sessions.timeMillis();
    }

    public StateFeatures features() {
        return features;
    }

    /**
     * Returns the position of the last applied entry. While large replies are delivered, the rest of that entry may be
     * in progress; no query or snapshot runs before its end. Any thread.
     */
    public LogPosition applied() {
        return position.get();
    }

    /** Returns the index of {@link #applied}. Any thread. */
    public long appliedIndex() {
        return position.index();
    }

    /** Returns whether this entry is applied to its end, so that its outcome is known. Any thread. */
    public boolean hasFinished(long lastIndex) {
        return position.index() >= lastIndex && !applier.isAnnouncedEarly();
    }

    public ReplicationStyle replication() {
        return replication;
    }

    /** Returns the logged version of the group at the applied position; see {@link Migrations}. Any thread. */
    public Version version() {
        return applier.version();
    }

    /** Returns the last identity in the log up to the applied position. Any thread. */
    public GroupIdentity identity() {
        return applier.identity();
    }

    /** Returns the number of sessions at the applied position. Any thread. */
    public int sessionCount() {
        return sessions.count();
    }

    /** Returns how long it took to apply each entry. Any thread. */
    public Status.Latency latency() {
        return latency.latency();
    }

    /** Returns whether the entry or task in progress began before this time. Any thread. */
    public boolean isBusySince(long nanos) {
        return tasks.isBusySince(nanos);
    }

    /** Applies all entries up to this index. Loop lane. */
    public void commit(long index) {
        committed = index;
        schedule();
    }

    /** Begins no further entries and queries until {@link #resume}. Snapshots are still captured and restored. */
    public void pause() {
        isPaused = true;
    }

    /** Runs the task when the work in progress has ended. Any thread. */
    public void afterCurrentWork(Runnable task) {
        tasks.handOver(task);
    }

    /** Continues after a pause. The applied entries are the committed ones. Loop lane. */
    public void resume() {
        committed = position.index();
        isPaused = false;
        tasks.handOver(this::serveGranted);
    }

    /** Goes on with what the {@link DivergenceGuard} has held back. Any thread. */
    public void trustChanged() {
        if (committed > 0) {
            schedule();
        } else {
            tasks.handOver(this::serveGranted);
        }
    }

    /** Answers the queries after the entry at {@code atIndex} is applied. Any thread. */
    public void serve(long atIndex, List<Read> granted) {
        tasks.handOver(() -> {
            queries.add(atIndex, granted);
            answerGranted();
        });
    }

    /** Removes queries whose deadline passed while they waited for their index. Any thread. */
    public void dropLate(long nowNanos) {
        lane.execute(() -> queries.dropLate(nowNanos));
    }

    /**
     * Executes commands on the leader after the entry at {@code atIndex} is applied. A later call replaces a waiting
     * one. Any thread.
     */
    public void execute(long atIndex, Work work, Consumer<PreparedEntry> whenExecuted) {
        tasks.handOver(() -> {
            leaderWork.add(atIndex, work, whenExecuted);
            executeIfDue();
        });
    }

    /**
     * Plans the next part of the migration. The result is empty if the state cannot be read now. Wakes the loop when the
     * future is done. Any thread.
     */
    public CompletableFuture<Optional<MigrationPart>> planPart() {
        CompletableFuture<Optional<MigrationPart>> planned = new CompletableFuture<>();
        tasks.submit(tasks.timed(() -> plan(planned)), true);
        return planned;
    }

    private void plan(CompletableFuture<Optional<MigrationPart>> planned) {
        if (mayRead() && !isEnding()) {
            leaderWork.plan(planned);
        } else {
            planned.complete(Optional.empty());
        }
        events.wake();
    }

    /** Captures a snapshot, as soon as at least one entry is applied. Any thread. */
    public void checkpoint(CompletableFuture<SnapshotMeta> future) {
        tasks.handOver(() -> capture.checkpoint(future));
    }

    /** Takes a snapshot soon unless one contains this entry, and compacts the log only up to the entry. Any thread. */
    public void snapshotEarly(long index) {
        lane.defer(() -> {
            trigger.wantUpTo(index);
            capture.captureIfDue();
        });
    }

    /** Reports that the snapshot is durable, or that it has failed and must be taken again later. Any thread. */
    public void captureFinished(Optional<SnapshotStore.Stored> durable) {
        lane.execute(() -> capture.finished(durable));
    }

    /**
     * Restores a fetched snapshot, unless the state machine has already applied later entries. Then calls {@code done},
     * or {@code lost} if the snapshot is damaged.
     */
    public void restore(SnapshotStore.Stored snapshot, Consumer<SnapshotMeta> done, Runnable lost) {
        lane.execute(() -> installation.begin(snapshot, done, lost));
    }

    /** Restores a snapshot on the calling thread. Called before the lane has any tasks. */
    public void restoreNow(SnapshotStore.Stored snapshot) throws IOException {
        installation.restoreNow(snapshot);
    }

    /** Finishes the entry that is being applied, and starts no other one. Does not wait. Call {@link #close} later. */
    public void beginClose() {
        closing = true;
    }

    /** Finishes the entry that is being applied, starts no other one, and captures the state. Call {@link #close} next. */
    public void captureLast(LastSnapshot request) {
        closing = true;
        lane.defer(() -> capture.captureLast(request));
    }

    /** Fails the checkpoints that wait, and later ones. Does not wait. Call {@link #close} later. */
    public void stopSoon() {
        lane.defer(() -> stop(ReplicaContext.closedFault()));
    }

    /** Ends the lane. Finishes the entry that is being applied, but starts no other one. */
    public void close() {
        closing = true;
        queries.close();
        features.check().close();
        lane.execute(() -> {
            stop(ReplicaContext.closedFault());
            replyMemory.close();
            features.afterLastView(capture::closeState);
            tasks.close();
        });
        lane.close();
        features.feed().ifPresent(Feed::close);
    }

    /** Stops applying entries and fails waiting queries, but does not end the lane. Any thread. */
    public void halt(ConsensusException.Halted reason) {
        lane.execute(() -> stop(reason));
        tasks.scheduleAgain();
    }

    private void stop(ConsensusException.Halted reason) {
        stopped = true;
        refuseAll();
        features.stop(reason);
        events.stopped(reason);
    }

    private void refuseAllIfStopped() {
        if (stopped) {
            refuseAll();
        }
    }

    private void refuseAll() {
        queries.refuseAll();
        capture.refuseAll();
    }

    private void schedule() {
        if (scheduled.compareAndSet(false, true)) {
            tasks.submit(applyingCommitted, !tail.isInMemory(position.index() + 1));
        }
    }

    private void applyCommitted() {
        scheduled.set(false);
        if (isEnding() || isPaused || installation.isWaiting()) {
            return;
        }
        try {
            long before = position.index();
            List<Entry> entries;
            try {
                entries = tail.entries(before + 1, committed + 1, SLICE_BYTES);
            } catch (UncheckedIOException e) {
                events.unreadable(e);
                return;
            }
            for (int i = 0; i < entries.size(); i++) {
                if (closing) {
                    return;
                }
                apply(entries.get(i));
                if (trust.isStalled()) {
                    return;
                }
            }
            if (entries.size() == 1 && entries.get(0).kind() == Entry.Kind.COMMANDS && applier.isOnlySeal()) {
                tasks.leaveUnmeasured();
                trigger.disregardLast();
            }
            features.outcomes().lookAhead(position.index(), tail);
            features.publish(position.index());
            publishTime();
            serveGranted();
            executeIfDue();
            capture.captureIfDue();
            replyExpiry.arm();
            if (features.migrations().isWatched() || hasEndedInheritedLog(before)) {
                events.wake();
            }
        } catch (Throwable t) {
            fail(t);
            return;
        }
        if (position.index() < committed) {
            schedule();
        }
    }

    /** A new leader waits for this before it raises the version. No other input may come if the group is idle. */
    private boolean hasEndedInheritedLog(long indexBefore) {
        long end = features.outcomes().seals().inheritedTo();
        return indexBefore < end && end <= position.index();
    }

    private void apply(Entry entry) throws Exception {
        if (entry.index() != position.index() + 1) {
            throw new InvariantViolation(
                    "entry " + entry.index() + " cannot be applied after entry " + position.index());
        }
        if (entry.kind() == Entry.Kind.OMITTED) {
            applier.skip(entry);
        }
        features.outdateViews();
        long start = host.nanoTime();
        tasks.stepBegins(start);
        if (entry.kind() == Entry.Kind.COMMANDS) {
            requests.batch(() -> applier.apply(entry, announcing));
            if (trust.isStalled()) {
                return;
            }
            latency.recordNanos(host.nanoTime() - start);
        }
        capture.applied(entry);
        if (position.index() != entry.index()) {
            position.reach(entry);
        }
        features.digest().reached(entry.index(), start);
        if (entry.kind() == Entry.Kind.COMMANDS && applier.isCheck() && replication.style() != Style.WITNESS) {
            features.check().begin(entry.index(), applier.isReplayedCheck(), trigger.isInProgress());
        }
    }

    private boolean isEnding() {
        return stopped || closing;
    }

    private boolean mayRead() {
        return !isPaused && !installation.isWaiting() && features.outcomes().mayShow(position.index());
    }

    private void serveGranted() {
        answerGranted();
        queries.deliver();
    }

    private void serveLater() {
        tasks.handOver(() -> {
            queries.beginSlice();
            answerGranted();
        });
    }

    private void answerGranted() {
        if (mayRead()) {
            queries.serveUpTo(position.index());
        }
    }

    private void executeIfDue() {
        if (leaderWork.isDue() && !isEnding() && trust.mayServe()) {
            leaderWork.execute();
        }
    }

    private void fail(Throwable cause) {
        // First, because the rest needs memory.
        stopped = true;
        stop(context.haltedFault(cause));
        events.fault(cause);
    }

    private final class FromInstallation implements Installation.Events {
        @Override
        public boolean isEnding() {
            return ApplyLane.this.isEnding();
        }

        @Override
        public void restored() {
            events.copied(position.index());
            applier.answerFromRestored();
            replyExpiry.arm();
            publishTime();
        }

        @Override
        public void installed() {
            serveGranted();
            executeIfDue();
        }

        @Override
        public void waitEnded() {
            schedule();
        }

        @Override
        public void failed(Throwable cause) {
            fail(cause);
        }
    }

    private final class FromCheck implements StateCheck.Events {
        @Override
        public void digested(long index, int stateDigest, boolean isCanonical) {
            events.digested(index, stateDigest, isCanonical);
        }

        @Override
        public void released() {
            lane.execute(capture::captureIfDue);
        }

        @Override
        public void fault(Throwable cause) {
            events.fault(cause);
        }
    }
}
