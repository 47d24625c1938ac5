// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.replica;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.GroupPosition;
import io.consenso.Health;
import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.ReplicatedState;
import io.consenso.SnapshotMeta;
import io.consenso.Status;
import io.consenso.Version;
import io.consenso.engine.Progress;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.apply.ApplyLane;
import io.consenso.runtime.internal.apply.ReplicationStyle;
import io.consenso.runtime.internal.log.FrameSender;
import io.consenso.runtime.internal.log.GroupSetup;
import io.consenso.runtime.internal.log.LogTail;
import io.consenso.runtime.internal.log.ReplicaLog;
import io.consenso.runtime.internal.log.StartChecks;
import io.consenso.runtime.internal.log.StoredState;
import io.consenso.runtime.internal.loop.LoopLane;
import io.consenso.runtime.internal.loop.LoopParts;
import io.consenso.runtime.internal.loop.ReplicaLoop;
import io.consenso.runtime.internal.member.MembershipRequests;
import io.consenso.runtime.internal.node.CloseWait;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.remote.ClientServer;
import io.consenso.runtime.internal.remote.ServedReplica;
import io.consenso.runtime.internal.request.HistoryQuery;
import io.consenso.runtime.internal.request.LocalRequests;
import io.consenso.runtime.internal.request.Reads;
import io.consenso.runtime.internal.snapshot.IntactSnapshots;
import io.consenso.runtime.internal.snapshot.SnapshotTrigger;
import io.consenso.runtime.internal.snapshot.Snapshots;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The parts of a started replica. Passes each call of the public class to the part that executes it. Thread-safe. */
public final class RunningReplica implements ServedReplica {
    private static final Logger LOG = LoggerFactory.getLogger(RunningReplica.class);

    private static final Duration CHECKPOINT_TIMEOUT = Duration.ofMinutes(10);

    /** A write or a call of the state machine hangs if it takes longer. */
    private static final long HANGING_NANOS = Duration.ofSeconds(2).toNanos();

    private final ReplicaContext context;
    private final String engine;
    private final boolean isWitness;
    private final LoopLane lane;
    private final ReplicaLog log;
    private final LocalRequests requests;
    private final ApplyLane apply;
    private final Snapshots snapshots;
    private final ReplicaLoop<?> loop;
    private final Optional<ClientServer> clients;
    private final AtomicBoolean closed = new AtomicBoolean();

    public RunningReplica(ReplicaContext context, GroupSetup<?> setup, ReplicationStyle replication) throws IOException {
        this.context = context;
        engine = setup.engine().name();
        isWitness = setup.isWitness();
        LOG.info(
                "{}: {}",
                context.name(),
                setup.founders().map(setup.engine()::describe).orElse("joins an existing group"));
        ReplicaOptions options = context.options();
        new FrameLimit(context.transport().frameBytesMax()).require(options, replication, setup.engine());
        Log stored = context.storage().log(context.group());
        StoredState state = new StoredState(stored.hardState(), context.storage().storageId(), engine);
        StartChecks checks = new StartChecks(context, setup, state);
        checks.requireSettings();
        context.identity().learn(state.groupId());
        state.continuations().forEach(made -> LOG.info("{}: the group was {}", context.name(), ForeignText.line(made)));
        LogTail tail = new LogTail(
                stored,
                options.cacheBytes(),
                options.unsyncedBytesMax(),
                context.node().cachedBytes());
        lane = new LoopLane(context);
        requests = new LocalRequests(context, this::wake);
        SnapshotTrigger trigger = new SnapshotTrigger(
                options, context.self(), setup.founders(), context.host().nanoTime());
        apply = new ApplyLane(context, replication, tail, requests, trigger, new FromApply());
        IntactSnapshots store = new IntactSnapshots(context.storage(), context.group());
        // Only a member can be repaired. For others, the store says what is wrong.
        Optional<SnapshotStore.Stored> newest = state.isMember()
                ? store.latest()
                : context.storage().snapshots(context.group()).latest();
        checks.requireVoters(newest.map(snapshot -> snapshot.meta().membership()));
        try {
            newest = restoreUnlessDamaged(store, newest);
            if (newest.isPresent()) {
                state.beginHistoryIfRestored(context, newest.get().meta().index());
            }
            FrameSender frames = new FrameSender(context, state);
            snapshots = Snapshots.of(context, isWitness, store, frames, new FromSnapshots());
            log = new ReplicaLog(context, state, tail);
            loop = new ReplicaLoop<>(
                    new LoopParts<>(context, setup, lane, log, requests, frames, apply, snapshots), newest.map(SnapshotStore.Stored::meta));
        } catch (Throwable t) {
            // The restored sessions draw from the budget.
            apply.close();
            throw t;
        }
        context.host().started(loop.end()::halt);
        context.transport().subscribe(context.group(), loop.router());
        clients = options.servesClients()
                ? Optional.of(new ClientServer(context, this, loop, requests.remote(), snapshots.server()))
                : Optional.empty();
        clients.ifPresent(server -> context.transport().subscribe(Transport.FROM_CLIENT + context.group(), server));
        lane.wake();
    }

