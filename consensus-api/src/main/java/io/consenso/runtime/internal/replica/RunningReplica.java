// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.replica;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Divergence;
import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.FeedHandler;
import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.GroupPosition;
import io.consenso.Health;
import io.consenso.LearnerLag;
import io.consenso.Membership;
import io.consenso.MigrationStatus;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.Standing;
import io.consenso.StateView;
import io.consenso.Status;
import io.consenso.Version;
import io.consenso.WaitingTimer;
import io.consenso.engine.Progress;
import io.consenso.internal.advice.Silence;
import io.consenso.internal.calls.LibraryCalls;
import io.consenso.internal.calls.Origin;
import io.consenso.internal.metrics.ReplicaFigures;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.apply.ApplyLane;
import io.consenso.runtime.internal.core.apply.ReplicationStyle;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.loop.ReplicaLoop;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.core.request.Proposal;
import io.consenso.runtime.internal.core.request.Read;
import io.consenso.runtime.internal.core.request.Reads;
import io.consenso.runtime.internal.feed.Consumers;
import io.consenso.runtime.internal.feed.FeedPage;
import io.consenso.runtime.internal.health.ServingAbility;
import io.consenso.runtime.internal.history.commandlog.LogServer;
import io.consenso.runtime.internal.history.scan.StateQuestions;
import io.consenso.runtime.internal.membership.StorageReplacement;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.remote.ServedReplica;
import io.consenso.runtime.internal.snapshot.CompactionReason;
import io.consenso.runtime.proto.CheckReply;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.ClientRequest;
import io.consenso.runtime.proto.ConsumerReport;
import io.consenso.runtime.proto.EraseReply;
import io.consenso.runtime.proto.EraseRequest;
import io.consenso.runtime.proto.MemberReport;
import io.consenso.spi.Host;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import io.consenso.spi.Surroundings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A started replica. Passes each call of the public class to the part that executes it. Thread-safe. */
public final class RunningReplica implements ServedReplica {
    private static final long READY_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final ReplicaContext context;
    private final GroupSetup<?> setup;
    private final ReplicaAssembly parts;
    private final LocalRequests requests;
    private final ApplyLane apply;
    private final ReplicaLoop<?> loop;
    private final HealthCheck health;
    private final ReplicaReads reads;
    private final Features features;
    private final ReplicaFigures figures;
    private final Supplier<Optional<PeerId>> leader;
    private volatile Optional<String> advice = Optional.empty();

    /** Restores the newest snapshot and starts the replica. */
    public RunningReplica(ReplicaContext context, GroupSetup<?> setup, ReplicationStyle replication, Log log)
            throws IOException {
        this.context = context;
        this.setup = setup;
        parts = new ReplicaAssembly(context, setup, replication, log);
        requests = parts.requests;
        apply = parts.apply;
        loop = parts.loop;
        figures = new ReplicaMeasures(parts, replication.state());
        health = new HealthCheck(context, parts, figures, () -> advice);
        leader = () -> parts.loop.end().progress().leader();
        reads = new ReplicaReads(context, setup.kind(), parts, leader);
        features = parts.features;
        parts.start(this);
    }

    public ReplicaFigures figures() {
        return figures;
    }

    public CompletableFuture<Bytes> propose(Bytes command) {
        return propose(command, null);
    }

    /** A new group opens no session before it has its version, so the version is known when the command is sent. */
    public CompletableFuture<Bytes> propose(Bytes command, int version) {
        if (features.initialVersion.isWaiting() && version <= context.version().application()) {
            return propose(command, () -> versionRefusal(version));
        }
        Optional<ConsensusException> refusal = versionRefusal(version);
        return refusal.isPresent() ? CompletableFuture.failedFuture(refusal.get()) : propose(command);
    }

    private Optional<ConsensusException> versionRefusal(int needed) {
        int common = version().application();
        return needed <= common
                ? Optional.empty()
                : Optional.of(new ConsensusException.NotSupported("the command needs version " + needed
                        + " on all members, but the group has version " + common));
    }

