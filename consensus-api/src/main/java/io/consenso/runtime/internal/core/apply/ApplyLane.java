// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.LogPosition;
import io.consenso.ReplicatedState;
import io.consenso.SnapshotMeta;
import io.consenso.Status;
import io.consenso.Version;
import io.consenso.ViewableState;
import io.consenso.engine.InvariantViolation;
import io.consenso.internal.calls.Leases;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.log.LogTail;
import io.consenso.runtime.internal.core.request.CallbackTurns;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.core.request.Read;
import io.consenso.runtime.internal.core.request.ReplyGate;
import io.consenso.runtime.internal.core.request.ReplyMemory;
import io.consenso.runtime.internal.core.request.Sessions;
import io.consenso.runtime.internal.node.Histogram;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.node.ReplicaHost;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.PreparedEntry;
import io.consenso.runtime.internal.wire.Work;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.Style;
import io.consenso.spi.Entry;
import io.consenso.spi.Host;
import io.consenso.spi.MemoryBudget;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the state machine on the apply lane. Applies committed entries in order, and runs queries and the work of a leader
 * between them. Features take part as {@link StatePart}s. Apply lane only, unless a method says otherwise.
 */
public final class ApplyLane {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.apply.ApplyLane");
    private static final long SLICE_BYTES = 1 << 20;

    /** After a start, all groups of a node read their logs at the same time. */
    private static final long SLICES_OF_NODE_BYTES = 16 << 20;

    private final ReplicaContext context;
    private final ReplicationStyle replication;
    private final Holds holds;
    private final StateParts parts = new StateParts();
    private final ReplyMemory replyMemory;
    private final Sessions sessions;
    private final ReplyExpiry replyExpiry;
    private final Answers answers;
    private final Applier applier;
    private final @Nullable Views views;
    private final QueryRunner queries;
    private final LeaderWork leaderWork;
    private final LogTail tail;
    private final LocalRequests requests;
    private final Host host;
    private final ReplicaHost.HaltingLane lane;
    private final ApplyTasks tasks;
    private final Runnable applyingCommitted;
    private final AppliedPosition position = new AppliedPosition();
    private final Consumer<Entry> announcing = position::reach;
    private final Runnable onNews;
    private final Consumer<Throwable> onFault;
    private final Histogram latency = new Histogram();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private Watch[] watches = {};
    private Consumer<UncheckedIOException> onUnreadable = this::fail;
    private long appliedBytes;
    private volatile long committed;
    private volatile long inheritedTo;
    private volatile boolean closing;
    private volatile boolean stopped;

    /** Lets a feature wait for a length of the applied log, without being called for each entry. */
    public static final class Watch {
        private final Runnable task;
        private volatile long index = Long.MAX_VALUE;
        private volatile long bytes = Long.MAX_VALUE;

        private Watch(Runnable task) {
            this.task = task;
        }

        /** Runs the task after each series of entries, once the applied log has reached either length. Any thread. */
        public void from(long appliedIndex, long appliedBytes) {
            index = appliedIndex;
            bytes = appliedBytes;
        }
    }

    /**
     * Creates the lane.
     *
     * @param onNews runs after a new version or identity, a restored snapshot, or the end of the log of earlier leaders
     * @param onFault halts the replica; any thread may call it
     */
    public ApplyLane(
            ReplicaContext context,
            ReplicationStyle replication,
            LogTail tail,
            LocalRequests requests,
            Holds holds,
            Runnable onNews,
            Consumer<Throwable> onFault) {
        this.context = context;
        this.replication = replication;
        this.tail = tail;
        this.requests = requests;
        this.holds = holds;
        this.onNews = onNews;
        this.onFault = onFault;
        ReplicatedState machine = replication.state();
        host = context.node().host();
        lane = context.host().lane(context.name() + "-apply");
        replyMemory = new ReplyMemory(context.node().budget().open(MemoryBudget.Use.STORED_REPLIES));
        sessions = new Sessions(replyMemory);
        replyExpiry = new ReplyExpiry(lane, replyMemory, sessions);
        answers = new Answers(requests);
        applier = new Applier(context, replication, requests, sessions, parts, answers, this::nextStep, onNews);
        views = machine.feature(ViewableState.class)
                .map(viewable -> new Views(context.name(), viewable))
                .orElse(null);
        queries = new QueryRunner(
                context,
                machine,
                views(),
                requests,
                this::isEnding,
                this::reportFault,
                this::serveLater,
                this::nextStep);
        tasks = new ApplyTasks(host, lane, this::refuseAllIfStopped, queries::deliver);
        applyingCommitted = tasks.timed(this::applyCommitted);
        leaderWork = new LeaderWork(applier, position, this::fail);
        if (machine.feature(Leases.class).isPresent()) {
            keepLeases();
        }
        requests.onLeasesDeclared(this::keepHiddenLeases);
    }