    private Optional<SnapshotStore.Stored> restoreUnlessDamaged(
            IntactSnapshots store, Optional<SnapshotStore.Stored> snapshot) throws IOException {
        try {
            if (snapshot.isPresent()) {
                apply.restoreNow(store, snapshot.get());
            }
            return snapshot;
        } catch (IntactSnapshots.DamagedException e) {
            return Optional.empty();
        }
    }

    public CompletableFuture<Bytes> propose(Bytes command) {
        CompletableFuture<Bytes> future = new CompletableFuture<>();
        if (isWitness) {
            future.completeExceptionally(witnessRefusal());
            return future;
        }
        if (command.length() > context.options().commandBytesMax()) {
            future.completeExceptionally(new ConsensusException.TooLarge("a command of " + command.length()
                    + " bytes, at most " + context.options().commandBytesMax() + " are accepted"));
            return future;
        }
        try {
            loop.spaceRefusal().ifPresent(reason -> {
                throw new ConsensusException.NoSpace(reason);
            });
            requests.propose(command, future, deadline());
        } catch (ConsensusException refused) {
            future.completeExceptionally(refused);
        }
        return future;
    }

    private ConsensusException witnessRefusal() {
        return new ConsensusException.NotLeader(
                context.self() + " is a witness, which stores no commands; use another replica",
                loop.progress().leader());
    }

    public Version version() {
        return apply.version();
    }

    @Override
    public CompletableFuture<Bytes> query(Bytes query, ReadMode mode, @Nullable Runnable remoteCheck) {
        CompletableFuture<Bytes> future = new CompletableFuture<>();
        if (isWitness) {
            future.completeExceptionally(witnessRefusal());
            return future;
        }
        if (mode.history().isPresent()) {
            ReadMode atIndex = ReadMode.atLeast(mode.indexMin());
            return new HistoryQuery(context.identity(), mode.history().get(), query).run(bytes -> query(bytes, atIndex, remoteCheck));
        }
        long now = context.host().nanoTime();
        Reads.Read read = new Reads.Read(query, mode.trustsLease(), remoteCheck, future, context.deadline(now));
        try {
            OptionalLong index = requests.reads().knownIndex(mode, now);
            if (index.isPresent()) {
                requests.queryLocally(read);
                apply.serve(index.getAsLong(), List.of(read));
            } else {
                requests.query(read);
            }
        } catch (ConsensusException refused) {
            future.completeExceptionally(refused);
        }
        return future;
    }

    public void batch(Runnable action) {
        requests.batch(action::run);
    }

    @Override
    public CompletableFuture<SnapshotMeta> checkpoint() {
        CompletableFuture<SnapshotMeta> future = new CompletableFuture<>();
        context.callbacks().failAfter(CHECKPOINT_TIMEOUT, future);
        apply.checkpoint(future);
        return future;
    }

    @Override
    public CompletableFuture<Void> transferLeadership(PeerId to) {
        CompletableFuture<Void> future = new CompletableFuture<>();
        try {
            loop.operations().transferLeadership(to, future, deadline());
        } catch (ConsensusException refused) {
            future.completeExceptionally(refused);
        }
        return future;
    }

    @Override
    public CompletableFuture<Membership> changeMembership(Membership requested, boolean isForced) {
        return changeMembership(requested, Optional.empty(), isForced);
    }

    private CompletableFuture<Membership> changeMembership(
            Membership requested, Optional<PeerId> returning, boolean isForced) {
        CompletableFuture<Membership> future = new CompletableFuture<>();
        try {
            loop.operations().changeMembership(new MembershipRequests.Request(requested, returning, isForced, future, deadline()));
        } catch (ConsensusException refused) {
            future.completeExceptionally(refused);
        }
        return future;
    }

