// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.replica;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Divergence;
import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.GroupIdentity;
import io.consenso.GroupPosition;
import io.consenso.Health;
import io.consenso.MappedFuture;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.SnapshotMeta;
import io.consenso.StateView;
import io.consenso.Status;
import io.consenso.Version;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.apply.ApplyLane;
import io.consenso.runtime.internal.apply.ReplicationStyle;
import io.consenso.runtime.internal.feed.FeedPage;
import io.consenso.runtime.internal.feed.Subscriptions;
import io.consenso.runtime.internal.log.GroupSetup;
import io.consenso.runtime.internal.loop.ReplicaLoop;
import io.consenso.runtime.internal.member.MembershipRequests;
import io.consenso.runtime.internal.node.CloseWait;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.remote.ServedReplica;
import io.consenso.runtime.internal.request.HistoryQuery;
import io.consenso.runtime.internal.request.LocalRequests;
import io.consenso.runtime.internal.request.Reads;
import io.consenso.runtime.internal.wire.Format;
import io.consenso.runtime.proto.CheckReply;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A started replica. Passes each call of the public class to the part that executes it. Thread-safe. */
public final class RunningReplica implements ServedReplica {
    private final ReplicaContext context;
    private final GroupSetup<?> setup;
    private final ReplicaAssembly parts;
    private final LocalRequests requests;
    private final ApplyLane apply;
    private final ReplicaLoop<?> loop;
    private final HealthCheck health;
    private final Supplier<Optional<PeerId>> leader;

    /** Restores the newest snapshot and starts the replica. */
    public RunningReplica(ReplicaContext context, GroupSetup<?> setup, ReplicationStyle replication)
            throws IOException {
        this.context = context;
        this.setup = setup;
        parts = new ReplicaAssembly(context, setup, replication);
        requests = parts.requests;
        apply = parts.apply;
        loop = parts.loop;
        health = new HealthCheck(context, parts);
        leader = () -> parts.loop.progress().leader();
        parts.start(this);
    }

    public CompletableFuture<Bytes> propose(Bytes command) {
        CompletableFuture<Bytes> future = new CompletableFuture<>();
        try {
            setup.kind().requireServes(context.self(), leader);
            if (command.length() > context.options().commandBytesMax()) {
                throw new ConsensusException.TooLarge("a command of " + command.length() + " bytes, at most "
                        + context.options().commandBytesMax() + " are accepted");
            }
            loop.spaceRefusal().ifPresent(reason -> {
                throw new ConsensusException.NoSpace(reason);
            });
            requests.propose(command, future, deadline());
        } catch (ConsensusException refused) {
            future.completeExceptionally(refused);
        }
        return future;
    }

    public Version version() {
        return apply.version();
    }

    @Override
    public CompletableFuture<Bytes> query(Bytes query, ReadMode mode, @Nullable Runnable remoteCheck) {
        return query(query, mode, remoteCheck, null);
    }

    /** Runs a function on a view of the state. */
    public <T> CompletableFuture<T> read(ReadMode mode, Function<StateView, T> function) {
        if (setup.kind().hasState() && !apply.features().hasViews()) {
            return CompletableFuture.failedFuture(
                    new ConsensusException.NotSupported("the state machine is no ViewableState"));
        }
        AtomicReference<T> result = new AtomicReference<>();
        CompletableFuture<Bytes> ran = query(Bytes.EMPTY, mode, null, view -> {
            result.set(function.apply(view));
            return Bytes.EMPTY;
        });
        return MappedFuture.of(ran, empty -> result.get());
    }

    public Flow.Publisher<FeedEvent<Bytes>> events(EventPosition from) {
        return parts.subscriptions.map(open -> open.from(from)).orElseGet(() -> Subscriptions.failing(noFeed()));
    }

    @Override
    public CompletableFuture<FeedPage> readFeed(EventPosition from, int bytesMax, long untilNanos) {
        return apply.features()
                .feed()
                .map(feed -> feed.read(from, bytesMax, untilNanos))
                .orElseGet(() -> CompletableFuture.failedFuture(noFeed()));
    }

