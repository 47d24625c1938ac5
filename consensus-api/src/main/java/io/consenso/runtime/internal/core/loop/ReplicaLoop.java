// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.core.AuditingHost;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.apply.AppliedState;
import io.consenso.runtime.internal.core.apply.ApplyLane;
import io.consenso.runtime.internal.core.apply.ReplicationStyle;
import io.consenso.runtime.internal.core.log.DiskLag;
import io.consenso.runtime.internal.core.log.FrameSender;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.LogMemory;
import io.consenso.runtime.internal.core.log.LogTail;
import io.consenso.runtime.internal.core.log.ReadAhead;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.loop.LoopLane.Place;
import io.consenso.runtime.internal.core.request.Forwarder;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.core.request.Read;
import io.consenso.runtime.internal.core.request.ReadRequests;
import io.consenso.runtime.internal.node.GroupSpace;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.Sender;
import io.consenso.runtime.proto.Style;
import io.consenso.spi.Host;
import io.consenso.spi.LogView;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.MemoryBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Runs the engine. Each run on the loop lane takes the inputs that have arrived, passes them and the waiting requests to
 * the engine, polls it once, and processes the result: messages, log writes, committed entries and granted reads.
 * Between these steps, it calls the {@link LoopTask}s that are active.
 *
 * <p>The loop also creates the other parts of the core, but features see only its {@link TaskContext}. Any thread may ask
 * for a part. The other methods are for the loop lane, unless they say otherwise.
 *
 * @param <M> the engine's message type
 */
public final class ReplicaLoop<M> implements TaskContext {
    private final ReplicaContext context;
    private final GroupSetup<M> setup;
    private final Host host;
    private final boolean isAudited;
    private final GroupSpace reserve;
    private final LoopTasks tasks = new LoopTasks();
    private final Holds holds;
    private final LoopLane lane;
    private final Inbox inbox;
    private final ReplicaLog log;
    private final LogTail tail;
    private final LogMemory memory;
    private final ReadAhead readAhead;
    private final DiskLag lag;
    private final LocalRequests requests;
    private final ReadRequests reads;
    private final ApplyLane apply;
    private final FrameSender frames;
    private final Sender sender;
    private final Peers peers;
    private final EngineClock clock;
    private final CurrentEngine<M> current;
    private final ProposalBatcher batcher;
    private final Forwarder forwarder;
    private final ReadyExecutor<M> executor;
    private final FrameRouter<M> router;
    private final LoopEnd end;

    /** Whether the result of a poll is only partly processed. */
    private boolean isProcessing;

    private boolean wasDiskLow;
    private long tickedAt;
    private long busyAtNanos = Long.MIN_VALUE;

    /** Creates the core of a replica. Nothing runs before {@link #start}. */
    public ReplicaLoop(ReplicaContext context, GroupSetup<M> setup, ReplicationStyle replication, ReplicaLog log) {
        this.context = context;
        this.setup = setup;
        this.log = log;
        host = context.node().host();
        isAudited = host instanceof AuditingHost;
        reserve = context.space();
        holds = new Holds(host);
        lane = new LoopLane(context, this::run);
        inbox = lane.inbox();
        Runnable wake = () -> lane.wake(Place.APART);
        MemoryBudget budget = context.node().budget();
        tail = log.tail();
        memory = new LogMemory(budget, tail, wake);
        readAhead = new ReadAhead(tail, context.host().lane(context.name() + "-read"), budget, wake);
        lag = new DiskLag(log, setup.timeoutNanos());
        requests = new LocalRequests(context, setup.style() != Style.ACTIVE, new RequestCoalescer(context, lane));
        reads = requests.readRequests();
        apply = new ApplyLane(
                context, replication, tail, requests, holds, this::announceAll, cause -> end().halt(cause));
        frames = new FrameSender(context, log.stored());
        sender = frames::send;
        peers = new Peers(log.stored().peers());
        clock = new EngineClock(setup.timeoutNanos());
        current = new CurrentEngine<>(context, setup, log.stored(), readAhead, clock, tasks);
        batcher = new ProposalBatcher(context, setup, lane, requests, apply, memory, current, holds);
        forwarder = new Forwarder(context, requests, wake);
        end = new LoopEnd(this, readAhead);
        executor = new ReadyExecutor<>(this, end::writeFailed);
        router = new FrameRouter<>(this);
    }

    /** Sets the tasks, in the order in which each step calls them, and creates the engine of a member. Starting thread. */
    public void register(List<LoopTask> all) throws IOException {
        tasks.register(all);
        for (LoopTask task : all) {
            task.onStart();
        }
        current.beginIfMember();
    }

    /** Lets the replica receive frames and run. Starting thread. */
    public void start() {
        context.host().started(end::halt);
        context.transport().subscribe(context.group(), router);
        lane.start();
    }

