// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.Version;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.apply.ApplyLane;
import io.consenso.runtime.internal.core.log.DiskLag;
import io.consenso.runtime.internal.core.log.FrameSender;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.LogMemory;
import io.consenso.runtime.internal.core.log.LogTail;
import io.consenso.runtime.internal.core.log.ReadAhead;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.request.Forwarder;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.core.request.Read;
import io.consenso.runtime.internal.core.request.Reads;
import io.consenso.runtime.internal.loop.LoopLane.Place;
import io.consenso.runtime.internal.loop.LoopLane.Reason;
import io.consenso.runtime.internal.member.GroupFormation;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.node.SpaceReserve;
import io.consenso.runtime.internal.quiescence.Pacing;
import io.consenso.runtime.internal.repair.SnapshotDemand;
import io.consenso.runtime.internal.repair.SnapshotSupplier;
import io.consenso.runtime.internal.snapshot.SnapshotTransfer;
import io.consenso.runtime.internal.snapshot.Snapshots;
import io.consenso.runtime.internal.time.ClockRounds;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.runtime.internal.wire.Sender;
import io.consenso.spi.Host;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.MemoryBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Runs the engine. Each run on the loop lane takes the inputs that have arrived, passes them and the waiting requests to
 * the engine, polls it once, and processes the result: messages, log writes, committed entries and granted reads.
 * Any thread may call the public methods.
 *
 * @param <M> the engine's message type
 */
public final class ReplicaLoop<M> {
    private final ReplicaContext context;
    private final Host host;
    private final SpaceReserve reserve;
    private final ShortPath shortPath;
    private final DiskLag lag;
    private final Reads reads;
    private final BooleanSupplier isMember;
    private final LoopLane lane;
    private final Inbox inbox;
    private final LogTail tail;
    private final LocalRequests requests;
    private final ApplyLane apply;
    private final Sender sender;
    private final CurrentEngine<M> current;
    private final ClockRounds clocks;
    private final ProposalBatcher ordering;
    private final IdleSeal idleSeal;
    private final Forwarder forwarder;
    private final GroupEntries groupEntries;
    private final SnapshotDemand demand;
    private final Operations operations;
    private final Duties duties;
    private final Pacing pacing;
    private final LogMemory memory;
    private final ReadAhead readAhead;
    private final ReadyExecutor<M> executor;
    private final FrameRouter<M> router;
    private final LoopEnd end;
    private final DigestComparison digests;

    /** Whether the result of a poll is only partly processed. */
    private boolean isProcessing;

    private long tickedAt;

    /**
     * @param restored the snapshot that the state machine has restored
     * @throws IOException if the storage has damage that cannot be repaired
     */
    public ReplicaLoop(
            ReplicaContext context,
            GroupSetup<M> setup,
            LoopLane lane,
            ReplicaLog log,
            LocalRequests requests,
            FrameSender frames,
            ApplyLane apply,
            Snapshots snapshots,
            Optional<SnapshotMeta> restored)
            throws IOException {
        this.context = context;
        this.lane = lane;
        this.requests = requests;
        this.apply = apply;
        host = context.node().host();
        reserve = context.node().log().space();
        inbox = lane.inbox();
        tail = log.tail();
        reads = requests.reads();
        sender = frames::send;
        forwarder = new Forwarder(context, requests, () -> lane.wake(Reason.ROUTINE, Place.APART));
        lag = new DiskLag(log, setup.timeoutNanos());
        shortPath = new ShortPath(log.stored().peers());

        MemoryBudget budget = context.node().budget();
        Runnable wake = () -> lane.wake(Reason.DUTY, Place.APART);
        memory = new LogMemory(budget, tail, wake);
        readAhead = new ReadAhead(tail, context.host().lane(context.name() + "-read"), budget, wake);
        clocks = new ClockRounds(context, setup, sender, apply.features().time(), new ClockFacts());
        ordering = new ProposalBatcher(context, setup, lane, requests, apply, memory, clocks);
        demand = new SnapshotDemand(context.host(), apply, snapshots.store(), tail, wake);
        SnapshotSupplier supplier = new SnapshotSupplier(context, setup, frames, log, apply, demand);
        GroupFormation formation = new GroupFormation(context, setup, log, frames);
        pacing = new Pacing(context, setup, frames);
        current = new CurrentEngine<>(
                context, setup, lane, log, frames, apply, snapshots, formation, demand, pacing, readAhead, restored);
        isMember = current::isMember;
        groupEntries = new GroupEntries(context, setup, tail, apply, ordering, supplier);
        idleSeal = groupEntries.idleSeal();
        apply.features().consumers().pending().onDue(wake);
        SnapshotTransfer fetches = snapshots.transfer();
        operations = new Operations(
                context,
                setup,
                lane,
                log,
                memory,
                requests,
                frames,
                apply,
                fetches,
                demand,
                formation,
                pacing,
                current,
                groupEntries,
                clocks,
                shortPath);
        duties = operations.duties();
        end = newEnd(fetches, formation);
        digests = new DigestComparison(context, lane, sender, log.stored(), apply, current, operations, end::halt);

        EngineFactory<M> protocol = setup.engine();
        executor = new ReadyExecutor<>(
                protocol,
                lane,
                log,
                frames,
                formation,
                pacing,
                current,
                shortPath,
                operations,
                digests,
                end::writeFailed);
        router = newRouter(protocol, log, snapshots, supplier, formation);
        lane.drive(this::run);
        current.begin();
        pacing.start(host.nanoTime());
        digests.start();
    }