    @Override
    public CompletableFuture<EventPosition> feedEnd() {
        return apply.features().feed().isEmpty()
                ? CompletableFuture.failedFuture(noFeed())
                : MappedFuture.of(
                        query(Reads.BARRIER, ReadMode.LINEARIZABLE, null), passed -> EventPosition.after(position()));
    }

    private ConsensusException noFeed() {
        return setup.kind().hasState()
                ? new ConsensusException.NotSupported(
                        "the state machine emits no events, because it is no EffectSource")
                : new ConsensusException.NotLeader(context.self() + " is a witness, which has no events", leader.get());
    }

    @Override
    public List<Divergence> divergences() {
        return loop.digests().known();
    }

    @Override
    public CompletableFuture<Long> check() {
        if (!Format.DIGESTS.isPartOf(apply.version())) {
            throw new IllegalArgumentException("a check needs version 3 of the library on all members");
        }
        CompletableFuture<Long> logged = apply.features().check().next();
        context.callbacks().failAfter(context.options().requestTimeout(), logged);
        loop.operations().check();
        return logged;
    }

    @Override
    public CheckReply checked(long index) {
        if (!setup.kind().hasState()) {
            return CheckReply.newBuilder().setProblem("it is a witness").build();
        }
        boolean hasHalted = loop.fault().isPresent();
        CheckReply outcome = apply.features().check().outcome(index);
        return hasHalted && !outcome.hasDigest()
                ? outcome.toBuilder().setProblem("it has halted").build()
                : outcome;
    }

    private CompletableFuture<Bytes> query(
            Bytes query, ReadMode mode, @Nullable Runnable remoteCheck, @Nullable Function<StateView, Bytes> function) {
        CompletableFuture<Bytes> future = new CompletableFuture<>();
        try {
            setup.kind().requireServes(context.self(), leader);
            if (mode.history().isPresent()) {
                ReadMode atIndex = ReadMode.atLeast(mode.indexMin());
                return new HistoryQuery(context.identity(), mode.history().get(), query)
                        .run(bytes -> query(bytes, atIndex, remoteCheck, function));
            }
            long now = context.host().nanoTime();
            Reads.Read read = new Reads.Read(query, mode.trustsLease(), remoteCheck, future, context.deadline(now));
            read.readWith(function);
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
        return parts.checkpoint();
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
            loop.operations()
                    .changeMembership(
                            new MembershipRequests.Request(requested, returning, isForced, future, deadline()));
        } catch (ConsensusException refused) {
            future.completeExceptionally(refused);
        }
        return future;
    }

    @Override
    public CompletableFuture<Membership> replaceStorage(PeerId peer) {
        return new StorageReplacement(this::changeMembership, peer).begin(status().membership());
    }

    @Override
    public Status status() {
        Progress progress = loop.progress();
        return new Status(
                setup.engine().name(),
                progress.role(),
                progress.epoch(),
                progress.leader(),
                progress.commitIndex(),
                apply.appliedIndex(),
                parts.snapshots.store().latest().map(s -> s.meta().index()).orElse(0L),
                progress.membership(),
                apply.version(),
                requests.count(),
                parts.log.tail().unsyncedBytes(),
                loop.router().framesDropped(),
                parts.log.latency(),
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
        long index = apply.appliedIndex();
        return identity().map(known -> new GroupPosition(known, index)).orElse(GroupPosition.ZERO);
    }

    @Override
    public Health health() {
        return health.health();
    }

    public Optional<String> damage() {
        return health.damage();
    }

    /** Stops the replica and ends its lanes. Returns false if that has happened before. */
    public boolean close(long handOverUntilNanos, CloseWait wait) {
        return parts.close(handOverUntilNanos, wait);
    }

    public void resign() {
        CompletableFuture<Void> unused = loop.operations().resign();
    }

    public void snapshotNeeded() {
        loop.operations().demand().storageAsks();
    }

    private long deadline() {
        return context.deadline(context.host().nanoTime());
    }
}
