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
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the state machine on the apply lane. Applies committed entries in order, and runs queries and the work of a leader
 * between them. Features take part as {@link StatePart}s. Apply lane only, unless a method says otherwise.
 */
public final class ApplyLane implements StateRestore {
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
        for (StatePart part : parts.ofCommands) {
            part.beforeEntries(entries);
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
        requests.times().entryBegins(entry.index(), start);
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

    @Override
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

    @Override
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
        requests.completions().completeIn(new CallbackTurns(context, requests, lane, position::index, () -> committed));
    }

    /** Sets the parts, in the order in which they are called. Starting thread. */
    public void register(List<StatePart> all) {
        parts.register(all);
    }

    @Override
    public Watch newWatch(Runnable task) {
        watches = Arrays.copyOf(watches, watches.length + 1);
        watches[watches.length - 1] = new Watch(task);
        return watches[watches.length - 1];
    }

    @Override
    public void replyThrough(ReplyGate gate) {
        answers.replyThrough(gate);
    }

    @Override
    public void onUnreadableEntry(Consumer<UncheckedIOException> handler) {
        onUnreadable = handler;
    }

    @Override
    public void proceed() {
        if (committed > 0) {
            schedule();
        } else {
            tasks.handOver(this::answerGranted);
        }
    }

    @Override
    public void forgetCommitIndex() {
        committed = position.index();
    }

    @Override
    public void afterCurrentWork(Runnable task) {
        tasks.handOver(task);
    }

    @Override
    public void submitSlow(Runnable task) {
        tasks.submit(tasks.timed(task::run), true);
    }

    @Override
    public Runnable markReplies() {
        return sessions.markReplies();
    }

    @Override
    public SnapshotHeader captureHeader() {
        return applier.capture().setLogBytes(appliedBytes).build();
    }

    @Override
    public void restoreHeader(SnapshotHeader header, long index) {
        applier.restore(header, index);
        appliedBytes = header.getLogBytes();
    }

    @Override
    public void restoreFromFiles(SnapshotHeader header, long index) {
        for (StatePart part : parts.all) {
            part.restoreFromFiles(header, index);
        }
    }

    @Override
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

    @Override
    public boolean isAwaited(EntryCodec.Batch batch) {
        return batch.blocks().stream().anyMatch(answers::isAwaited);
    }

    @Override
    public void afterLastView(Runnable task) {
        views().ifPresentOrElse(open -> open.afterLast(task), task);
    }

    @Override
    public void outdateViews() {
        if (views != null) {
            views.outdate();
        }
    }

    /** Returns the gate that all replies pass. Any thread. */
    public ReplyGate replyGate() {
        return answers.gate();
    }

    @Override
    public Optional<Views> views() {
        return Optional.ofNullable(views);
    }

    @Override
    public Host.Lane lane() {
        return tasks.new FeatureLane();
    }

    @Override
    public void intercept(@Nullable CallInterceptor interceptor) {
        if (replication.state() instanceof SurroundedState<?> state) {
            state.intercept(interceptor);
        }
    }

    @Override
    public MachineCalls calls() {
        return applier.calls();
    }

    @Override
    public long changes() {
        return replication.state() instanceof SurroundedState<?> state ? state.changes() : 0;
    }

    @Override
    public Optional<LongSupplier> doubtfulRejections() {
        return replication.state() instanceof SurroundedState<?> state ? state.doubtfulRejections() : Optional.empty();
    }

    @Override
    public long appliedBytes() {
        return appliedBytes;
    }

    @Override
    public long logMillis() {
        return sessions.timeMillis();
    }

    @Override
    public AppliedPosition position() {
        return position;
    }

    @Override
    public long commitIndex() {
        return committed;
    }

    /** Sets the end of the log at a change of the leader. Loop lane. */
    public void setInheritedTo(long lastIndex) {
        inheritedTo = lastIndex;
    }

    @Override
    public long inheritedTo() {
        return inheritedTo;
    }

    @Override
    public boolean hasAppliedInheritedLog() {
        return position.index() >= inheritedTo;
    }

    @Override
    public LogPosition applied() {
        return position.get();
    }

    @Override
    public long appliedIndex() {
        return position.index();
    }

    @Override
    public boolean hasFinished(long lastIndex) {
        return position.index() >= lastIndex && !answers.isAhead();
    }

    @Override
    public ReplicationStyle replication() {
        return replication;
    }

    @Override
    public Version version() {
        return applier.version();
    }

    @Override
    public GroupIdentity identity() {
        return applier.identity();
    }

    @Override
    public int sessionCount() {
        return sessions.count();
    }

    /** Returns how long it took to apply each entry. Any thread. */
    public Status.Latency latency() {
        return latency.latency();
    }

    @Override
    public boolean isBusySince(long nanos) {
        return tasks.isBusySince(nanos);
    }

    @Override
    public long busySince(boolean withFeatures) {
        return Math.min(tasks.stepBeganAt(), withFeatures ? tasks.featureBeganAt() : Long.MAX_VALUE);
    }

    @Override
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

    @Override
    public boolean isEnding() {
        return stopped || closing;
    }

    @Override
    public boolean isStopped() {
        return stopped;
    }

    @Override
    public void fail(Throwable cause) {
        // First, because the rest needs memory.
        stopped = true;
        stop(context.haltedFault(cause));
        reportFault(cause);
    }

    @Override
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
