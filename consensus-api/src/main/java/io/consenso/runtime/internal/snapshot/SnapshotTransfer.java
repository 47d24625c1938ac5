// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Progress;
import io.consenso.engine.Progress.Fetch;
import io.consenso.runtime.internal.core.log.MemberKind;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.files.DirectoryFetch;
import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.internal.node.HealthProblems;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.internal.wire.Sender;
import io.consenso.runtime.proto.SnapshotChunk;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.SnapshotRequest;
import io.consenso.runtime.proto.Style;
import io.consenso.spi.Frame;
import io.consenso.spi.Host;
import io.consenso.spi.SnapshotStore.Stored;
import io.consenso.spi.SnapshotStore.Writing;
import io.consenso.spi.StorageFullException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Fetches a snapshot from a peer in several chunks. Continues after a lost message, a change of peer or a restart
 * without fetching the received chunks again. The first request asks only for the length.
 */
public final class SnapshotTransfer {
    private static final Logger LOG = ForeignText.logger(SnapshotTransfer.class);
    private static final Duration RETRY = Duration.ofMillis(500);
    private static final long HOLD_NANOS = Duration.ofMillis(2_500).toNanos();
    private static final long CAUGHT_UP_ENTRIES = 100;
    private static final int UNANSWERED_MAX = 2;

    private final String name;
    private final HealthProblems problems;
    private final Runnable needRoom;
    private final MemberKind kind;
    private final IntactSnapshots store;
    private final Host host;
    private final Host.Lane lane;
    private final Host.Lane holdLane;
    private final int chunkBytesMax;
    private final Sender sender;
    private final Supplier<Progress> progress;
    private final Consumer<Stored> onFetched;
    private final Consumer<Fetch> onFailed;

    private Optional<Fetch> wanted = Optional.empty();
    private Optional<Fetch> current = Optional.empty();
    private @Nullable Writing writing;
    private @Nullable FetchWindow window;
    private Optional<Stored> expected = Optional.empty();
    private Optional<SnapshotMeta> finished = Optional.empty();
    /** Whether a fetched snapshot is waiting for the state machine or being restored. */
    private volatile boolean isRestoring;

    private volatile long fetchedBytes;
    private volatile boolean isStopped;
    private long requests;
    private long openedAtNanos;
    private final Backoff opening = new Backoff(RETRY, Duration.ofSeconds(8));
    /** The number of consecutive timeouts without any reply. */
    private int unanswered;

    /** A fetched snapshot whose following entries this replica does not have yet. */
    private volatile Optional<Fetch> held = Optional.empty();

    /**
     * @param lane writes the snapshot
     * @param holdLane runs short tasks, which a slow disk must not delay
     */
    SnapshotTransfer(
            TaskContext loop,
            IntactSnapshots store,
            Host.Lane lane,
            Host.Lane holdLane,
            Consumer<Stored> onFetched,
            Consumer<Fetch> onFailed) {
        ReplicaContext context = loop.context();
        name = context.name();
        problems = context.problems();
        needRoom = context::needRoom;
        kind = loop.setup().kind();
        this.store = store;
        host = context.host();
        this.lane = lane;
        this.holdLane = holdLane;
        long budgetBytes = FetchWindow.chunkBytesMax(context.node().budget());
        chunkBytesMax = (int) Math.min(context.options().snapshotChunkBytes(), budgetBytes);
        sender = loop.frames()::sendToAnyStorage;
        progress = loop::reportedProgress;
        this.onFetched = onFetched;
        this.onFailed = onFailed;
    }

    /**
     * Sets the snapshot that the engine needs. Called after every poll, and cheap if nothing has changed. Loop lane.
     */
    public void want(Optional<Fetch> fetch) {
        if (!fetch.equals(wanted)) {
            wanted = fetch;
            lane.execute(() -> begin(fetch));
        }
    }

    /** Runs the task after the chunks that have arrived so far are handled. Any thread. */
    public void afterChunks(Runnable task) {
        lane.execute(task);
    }

    /**
     * Reports that the state machine has restored the last fetched snapshot. Only now may another one replace it. Loop
     * lane.
     */
    public void restored() {
        isRestoring = false;
        wanted = Optional.empty();
    }