    private void run() {
        try {
            tasks.beforeInputs();
            requests.sender().takeReports();
            // The clock is read afterwards, so every input has arrived at the time of the tick or before. Leases
            // depend on this, because the process can be paused between any two steps.
            reads.take();
            Inbox.Item last = inbox.last();
            readAhead.beginRun();
            long now = host.nanoTime();
            activateDue(now);
            tickedAt = clock.time(now);
            current.get().tick(tickedAt);
            inbox.runUpTo(last, router);
            lag.report(current.get(), now);
            tasks.beforeProposals(now);
            submitCommands(now);
            tasks.afterProposals(now);
            if (!holds.isHeld(Holds.Scope.READ_INDEX)) {
                reads.ask(current.get(), !holds.isHeld(Holds.Scope.LEASE_READS), now);
            }
            poll(now);
            readAhead.endRun();
            audit(now);
        } catch (UncheckedIOException e) {
            if (isProcessing || tasks.all().stream().noneMatch(LoopTask::onUnreadableLog)) {
                end.halt(e);
            }
            announceAll();
        } catch (Throwable t) {
            end.halt(t);
        }
    }

    private void activateDue(long now) {
        tasks.activateDue(now);
        // Not only after a change: space may return during one run, and be gone again before the next.
        boolean isDiskLow = reserve.state().isNearlyFull();
        if (isDiskLow || wasDiskLow) {
            wasDiskLow = isDiskLow;
            activateAll();
        }
    }

    /** The apply lane announces at the end of its task, and a task that blocks lets the other lanes run before that. */
    private void audit(long now) {
        if (isAudited && !apply.isBusySince(Long.MAX_VALUE)) {
            tasks.audit(now);
        }
    }

    /** Proposes the waiting commands, or forwards them to the leader. */
    private void submitCommands(long now) throws MalformedFrameException {
        Progress progress = current.progress();
        batcher.shed(progress.leader(), now);
        if (batcher.mayProposeCommands()) {
            batcher.proposeCommands(current.get(), progress.commitIndex(), now);
        } else if (progress.role() != Role.LEADER && !end.isStopping()) {
            // A replica that stops could not receive the answers.
            forwarder.forward(progress.leader(), sender, now);
        }
    }

    /** Polls the engine in the middle of an input. */
    void flush() {
        poll(host.nanoTime());
        current.get().tick(tickedAt);
    }

    private void poll(long now) {
        Progress before = current.progress();
        Ready<M> ready = current.get().poll();
        Progress progress = ready.progress();
        isProcessing = true;
        boolean hasNews = hasNews(before, progress);
        if (hasNews) {
            ready = frames.acrossChange(ready, () -> beforeNewsAreSent(before, progress));
        }
        executor.execute(ready, now);
        if (hasNews) {
            afterNewsAreSent(before, progress);
        }
        requests.commitTime().afterPoll(tail.lastIndex(), progress.commitIndex(), now);
        if (isLeader()
                && batcher.afterPoll(ready.persist().entries(), progress, tail.lastIndex(), now)
                && batcher.mayProposeCommands()
                && !memory.isWaiting()) {
            lane.wake(Place.HERE);
        }
        applyAndAnswer(progress, now);
        expireRequests(progress.leader(), now);
        context.callbacks().watchListeners(now);
        settle(progress, now);
        isProcessing = false;
    }

    /** Returns whether a poll reports more than commits and reads. */
    private static boolean hasNews(Progress before, Progress after) {
        return before.role() != after.role()
                || before.epoch() != after.epoch()
                || !Objects.equals(before.leader(), after.leader())
                || !Objects.equals(before.membership(), after.membership())
                || !Objects.equals(before.successor(), after.successor())
                || !Objects.equals(before.fetch(), after.fetch())
                || !after.refused().isEmpty();
    }

    /** Brings the stored state up to date, because the messages of this poll may be for new members. */
    private void beforeNewsAreSent(Progress before, Progress after) {
        activateAll();
        peers.recheckAll();
        if (!before.membership().equals(after.membership())) {
            peers.retain(after.membership());
            tasks.all().forEach(task -> task.onMembers(after.membership()));
        }
        log.stored().peers().setLeader(after.role() == Role.LEADER);
    }

    private void afterNewsAreSent(Progress before, Progress after) {
        context.callbacks().announce(before, after);
        if (!before.leader().equals(after.leader()) || before.epoch() != after.epoch()) {
            batcher.leaderChanged();
            forwarder.leaderChanged();
            requests.commitTime().leaderChanged();
            apply.setInheritedTo(tail.lastIndex());
            tasks.all().forEach(task -> task.onLeader(before, after));
            if (after.leader().isPresent()) {
                lane.wake(Place.HERE);
            }
        }
        if (after.role() != Role.LEADER) {
            batcher.clear();
            requests.remote().endAll();
        }
    }