    @Override
    public CompletableFuture<Membership> replaceStorage(PeerId peer) {
        Membership before = status().membership();
        Membership.Member lost = before.member(peer);
        CompletableFuture<Membership> replaced = new CompletableFuture<>();
        // Two changes, because quorums count members by name. The new storage must never vote for the lost one.
        var unused = changeMembership(before.without(peer), Optional.of(peer), false)
                .whenComplete((rest, failure) -> {
                    if (failure != null) {
                        replaced.completeExceptionally(failure);
                    } else if (lost.isWitness()) {
                        addAgain(peer, rest.withWitness(peer, lost.address()), replaced);
                    } else if (before.learners().contains(peer)) {
                        addAgain(peer, rest.withLearner(peer, lost.address()), replaced);
                    } else {
                        addAgain(peer, rest.withVoter(peer, lost.address()), replaced);
                    }
                });
        return replaced;
    }

    private void addAgain(PeerId peer, Membership requested, CompletableFuture<Membership> replaced) {
        var unused = changeMembership(requested, false).whenComplete((members, failure) -> {
            if (failure == null) {
                replaced.complete(members);
            } else {
                replaced.completeExceptionally(new ConsensusException.OutcomeUnknown(
                        peer + " was removed, but is not a member again yet: " + failure.getMessage()));
            }
        });
    }

    @Override
    public Status status() {
        Progress progress = loop.progress();
        return new Status(
                engine,
                progress.role(),
                progress.epoch(),
                progress.leader(),
                progress.commitIndex(),
                apply.applied().index(),
                snapshots.store().latest().map(s -> s.meta().index()).orElse(0L),
                progress.membership(),
                apply.version(),
                requests.count(),
                log.tail().unsyncedBytes(),
                loop.router().framesDropped(),
                log.latency(),
                apply.latency(),
                loop.fault());
    }

    public int sessions() {
        return apply.sessionCount();
    }

    public Optional<GroupIdentity> identity() {
        return context.identity().get();
    }

    public GroupPosition position() {
        long index = apply.applied().index();
        return identity().map(known -> new GroupPosition(known, index)).orElse(GroupPosition.ZERO);
    }

    @Override
    public Health health() {
        Optional<String> end =
                closed.get() ? Optional.of("closed") : loop.fault().map(cause -> "halted: " + cause);
        return new Health(end.isEmpty(), end.or(this::problem));
    }

    public Optional<String> damage() {
        return closed.get()
                ? Optional.empty()
                : loop.engine().repair().or(() -> context.storage().damage(context.group()).map(Storage.Damage::cause));
    }

    private Optional<String> problem() {
        Optional<String> repair = loop.engine().repair();
        long longAgo = context.host().nanoTime() - HANGING_NANOS;
        if (context.node().log().isWritingSince(longAgo)) {
            return Optional.of("the disk hangs");
        } else if (apply.isBusySince(longAgo)) {
            return Optional.of("the state machine or a callback hangs");
        } else if (repair.isPresent()) {
            return repair;
        } else if (!loop.engine().isMember()) {
            return Optional.of("not a member of the group");
        } else if (loop.progress().leader().isEmpty()) {
            return Optional.of("no leader is known");
        } else if (context.node().log().space().isFull()) {
            return Optional.of("the disk is nearly full");
        }
        return loop.progress().fetch().map(fetch -> "fetches a snapshot from " + fetch.from());
    }

    /** Stops the replica and ends its lanes. Returns false if that has happened before. */
    public boolean close(long handOverUntilNanos, CloseWait wait) {
        if (!closed.compareAndSet(false, true)) {
            return false;
        }
        long left = Math.max(0, handOverUntilNanos - context.host().nanoTime());
        context.host().await(loop.operations().resign(), left);
        context.transport().unsubscribe(Transport.FROM_CLIENT + context.group());
        loop.end().close();
        apply.close();
        snapshots.close();
        clients.ifPresent(ClientServer::close);
        context.node().log().awaitWritten();
        context.callbacks().close(wait);
        context.host().closed();
        return true;
    }

    public void resign() {
        CompletableFuture<Void> unused = loop.operations().resign();
    }

    public void snapshotNeeded() {
        loop.operations().demand().storageAsks();
    }

    private void wake(LocalRequests.Wake wake) {
        switch (wake) {
            case NOW -> lane.wake();
            case SOON -> lane.wakeApart();
            case NONE -> {}
        }
    }

    private long deadline() {
        return context.deadline(context.host().nanoTime());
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
        public void fetched(SnapshotStore.Stored snapshot) {
            apply.restore(
                    snapshots.store(),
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
            lane.wake();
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
            return !loop.operations().demand().isUrgent() && snapshots.server().isFetched();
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
            loop.end().halt(cause);
        }
    }
}
