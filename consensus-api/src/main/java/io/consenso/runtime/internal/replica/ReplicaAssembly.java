// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.replica;

import io.consenso.ConsensusException;
import io.consenso.DiskState;
import io.consenso.ForeignText;
import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.ReplicatedState;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Progress;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.apply.ApplyLane;
import io.consenso.runtime.internal.apply.ReplicationStyle;
import io.consenso.runtime.internal.core.log.FrameSender;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.LogTail;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.log.StartChecks;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.request.Admission;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.feed.Subscriptions;
import io.consenso.runtime.internal.files.DamagedSnapshotException;
import io.consenso.runtime.internal.loop.LoopLane;
import io.consenso.runtime.internal.loop.LoopLane.Place;
import io.consenso.runtime.internal.loop.LoopLane.Reason;
import io.consenso.runtime.internal.loop.ReplicaLoop;
import io.consenso.runtime.internal.loop.RequestCoalescer;
import io.consenso.runtime.internal.node.CloseWait;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.node.VirtualCallers;
import io.consenso.runtime.internal.remote.ClientServer;
import io.consenso.runtime.internal.remote.MemberCalls;
import io.consenso.runtime.internal.remote.ServedReplica;
import io.consenso.runtime.internal.snapshot.IntactSnapshots;
import io.consenso.runtime.internal.snapshot.LastSnapshot;
import io.consenso.runtime.internal.snapshot.SnapshotTrigger;
import io.consenso.runtime.internal.snapshot.Snapshots;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.Host;
import io.consenso.spi.Log;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/** Creates the parts of a replica, connects them, and ends them in the right order. */
final class ReplicaAssembly {
    private static final Logger LOG = ForeignText.logger(ReplicaAssembly.class);
    private static final Duration CHECKPOINT_TIMEOUT = Duration.ofMinutes(10);
    private static final int PAGE_BYTES = 32 << 10;

    final ReplicaLog log;
    final LocalRequests requests;
    final VirtualCallers virtualCallers;
    final ApplyLane apply;
    final Snapshots snapshots;
    final ReplicaLoop<?> loop;

    /** Empty if the state machine has no effects. */
    final Optional<Subscriptions> subscriptions;

    /** Empty if all commands enter the log. */
    final Optional<Admission> admission;

    private final ReplicaContext context;
    private final IntactSnapshots store;
    private final LoopLane lane;
    private final Host.Lane submitting;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final Queue<CompletableFuture<SnapshotMeta>> checkpoints = new ConcurrentLinkedQueue<>();
    private volatile boolean hasEndedSnapshots;
    private volatile boolean skipsLastSnapshot;
    private volatile Optional<ClientServer> clients = Optional.empty();
    private volatile Optional<MemberCalls> calls = Optional.empty();

