// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.apply.StatePart;
import io.consenso.runtime.internal.core.apply.StateRestore;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.CurrentEngine;
import io.consenso.runtime.internal.core.loop.FrameRouter;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.files.DamagedSnapshotException;
import io.consenso.runtime.internal.files.FileCheck;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.Sender;
import io.consenso.runtime.proto.SnapshotChunk;
import io.consenso.runtime.proto.SnapshotNeed;
import io.consenso.spi.Host;
import io.consenso.spi.LogView;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/** Takes, stores, sends, fetches and restores the snapshots of a replica. Connects the parts that do so. Thread-safe. */
public final class Snapshots {
    private static final Duration CHECKPOINT_TIMEOUT = Duration.ofMinutes(10);

    private final CurrentEngine<?> current;
    private final StoredState stored;
    private final TaskContext loop;
    private final ReplicaContext context;
    private final StateRestore apply;
    private final IntactSnapshots store;
    private final SnapshotWriter writer;
    private final SnapshotServer server;
    private final SnapshotTransfer transfer;
    private final Optional<FileCheck> fileCheck;
    private final StateCapture capture;
    private final Installation installation;
    private final Compaction compaction;
    private final SnapshotDemand demand;
    private final SnapshotExchange exchange;
    private final Queue<CompletableFuture<SnapshotMeta>> checkpoints = new ConcurrentLinkedQueue<>();
    private Consumer<String> stateDamaged = _ -> {};
    private volatile boolean isClosed;

    /** Handles a parsed message of a peer. */
    public interface Receiver<T> {
        void receive(PeerId from, T message) throws MalformedFrameException;
    }

    public Snapshots(
            TaskContext loop,
            StoredState stored,
            CurrentEngine<?> current,
            StateRestore apply,
            LocalRequests requests,
            FrameRouter<?> router,
            IntactSnapshots store,
            StateTrust trust,
            OtherCapture check,
            Optional<HeaderReader.Events> events) {
        this.loop = loop;
        this.current = current;
        this.stored = stored;
        this.store = store;
        context = loop.context();
        this.apply = apply;
        Host host = context.host();
        Host.Lane writing = host.lane(context.name() + "-snapshot");
        Host.Lane transferring = host.lane(context.name() + "-transfer");
        Sender sender = loop.frames()::sendToAnyStorage;
        writer = new SnapshotWriter(context, store, writing, trust::mayTakeSnapshot);
        server = new SnapshotServer(context, store, transferring, sender, loop::reportedProgress, this::checkpoint);
        transfer = new SnapshotTransfer(loop, store, writing, transferring, this::onFetched, this::onFetchFailed);
        fileCheck = store.directories()
                .map(directories -> new FileCheck(
                        directories,
                        host,
                        transferring,
                        context.node().fileChecks()::reserve,
                        this::replaceFiles,
                        cause -> stateDamaged.accept(cause)));
        capture = new StateCapture(loop, current, apply, this, trust, check, events);
        installation = new Installation(loop, apply, requests, store, capture, check);
        compaction = new Compaction(loop, current, this, trust);
        demand = new SnapshotDemand(loop, store, compaction, this::request);
        exchange = new SnapshotExchange(loop, current, router, this, compaction, trust);
    }

    public IntactSnapshots store() {
        return store;
    }

    public SnapshotWriter writer() {
        return writer;
    }

    public SnapshotServer server() {
        return server;
    }

    public SnapshotTransfer transfer() {
        return transfer;
    }

    public StatePart capture() {
        return capture;
    }

    public Compaction compaction() {
        return compaction;
    }

    public SnapshotDemand demand() {
        return demand;
    }

    public LoopTask exchange() {
        return exchange;
    }

    /** Sets what learns that the files of the live state are damaged. Call it before the start. */
    public void onStateDamaged(Consumer<String> handler) {
        stateDamaged = handler;
    }

    /** Sets what receives the questions and answers of repairs, on the loop lane. Call it before the start. */
    public void onRepairFrames(Receiver<SnapshotNeed> needs, Receiver<SnapshotChunk> answers) {
        exchange.onRepairFrames(needs, answers);
    }

    /** Restores the snapshot on the starting thread, unless it is damaged, and opens a state in files. */
    public void restoreAtStart(Optional<SnapshotStore.Stored> newest) throws IOException {
        Optional<SnapshotMeta> restored = restoreUnlessDamaged(newest).map(SnapshotStore.Stored::meta);
        if (store.live().isPresent()) {
            store.live().get().ensureOpen();
        }
        if (restored.isPresent()) {
            StoredState state = stored;
            long index = restored.get().index();
            state.beginHistoryIfRestored(context, index);
            if (state.isMember() && isMissingFromLog(index, loop.tail())) {
                state.setCopiedAt(index);
            }
        }
        current.setRestored(restored);
    }