    /** Passes committed entries and granted queries to the apply lane. */
    private void applyAndAnswer(Progress progress, long now) {
        if (progress.commitIndex() > current.handedToApply()) {
            busyAtNanos = now;
            current.setHandedToApply(progress.commitIndex());
            requests.times().committed(progress.commitIndex(), now);
            apply.commit(current.handedToApply());
        }
        if (!progress.hasAnswers()) {
            return;
        }
        for (Progress.ReadGrant grant : progress.reads()) {
            List<Read> granted = reads.granted(grant, now);
            if (!granted.isEmpty()) {
                apply.serve(grant.atIndex(), granted);
            }
        }
        for (long refused : progress.readsRefused()) {
            reads.refused(refused, now);
        }
    }

    private void expireRequests(Optional<PeerId> leader, long now) {
        if (requests.expireCommands(now)) {
            forwarder.commandExpired();
            lane.wake(Place.HERE);
        }
        if (reads.expire(now, leader)) {
            apply.dropLate(now);
        }
        forwarder.askForLost(now, leader, sender);
    }

    /** Ends a run: lets the tasks see its result, returns unused memory, and sets the timer. */
    private void settle(Progress progress, long now) {
        long wakeAt = requests.wakeAt(now, clock.slowdown());
        if (wakeAt != LoopTask.NEVER) {
            busyAtNanos = now;
        }
        tasks.afterPoll(progress, now);
        wakeAt = Math.min(wakeAt, tasks.deactivateIdle(now));
        if (tasks.wasAnyBusy()) {
            busyAtNanos = now;
        }
        memory.applied(apply.appliedIndex());
        memory.settle();
        wakeAt = Math.min(wakeAt, lag.afterPoll(progress, tail.lastIndex(), now));
        wakeAt = Math.min(wakeAt, Math.min(executor.wakeAt(), batcher.wakeAt(now)));
        lane.setTimer(Math.min(wakeAt, clock.hostTime(clock.dueAt())), now);
    }

    @Override
    public Progress progress() {
        return current.progress();
    }

    @Override
    public boolean isLeader() {
        return current.progress().role() == Role.LEADER;
    }

    @Override
    public EntryAppender entries() {
        return batcher;
    }

    @Override
    public boolean isIdle() {
        Progress progress = current.progress();
        return setup.kind().isSettled(progress.commitIndex(), tail.lastIndex())
                && progress.successor().isEmpty()
                && progress.fetch().isEmpty()
                && progress.membership().change().isEmpty()
                && requests.isIdle()
                && !tasks.isAnyBusy();
    }

    @Override
    public long busyAtNanos() {
        return busyAtNanos;
    }

    @Override
    public void activateAll() {
        tasks.activate(LoopTasks.ALL);
    }

    /** Makes all tasks active, and runs the loop. Any thread that holds no lock. */
    public void announceAll() {
        tasks.announce(LoopTasks.ALL);
        lane.wake(Place.HERE);
    }

    @Override
    public LogView tail() {
        return tail;
    }

    @Override
    public AppliedState appliedState() {
        return apply;
    }

    @Override
    public long handedToApply() {
        return current.handedToApply();
    }

    @Override
    public boolean isMember() {
        return current.isMember();
    }

    @Override
    public void sendCommitNotices() {
        executor.sendCommitNotices();
    }

    @Override
    public Progress reportedProgress() {
        return end.progress();
    }

    @Override
    public boolean isStopping() {
        return end.isStopping();
    }

    @Override
    public void halt(Throwable cause) {
        end.halt(cause);
    }

    @Override
    public Optional<Throwable> fault() {
        return end.fault();
    }

    @Override
    public ReplicaContext context() {
        return context;
    }

    @Override
    public GroupSetup<M> setup() {
        return setup;
    }

    @Override
    public Holds holds() {
        return holds;
    }

    @Override
    public LoopLane lane() {
        return lane;
    }

    public ReplicaLog log() {
        return log;
    }

    public LogMemory memory() {
        return memory;
    }

    public DiskLag lag() {
        return lag;
    }

    public LocalRequests requests() {
        return requests;
    }

    public ApplyLane apply() {
        return apply;
    }

    @Override
    public FrameSender frames() {
        return frames;
    }

    @Override
    public Peers peers() {
        return peers;
    }

    @Override
    public EngineClock clock() {
        return clock;
    }

    public CurrentEngine<M> current() {
        return current;
    }

    public ProposalBatcher batcher() {
        return batcher;
    }

    public ReadyExecutor<M> executor() {
        return executor;
    }

    public FrameRouter<M> router() {
        return router;
    }

    public LoopEnd end() {
        return end;
    }

    LoopTasks tasks() {
        return tasks;
    }

    long tickedAt() {
        return tickedAt;
    }
}
