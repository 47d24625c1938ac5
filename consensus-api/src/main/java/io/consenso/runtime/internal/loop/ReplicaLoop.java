// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.Version;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.apply.ApplyLane;
import io.consenso.runtime.internal.log.DiskLag;
import io.consenso.runtime.internal.log.FrameSender;
import io.consenso.runtime.internal.log.GroupSetup;
import io.consenso.runtime.internal.log.LogMemory;
import io.consenso.runtime.internal.log.ReadAhead;
import io.consenso.runtime.internal.log.ReplicaLog;
import io.consenso.runtime.internal.member.GroupFormation;
import io.consenso.runtime.internal.member.IdentityProposal;
import io.consenso.runtime.internal.member.LostStorage;
import io.consenso.runtime.internal.member.MembershipRequests;
import io.consenso.runtime.internal.member.VersionAgreement;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.repair.IdleEngine;
import io.consenso.runtime.internal.repair.SnapshotDemand;
import io.consenso.runtime.internal.repair.SnapshotSearch;
import io.consenso.runtime.internal.repair.SnapshotSupplier;
import io.consenso.runtime.internal.request.Forwarder;
import io.consenso.runtime.internal.request.LocalRequests;
import io.consenso.runtime.internal.request.Reads;
import io.consenso.runtime.internal.snapshot.SnapshotTrigger;
import io.consenso.runtime.internal.snapshot.Snapshots;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.internal.wire.PreparedEntry;
import io.consenso.runtime.internal.wire.Work;
import io.consenso.runtime.proto.Block;
import io.consenso.runtime.proto.Introduction;
import io.consenso.runtime.proto.LogEnd;
import io.consenso.runtime.proto.SnapshotChunk;
import io.consenso.runtime.proto.SnapshotRequest;
import io.consenso.runtime.proto.StorageMismatch;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.Transport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the engine. Each run on the loop lane takes the inputs that have arrived, passes them to the engine, polls it
 * once, and processes the result: messages, log writes, committed entries and granted reads.
 *
 * @param <M> the engine's message type
 */