    /** Applies all entries up to this index. Loop lane. */
    public void commit(long index) {
        committed = index;
        schedule();
    }

    private void schedule() {
        if (scheduled.compareAndSet(false, true)) {
            tasks.submit(applyingCommitted, !tail.isInMemory(position.index() + 1));
        }
    }

    private void applyCommitted() {
        scheduled.set(false);
        if (isEnding() || holds.isHeld(Holds.Scope.APPLYING)) {
            return;
        }
        try {
            long before = position.index();
            boolean isComplete = applySlice();
            if (isComplete) {
                afterEntries();
            }
            // No other input may run the loop if the group is idle.
            if (before < inheritedTo && hasAppliedInheritedLog()) {
                onNews.run();
            }
            if (isComplete && position.index() < committed) {
                schedule();
            }
        } catch (Throwable t) {
            fail(t);
        }
    }

    /** Applies the next committed entries. Returns false if it has stopped before one of them. */
    private boolean applySlice() throws Exception {
        long share =
                SLICES_OF_NODE_BYTES / Math.max(1, context.node().awakeGroups().get());
        List<Entry> entries;
        try {
            entries = tail.entries(position.index() + 1, committed + 1, Math.min(SLICE_BYTES, share));
        } catch (UncheckedIOException e) {
            onUnreadable.accept(e);
            return false;
        }
        for (int i = 0; i < entries.size(); i++) {
            if (closing || !apply(entries.get(i), entries.size() == 1)) {
                return false;
            }
        }
        return true;
    }

    private boolean apply(Entry entry, boolean isAlone) throws Exception {
        if (entry.index() != position.index() + 1) {
            throw new InvariantViolation(
                    "entry " + entry.index() + " cannot be applied after entry " + position.index());
        }
        if (entry.kind() == Entry.Kind.OMITTED) {
            // Only a witness receives entries without their commands.
            replication.requireSame(Style.WITNESS, "entry " + entry.index());
        }
        outdateViews();
        long start = nextStep();
        StatePart[] seeing = parts.all;
        if (entry.kind() == Entry.Kind.COMMANDS) {
            EntryCodec.Batch batch = applier.admit(entry);
            if (batch == null) {
                return false;
            }
            requests.batch(() -> applier.apply(entry, batch, announcing));
            latency.recordNanos(host.nanoTime() - start);
            seeing = parts.of(batch);
            if (isAlone && batch.isOnlySeal()) {
                tasks.leaveUnmeasured();
            }
        } else {
            position.reach(entry);
        }
        appliedBytes += entry.size();
        for (StatePart part : seeing) {
            part.onApplied(entry, start);
        }
        return true;
    }

    /** A lane that keeps finishing commands is busy, and does not hang. Returns the time. */
    private long nextStep() {
        long now = host.nanoTime();
        tasks.stepBegins(now);
        return now;
    }

    private void afterEntries() {
        long index = position.index();
        position.complete(sessions.timeMillis(), tasks.stepBeganAt());
        for (StatePart part : parts.ofCommands) {
            part.afterEntries(index);
        }
        runWaitingWork();
        replyExpiry.arm();
        for (Watch watch : watches) {
            if (index >= watch.index || appliedBytes >= watch.bytes) {
                watch.task.run();
            }
        }
    }

    /** Runs the queries and the work of a leader that have waited for the applied position. */
    public void runWaitingWork() {
        answerGranted();
        queries.deliver();
        executeIfDue();
    }