    private LoopEnd newEnd(SnapshotTransfer fetches, GroupFormation formation) {
        return new LoopEnd(
                context,
                lane,
                tail,
                memory,
                readAhead,
                requests,
                apply,
                fetches,
                formation,
                pacing,
                current,
                ordering,
                operations);
    }

    private FrameRouter<M> newRouter(
            EngineFactory<M> protocol,
            ReplicaLog log,
            Snapshots snapshots,
            SnapshotSupplier supplier,
            GroupFormation formation) {
        SnapshotFrames chunks =
                new SnapshotFrames(context.options().snapshotChunkBytes(), inbox, snapshots, supplier, current);
        RuntimeFrames others =
                new RuntimeFrames(log, formation, pacing, ordering, operations, digests, executor, chunks);
        return new FrameRouter<>(
                context,
                protocol,
                lane,
                log,
                memory,
                formation,
                pacing,
                current,
                shortPath,
                operations,
                digests,
                others,
                this::flush);
    }

    private void run() {
        try {
            boolean isDisturbed = lane.takeDisturbance() || reserve.isLow();
            current.endRepair();
            // The clock is read afterwards, so every input has arrived at the time of the tick or before. Leases
            // depend on this, because the process can be paused between any two steps.
            reads.take();
            Inbox.Item last = inbox.last();
            readAhead.beginRun();
            long now = host.nanoTime();
            shortPath.begin(isDisturbed, now);
            tickedAt = pacing.time(now);
            current.get().tick(tickedAt);
            inbox.runUpTo(last, router);
            lag.report(current.get(), now);
            if (shortPath.isSteady()) {
                submitCommands(now);
            } else {
                operations.beforeCommands();
                groupEntries.reset();
                submitCommands(now);
                operations.afterCommands(now);
            }
            reads.ask(current.get(), shortPath.isSteady() || operations.space().isEnoughEverywhere(), now);
            poll(now);
            readAhead.endRun();
        } catch (UncheckedIOException e) {
            if (isProcessing || !current.tryRepair()) {
                end.halt(e);
            }
            lane.wake(Reason.DUTY, Place.HERE);
        } catch (Throwable t) {
            end.halt(t);
        }
    }

    /** Proposes the waiting commands, or forwards them to the leader. */
    private void submitCommands(long now) throws MalformedFrameException {
        Engine<M> engine = current.get();
        Progress progress = current.progress();
        boolean isSteady = shortPath.isSteady();
        clocks.follow(progress, now);
        if (!isSteady && !operations.space().allowsCommands() && mayAppend(progress) && !reserve.isFull()) {
            groupEntries.proposeRemovals(engine);
        }
        if (mayPropose(progress)) {
            if (isSteady) {
                ordering.proposeCommands(engine, progress.commitIndex(), now);
            } else if (groupEntries.beforeCommands(engine, progress.membership(), operations.isChangingMembers())) {
                ordering.proposeCommands(engine, progress.commitIndex(), now);
                groupEntries.afterCommands(engine);
            }
            idleSeal.proposeIfDue(engine, !isSteady && operations.isResigning(), now);
        } else if (maySeal(progress)) {
            idleSeal.proposeIfDue(engine, false, now);
        } else if (progress.role() != Role.LEADER && (isSteady || !operations.isResigning())) {
            // A replica that stops could not receive the answers.
            forwarder.forward(progress.leader(), sender);
        }
    }