public final class ReplicaLoop<M> implements Transport.Receiver {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaLoop.class);

    /** How often the loop runs during a transfer of leadership, a change of the members, or a lack of space. */
    private static final long CHANGE_CHECK_NANOS = Duration.ofMillis(20).toNanos();

    private final ReplicaContext context;
    private final GroupSetup<M> setup;
    private final EngineFactory.Codec<M> codec;
    private final LoopLane lane;
    private final ReplicaLog log;
    private final LocalRequests requests;
    private final FrameSender frames;
    private final CommitNotices<M> notices;
    private final ApplyLane apply;
    private final Snapshots snapshots;
    private final Ordering ordering;
    private final Forwarder forwarder;
    private final GroupFormation formation;
    private final LostStorage lostStorage;
    private final LeadershipTransfer transfer;
    private final VersionAgreement versions;
    private final IdentityProposal identity;
    private final MembershipRequests changes;
    private final DiskSpace space;
    private final DiskLag lag;
    private final Pacing pacing;
    private final CurrentEngine<M> current;
    private final SnapshotDemand demand;
    private final SnapshotSupplier supplier;
    private final Inbox inbox;
    private final LogMemory memory;
    private final ReadAhead readAhead;

    private final AtomicLong framesDropped = new AtomicLong();

    /** Whether the result of a poll is only partly processed. */
    private boolean isProcessing;

    private final Runnable halting = this::finishHalt;
    private volatile @Nullable Throwable fault;
    private boolean ended;
    private boolean awaitsIdentity;

    /** The last index of the log when the leader changed. Entries up to here are of earlier leaders. */
    private long inheritedTo;

    /** The size of the entries received since the last poll. {@link LogTail} does not count them yet. */
    private long entryBytesReceived;

    /**
     * @param restored the snapshot that the state machine has restored
     * @throws IOException if the storage has damage that cannot be repaired
     */
    public ReplicaLoop(LoopParts<M> parts, Optional<SnapshotMeta> restored) throws IOException {
        context = parts.context();
        setup = parts.setup();
        log = parts.log();
        requests = parts.requests();
        frames = parts.frames();
        apply = parts.apply();
        snapshots = parts.snapshots();
        codec = setup.engine().codec();
        notices = new CommitNotices<>(setup.engine(), frames);
        lane = parts.lane();
        lane.drive(this::run);
        MemoryBudget budget = context.node().budget();
        inbox = lane.inbox();
        memory = new LogMemory(budget, log.tail(), lane::wakeApart);
        readAhead = new ReadAhead(log.tail(), context.host().lane(context.name() + "-read"), budget, lane::wakeApart);
        ordering = new Ordering(context, requests, apply.replication().newEntryMaker(this::execute));
        forwarder = new Forwarder(context, requests, lane::wakeApart);
        demand = new SnapshotDemand(context.host(), apply, snapshots.store(), log.tail(), lane::wakeApart);
        supplier = new SnapshotSupplier(context, setup, frames, apply, demand);
        space = new DiskSpace(context, setup.engine());
        transfer = new LeadershipTransfer(context, space);
        formation = new GroupFormation(context, setup, log.stored(), frames);
        lostStorage = new LostStorage(context, log.stored(), formation, this::flush, this::forgotten);
        versions = new VersionAgreement(context.self(), context.version());
        identity = new IdentityProposal(context);
        changes = new MembershipRequests(context, log.stored(), formation.invitations(), setup.engine(), versions, apply::version);
        long timeout = setup.engine().electionTimeout().toNanos();
        lag = new DiskLag(log, timeout);
        pacing = new Pacing(parts);
        current = new CurrentEngine<>(parts, formation, demand, pacing, readAhead, restored);
        current.begin();
        pacing.start(context.host().nanoTime());
    }

    /** Returns the state of the protocol. A stopped replica is not a leader and reports no leader. Any thread. */
    public Progress progress() {
        Progress last = current.progress();
        if (!lane.isStopped()) {
            return last;
        }
        Role role = last.role() == Role.LEADER || last.role() == Role.CANDIDATE ? Role.FOLLOWER : last.role();
        return IdleEngine.progress(role, last.epoch(), last.commitIndex(), last.membership());
    }

    public CurrentEngine<M> engine() {
        return current;
    }

    public Optional<Throwable> fault() {
        return Optional.ofNullable(fault);
    }

    /** Returns why commands are refused for lack of space, if they are. Any thread. */
    public Optional<String> spaceRefusal() {
        return space.refusal();
    }

    /** Reports that the apply lane cannot read a committed entry. Any thread. */
    public void unreadable(UncheckedIOException cause) {
        lane.submit(() -> {
            // A repair may have replaced the entry in the meantime.
            if (!current.isRepairing()) {
                throw cause;
            }
        });
    }

    public SnapshotDemand demand() {
        return demand;
    }

    public long framesDropped() {
        return framesDropped.get();
    }

    /** Hands leadership over. Throws if this replica has stopped. Any thread. */
    public void transferLeadership(PeerId to, CompletableFuture<Void> future, long deadlineNanos) {
        transfer.request(to, future, deadlineNanos);
        lane.wake();
    }

    /** Changes the members of the group. Throws if this replica has stopped. Any thread. */
    public void changeMembership(MembershipRequests.Request request) {
        changes.add(request);
        lane.wake();
    }

    /**
     * Hands leadership over, because this replica will stop. The future completes when another replica leads, or when
     * none can take over. Any thread.
     */
    public CompletableFuture<Void> resign() {
        CompletableFuture<Void> resigned = transfer.resign();
        lane.wake();
        return resigned;
    }

    @Override
    public void onFrame(PeerId from, Bytes frame) {
        context.node().addresses().received(from);
        if (inbox.addFrame(frame, () -> receive(from, frame))) {
            lane.wake();
        } else if (!lane.isStopped()) {
            framesDropped.incrementAndGet();
        }
    }

    /**
     * Adds valid commands of a remote client to the next entry, if this replica leads. Runs {@code release} when they
     * do not wait any more. Any thread.
     */
    public void order(CommandBlock block, Runnable release) {
        inbox.add(new Inbox.Input() {
            @Override
            public void run() throws MalformedFrameException {
                if (current.progress().role() == Role.LEADER) {
                    ordering.addRemote(block, release);
                } else {
                    discard();
                }
            }

            @Override
            public void discard() {
                release.run();
            }
        });
        lane.wake();
    }

    /** Counts a frame for which there was no room. Any thread. */
    public void dropped() {
        framesDropped.incrementAndGet();
    }

    /** Counts an invalid frame. Any thread. */
    public void droppedInvalid(PeerId from, Exception reason) {
        if (framesDropped.incrementAndGet() == 1) {
            LOG.warn(
                    "{}: dropped an invalid frame from {}; further ones are only counted: {}",
                    context.name(),
                    from,
                    ForeignText.reason(reason));
        }
    }

    /** Wakes this replica only if it waits for a reply, because the transport reports to all groups. */
    @Override
    public void onConnect(PeerId peer) {
        if (!lane.isStopped() && formation.invitations().awaitsReplies()) {
            inbox.add(() -> formation.invitations().onConnect(peer));
            lane.wakeApart();
        }
    }

    /** Leaves the work to another thread, because the transport reports to all groups before it continues. */
    @Override
    public void onDisconnect(PeerId peer) {
        if (!lane.isStopped()) {
            inbox.add(() -> {
                pacing.onDisconnect(peer, current.progress(), context.host().nanoTime());
                disconnected(peer);
            });
            lane.wakeApart();
        }
    }

    private void disconnected(PeerId peer) {
        versions.disconnected(peer);
        space.disconnected(peer);
        current.get().disconnected(peer);
    }

    /**
     * Allows the engine to compact the log. Keeps the entries after a snapshot that a peer is fetching or restoring.
     * Snapshot lane.
     */
    public void snapshotTaken(SnapshotMeta meta, SnapshotTrigger.Kept kept) {
        long compactTo = Math.min(kept.trailingFrom(), snapshots.server().servedIndex(kept.servedFrom()));
        lane.submit(() -> current.get().snapshotTaken(meta, compactTo));
    }

    public void snapshotInstalled(SnapshotMeta meta) {
        lane.submit(() -> {
            current.handToApply(meta.index());
            snapshots.transfer().restored();
            current.get().snapshotInstalled(meta);
        });
    }

    /** Reports that a fetched snapshot was damaged before the state machine could restore it. */
    public void snapshotLost() {
        lane.submit(snapshots.transfer()::lost);
    }

    public void fetchFailed(Progress.Fetch fetch) {
        lane.submit(() -> current.get().fetchFailed(fetch));
    }

    /** Stops the replica permanently because of a fault. All waiting requests fail. Any thread. */
    public void halt(Throwable cause) {
        if (lane.isStopped()) {
            return;
        }
        // Set this before anything that may throw: after a lost write or a broken invariant, the engine must not be
        // called again.
        lane.stop();
        fault = cause;
        lane.lane().execute(halting);
    }

    /**
     * Halts because of a failed write. A leader hands over first. For the engine, the write does not end, so nothing
     * that depends on it is sent.
     */
    private void writeFailed(Throwable cause) {
        if (cause instanceof IOException) {
            lane.lane().after(ReplicaContext.HAND_OVER_NANOS_MAX, () -> halt(cause));
            var unused = resign().thenRun(() -> halt(cause));
        } else {
            halt(cause);
        }
    }

    private void finishHalt() {
        Throwable cause = fault;
        if (ended || cause == null) {
            return;
        }
        end(new ConsensusException.Halted("replica " + context.name() + " halted: " + cause, cause));
        apply.halt();
        context.callbacks().tell(listener -> listener.onHalted(cause));
        LOG.error("{}: halted", context.name(), cause);
        tellPeers();
    }

    /** Stops the replica for {@code Replica.close()} and ends the lane. */
    public void close() {
        lane.lane().execute(() -> {
            if (!ended) {
                end(ReplicaContext.closedFault());
                tellPeers();
            }
        });
        lane.lane().close();
        readAhead.close();
    }

    private void end(ConsensusException.Halted reason) {
        lane.stop();
        ended = true;
        context.transport().unsubscribe(context.group());
        inbox.close();
        ordering.clear();
        memory.close();
        readAhead.stop();
        pacing.stop(context.host().nanoTime());
        log.tail().close();
        snapshots.transfer().stop();
        announce(current.progress(), progress());
        requests.proposals().close(reason);
        requests.reads().close(reason);
        requests.remote().endAll();
        transfer.close(reason);
        changes.close(reason);
    }

    private void tellPeers() {
        if (formation.isMember()) {
            pacing.tellPeers(current.progress(), lane.lane());
        }
    }

    private void execute(long atIndex, Work work, Consumer<PreparedEntry> whenExecuted) {
        apply.execute(atIndex, work, prepared -> lane.submit(() -> whenExecuted.accept(prepared)));
    }

    private void run() {
        try {
            current.endRepair();
            takeInputs();
            readAhead.beginRun();
            long now = context.host().nanoTime();
            current.get().tick(pacing.time(now));
            inbox.runTaken();
            lag.report(current.get(), now);
            demand.serveStorage(current.get(), current.handedToApply());
            awaitsIdentity = false;
            if (mayPropose() && !log.tail().isFullWith(0)) {
                awaitsIdentity = !proposeVersionAndIdentity();
                if (!awaitsIdentity) {
                    proposeCommands(now);
                    for (long i = supplier.takeMissingEntries(log.tail().lastIndex()); i > 0; i--) {
                        ordering.propose(current.get(), EntryCodec.encode(setup.style(), apply.version(), Optional.empty(), 0));
                    }
                }
            } else if (current.progress().role() != Role.LEADER && !transfer.isResigning()) {
                // A replica that stops could not receive the answers.
                forwarder.forward(current.progress().leader(), frames::send);
            }
            if (knowsVersion()) {
                changes.start(current.get(), current.progress());
            }
            space.update(current.get(), current.progress(), now);
            transfer.start(current.get(), current.progress(), now);
            requests.reads().ask(current.get(), space.isEnoughEverywhere(), now);
            process(current.get().poll(), now);
            readAhead.endRun();
        } catch (UncheckedIOException e) {
            if (isProcessing || !current.tryRepair()) {
                halt(e);
            }
            lane.wake();
        } catch (Throwable t) {
            halt(t);
        }
    }

    private void proposeCommands(long now) throws MalformedFrameException {
        if (memory.reserveOrWait(ordering.nextBytes())) {
            ordering.propose(current.get(), current.progress().commitIndex());
            return;
        }
        long longAgo = now - setup.engine().electionTimeout().toNanos();
        if (memory.mustProbe(context.node().log().isWritingSince(longAgo))) {
            ordering.propose(
                    current.get(), EntryCodec.encode(setup.style(), apply.version(), Optional.empty(), 0));
        }
    }

    /**
     * Logs a higher version that all members support, and a new identity. Returns false if commands must wait, because this
     * leader cannot tell yet whether it can log the beginning of a history.
     */
    private boolean proposeVersionAndIdentity() {
        boolean isUrgent = identity.isUrgent(apply.identity());
        if (!knowsVersion()) {
            return !isUrgent;
        }
        if (changes.isIdle() || isUrgent) {
            Optional<Version> raised = versions.next(apply.version(), current.progress().membership());
            Version version = raised.orElse(apply.version());
            Optional<GroupIdentity> logged = identity.next(apply.identity(), version);
            if (raised.isPresent() || logged.isPresent()) {
                long time = context.host().wallMillis();
                ordering.propose(current.get(), EntryCodec.encode(setup.style(), version, logged, time));
            }
        }
        return true;
    }

    /** Returns whether this leader has applied what earlier leaders may have logged about the version of the group. */
    private boolean knowsVersion() {
        return apply.applied().index() >= inheritedTo;
    }

    /**
     * Takes the inputs of this run. The clock is read afterwards, so every input has arrived at the time of the tick or
     * before. Leases depend on this, because the process can be paused between any two steps.
     */
    private void takeInputs() {
        requests.reads().take();
        inbox.take();
    }

    /** Returns whether this replica leads and may propose. A leader that hands over keeps commands in its queue. */
    private boolean mayPropose() {
        return current.progress().role() == Role.LEADER && current.progress().successor().isEmpty() && space.allowsCommands();
    }

    private void forgotten(PeerId peer) {
        current.get().forgotten(peer);
    }

    /** Polls the engine and processes the result now. */
    private void flush() {
        process(current.get().poll(), context.host().nanoTime());
    }

    private void process(Ready<M> polled, long now) {
        isProcessing = true;
        entryBytesReceived = 0;
        Membership members = polled.progress().membership();
        // The messages of this poll may be for new members.
        Ready<M> ready = current.progress().membership().equals(members)
                ? polled
                : frames.acrossChange(polled, () -> formation.follow(members));
        log.stored().peers().follow(ready.progress().role());
        log.stored().raise(apply.version());
        log.stored().identify(context.identity().groupId());
        Log.Batch change = log.append(ready);
        if (pacing.isAsleep() && current.progress().role() == Role.LEADER && !isIdle()) {
            pacing.wakeLeader(now);
        }
        long lastIndex = log.tail().lastIndex();
        pacing.chooseSpeed(ready, lastIndex, !changes.isIdle(), now);
        sendNow(ready.sendNow(), now);
        write(ready, change);
        Progress before = current.progress();
        current.polled(ready.progress());
        follow(before, ready, now);
        expireRequests(now);
        long sleepAt = pacing.settle(current.progress(), isIdle(), current.isMember(), now);
        if (pacing.isAsleep()) {
            log.tail().release();
        } else {
            memory.applied(apply.applied().index());
        }
        memory.settle();
        long checkAt = Math.min(lag.follow(current.progress(), lastIndex, now), formation.invitations().introduce(now));
        armTimer(Math.min(sleepAt, Math.min(checkAt, transfer.wakeAt())), now);
        isProcessing = false;
    }

    private void sendNow(List<Ready.Send<M>> messages, long now) {
        if (!transfer.isIdle()) {
            // This replica may stop soon.
            notices.endSeries();
        }
        notices.send(
                messages, frames.prepare(messages, codec, log.durableCount(), space.flags(), pacing.slowdown()), now);
    }

    /** Writes the changes. Sends messages that depend on them after these and all earlier changes are durable. */
    private void write(Ready<M> ready, Log.Batch change) {
        long count = log.writeCount();
        List<FrameSender.Prepared> promises = new ArrayList<>(
                frames.prepare(ready.sendAfterPersist(), codec, count, space.flags(), pacing.slowdown()));
        promises.addAll(formation.introductions().takeReplies());
        if (change.isEmpty() && (promises.isEmpty() || log.isWritten())) {
            frames.send(promises);
            return;
        }
        boolean engineWrote = !ready.persist().isEmpty();
        // A leader handles the answers of its followers while it writes.
        log.write(change, current.progress().role() == Role.LEADER, this::writeFailed, () -> {
            frames.send(promises);
            lane.submit(() -> persisted(ready.batch(), count, engineWrote));
        });
    }

    private void persisted(long batch, long count, boolean engineWrote) {
        log.persisted(batch, count);
        if (engineWrote) {
            current.get().persisted(batch);
        }
    }

    private void follow(Progress before, Ready<M> ready, long now) {
        announce(before, current.progress());
        pacing.follow(before, current.progress());
        if (!before.leader().equals(current.progress().leader()) || before.epoch() != current.progress().epoch()) {
            ordering.leaderChanged();
            forwarder.leaderChanged();
            versions.leaderChanged();
            identity.mayBeLost();
            inheritedTo = log.tail().lastIndex();
            if (current.progress().leader().isPresent()) {
                lane.wake();
            }
        }
        if (!current.progress().refused().isEmpty()) {
            versions.refused();
            identity.mayBeLost();
        }
        if (ordering.follow(ready.persist().entries(), current.progress())
                && mayPropose()
                && !memory.isWaiting()
                && !log.tail().isFullWith(0)) {
            lane.wake();
        }
        requests.remote().follow(current.progress().role() == Role.LEADER, space.refusal().isPresent());
        transfer.follow(current.progress(), now);
        changes.follow(current.progress(), now);
        if (current.progress().commitIndex() > current.handedToApply()) {
            current.handToApply(current.progress().commitIndex());
            apply.commit(current.progress().commitIndex());
        }
        for (Progress.ReadGrant grant : current.progress().reads()) {
            List<Reads.Read> granted = requests.reads().granted(grant);
            if (!granted.isEmpty()) {
                apply.serve(grant.atIndex(), granted);
            }
        }
        for (long refused : current.progress().readsRefused()) {
            requests.reads().refused(refused, now);
        }
        snapshots.transfer().want(context.node().log().isFull() ? Optional.empty() : current.progress().fetch());
    }

    private void announce(Progress before, Progress after) {
        if (before.role() != after.role() || before.epoch() != after.epoch()) {
            context.callbacks().tell(listener -> listener.onRole(after.role(), after.epoch()));
        }
        if (!before.leader().equals(after.leader()) || before.epoch() != after.epoch()) {
            context.callbacks().tell(listener -> listener.onLeader(after.leader(), after.epoch()));
        }
        if (!before.membership().equals(after.membership())) {
            context.callbacks().tell(listener -> listener.onMembership(after.membership()));
        }
    }

    private void expireRequests(long now) {
        if (requests.proposals().expire(now, current.progress().leader())) {
            forwarder.commandExpired();
            lane.wake();
        }
        if (requests.reads().expire(now, current.progress().leader())) {
            apply.dropLate(now);
        }
        forwarder.askForLost(now, current.progress().leader(), frames::send);
    }

    /**
     * Returns whether this replica has no work and its whole log is committed. The leader does not tell a witness at once
     * what is committed.
     */
    private boolean isIdle() {
        return !current.isRepairing()
                && requests.isIdle()
                && transfer.isIdle()
                && changes.isIdle()
                && space.refusal().isEmpty()
                && (setup.isWitness() || current.progress().commitIndex() == log.tail().lastIndex())
                && current.progress().successor().isEmpty()
                && current.progress().fetch().isEmpty()
                && current.progress().membership().change().isEmpty();
    }

    private void armTimer(long wakeIfIdleAt, long now) {
        boolean isSteady =
                transfer.isIdle() && changes.isIdle() && space.refusal().isEmpty() && !awaitsIdentity;
        long changesAt = isSteady ? Long.MAX_VALUE : now + CHANGE_CHECK_NANOS;
        long wakeAt =
                Math.min(Math.min(wakeIfIdleAt, notices.wakeAt()), Math.min(requests.wakeAt(now, pacing.slowdown()), changesAt));
        lane.wakeAt(wakeAt, now);
    }

    private void receive(PeerId from, Bytes frame) {
        try {
            Envelope envelope = Envelope.parse(frame);
            if (envelope.isFor(log.stored().storageId())) {
                log.requireComplete(from, envelope.disks().seenCount());
            }
            if (formation.fence().accepts(from, envelope)) {
                versions.heard(from, envelope.version());
                transfer.heard(from);
                dispatch(from, envelope);
            }
        } catch (MalformedFrameException e) {
            droppedInvalid(from, e);
        }
    }

    /**
     * Passes a message to the engine. Drops messages with entries while too many bytes wait for the disk, as if the
     * network had lost them. The engines on both sides recover from that.
     */
    private void receive(PeerId from, M message) {
        List<Entry> entries = setup.engine().entries(message);
        List<Entry> requested = setup.engine().requestedEntries(message);
        if (space.drops(entries) || space.drops(requested)) {
            framesDropped.incrementAndGet();
            return;
        }
        if (!entries.isEmpty() || !requested.isEmpty()) {
            long bytes = Entry.sizeOf(entries);
            if ((bytes > 0 && log.tail().isFullWith(entryBytesReceived))
                    || !memory.tryReserve(entries.size() + requested.size(), bytes + Entry.sizeOf(requested))) {
                framesDropped.incrementAndGet();
                return;
            }
            entryBytesReceived += bytes;
        }
        current.get().receive(from, message);
    }

    private void dispatch(PeerId from, Envelope envelope) throws MalformedFrameException {
        Bytes content = envelope.content();
        long now = context.host().nanoTime();
        if (StopNotices.isNotice(envelope)) {
            if (pacing.onStopNotice(from, logEnd(content), current.progress(), now)) {
                disconnected(from);
            }
            return;
        }
        pacing.onFrame(from, envelope, current.progress(), now);
        switch (envelope.kind()) {
            case ENGINE -> {
                log.stored()
                        .counts()
                        .heard(from, envelope.storageId(), envelope.disks().ownCount());
                space.heard(from, envelope.disks().space());
                log.stored().peers().heardRemoved(from, envelope.storageId());
                receive(from, codec.decode(content));
            }
            case FORWARD -> {
                Headers.Parsed<Block> block = Headers.parse(content, Block.parser());
                if (current.progress().role() == Role.LEADER) {
                    notices.endSeries();
                    ordering.add(EntryCodec.fromProto(block.header(), block.rest()));
                }
            }
            case SNAPSHOT_REQUEST ->
                onSnapshotRequest(
                        from, Headers.parse(content, SnapshotRequest.parser()).header());
            case SNAPSHOT_CHUNK -> onSnapshotChunk(from, Headers.parse(content, SnapshotChunk.parser()));
            case STORAGE_MISMATCH ->
                lostStorage.onStorageMismatch(
                        from, Headers.parse(content, StorageMismatch.parser()).header());
            case STORAGE_REPLACED -> lostStorage.onStorageReplaced(from, envelope.storageId(), introduction(content));
            case HELLO -> {
                formation.onHello(from, envelope.storageId(), introduction(content));
                current.beginIfMember();
            }
            case HELLO_CONFIRMED -> {
                formation.onConfirmed(from, envelope.storageId(), introduction(content));
                current.beginIfMember();
            }
            case CONFIG_MISMATCH -> formation.onConfigMismatch(from, introduction(content));
            case SLEEP -> pacing.onSleepRequest(from, logEnd(content), current.progress(), log.tail().lastIndex(), isIdle(), now);
            case ASLEEP -> pacing.onAsleep(from, logEnd(content), current.progress());
            case WAKE -> formation.removals().tellIfRemoved(from, current.progress());
            case REMOVED -> formation.removals().onRemoved(from, logEnd(content).getIndex());
        }
    }

    private void onSnapshotRequest(PeerId from, SnapshotRequest request) {
        if (request.hasNeed()) {
            supplier.onNeed(from, request.getNeed(), current.get(), current.progress().commitIndex());
        } else {
            inbox.tryHoldChunk(Math.min(request.getBytesMax(), context.options().snapshotChunkBytes()))
                    .ifPresentOrElse(release -> snapshots.server().onRequest(from, request, release), this::dropped);
        }
    }

    private void onSnapshotChunk(PeerId from, Headers.Parsed<SnapshotChunk> chunk) throws MalformedFrameException {
        if (!SnapshotSearch.isAnswer(chunk.header())) {
            Runnable release = inbox.keepChunk(chunk.rest().length());
            snapshots.transfer().onChunk(from, chunk.header(), chunk.rest());
            snapshots.transfer().afterChunks(release);
        } else {
            current.onSupply(from, chunk.header());
        }
    }

    private static LogEnd logEnd(Bytes content) throws MalformedFrameException {
        return Headers.parse(content, LogEnd.parser()).header();
    }

    private static Introduction introduction(Bytes content) throws MalformedFrameException {
        return Headers.parse(content, Introduction.parser()).header();
    }
}