    /** Returns whether a fetched snapshot waits for the state machine or is being restored. Any thread. */
    public boolean isRestoring() {
        return isRestoring;
    }

    /** Returns how much of the snapshot that was last asked for has arrived. Any thread. */
    public long fetchedBytes() {
        return fetchedBytes;
    }

    /** Reports that the last fetched snapshot cannot be restored, so that it is fetched again. Loop lane. */
    public void lost() {
        lane.execute(() -> finished = Optional.empty());
        restored();
    }

    public void onChunk(PeerId from, SnapshotChunk chunk, Bytes data) {
        long commitIndex = progress.get().commitIndex();
        boolean isLeader = progress.get().leader().equals(Optional.of(from));
        if (isLeader
                && held.filter(fetch -> commitIndex >= fetch.meta().index()).isPresent()
                && commitIndex + CAUGHT_UP_ENTRIES >= chunk.getCommitIndex()) {
            held = Optional.empty();
        }
        lane.execute(() -> {
            try {
                receive(from, chunk, data);
            } catch (IOException e) {
                failed("fetching a snapshot from " + from, e);
                abandon();
            }
        });
    }

    /** Stops fetching, and stops asking peers to keep their logs. Loop lane. */
    public void stop() {
        isStopped = true;
        want(Optional.empty());
    }

    /** Stops fetching and ends the lane that writes snapshots. */
    void close() {
        lane.execute(() -> begin(Optional.empty()));
        lane.close();
    }

    private void begin(Optional<Fetch> fetch) {
        if (isRestoring && fetch.isPresent()) {
            return;
        }
        if (store.isDamaged() || store.isStateDamaged()) {
            // The same snapshot may be needed again.
            finished = Optional.empty();
        }
        current = fetch;
        requests++;
        // The store keeps the received chunks. Requests to another peer may never be answered.
        closeWriting();
        if (fetch.isPresent() && !isFinished() && !kind.hasState()) {
            finishWithoutData(fetch.get());
        } else if (fetch.isPresent() && !isFinished()) {
            LOG.info(
                    "{}: fetching the snapshot at {} from {}",
                    name,
                    fetch.get().meta().index(),
                    fetch.get().from());
            opening.reset();
            unanswered = 0;
            request();
        }
    }

    /**
     * Stores an empty snapshot instead of fetching the offered one. Asks only once for the log to be kept, because another
     * snapshot costs a witness little.
     */
    private void finishWithoutData(Fetch fetch) {
        askToKeepLog(fetch, Long.MAX_VALUE);
        try (Writing empty = store.create(fetch.meta())) {
            SnapshotHeader.newBuilder().setStyle(Style.WITNESS).build().writeDelimitedTo(empty.out());
            restore(empty, fetch.meta());
        } catch (IOException e) {
            failed("writing an empty snapshot", e);
            abandon();
        }
    }

    private void request() {
        Fetch fetch = current.orElseThrow();
        long now = host.nanoTime();
        long waitNanos;
        if (window == null) {
            openedAtNanos = now;
            send(fetch.from(), fetch.meta(), new FetchWindow.Chunk(0, 0));
            waitNanos = opening.pauseNanos();
            opening.grow();
        } else {
            window.due(now).forEach(chunk -> send(fetch.from(), fetch.meta(), chunk));
            waitNanos = window.waitNanos(now);
        }
        long number = ++requests;
        lane.after(waitNanos, () -> {
            if (number == requests && current.isPresent() && !isFinished()) {
                unanswered++;
                if (unanswered == UNANSWERED_MAX) {
                    onFailed.accept(current.get());
                }
                request();
            }
        });
    }

    private void send(PeerId to, SnapshotMeta meta, FetchWindow.Chunk chunk) {
        SnapshotRequest request = SnapshotRequest.newBuilder()
                .setIndex(meta.index())
                .setEpoch(meta.epoch())
                .setOffset(chunk.offset())
                .setBytesMax(chunk.bytes())
                .build();
        sender.send(to, Envelope.Kind.SNAPSHOT_REQUEST, Frame.of(Headers.encode(request)));
    }

    private boolean isFinished() {
        return current.map(Fetch::meta).equals(finished);
    }