    private CompletableFuture<Bytes> propose(Bytes command, Proposal.@Nullable Condition condition) {
        Surroundings.requireStack();
        Origin origin = LibraryCalls.originOf(command);
        CompletableFuture<Bytes> future = origin.newFuture();
        try {
            setup.kind().requireServes(context.self(), leader);
            if (command.length() > context.options().commandBytesMax()) {
                throw new ConsensusException.TooLarge("a command of " + command.length() + " bytes, at most "
                        + context.options().commandBytesMax() + " are accepted");
            }
            spaceRefusal().ifPresent(reason -> {
                throw new ConsensusException.NoSpace(reason);
            });
            if (parts.admission.isPresent()) {
                parts.admission.get().require(command);
            }
            Proposal proposal = new Proposal(command, future, origin, deadline(), condition);
            if (parts.virtualCallers.tryEnter(origin)) {
                requests.propose(proposal);
            } else {
                parts.virtualCallers.add(command.length(), future, origin, () -> requests.propose(proposal));
            }
        } catch (ConsensusException refused) {
            requests.counts().failed(refused);
            future.completeExceptionally(refused);
        }
        return future;
    }

    /** Makes a rare call for the application, after the requests that it has submitted before. */
    public <T> CompletableFuture<T> administer(Supplier<CompletableFuture<T>> call) {
        try {
            context.callbacks().requireRoom(LibraryCalls.originOf(null));
        } catch (ConsensusException refused) {
            return CompletableFuture.failedFuture(refused);
        }
        return Surroundings.callOnPlatformThread(context.host(), () -> {
            parts.virtualCallers.submitWaiting();
            return call.get();
        });
    }

    @Override
    public Version version() {
        return features.migrations.inEffect();
    }

    @Override
    public CompletableFuture<Version> raiseVersion() {
        return features.versionProposals.raise();
    }

    @Override
    public Optional<MigrationStatus> migration() {
        return features.migrations.status();
    }

    @Override
    public CompletableFuture<Bytes> query(Bytes query, ReadMode mode, Read.@Nullable Remote remote) {
        return reads.query(query, mode, remote, null);
    }

    public Duration requestTimeout() {
        return context.options().requestTimeout();
    }

    /** Runs a function on a view of the state. */
    public <T> CompletableFuture<T> read(ReadMode mode, Function<StateView, T> function) {
        return reads.read(mode, function);
    }

    public CompletableFuture<List<WaitingTimer>> timers(String prefix, @Nullable String after) {
        return reads.timers(prefix, after);
    }

    public Flow.Publisher<FeedEvent<Bytes>> events(EventPosition from) {
        return reads.events(from);
    }

    public void consume(String name, FeedHandler<Bytes> handler) {
        if (setup.kind().hasState()) {
            Surroundings.runOnPlatformThread(
                    context.host(), () -> features.effects.consumers().add(name, handler));
        }
    }

    @Override
    public List<ConsumerReport> consumers() {
        return features.effects.consumers().positions().reports();
    }

    @Override
    public CompletableFuture<String> removeConsumer(String name) {
        return features.effects.consumers().remove(name);
    }

    @Override
    public CompletableFuture<EventPosition> skipEvent(String consumer, EventPosition event) {
        return features.effects.consumers().skip(consumer, event);
    }

    @Override
    public CompletableFuture<FeedPage> readFeed(EventPosition from, int bytesMax, long untilNanos) {
        return reads.readFeed(from, bytesMax, untilNanos);
    }

    @Override
    public CompletableFuture<EventPosition> feedEnd() {
        return reads.feedEnd(this::position);
    }

    @Override
    public List<String> overruledReplies() {
        return loop.log().stored().overruled().stream()
                .map(reply -> reply.getText())
                .toList();
    }

    @Override
    public List<Divergence> divergences() {
        return features.digests.known();
    }

    @Override
    public Optional<String> difference() {
        return features.guard.problem();
    }

