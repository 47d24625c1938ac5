// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.engine.Progress;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.node.SharedBandwidth;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.internal.wire.Sender;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.SnapshotChunk;
import io.consenso.runtime.proto.SnapshotRequest;
import io.consenso.spi.Frame;
import io.consenso.spi.Host;
import io.consenso.spi.SnapshotStore.Stored;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Sends chunks of this replica's newest snapshot to peers that request them. After a peer has received all chunks, it
 * sends further requests without data until it has restored the snapshot and caught up. Until then, the log after the
 * snapshot is kept for it.
 *
 * <p>Each request keeps that log, and prevents a new snapshot, for 10 s. The requests without data come every 2.5 s,
 * and the peer fetches no other snapshot meanwhile. If the group writes more than {@code catchUpBytesMax} before the
 * peer has caught up, this replica logs a warning, takes a new snapshot and compacts its log, and the peer starts
 * again.
 */
public final class SnapshotServer {
    private static final Logger LOG = ForeignText.logger(SnapshotServer.class);
    private static final long SERVING_NANOS = Duration.ofSeconds(10).toNanos();

    private static final long DELAY_NANOS_MIN = Duration.ofMillis(1).toNanos();
    private static final int CHUNKS_PER_SECOND_MIN = 32;

    private final String name;
    private final IntactSnapshots store;
    private final Host host;
    private final Host.Lane lane;
    private final int chunkBytesMax;
    private final long bytesPerSecond;
    private final Optional<WaitingChunks> waiting;
    private final Sender sender;
    private final Supplier<Progress> progress;
    private final Supplier<? extends Future<?>> newSnapshot;
    private final Map<PeerId, Served> served = new ConcurrentHashMap<>();
    /** How many snapshots are being taken for clients that will then fetch them. */
    private final AtomicInteger ordered = new AtomicInteger();

    private Future<?> replacing = CompletableFuture.completedFuture(null);

    /** When the limit allows the next chunk. Guarded by this. */
    private long nextAtNanos;

    private record Served(long index, boolean isFetching, long atNanos) {}

    private record Requested(PeerId by, SnapshotRequest request) {}

    /**
     * @param newSnapshot takes a new snapshot to replace a damaged one
     */
    SnapshotServer(
            ReplicaContext context,
            IntactSnapshots store,
            Host.Lane lane,
            Sender sender,
            Supplier<Progress> progress,
            Supplier<? extends Future<?>> newSnapshot) {
        name = context.name();
        this.store = store;
        host = context.host();
        this.lane = lane;
        ReplicaOptions options = context.options();
        bytesPerSecond = options.snapshotBytesPerSecond();
        Optional<SharedBandwidth> ofNode = context.node().snapshotBandwidth();
        waiting = ofNode.map(bandwidth -> new WaitingChunks(bandwidth, lane));
        long lowerLimit = Math.min(
                bytesPerSecond, ofNode.map(SharedBandwidth::bytesPerSecond).orElse(Long.MAX_VALUE));
        // The peer must receive something before it repeats its requests.
        chunkBytesMax = (int) Math.min(options.snapshotChunkBytes(), lowerLimit / CHUNKS_PER_SECOND_MIN + 1);
        nextAtNanos = host.nanoTime();
        this.sender = sender;
        this.progress = progress;
        this.newSnapshot = newSnapshot;
    }