    private void receive(PeerId from, SnapshotChunk chunk, Bytes data) throws IOException {
        if (current.isEmpty() || isFinished()) {
            return;
        }
        SnapshotMeta meta = current.get().meta();
        boolean asked = current.get().from().equals(from)
                && chunk.getIndex() == meta.index()
                && chunk.getEpoch() == meta.epoch();
        if (!asked) {
            return;
        }
        if (chunk.getGone()) {
            onFailed.accept(current.get());
            return;
        }
        unanswered = 0;
        Stored offered = new Stored(meta, chunk.getLength(), chunk.getChecksum());
        if (writing == null || window == null || !expected.equals(Optional.of(offered))) {
            closeWriting();
            writing = store.fetch(offered, chunk.getHeadBytes());
            expected = Optional.of(offered);
            window = new FetchWindow(
                    offered.length(), writing.position(), chunkBytesMax, host.nanoTime() - openedAtNanos);
        }
        for (Bytes ready : window.arrived(chunk.getOffset(), data, host.nanoTime())) {
            ready.writeTo(writing.out());
        }
        if (writing instanceof DirectoryFetch directory && window.skipTo(directory.needed())) {
            directory.skip();
        }
        fetchedBytes = writing.position();
        if (writing.position() < offered.length()) {
            request();
        } else {
            finish(writing);
        }
    }

    private void finish(Writing complete) throws IOException {
        Optional<Fetch> fetch = current;
        // After a failed commit, the requests to keep the log are already being sent.
        if (!held.equals(fetch)) {
            held = fetch;
            long length = expected.orElseThrow().length();
            holdLane.execute(() -> hold(fetch, length));
        }
        restore(complete, expected.orElseThrow().meta());
    }

    private void restore(Writing complete, SnapshotMeta meta) throws IOException {
        // A snapshot that was completed just as damage was found may share the damaged file.
        Optional<Stored> newer =
                store.latest().filter(own -> own.meta().index() >= meta.index() && !store.isStateDamaged());
        Stored stored = newer.isPresent() ? newer.get() : complete.commit();
        closeWriting();
        store.tidyLater(lane);
        finished = Optional.of(meta);
        isRestoring = true;
        onFetched.accept(stored);
    }

    /**
     * Asks the source of the snapshot and the leader to keep the entries after it, until the state machine has restored
     * it and the log has caught up. Syncing and restoring may take long. Without these requests, the entries might be
     * deleted, and this replica would need another snapshot each time.
     */
    private void hold(Optional<Fetch> fetch, long length) {
        // A leader already has all entries.
        if (!isStopped
                && fetch.isPresent()
                && held.equals(fetch)
                && progress.get().role() != Role.LEADER) {
            askToKeepLog(fetch.get(), length);
            holdLane.after(HOLD_NANOS, () -> hold(fetch, length));
        }
    }

    /**
     * @param end the length of the snapshot, or more
     */
    private void askToKeepLog(Fetch fetch, long end) {
        FetchWindow.Chunk none = new FetchWindow.Chunk(end, 0);
        send(fetch.from(), fetch.meta(), none);
        progress.get()
                .leader()
                .filter(leader -> !leader.equals(fetch.from()))
                .ifPresent(leader -> send(leader, fetch.meta(), none));
    }

    /**
     * Starts again after a pause. Parts that arrive during the pause are ignored. Otherwise each of them could cause
     * another restart.
     */
    private void abandon() {
        closeWriting();
        Optional<Fetch> failed = current;
        current = Optional.empty();
        long number = ++requests;
        lane.after(RETRY.toNanos(), () -> {
            if (number == requests) {
                begin(failed);
            }
        });
    }

    private void failed(String step, IOException cause) {
        if (cause instanceof StorageFullException) {
            needRoom.run();
        }
        String text = step + " failed; retrying (" + cause + "). If this lasts, enlarge or replace the disk";
        if (problems.report(HealthProblems.Kind.FETCH_FAILS, text)) {
            LOG.warn("{}: {}", name, text, cause);
        }
    }

    private void closeWriting() {
        try {
            if (writing != null) {
                writing.close();
            }
        } catch (IOException e) {
            LOG.warn("{}: closing an unfinished snapshot failed", name, e);
        }
        writing = null;
        window = null;
        expected = Optional.empty();
    }
}
