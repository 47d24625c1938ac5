// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.loop.CurrentEngine;
import io.consenso.runtime.internal.core.loop.FrameRouter;
import io.consenso.runtime.internal.core.loop.Inbox;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.LogNeed;
import io.consenso.runtime.proto.SnapshotChunk;
import io.consenso.runtime.proto.SnapshotNeed;
import io.consenso.runtime.proto.SnapshotRequest;
import io.consenso.spi.MalformedFrameException;
import java.util.Optional;
import java.util.function.Consumer;

/** Fetches the snapshot that the engine needs, and passes on the frames about snapshots, within the memory of the inbox. */
final class SnapshotExchange extends LoopTask {
    private final FrameRouter<?> router;
    private final CurrentEngine<?> current;
    private final Snapshots snapshots;
    private final Compaction compaction;
    private final StateTrust trust;
    private final Inbox inbox;
    private Snapshots.Receiver<SnapshotNeed> repairNeeds = (_, _) -> {};
    private Snapshots.Receiver<SnapshotChunk> repairAnswers = (_, _) -> {};
    private Optional<Progress.Fetch> requested = Optional.empty();
    private Consumer<Progress.Fetch> requestFailed = _ -> {};

    SnapshotExchange(
            TaskContext loop,
            CurrentEngine<?> current,
            FrameRouter<?> router,
            Snapshots snapshots,
            Compaction compaction,
            StateTrust trust) {
        super(loop);
        this.router = router;
        this.current = current;
        this.snapshots = snapshots;
        this.compaction = compaction;
        this.trust = trust;
        inbox = loop.lane().inbox();
    }

    void onRepairFrames(Snapshots.Receiver<SnapshotNeed> needs, Snapshots.Receiver<SnapshotChunk> answers) {
        repairNeeds = needs;
        repairAnswers = answers;
    }

    void fetch(Optional<Progress.Fetch> fetch, Consumer<Progress.Fetch> onFailed) {
        requested = fetch;
        requestFailed = onFailed;
        activate();
        want(loop.progress());
    }

    void fetchFailed(Progress.Fetch fetch) {
        requestFailed.accept(fetch);
        current.get().fetchFailed(fetch);
    }

    @Override
    protected State state() {
        return loop.progress().fetch().isPresent() || requested.isPresent() ? State.BUSY : State.IDLE;
    }

    @Override
    protected void afterPoll(Progress progress, long nowNanos) {
        want(progress);
    }

    private void want(Progress progress) {
        boolean isFull = !loop.context().space().allowsFetch();
        snapshots.transfer().want(isFull ? Optional.empty() : progress.fetch().or(() -> requested));
    }

    @Override
    protected boolean handles(Envelope.Kind kind) {
        return kind == Envelope.Kind.SNAPSHOT_REQUEST
                || kind == Envelope.Kind.SNAPSHOT_CHUNK
                || kind == Envelope.Kind.LOG_NEED;
    }

    @Override
    protected void receive(PeerId from, Envelope envelope, long nowNanos) throws MalformedFrameException {
        Bytes content = envelope.content();
        switch (envelope.kind()) {
            case SNAPSHOT_REQUEST ->
                onRequest(from, Headers.parse(content, SnapshotRequest.parser()).header());
            case SNAPSHOT_CHUNK -> onChunk(from, Headers.parse(content, SnapshotChunk.parser()));
            default ->
                compaction.receive(
                        loop.progress(),
                        from,
                        Headers.parse(content, LogNeed.parser()).header());
        }
    }

    /** A request with a need belongs to a repair. */
    private void onRequest(PeerId from, SnapshotRequest request) throws MalformedFrameException {
        // A witness copies no state.
        if (!trust.mayShareState() && !loop.progress().membership().isWitness(from)) {
            return;
        }
        if (request.hasNeed()) {
            repairNeeds.receive(from, request.getNeed());
        } else {
            inbox.tryHoldChunk(Math.min(
                            request.getBytesMax(), loop.context().options().snapshotChunkBytes()))
                    .ifPresentOrElse(release -> snapshots.server().onRequest(from, request, release), router::dropped);
        }
    }

    /** A chunk without an index belongs to a repair. */
    private void onChunk(PeerId from, Headers.Parsed<SnapshotChunk> chunk) throws MalformedFrameException {
        if (chunk.header().getIndex() == 0) {
            repairAnswers.receive(from, chunk.header());
        } else {
            Runnable release = inbox.keepChunk(chunk.rest().length());
            snapshots.transfer().onChunk(from, chunk.header(), chunk.rest());
            snapshots.transfer().afterChunks(release);
        }
    }

    @Override
    protected void onStop(ConsensusException.Halted reason) {
        snapshots.transfer().stop();
    }
}