    /** Restores the newest snapshot and creates the parts. They are idle until {@link #start}. */
    ReplicaAssembly(ReplicaContext context, GroupSetup<?> setup, ReplicationStyle replication, Log stored)
            throws IOException {
        this.context = context;
        ReplicaOptions options = context.options();
        new FrameLimit(context.transport().frameBytesMax()).require(options, replication, setup.engine());
        admission = replication.newAdmission(context.name());
        StoredState state = new StoredState(
                stored.hardState(),
                context.self(),
                context.storage().storageId(),
                setup.engine().name());
        StartChecks checks = new StartChecks(context, setup, state);
        checks.requireSettings();
        context.identity().learn(state.groupId());
        String withoutFounders = state.isMember()
                ? "returns to its group"
                : setup.mayFound() ? "waits to join or found a group" : "joins an existing group";
        LOG.info(
                "{}: {}",
                context.name(),
                setup.founders().map(setup.engine()::describe).orElse(withoutFounders));
        state.continuations().forEach(made -> LOG.info("{}: the group was {}", context.name(), ForeignText.line(made)));
        store = new IntactSnapshots(context, replication.state().feature(DiskState.class));
        LogTail tail = new LogTail(
                stored,
                options.cacheBytes(),
                options.unsyncedBytesMax(),
                context.node().cachedBytes());
        lane = new LoopLane(context);
        requests = new LocalRequests(context, new RequestCoalescer(context, lane));
        submitting = context.host().lightLane(context.name() + "-callers");
        virtualCallers = new VirtualCallers(
                context.host(),
                submitting,
                context.callbacks(),
                // Commands and queries each have this limit.
                (int) Math.min(Integer.MAX_VALUE, 2L * options.pendingCommandsMax()),
                Math.max(options.pendingBytesMax(), context.node().budget().bytesMax(MemoryBudget.Use.LOCAL_REQUESTS)),
                action -> requests.batch(action::run));
        SnapshotTrigger trigger = new SnapshotTrigger(
                options, context.self(), setup.founders(), context.host().nanoTime());
        apply = new ApplyLane(context, replication, tail, requests, store, trigger, new FromApply());
        subscriptions = apply.features()
                .feed()
                .map(feed -> new Subscriptions(
                        context.name(), context.host(), from -> feed.read(from, PAGE_BYTES, Long.MAX_VALUE)));
        // Only a member can be repaired. For others, the store says what is wrong.
        Optional<SnapshotStore.Stored> newest = state.isMember() ? store.latest() : store.latestOrThrow();
        checks.requireVoters(newest.map(snapshot -> snapshot.meta().membership()));
        try {
            newest = restoreUnlessDamaged(newest);
            if (store.live().isPresent()) {
                store.live().get().ensureOpen();
            }
            if (newest.isPresent()) {
                long index = newest.get().meta().index();
                state.beginHistoryIfRestored(context, index);
                if (state.isMember() && isFetched(index, tail)) {
                    state.setCopiedAt(index);
                }
            }
            FrameSender frames = new FrameSender(context, state);
            snapshots = Snapshots.of(context, setup.kind(), store, frames, new FromSnapshots());
            log = new ReplicaLog(context, state, tail);
            loop = new ReplicaLoop<>(
                    context,
                    setup,
                    lane,
                    log,
                    requests,
                    frames,
                    apply,
                    snapshots,
                    newest.map(SnapshotStore.Stored::meta));
        } catch (Throwable t) {
            // The restored sessions use the memory budget, and a state in files is open.
            apply.close();
            throw t;
        }
    }

    /** Returns whether the log lacks the last entry of a snapshot, as it does if a crash has ended its installation. */
    private static boolean isFetched(long snapshotIndex, LogTail tail) {
        try {
            return tail.epochAt(snapshotIndex).isEmpty();
        } catch (UncheckedIOException damaged) {
            // The entry exists, and a repair follows.
            return false;
        }
    }

    private Optional<SnapshotStore.Stored> restoreUnlessDamaged(Optional<SnapshotStore.Stored> snapshot)
            throws IOException {
        try {
            if (snapshot.isPresent()) {
                apply.restoreNow(snapshot.get());
            }
            return snapshot;
        } catch (DamagedSnapshotException e) {
            return Optional.empty();
        }
    }

    /** Lets the replica receive frames and run. */
    void start(ServedReplica served) {
        try {
            connect(served);
        } catch (Throwable t) {
            calls.ifPresent(MemberCalls::close);
            apply.close();
            throw t;
        }
    }

    private void connect(ServedReplica served) {
        context.host().started(loop::halt);
        MemberCalls members = new MemberCalls(context, served, loop);
        members.start();
        calls = Optional.of(members);
        context.transport().subscribe(context.group(), loop.router());
        clients = context.options().servesClients()
                ? Optional.of(new ClientServer(
                        context, served, loop, requests.remote(), snapshots.server(), members, admission))
                : Optional.empty();
        clients.ifPresent(server -> context.node().addresses().clients().serve(context.group(), server));
        lane.wake(Reason.DUTY, Place.HERE);
        apply.start();
        snapshots.start();
    }