    /** Answers the queries after the entry at {@code atIndex} is applied. Any thread. */
    public void serve(long atIndex, List<Read> granted) {
        tasks.handOver(() -> {
            queries.add(atIndex, granted);
            answerGranted();
        });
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

    /** Returns whether the state may be read now. */
    public boolean mayRead() {
        for (StatePart part : parts.ofCommands) {
            if (!part.mayShow(position.index())) {
                return false;
            }
        }
        return !holds.isHeld(Holds.Scope.APPLYING) && !holds.isHeld(Holds.Scope.SERVING);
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

    private void executeIfDue() {
        if (leaderWork.isDue() && !isEnding() && !holds.isHeld(Holds.Scope.SERVING)) {
            leaderWork.execute();
        }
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

    /** Sets the parts, in the order in which they are called. Starting thread, like the next three methods. */
    public void register(List<StatePart> all) {
        parts.register(all);
    }

    /** Returns a watch that waits for nothing yet. */
    public Watch newWatch(Runnable task) {
        watches = Arrays.copyOf(watches, watches.length + 1);
        watches[watches.length - 1] = new Watch(task);
        return watches[watches.length - 1];
    }

    /** Lets all replies pass this gate, instead of leaving at once. */
    public void replyThrough(ReplyGate gate) {
        answers.replyThrough(gate);
    }

    /** Sets what happens if a committed entry cannot be read. The state is intact then. By default, the replica halts. */
    public void onUnreadableEntry(Consumer<UncheckedIOException> handler) {
        onUnreadable = handler;
    }

    /** Goes on with the work that a hold or a part has stopped. Any thread. */
    public void proceed() {
        if (committed > 0) {
            schedule();
        } else {
            tasks.handOver(this::answerGranted);
        }
    }

    /** Forgets which entries after the applied ones are committed, until a new engine reports that. Loop lane. */
    public void forgetCommitIndex() {
        committed = position.index();
    }

    /** Runs the task when the work in progress has ended, even if the lane closes meanwhile. Any thread. */
    public void afterCurrentWork(Runnable task) {
        tasks.handOver(task);
    }

    /** Runs a task that calls the state machine and may take long, never on the calling thread. Any thread. */
    public void submitSlow(Runnable task) {
        tasks.submit(tasks.timed(task), true);
    }

    /** Returns what a snapshot contains besides the state machine. */
    public SnapshotHeader captureHeader() {
        return applier.capture().setLogBytes(appliedBytes).build();
    }

    /** Begins to restore a snapshot. Throws {@link IllegalArgumentException} if this replica cannot use it. */
    public void restoreHeader(SnapshotHeader header, long index) {
        applier.restore(header, index);
        appliedBytes = header.getLogBytes();
    }

    /** Continues to restore a snapshot, when the files of the state are open. */
    public void restoreFromFiles(SnapshotHeader header, long index) {
        for (StatePart part : parts.all) {
            part.restoreFromFiles(header, index);
        }
    }

    /** Moves the applied position to a snapshot that the state machine has restored. */
    public void finishRestore(SnapshotMeta snapshot, boolean isFetched) {
        position.reach(snapshot.index(), snapshot.epoch());
        position.complete(sessions.timeMillis(), host.nanoTime());
        for (StatePart part : parts.all) {
            part.afterRestore(snapshot.index(), isFetched);
        }
        if (isFetched) {
            onNews.run();
            answers.answerFrom(sessions, snapshot.index());
            replyExpiry.arm();
        }
    }

    /** Returns whether a caller waits on this replica for a reply to a command of the entry. */
    public boolean isAwaited(EntryCodec.Batch batch) {
        return batch.blocks().stream().anyMatch(answers::isAwaited);
    }

    /** Runs the task when no view is open: now, or on the thread that releases the last one. */
    public void afterLastView(Runnable task) {
        views().ifPresentOrElse(open -> open.afterLast(task), task);
    }

    private void outdateViews() {
        if (views != null) {
            views.outdate();
        }
    }

    /** Returns the gate that all replies pass. Any thread. */
    public ReplyGate replyGate() {
        return answers.gate();
    }

    /** Returns the views, if the state machine has any. Any thread. */
    public Optional<Views> views() {
        return Optional.ofNullable(views);
    }

    /** Returns the lane, for the tasks and timers of features. Any thread. */
    public Host.Lane lane() {
        return tasks.new FeatureLane();
    }

    /** Sets or removes the only interceptor. Call it on this lane, or before the start. */
    public void intercept(@Nullable CallInterceptor interceptor) {
        if (replication.state() instanceof SurroundedState<?> state) {
            state.intercept(interceptor);
        }
    }

    public MachineCalls calls() {
        return applier.calls();
    }

    /** Returns how many calls may have changed the state machine. The state of a witness never changes. */
    public long changes() {
        return replication.state() instanceof SurroundedState<?> state ? state.changes() : 0;
    }

    /** Returns the size of all applied entries since the beginning of the log. */
    public long appliedBytes() {
        return appliedBytes;
    }

    /** Returns the log time, which includes the entry in progress. */
    public long logMillis() {
        return sessions.timeMillis();
    }

    /** Returns how far the lane has come. Any thread. */
    public AppliedPosition position() {
        return position;
    }

    public long commitIndex() {
        return committed;
    }

    /** Sets the end of the log at a change of the leader. Loop lane. */
    public void setInheritedTo(long lastIndex) {
        inheritedTo = lastIndex;
    }

    /** Returns the end of the log when the leader changed. Any thread. */
    public long inheritedTo() {
        return inheritedTo;
    }

    /** Returns whether the entries of earlier leaders are applied. A leader knows the version and the time only then. */
    public boolean hasAppliedInheritedLog() {
        return position.index() >= inheritedTo;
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
        return position.index() >= lastIndex && !answers.isAhead();
    }

    public ReplicationStyle replication() {
        return replication;
    }

    /** Returns the logged version of the group at the applied position. Any thread. */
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

    /**
     * Returns when the entry or task in progress began, or {@link Long#MAX_VALUE}. Any thread.
     *
     * @param withFeatures whether the tasks of {@link #lane} count
     */
    public long busySince(boolean withFeatures) {
        return Math.min(tasks.stepBeganAt(), withFeatures ? tasks.featureBeganAt() : Long.MAX_VALUE);
    }

    /** Sets what runs at the beginning of each task, when {@link #busySince} already shows it. Any thread. */
    public void setBeforeTask(@Nullable Runnable listener) {
        tasks.setBeforeTask(listener);
    }

    /** Finishes the entry that is being applied, and starts no other one. Does not wait. Call {@link #close} later. */
    public void beginClose() {
        closing = true;
    }

    /** Fails the requests that wait for this lane, and later ones. Does not wait. Call {@link #close} later. */
    public void stopSoon() {
        lane.defer(() -> stop(ReplicaContext.closedFault()));
    }

    /** Ends the lane after the entry that is being applied. Runs the task when nothing reads the state. Any thread. */
    public void close(Runnable afterLastRead) {
        closing = true;
        queries.close();
        lane.execute(() -> {
            stop(ReplicaContext.closedFault());
            replyMemory.close();
            afterLastView(afterLastRead);
            tasks.close();
        });
        lane.close();
    }

    /** Stops applying entries and fails waiting queries, but does not end the lane. Any thread. */
    public void halt(ConsensusException.Halted reason) {
        lane.execute(() -> stop(reason));
        tasks.scheduleAgain();
    }

    /** Returns whether the lane is stopped or closing, so that no new work may begin. Any thread. */
    public boolean isEnding() {
        return stopped || closing;
    }

    public boolean isStopped() {
        return stopped;
    }

    /** Stops this lane at once, and halts the replica. */
    public void fail(Throwable cause) {
        // First, because the rest needs memory.
        stopped = true;
        stop(context.haltedFault(cause));
        reportFault(cause);
    }

    /** Halts the replica for a fault of the state. Any thread. */
    public void reportFault(Throwable cause) {
        onFault.accept(cause);
        for (StatePart part : parts.all) {
            part.onFault();
        }
    }

    private void stop(ConsensusException.Halted reason) {
        stopped = true;
        queries.refuseAll();
        outdateViews();
        for (StatePart part : parts.all) {
            part.onStop(reason);
        }
    }

    private void refuseAllIfStopped() {
        if (stopped) {
            queries.refuseAll();
        }
    }
}