    /** Returns whether this replica leads and may propose. A leader that hands over keeps commands in its queue. */
    private boolean mayPropose(Progress progress) {
        return mayAppend(progress)
                && clocks.isChecked()
                && (shortPath.isSteady() || operations.space().allowsCommands());
    }

    /** A seal uses the reserve of the disks only if commands in progress need it to complete. */
    private boolean maySeal(Progress progress) {
        return idleSeal.isAwaited() ? mayAppend(progress) && !reserve.isFull() : mayPropose(progress);
    }

    private boolean mayAppend(Progress progress) {
        return progress.role() == Role.LEADER && progress.successor().isEmpty() && !tail.isFullWith(0);
    }

    /** Polls the engine in the middle of an input. */
    private void flush() {
        poll(host.nanoTime());
        current.get().tick(tickedAt);
        shortPath.leave();
    }

    private void poll(long now) {
        Progress before = current.progress();
        Ready<M> ready = current.get().poll();
        Progress progress = ready.progress();
        isProcessing = true;
        boolean isSame = shortPath.follow(before, progress);
        boolean isFull = !shortPath.isSteady();
        executor.execute(ready, now);
        if (isFull) {
            followLeader(before, progress);
        }
        if ((isFull || progress.role() == Role.LEADER)
                && ordering.follow(ready.persist().entries(), progress)
                && mayPropose(progress)
                && !memory.isWaiting()) {
            lane.wake(Reason.ROUTINE, Place.HERE);
        }
        if (isFull) {
            operations.follow(progress, now);
        }
        applyAndAnswer(progress, now);
        if (isFull) {
            operations.fetch(progress);
        }
        expireRequests(progress.leader(), now);
        context.callbacks().watchListeners(now);
        idleSeal.follow(maySeal(progress), now);
        settle(progress, isFull, now);
        // The next run must show the change to all parts.
        shortPath.leaveUnless(isSame);
        isProcessing = false;
    }

    private void followLeader(Progress before, Progress progress) {
        context.callbacks().announce(before, progress);
        pacing.follow(before, progress);
        apply.features().consumers().setLeadership(progress.role() == Role.LEADER ? progress.epoch() : 0);
        if (!before.leader().equals(progress.leader()) || before.epoch() != progress.epoch()) {
            ordering.leaderChanged();
            forwarder.leaderChanged();
            groupEntries.leaderChanged();
            if (progress.leader().isPresent()) {
                lane.wake(Reason.DUTY, Place.HERE);
            }
        }
        if (!progress.refused().isEmpty()) {
            groupEntries.refused();
        }
    }

    /** Passes committed entries and granted queries to the apply lane. */
    private void applyAndAnswer(Progress progress, long now) {
        if (progress.commitIndex() > current.handedToApply()) {
            current.handToApply(progress.commitIndex());
            apply.commit(current.handedToApply());
        }
        if (!progress.hasAnswers()) {
            return;
        }
        for (Progress.ReadGrant grant : progress.reads()) {
            List<Read> granted = reads.granted(grant);
            if (!granted.isEmpty()) {
                apply.serve(grant.atIndex(), granted);
            }
        }
        for (long refused : progress.readsRefused()) {
            reads.refused(refused, now);
        }
    }

    private void expireRequests(Optional<PeerId> leader, long now) {
        if (requests.proposals().expire(now, leader)) {
            forwarder.commandExpired();
            lane.wake(Reason.ROUTINE, Place.HERE);
        }
        if (reads.expire(now, leader)) {
            apply.dropLate(now);
        }
        forwarder.askForLost(now, leader, sender);
    }