    /** Call it after {@link #start}. */
    MemberCalls calls() {
        return calls.orElseThrow();
    }

    CompletableFuture<SnapshotMeta> checkpoint() {
        CompletableFuture<SnapshotMeta> future = new CompletableFuture<>();
        context.callbacks().failAfter(CHECKPOINT_TIMEOUT, future);
        checkpoints.removeIf(CompletableFuture::isDone);
        checkpoints.add(future);
        apply.checkpoint(future);
        if (hasEndedSnapshots) {
            failCheckpoints();
        }
        return future;
    }

    /** The apply lane cannot fail them while its callback closes the replica, and no timer is left after that. */
    private void failCheckpoints() {
        for (var future = checkpoints.poll(); future != null; future = checkpoints.poll()) {
            if (!future.isDone()) {
                context.callbacks().fail(future, ReplicaContext.closedFault());
            }
        }
    }

    boolean isClosed() {
        return closed.get();
    }

    /** Begins to hand leadership over. Returns false if closing has begun before. {@link Closing} takes the next steps. */
    boolean tryBeginClose() {
        if (!closed.compareAndSet(false, true)) {
            return false;
        }
        virtualCallers.submitWaiting();
        // First, so that the last positions enter the log before the hand-over.
        apply.features().consumers().stop(ReplicaContext.closedFault());
        var unused = loop.resign();
        return true;
    }

    /** Waits for the hand-over until this time. Then fails the requests, and lets the state machine begin nothing new. */
    void stop(long handOverUntilNanos) {
        long left = Math.max(0, handOverUntilNanos - context.host().nanoTime());
        context.host().await(loop.resign(), left);
        context.node().addresses().clients().stopServing(context.group());
        // Before the snapshot, so that the peers learn of the stop at once, and the log is not compacted.
        loop.close();
        virtualCallers.close(loop.fault().map(context::haltedFault).orElseGet(ReplicaContext::closedFault));
        submitting.close();
        apply.beginClose();
    }

    /** Ends the lanes when an abandoned snapshot has ended, without waiting for that. */
    void endLater(Runnable release) {
        // The snapshot may still write, so the group and the storage must stay reserved.
        LOG.warn("{}: the last snapshot hangs; the storage stays open until it has ended", context.name());
        Host host = context.node().host();
        Host.Lane closing = host.lane(context.name() + "-close");
        closing.defer(() -> {
            try (closing) {
                end(new CloseWait(host), release);
            }
        });
    }

    /** A callback that closes the replica blocks the lane that would capture the state. */
    void skipLastSnapshot() {
        skipsLastSnapshot = true;
    }

    private boolean mayTakeLastSnapshot(CloseWait wait) {
        return context.options().snapshotOnClose()
                && !(context.postponesSnapshots() && store.latest().isEmpty())
                && !skipsLastSnapshot
                && wait.hasTimeForSnapshot()
                && !requests.isBatch()
                && loop.fault().isEmpty()
                && loop.spaceRefusal().isEmpty()
                && loop.engine().repair().isEmpty()
                && store.damage().isEmpty();
    }

    /**
     * Takes a snapshot, so that the next build need not apply the log. If it is abandoned while it runs, returns a future for
     * its end.
     */
    Optional<CompletableFuture<?>> takeLastSnapshot(CloseWait wait) {
        if (!mayTakeLastSnapshot(wait)) {
            return Optional.empty();
        }
        LastSnapshot last = new LastSnapshot();
        apply.captureLast(last);
        if (wait.awaitSnapshot(last.ended())) {
            return Optional.empty();
        }
        LOG.info("{}: stops without a new snapshot, which takes too long", context.name());
        if (last.tryClaim()) {
            return Optional.empty();
        }
        snapshots.writer().abandon();
        return Optional.of(last.ended());
    }

    /** Takes the last two steps. */
    void end(CloseWait wait, Runnable release) {
        endLanes(wait);
        finishClose(wait, release);
    }

