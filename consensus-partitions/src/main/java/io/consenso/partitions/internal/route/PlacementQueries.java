// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.route;

import io.consenso.ConsensusException;
import io.consenso.RequestFuture;
import io.consenso.internal.advice.Silence;
import io.consenso.partitions.internal.base.Channel;
import io.consenso.partitions.internal.base.Lanes;
import io.consenso.partitions.proto.Packet;
import io.consenso.partitions.proto.Picture;
import io.consenso.partitions.proto.PlacementQuery;
import io.consenso.partitions.proto.PlacementReply;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Asks any node for the placement, until the leader of the directory has answered. Thread-safe. */
final class PlacementQueries {
    private static final int OPEN_MAX = 1_024;

    private final Channel channel;
    private final Locator locator;
    private final Host host;
    private final Executor callbacks;
    private final long timeoutNanos;
    private final AtomicLong lastId;
    private final Map<Long, CompletableFuture<Picture>> open = new ConcurrentSkipListMap<>();
    private volatile boolean isClosed;

    PlacementQueries(Channel channel, Locator locator, Host host, Duration timeout, Executor callbacks) {
        this.channel = channel;
        this.locator = locator;
        this.host = host;
        this.callbacks = callbacks;
        timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
        lastId = new AtomicLong(host.random().nextLong());
    }

    CompletableFuture<Picture> begin() {
        Surroundings.requireStack();
        if (open.size() >= OPEN_MAX) {
            return CompletableFuture.failedFuture(
                    new ConsensusException.Overloaded(OPEN_MAX + " requests for the placement are unanswered"));
        }
        CompletableFuture<Picture> future = new RequestFuture<>();
        long id = lastId.incrementAndGet();
        long beganNanos = host.nanoTime();
        open.put(id, future);
        RequestFuture.whenDone(future, (picture, failure) -> open.remove(id));
        if (isClosed) {
            close();
        }
        channel.lane().defer(() -> ask(id, beganNanos, false));
        return future;
    }

    private void ask(long id, long beganNanos, boolean isRepetition) {
        CompletableFuture<Picture> future = open.get(id);
        if (future == null) {
            return;
        } else if (host.nanoTime() - beganNanos >= timeoutNanos) {
            callbacks.execute(() -> future.completeExceptionally(new ConsensusException.NotLeader(
                    "the directory of the partitions '" + channel.names().set() + "' does not answer; "
                            + Silence.explain(
                                    channel.transport(),
                                    channel.transport().peers(),
                                    "see the health of the nodes, and check the addresses, the name, TLS and servesClients"),
                    Optional.empty())));
            return;
        }
        channel.lane().after(Locator.RETRY_NANOS, () -> ask(id, beganNanos, true));
        Lanes.runLogged(() -> locator.contact(isRepetition)
                .ifPresent(node -> channel.send(
                        node,
                        Packet.newBuilder()
                                .setPlacementQuery(PlacementQuery.newBuilder().setId(id)))));
    }

    void onReply(PlacementReply reply) {
        CompletableFuture<Picture> future = open.get(reply.getId());
        if (future != null) {
            callbacks.execute(() -> future.complete(reply.getPicture()));
        }
    }

    void close() {
        isClosed = true;
        open.values().forEach(future -> future.completeExceptionally(Router.closed()));
    }
}