    @Override
    public CompletableFuture<Long> check() {
        return features.checks.begin();
    }

    @Override
    public CheckReply checked(long index) {
        return features.checks.outcome(index);
    }

    @Override
    public CompletableFuture<Bytes> inspect(String topic, Bytes question) {
        return switch (topic) {
            case LogServer.ENTRIES -> parts.logServer.entriesAfter(question.toLong());
            case LogServer.SESSIONS -> parts.logServer.sessions();
            case Consumers.FAILURE -> features.effects.consumers().failedEvent(question.toUtf8());
            case StateQuestions.TABLES, StateQuestions.TIMERS -> reads.inspect(topic, question);
            default -> throw new IllegalArgumentException("this replica does not know the request; upgrade it");
        };
    }

    public void batch(Runnable action) {
        Surroundings.requireStack();
        parts.virtualCallers.batch(action);
    }

    @Override
    public CompletableFuture<SnapshotMeta> checkpoint() {
        return parts.snapshots.checkpoint();
    }

    @Override
    public CompletableFuture<EraseReply> erase(EraseRequest request) {
        return features.erasure.answer(request, () -> query(Reads.BARRIER, ReadMode.LINEARIZABLE, null));
    }

    @Override
    public CompletableFuture<Void> transferLeadership(PeerId to) {
        return features.transfer.request(to);
    }

    public boolean isSlowLeader(PeerId member) {
        return features.transfer.isSlow(member);
    }

    @Override
    public ServingAbility ability() {
        return features.ability;
    }

    @Override
    public Optional<String> spaceRefusal() {
        return loop.holds().isHeld(Holds.Scope.ADMISSION) ? features.space.refusal() : Optional.empty();
    }

    @Override
    public CompletableFuture<Membership> changeMembership(Membership requested, boolean isForced) {
        return features.members.change(requested, Optional.empty(), isForced);
    }

    @Override
    public CompletableFuture<Membership> replaceStorage(PeerId peer) {
        return new StorageReplacement(features.members::change, peer).begin(status().membership());
    }

    /** Executes an administrative request on the leader. */
    public CompletableFuture<ClientReply.Builder> onLeader(ClientRequest request) {
        return administer(() -> parts.calls().forward(request));
    }

    /** Returns whether any remote client may use the group, if only an administrator. */
    public boolean servesClients() {
        return parts.servesClients();
    }

    @Override
    public Status status() {
        Surroundings.requireStack();
        Progress progress = loop.end().progress();
        return new Status(
                setup.engine().name(),
                progress.role(),
                progress.epoch(),
                progress.leader(),
                progress.commitIndex(),
                apply.appliedIndex(),
                parts.snapshots.store().latest().map(s -> s.meta().index()).orElse(0L),
                progress.membership(),
                version(),
                requests.count() + parts.virtualCallers.count(),
                loop.log().tail().unsyncedBytes(),
                loop.router().framesDropped(),
                loop.log().latency(),
                apply.latency(),
                loop.end().fault());
    }

    public Standing standing() {
        return features.bootstrap.standing();
    }

    public boolean awaitsFounding() {
        return features.bootstrap.awaitsFounding() && health().isLive();
    }

    public boolean isWitness() {
        return !setup.kind().hasState();
    }

    public void found(Membership founders) {
        PeerId self = context.self();
        if (!setup.mayFound()) {
            throw new IllegalStateException("only a replica that was started with joinOrFound() takes founders");
        } else if (!founders.isVoter(self)
                || founders.isWitness(self) == setup.kind().hasState()) {
            throw new IllegalArgumentException("the founders " + founders + " must contain " + self + " as a "
                    + (setup.kind().hasState() ? "voter with data" : "witness"));
        } else if (!founders.equals(Membership.of(founders.voters(), founders.witnesses()))) {
            throw new IllegalArgumentException("the founders must come from Membership.of");
        } else if (standing().phase() == Standing.Phase.RESTORED
                && founders.voters().size() > 1) {
            throw new IllegalArgumentException(
                    "this storage contains a backup, so " + self + " must be the only founder");
        }
        // Throws if the options do not suit the founders.
        setup.engine().describe(founders);
        Surroundings.runOnPlatformThread(context.host(), () -> features.bootstrap.found(founders));
    }

