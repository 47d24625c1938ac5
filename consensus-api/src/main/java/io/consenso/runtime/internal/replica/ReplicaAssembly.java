// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.replica;

import io.consenso.DiskState;
import io.consenso.ForeignText;
import io.consenso.Membership;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.core.apply.ApplyLane;
import io.consenso.runtime.internal.core.apply.ReplicationStyle;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.JdkChange;
import io.consenso.runtime.internal.core.log.LogTail;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.log.StartChecks;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.ReplicaLoop;
import io.consenso.runtime.internal.core.request.Admission;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.history.commandlog.LogServer;
import io.consenso.runtime.internal.history.restore.RestoredLog;
import io.consenso.runtime.internal.node.CloseWait;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.node.VirtualCallers;
import io.consenso.runtime.internal.remote.ClientServer;
import io.consenso.runtime.internal.remote.MemberCalls;
import io.consenso.runtime.internal.remote.ServedReplica;
import io.consenso.runtime.internal.snapshot.IntactSnapshots;
import io.consenso.runtime.internal.snapshot.LastSnapshot;
import io.consenso.runtime.internal.snapshot.SnapshotPolicy;
import io.consenso.runtime.internal.snapshot.SnapshotWriter;
import io.consenso.runtime.internal.snapshot.Snapshots;
import io.consenso.spi.Host;
import io.consenso.spi.Log;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.SnapshotStore;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/** Creates the parts of a replica, connects them, and ends them in the right order. */
final class ReplicaAssembly {
    private static final Logger LOG = ForeignText.logger(ReplicaAssembly.class);

    final LocalRequests requests;
    final VirtualCallers virtualCallers;
    final ApplyLane apply;
    final Snapshots snapshots;
    final ReplicaLoop<?> loop;
    final Features features;
    final LogServer logServer;

    /** Empty if all commands enter the log. */
    final Optional<Admission> admission;

