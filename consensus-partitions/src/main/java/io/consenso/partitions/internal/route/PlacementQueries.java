// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.route;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.RequestFuture;
import io.consenso.internal.advice.Silence;
import io.consenso.partitions.internal.base.Channel;
import io.consenso.partitions.internal.base.Lanes;
import io.consenso.partitions.proto.Packet;
import io.consenso.partitions.proto.Pause;
import io.consenso.partitions.proto.PauseRequest;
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
import org.jspecify.annotations.Nullable;

/**
 * Asks any node for the placement, until the leader of the directory has answered. To pause or resume moves, it also
 * repeats that request until the placement shows the result. Thread-safe.
 */
final class PlacementQueries {
    private static final int OPEN_MAX = 1_024;

    private final Channel channel;
    private final Locator locator;
    private final Host host;
    private final Executor callbacks;
    private final long timeoutNanos;
    private final AtomicLong lastId;
    private final Map<Long, Call> open = new ConcurrentSkipListMap<>();
    private volatile boolean isClosed;

    private static final class Call {
        private final CompletableFuture<Picture> future = new RequestFuture<>();
        private final Optional<Boolean> pauses;

        /** Null until an answer has told the version of the pause. Lane only. */
        private @Nullable Pause requested;

        /** The future completes later, and no request may follow meanwhile. Lane only. */
        private boolean isAnswered;

        Call(Optional<Boolean> pauses) {
            this.pauses = pauses;
        }
    }

    PlacementQueries(Channel channel, Locator locator, Host host, Duration timeout, Executor callbacks) {
        this.channel = channel;
        this.locator = locator;
        this.host = host;
        this.callbacks = callbacks;
        timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
        lastId = new AtomicLong(host.random().nextLong());
    }

    /** @param pauses whether to pause or to resume the moves; empty to change nothing */
    CompletableFuture<Picture> begin(Optional<Boolean> pauses) {
        Surroundings.requireStack();
        if (open.size() >= OPEN_MAX) {
            return CompletableFuture.failedFuture(
                    new ConsensusException.Overloaded(OPEN_MAX + " requests for the placement are unanswered"));
        }
        Call call = new Call(pauses);
        long id = lastId.incrementAndGet();
        long beganNanos = host.nanoTime();
        open.put(id, call);
        RequestFuture.whenDone(call.future, (_, _) -> open.remove(id));
        if (isClosed) {
            close();
        }
        channel.lane().defer(() -> ask(id, beganNanos, false));
        return call.future;
    }

    private void ask(long id, long beganNanos, boolean isRepetition) {
        Call call = open.get(id);
        if (call == null || call.isAnswered) {
            return;
        } else if (host.nanoTime() - beganNanos >= timeoutNanos) {
            fail(call, timeout(call));
            return;
        }
        channel.lane().after(Locator.RETRY_NANOS, () -> ask(id, beganNanos, true));
        Lanes.runLogged(() -> locator.contact(isRepetition).ifPresent(node -> {
            PlacementQuery.Builder query = PlacementQuery.newBuilder().setId(id);
            Pause next = call.requested;
            if (next != null) {
                channel.send(
                        node,
                        Packet.newBuilder()
                                .setPauseRequest(PauseRequest.newBuilder()
                                        .setQuery(query)
                                        .setNext(next)));
            }
            channel.send(node, Packet.newBuilder().setPlacementQuery(query));
        }));
    }

    private ConsensusException timeout(Call call) {
        String directory = "the directory of the partitions '" + channel.names().set() + "'";
        if (call.requested != null) {
            return new ConsensusException.OutcomeUnknown(
                    directory + " has not confirmed the change; see its status, and try again");
        }
        return new ConsensusException.NotLeader(
                directory + " does not answer; "
                        + Silence.explain(
                                channel.transport(),
                                channel.transport().peers(),
                                "see the health of the nodes, and check the addresses, the name, TLS and servesClients"),
                Optional.empty());
    }

    void onReply(PlacementReply reply) {
        Call call = open.get(reply.getId());
        if (call == null || call.isAnswered) {
            return;
        }
        Picture picture = reply.getPicture();
        Pause now = picture.getPause();
        Pause requested = call.requested;
        boolean isDecided = requested != null && now.getVersion() >= requested.getVersion();
        if (call.pauses.isEmpty() || (isDecided && now.getPaused() == call.pauses.get())) {
            callbacks.execute(() -> call.future.complete(picture));
            call.isAnswered = true;
        } else if (!picture.hasPause()) {
            String reason = reply.hasPicture()
                    ? "the leader of the directory cannot pause moves; upgrade all nodes"
                    : ForeignText.line(reply.getRefusal());
            fail(call, new ConsensusException.ChangeRefused(reason));
        } else if (requested == null || isDecided) {
            call.requested = Pause.newBuilder()
                    .setPaused(call.pauses.get())
                    .setVersion(now.getVersion() + 1)
                    .build();
        }
    }

    private void fail(Call call, ConsensusException failure) {
        callbacks.execute(() -> call.future.completeExceptionally(failure));
        call.isAnswered = true;
    }

    void close() {
        isClosed = true;
        open.values().forEach(call -> call.future.completeExceptionally(Router.closed()));
    }
}