    /** Sleeps if the group is idle, returns unused memory, and sets the timer. */
    private void settle(Progress progress, boolean isFull, long now) {
        long wakeAt = pacing.settle(progress, duties.allowSleep(progress, !isFull), isMember, now);
        if (pacing.isAsleep()) {
            tail.release();
        } else {
            memory.applied(apply.appliedIndex());
        }
        memory.settle();
        operations.watchCommits(progress, !isFull, now);
        wakeAt = Math.min(wakeAt, lag.follow(progress, tail.lastIndex(), now));
        if (isFull) {
            operations.settle(now);
            shortPath.end(duties.allowShortPath(progress), pacing.slowdown(), now);
        }
        shortPath.leaveUnless(!pacing.isAsleep());
        wakeAt = Math.min(wakeAt, executor.wakeAt());
        lane.setTimer(Math.min(wakeAt, duties.wakeAt(!isFull, pacing.slowdown(), now)), now);
    }

    /**
     * Adds valid commands of a remote client to the next entry, if this replica leads. Runs {@code release} when they
     * do not wait any more.
     */
    public void order(CommandBlock block, Runnable release) {
        inbox.add(Reason.ROUTINE, new Inbox.Input() {
            @Override
            public void run() throws MalformedFrameException {
                if (current.progress().role() == Role.LEADER) {
                    ordering.addRemote(block, release);
                } else {
                    shortPath.attend();
                    discard();
                }
            }

            @Override
            public void discard() {
                release.run();
            }
        });
        lane.wake(Reason.ROUTINE, Place.AFTER_PASS);
    }

    /** Returns the state of the protocol. A stopped replica is not a leader and reports no leader. */
    public Progress progress() {
        return end.progress();
    }

    public Optional<Throwable> fault() {
        return end.fault();
    }

    /** Returns why commands are refused for lack of space, if they are. */
    public Optional<String> spaceRefusal() {
        return operations.space().refusal();
    }

    /** Returns whether a replica at this index has caught up; see {@link CatchUp}. */
    public boolean hasCaughtUp(long index) {
        return operations.catchUp().isReachedBy(index);
    }

    /** Returns how many more voters could fail when this replica last led. */
    public int toleratedFailures() {
        return operations.redundancy().tolerated();
    }

    /** Returns whether the peer is known to have an older build, or to be held at its version. */
    public boolean isOld(PeerId peer) {
        return operations.redundancy().isOld(peer);
    }

    /** Hands leadership over. Throws if this replica has stopped. */
    public void transferLeadership(PeerId to, CompletableFuture<Void> future, long deadlineNanos) {
        operations.transferLeadership(to, future, deadlineNanos);
    }

    /** Hands over before this replica stops. The future completes when another one leads, or when none can. */
    public CompletableFuture<Void> resign() {
        return operations.resign();
    }

    /** Changes the members of the group; see {@code MembershipRequests.Request}. */
    public CompletableFuture<Membership> changeMembership(
            Membership requested, Optional<PeerId> returning, boolean isForced) {
        return operations.changeMembership(requested, returning, isForced);
    }

    /** Records that the storage needs a snapshot in place of the log. */
    public void snapshotNeeded() {
        demand.storageAsks();
    }

    /** Returns whether the next snapshot must not wait for peers that fetch the last one. */
    public boolean isSnapshotUrgent() {
        return demand.isUrgent();
    }

    /** Logs a check of the state, if this replica leads. */
    public void check() {
        groupEntries.wantCheck();
        lane.wake(Reason.DUTY, Place.HERE);
    }

    /** Returns what compares this replica with the seals and with its peers. */
    public DigestComparison comparison() {
        return digests;
    }

    /** Stops the replica permanently because of a fault. All waiting requests fail. */
    public void halt(Throwable cause) {
        end.halt(cause);
    }

    /** Stops the replica without a fault, and ends the lane. */
    public void close() {
        end.close();
    }

    /** Returns what tells the standing of the replica, and takes reports about its snapshots and its log. */
    public CurrentEngine<M> engine() {
        return current;
    }

    /** Returns what receives the frames of the members, and counts dropped frames. */
    public FrameRouter<M> router() {
        return router;
    }

    private final class ClockFacts implements ClockRounds.Facts {
        @Override
        public boolean isAsleep() {
            return pacing.isAsleep();
        }

        @Override
        public boolean hasWork() {
            return ordering.hasWaiting() || groupEntries.isCheckWanted();
        }

        @Override
        public boolean knowsLogTime() {
            return groupEntries.knowsVersion();
        }

        @Override
        public Version groupVersion() {
            return apply.version();
        }
    }
}