    private final ReplicaContext context;
    private final IntactSnapshots store;
    private final Host.Lane submitting;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean skipsLastSnapshot;
    private CompletableFuture<?> handOverBegun = CompletableFuture.completedFuture(true);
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
        JdkChange.record(state, context);
        String withoutFounders = state.isMember()
                ? "returns to its group"
                : setup.mayFound() ? "waits to join or found a group" : "joins an existing group";
        LOG.info(
                "{}: {}",
                context.name(),
                setup.founders()
                        .map(founders -> "uses the engine " + setup.engine().describe(founders))
                        .orElse(withoutFounders));
        state.continuations().forEach(made -> LOG.info("{}: the group was {}", context.name(), ForeignText.line(made)));
        store = new IntactSnapshots(context, replication.state().feature(DiskState.class));
        context.space().setHasStateOnDisk(store.live().isPresent());
        // Only a member can be repaired. For others, the store says what is wrong.
        Optional<SnapshotStore.Stored> newest = state.isMember() ? store.latest() : store.latestOrThrow();
        Optional<Membership> ofLog = RestoredLog.members(state, stored, context.self());
        checks.requireVoters(
                newest.map(snapshot -> snapshot.meta().membership()).or(() -> ofLog));
        LogTail tail = new LogTail(
                stored,
                options.cacheBytes(),
                options.unsyncedBytesMax(),
                context.node().cachedBytes());
        loop = new ReplicaLoop<>(context, setup, replication, new ReplicaLog(context, state, tail));
        requests = loop.requests();
        apply = loop.apply();
        submitting = context.host().lightLane(context.name() + "-callers");
        virtualCallers = new VirtualCallers(
                context.host(),
                submitting,
                context.callbacks(),
                // Commands and queries each have this limit.
                (int) Math.min(Integer.MAX_VALUE, 2L * options.pendingCommandsMax()),
                Math.max(options.pendingBytesMax(), context.node().budget().bytesMax(MemoryBudget.Use.LOCAL_REQUESTS)),
                action -> requests.batch(action::run));
        features = new Features(loop, store, newest);
        snapshots = features.snapshots;
        logServer = new LogServer(loop, store);
    }

    /** Lets the replica receive frames and run. */
    void start(ServedReplica served) {
        try {
            connect(served);
        } catch (Throwable t) {
            calls.ifPresent(MemberCalls::close);
            clients.ifPresent(ClientServer::close);
            features.closeState();
            throw t;
        }
    }

    private void connect(ServedReplica served) {
        MemberCalls members = new MemberCalls(served, loop, loop.router());
        members.start();
        calls = Optional.of(members);
        boolean servesClients = context.options().servesClients();
        clients = servesClients || context.transport().authenticates()
                ? Optional.of(new ClientServer(
                        served, loop, loop.requests(), loop.router(), snapshots.server(), members, admission))
                : Optional.empty();
        clients.ifPresent(features.clientNotices::sendThrough);
        clients.ifPresent(server -> context.node().addresses().clients().serve(context.group(), server, servesClients));
        try {
            // After all else that can fail, because a running loop votes and writes.
            loop.start();
        } catch (Throwable t) {
            clients.ifPresent(_ -> context.node().addresses().clients().stopServing(context.group()));
            throw t;
        }
        features.effects.start();
        features.expiry.refresh();
        snapshots.start();
    }

    /** Call it after {@link #start}. */
    boolean servesClients() {
        return clients.isPresent();
    }

    /** Call it after {@link #start}. */
    MemberCalls calls() {
        return calls.orElseThrow();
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
        features.effects.consumers().stop(ReplicaContext.closedFault());
        handOverBegun = loop.batcher().flush().thenRun(() -> {
            var _ = loop.end().prepareStop();
        });
        return true;
    }

    /** Waits for the hand-over until this time. Then fails the requests, and lets the state machine begin nothing new. */
    void stop(long handOverUntilNanos) {
        long flushNanos = handOverUntilNanos
                - ReplicaContext.HAND_OVER_NANOS_MAX / 2
                - context.host().nanoTime();
        context.host().await(handOverBegun, Math.max(0, flushNanos));
        long left = Math.max(0, handOverUntilNanos - context.host().nanoTime());
        context.host().await(loop.end().prepareStop(), left);
        context.node().addresses().clients().stopServing(context.group());
        // Before the snapshot, so that the peers learn of the stop at once, and the log is not compacted.
        loop.end().close();
        virtualCallers.close(loop.end().fault().map(context::haltedFault).orElseGet(ReplicaContext::closedFault));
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
        boolean reliesOnLog = context.implied().postponesSnapshots()
                && SnapshotPolicy.isTurnedOff(context.options())
                && store.latest().isEmpty();
        if (reliesOnLog && context.options().snapshotOnClose()) {
            LOG.info(
                    "{}: stops without a snapshot, because snapshotEvery turns snapshots off; snapshotOnClose(true) takes one",
                    context.name());
        }
        boolean canWait = !skipsLastSnapshot && wait.hasTimeForSnapshot() && !requests.isBatch();
        boolean isHealthy = loop.end().fault().isEmpty()
                && features.space.refusal().isEmpty()
                && features.repairs.describe().isEmpty()
                && store.damage().isEmpty();
        return SnapshotPolicy.asksAtClose(context.options(), reliesOnLog, canWait, isHealthy);
    }

    /**
     * Takes a snapshot, so that the next build need not apply the log. If this or a periodic snapshot is abandoned
     * while it runs, returns a future for its end.
     */
    Optional<CompletableFuture<?>> takeLastSnapshot(CloseWait wait) {
        if (!mayTakeLastSnapshot(wait)) {
            return endPeriodicSnapshot(wait);
        }
        LastSnapshot last = new LastSnapshot();
        snapshots.takeLast(last);
        if (wait.awaitSnapshot(last.ended())) {
            return Optional.empty();
        }
        LOG.info("{}: stops without a new snapshot, which takes too long", context.name());
        if (last.tryClaim()) {
            return endPeriodicSnapshot(wait);
        }
        snapshots.writer().abandon();
        return Optional.of(last.ended());
    }

    /** Gives a periodic snapshot the time that is left for snapshots, and then abandons it. */
    private Optional<CompletableFuture<?>> endPeriodicSnapshot(CloseWait wait) {
        SnapshotWriter writer = snapshots.writer();
        if (!writer.periodicEnded().isDone() && wait.hasTimeForSnapshot()) {
            wait.awaitSnapshot(writer.periodicEnded());
        }
        writer.abandonPeriodic();
        CompletableFuture<?> ended = writer.periodicEnded();
        return ended.isDone() ? Optional.empty() : Optional.of(ended);
    }

    /** Takes the last two steps. */
    void end(CloseWait wait, Runnable release) {
        endLanes(wait);
        finishClose(wait, release);
    }

    /** Ends all lanes but that of the listeners, which gets its last event. */
    void endLanes(CloseWait wait) {
        features.closeState();
        requests.completions().answerRest();
        logServer.close();
        snapshots.close();

        calls.ifPresent(MemberCalls::close);
        clients.ifPresent(ClientServer::close);
        context.node().log().awaitWritten();
        features.effects.subscriptions().ifPresent(open -> open.close(ReplicaContext.closedFault(), wait));
        features.effects.consumers().close(wait);
        context.callbacks().beginClose(wait);
    }

    void finishClose(CloseWait wait, Runnable release) {
        context.callbacks().finishClose(wait);
        context.host().closed();
        release.run();
    }
}