    public void advise(Optional<String> text) {
        advice = text.map(ForeignText::line);
    }

    public List<String> holds() {
        return new CommandWaits(loop).names();
    }

    /** Leaves the holds out, because alerts and the autopilot take advice as a call for an operator. */
    public Optional<String> adviceWithoutHolds() {
        return health.allAdvice();
    }

    @Override
    public void describeHealth(MemberReport.Builder report) {
        health.describe(report);
    }

    @Override
    public OptionalInt toleratedFailures() {
        return loop.end().progress().role() == Role.LEADER
                ? OptionalInt.of(features.tolerance.tolerated())
                : OptionalInt.empty();
    }

    @Override
    public List<LearnerLag> learnerLags() {
        return features.lags.read();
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
        Surroundings.requireStack();
        return health.health();
    }

    /** Polls the health, because it is computed on demand and no event announces a change. */
    public void awaitReady(Duration timeout) throws InterruptedException, TimeoutException {
        Host host = context.host();
        String name = context.group() + "/" + context.self();
        long timeoutNanos = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
        long startNanos = host.nanoTime();
        for (Health now = health(); !now.isReady(); now = health()) {
            String problem = now.problem().orElseThrow();
            long passedNanos = host.nanoTime() - startNanos;
            if (!now.isLive()) {
                String message = name + " is " + problem;
                throw loop.end()
                        .fault()
                        .map(fault -> new ConsensusException.Halted(message, fault))
                        .orElseGet(() -> new ConsensusException.Halted(message));
            } else if (Thread.interrupted()) {
                throw new InterruptedException(name + " is not ready yet: " + problem);
            } else if (passedNanos >= timeoutNanos) {
                throw new TimeoutException(name + " is not ready after " + TimeUnit.NANOSECONDS.toMillis(timeoutNanos)
                        + " ms: " + failedConnections() + problem);
            }
            // Unlike a sleep, this lets the time of a simulated host pass.
            host.await(new CompletableFuture<>(), Math.min(READY_POLL_NANOS, timeoutNanos - passedNanos));
        }
    }

    /** A replica that knows a leader waits for something else. One that is no member may need any peer of its node. */
    private String failedConnections() {
        Set<PeerId> peers = loop.current().isMember()
                ? status().membership().members().keySet()
                : context.node().addresses().knownPeers();
        return Silence.failedConnections(context.transport(), peers)
                .filter(_ -> leader.get().isEmpty())
                .map(text -> text + "; ")
                .orElse("");
    }

    public Health healthWithoutAdvice() {
        return health.withoutAdvice();
    }

    public Optional<String> damage() {
        return health.damage();
    }

    /**
     * Stops the replicas and ends their lanes, except those for which that has begun before. All waits overlap.
     *
     * @param releases what runs for each replica when it has ended. All replicas must have this host
     */
    public static void closeAll(Host host, Map<RunningReplica, Runnable> releases) {
        Surroundings.runOnPlatformThread(host, () -> {
            Closing closing = new Closing(host);
            releases.forEach((replica, release) -> closing.add(replica.parts, release));
            closing.run();
        });
    }

    public void skipLastSnapshot() {
        parts.skipLastSnapshot();
    }

    public Optional<Throwable> fault() {
        return parts.loop.end().fault();
    }

    public void setWantsOtherVoters(boolean wants) {
        context.space().setWantsOtherVoters(wants);
    }

    public void snapshotNeeded() {
        parts.snapshots.demand().replaceLog(CompactionReason.STORAGE_NEEDS_IT);
    }

    public void compactionAdvised(Storage.CompactionAdvice advice) {
        parts.snapshots.compactionAdvised(advice);
    }

    private long deadline() {
        return context.deadline(context.host().nanoTime());
    }
}