    /** Ends all lanes but that of the listeners, which gets its last event. */
    void endLanes(CloseWait wait) {
        apply.close();
        requests.proposals().answerRest();
        snapshots.close();
        hasEndedSnapshots = true;
        failCheckpoints();
        calls.ifPresent(MemberCalls::close);
        clients.ifPresent(ClientServer::close);
        context.node().log().awaitWritten();
        subscriptions.ifPresent(open -> open.close(ReplicaContext.closedFault(), wait));
        apply.features().consumers().close(wait);
        context.callbacks().beginClose(wait);
    }

    void finishClose(CloseWait wait, Runnable release) {
        context.callbacks().finishClose(wait);
        context.host().closed();
        release.run();
    }

    /** Connects the snapshots with the other parts. */
    private final class FromSnapshots implements Snapshots.Events {
        @Override
        public Progress progress() {
            return loop.progress();
        }

        @Override
        public Future<?> replace() {
            return checkpoint();
        }

        @Override
        public boolean mayReplaceSnapshot() {
            return apply.features().outcomes().trust().mayTakeSnapshot();
        }

        @Override
        public void stateDamaged(String cause) {
            // In this order, because a repair may end now. The loop begins one, or halts if no peer has the data.
            if (loop.engine().repair().isEmpty() && store.isStateDamaged()) {
                loop.engine().unreadable(new UncheckedIOException(new IOException(cause)));
            }
        }

        @Override
        public void fetched(SnapshotStore.Stored snapshot) {
            apply.restore(
                    snapshot,
                    meta -> {
                        loop.engine().snapshotInstalled(meta);
                        context.callbacks().tell(listener -> listener.onSnapshot(meta, true));
                    },
                    loop.engine()::snapshotLost);
        }

        @Override
        public void fetchFailed(Progress.Fetch fetch) {
            loop.engine().fetchFailed(fetch);
        }
    }

    /** Connects the state machine with the other parts. */
    private final class FromApply implements ApplyLane.Events {
        @Override
        public void wake() {
            lane.wake(Reason.DUTY, Place.HERE);
        }

        @Override
        public void captured(
                LogPosition at,
                Membership members,
                SnapshotTrigger.Kept kept,
                SnapshotHeader header,
                ReplicatedState.Snapshot state,
                List<CompletableFuture<SnapshotMeta>> checkpoints) {
            SnapshotMeta meta = new SnapshotMeta(at.index(), at.epoch(), members);
            snapshots
                    .writer()
                    .write(
                            meta,
                            header,
                            state,
                            checkpoints,
                            written -> {
                                loop.engine().snapshotTaken(written, kept);
                                context.callbacks().tell(listener -> listener.onSnapshot(written, false));
                            },
                            apply::captureFinished);
        }

        @Override
        public Membership founders() {
            return loop.engine().founders().orElseThrow();
        }

        @Override
        public boolean isSnapshotFetched() {
            return !loop.isSnapshotUrgent() && snapshots.server().isFetched();
        }

        @Override
        public boolean isSnapshotServed() {
            return snapshots.server().isServing();
        }

        @Override
        public void unreadable(UncheckedIOException cause) {
            loop.engine().unreadable(cause);
        }

        @Override
        public void fault(Throwable cause) {
            loop.halt(cause);
            store.halted();
        }

        @Override
        public void digested(long index, int digest, boolean isCanonical) {
            loop.comparison().checked(index, digest, isCanonical);
        }

        @Override
        public void copied(long index) {
            loop.comparison().copied(index);
        }

        @Override
        public void mismatchChanged() {
            loop.comparison().mismatchChanged();
        }

        @Override
        public boolean hasCaughtUp(long index) {
            return loop.hasCaughtUp(index);
        }

        @Override
        public void stopped(ConsensusException.Halted reason) {
            subscriptions.ifPresent(open -> open.stop(reason));
        }
    }
}