    /**
     * Returns the lowest index of a snapshot whose following entries a peer still needs. Ignores snapshots that end
     * before {@code keptFrom}. Returns {@code Long.MAX_VALUE} if there is none. Any thread.
     */
    public long servedIndex(long keptFrom) {
        return served().mapToLong(Served::index)
                .filter(index -> index >= keptFrom)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns whether a peer is still fetching the newest snapshot. Any thread. */
    public boolean isFetched() {
        return served().anyMatch(Served::isFetching);
    }

    /**
     * Returns whether a peer needs the newest snapshot or the log after it, which a newer snapshot would remove. Any
     * thread.
     */
    public boolean isServing() {
        return ordered.get() > 0 || (!served.isEmpty() && served().findAny().isPresent());
    }

    /**
     * Takes a snapshot for a backup, and keeps it as if the client had requested its first chunk. Under load, the next
     * snapshot may be due at once, and would replace this one before that request arrives. Any thread.
     */
    public CompletableFuture<ClientReply.Builder> takeFor(
            PeerId client, Supplier<CompletableFuture<ClientReply.Builder>> take) {
        ordered.incrementAndGet();
        return CompletableFuture.completedFuture(take)
                .thenCompose(Supplier::get)
                .whenComplete((reply, _) -> {
                    if (reply != null && reply.hasChunk()) {
                        served.put(client, new Served(reply.getChunk().getIndex(), true, host.nanoTime()));
                    }
                    ordered.decrementAndGet();
                });
    }

    private Stream<Served> served() {
        long now = host.nanoTime();
        served.values().removeIf(last -> now - last.atNanos() >= SERVING_NANOS);
        return served.values().stream();
    }

    /** Sends a chunk to a member. Runs the task when the chunk goes to the transport. */
    public void onRequest(PeerId from, SnapshotRequest request, Runnable whenSent) {
        schedule(from, request, new Requested(from, request), (chunk, data) -> {
            whenSent.run();
            sender.send(from, Envelope.Kind.SNAPSHOT_CHUNK, Frame.of(Headers.encode(chunk), data));
        });
    }

    /** Reads a chunk as soon as the limits allow it. Any thread. */
    public void onRequest(PeerId from, SnapshotRequest request, BiConsumer<SnapshotChunk, Bytes> reply) {
        schedule(from, request, new Object(), reply);
    }

    /** @param key is equal for a request and its repetitions */
    private synchronized void schedule(
            PeerId from, SnapshotRequest request, Object key, BiConsumer<SnapshotChunk, Bytes> reply) {
        long now = host.nanoTime();
        long delay = Math.max(0, nextAtNanos - now);
        nextAtNanos = now + delay + Math.min(chunkBytesMax, request.getBytesMax()) * 1_000_000_000L / bytesPerSecond;
        if (delay < DELAY_NANOS_MIN) {
            lane.execute(() -> share(from, request, key, reply));
        } else {
            lane.after(delay, () -> share(from, request, key, reply));
        }
    }

    /**
     * Waits for the bandwidth of the node, which can take long if many groups send. A repeated request gets an answer
     * without data. So the peer goes on waiting, and no chunk is sent twice.
     */
    private void share(PeerId from, SnapshotRequest request, Object key, BiConsumer<SnapshotChunk, Bytes> reply) {
        int bytes = Math.min(chunkBytesMax, request.getBytesMax());
        if (waiting.isEmpty() || bytes <= 0) {
            serve(from, request, reply);
        } else if (!waiting.get().add(key, bytes, () -> serve(from, request, reply))) {
            serve(from, request.toBuilder().setBytesMax(0).build(), reply);
        }
    }

    void close() {
        lane.close();
    }

    private void serve(PeerId from, SnapshotRequest request, BiConsumer<SnapshotChunk, Bytes> reply) {
        SnapshotChunk.Builder chunk = SnapshotChunk.newBuilder()
                .setIndex(request.getIndex())
                .setEpoch(request.getEpoch())
                .setCommitIndex(progress.get().commitIndex());
        Optional<Stored> stored = store.latest()
                .filter(s -> s.meta().index() == request.getIndex() && s.meta().epoch() == request.getEpoch())
                .filter(s -> request.getOffset() <= s.length());
        boolean isFetching =
                stored.filter(s -> request.getOffset() < s.length()).isPresent();
        served.put(from, new Served(request.getIndex(), isFetching, host.nanoTime()));
        Bytes data = Bytes.EMPTY;
        try {
            int bytes = Math.min(chunkBytesMax, request.getBytesMax());
            if (stored.isPresent() && bytes > 0) {
                data = store.read(stored.get(), request.getOffset(), bytes);
            }
            chunk.setGone(stored.isEmpty()).setOffset(request.getOffset());
            stored.ifPresent(
                    s -> chunk.setLength(s.length()).setChecksum(s.checksum()).setHeadBytes(store.headBytes(s)));
        } catch (IOException e) {
            chunk.setGone(true);
            replace(from, e);
        }
        reply.accept(chunk.build(), data);
    }

    /**
     * Takes a new snapshot in place of a damaged one, which is possible because the state is still in memory. The new
     * snapshot does not wait for the peer, because the peer waits for it.
     */
    private void replace(PeerId from, IOException damage) {
        served.remove(from);
        if (replacing.isDone()) {
            LOG.warn("{}: cannot read the snapshot that {} has requested; taking a new one", name, from, damage);
            replacing = newSnapshot.get();
        }
    }
}