    /** Returns whether the log lacks the last entry of a snapshot, as it does if a crash has ended its installation. */
    private static boolean isMissingFromLog(long snapshotIndex, LogView tail) {
        try {
            return tail.epochAt(snapshotIndex).isEmpty();
        } catch (UncheckedIOException _) {
            // The entry exists, and a repair follows.
            return false;
        }
    }

    private Optional<SnapshotStore.Stored> restoreUnlessDamaged(Optional<SnapshotStore.Stored> snapshot)
            throws IOException {
        try {
            if (snapshot.isPresent()) {
                installation.restoreNow(snapshot.get(), false);
            }
            return snapshot;
        } catch (DamagedSnapshotException _) {
            return Optional.empty();
        }
    }

    /** Sets the snapshot to fetch and restore while the engine needs none. Empty cancels it. Loop lane. */
    public void fetch(Optional<Progress.Fetch> fetch, Consumer<Progress.Fetch> onFailed) {
        exchange.fetch(fetch, onFailed);
    }

    /** Starts the work in the background. */
    public void start() {
        fileCheck.ifPresent(FileCheck::start);
    }

    /** Takes a snapshot, as soon as at least one entry is applied. */
    public CompletableFuture<SnapshotMeta> checkpoint() {
        CompletableFuture<SnapshotMeta> future = checkpointWithoutDeadline();
        context.callbacks().failAfter(CHECKPOINT_TIMEOUT, future);
        return future;
    }

    /** Takes a snapshot for a caller that limits its own wait, by watching {@link SnapshotWriter#progress}. */
    public CompletableFuture<SnapshotMeta> checkpointWithoutDeadline() {
        CompletableFuture<SnapshotMeta> future = new CompletableFuture<>();
        checkpoints.removeIf(CompletableFuture::isDone);
        checkpoints.add(future);
        request(future);
        if (isClosed) {
            failCheckpoints();
        }
        return future;
    }

    /** Takes a snapshot for which no caller waits, so a replica that closes may give it up. */
    private CompletableFuture<SnapshotMeta> replaceFiles() {
        CompletableFuture<SnapshotMeta> future = new CompletableFuture<>();
        context.callbacks().failAfter(CHECKPOINT_TIMEOUT, future);
        request(future);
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

    private void request(CompletableFuture<SnapshotMeta> future) {
        apply.afterCurrentWork(() -> capture.checkpoint(future));
    }

    void takeEarly(long index) {
        apply.lane().defer(() -> capture.captureEarly(index));
    }

    /** Captures the state of a replica whose apply lane has begun to close. */
    public void takeLast(LastSnapshot request) {
        apply.lane().defer(() -> capture.captureLast(request));
    }

    /** Drops the entries that the storage advises to drop, as far as {@link LogRetention} allows. */
    public void compactionAdvised(Storage.CompactionAdvice advice) {
        if (LogRetention.acceptsAdvice(context.options(), context.implied().hasDefaultTrailing())) {
            exchange.submit(() -> compaction.onAdvice(advice));
        }
    }

    /** Writes a captured state, and then lets the engine compact the log. */
    @SuppressWarnings("CollectionUndefinedEquality") // a future equals only itself
    void write(
            SnapshotMeta meta,
            LogRetention kept,
            SnapshotWriter.Header header,
            ReplicatedState.Snapshot state,
            List<CompletableFuture<SnapshotMeta>> waiting) {
        writer.write(
                meta,
                header,
                state,
                waiting,
                waiting.stream().anyMatch(checkpoints::contains),
                written -> onWritten(written, kept),
                durable -> apply.lane().execute(() -> capture.finished(durable)));
    }

    private void onWritten(SnapshotMeta meta, LogRetention kept) {
        Compaction.Taken taken = compaction.describe(meta, kept);
        exchange.submit(() -> compaction.onTaken(loop.progress(), taken));
        context.callbacks().tell(listener -> listener.onSnapshot(meta, false));
    }

    private void onFetched(SnapshotStore.Stored snapshot) {
        apply.lane()
                .execute(() -> installation.begin(snapshot, this::onInstalled, () -> exchange.submit(transfer::lost)));
    }

    private void onInstalled(SnapshotMeta meta) {
        exchange.submit(() -> {
            current.setHandedToApply(Math.max(loop.handedToApply(), meta.index()));
            transfer.restored();
            current.get().snapshotInstalled(meta);
        });
        context.callbacks().tell(listener -> listener.onSnapshot(meta, true));
    }

    private void onFetchFailed(Progress.Fetch fetch) {
        exchange.submit(() -> exchange.fetchFailed(fetch));
    }

    /** Ends the lanes, and fails the checkpoints. Call it after the apply lane has ended. */
    public void close() {
        server.close();
        transfer.close();
        isClosed = true;
        failCheckpoints();
    }
}
