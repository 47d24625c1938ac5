// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.ConsensusException;
import io.consenso.coordination.service.internal.state.QueueKey;
import io.consenso.coordination.service.internal.state.QueuedRequest;
import io.consenso.coordination.service.internal.state.RequestId;
import io.consenso.coordination.service.proto.CoordinationCommand;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.coordination.service.proto.Leave;
import io.consenso.coordination.service.proto.RequestPlace;
import io.consenso.coordination.service.proto.RequestState;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The requests that a client has released or given up and that the group has not removed yet. Each is sent at once in
 * its own command. After a failure, the remaining ones are sent together, so that an outage does not cause many
 * repeated commands. Used on the client's lane.
 */
final class PendingReleases {
    private static final long RETRY_NANOS = Duration.ofMillis(20).toNanos();
    private static final int PLACES_MAX = 100;

    private final CoordinationClient client;
    private final Host host;
    private final long lastingNanos;
    private final Map<RequestId, PendingRelease> open = new HashMap<>();
    private final Map<RequestId, PendingRelease> awaited = new LinkedHashMap<>();
    private final Map<RequestId, PendingRelease> unsent = new LinkedHashMap<>();
    private final LaneTimer timeout;
    private final LaneTimer retry;
    private long retryNanos = RETRY_NANOS;
    private boolean isFailing;

    private record PendingRelease(
            QueueKey key, RequestId request, long untilNanos, CompletableFuture<Optional<QueuedRequest>> outcome) {}

    PendingReleases(CoordinationClient client, Host host, Host.Lane lane, long lastingNanos) {
        this.client = client;
        this.host = host;
        this.lastingNanos = lastingNanos;
        timeout = new LaneTimer(host, lane, this::timeOut);
        retry = new LaneTimer(host, lane, this::sendAgain);
    }

    /**
     * Removes a request from its queue, and repeats the command until it succeeds. The future completes with the
     * previous state of the request, or empty if it was in no queue. If there is no answer for the duration of a lease,
     * it fails with {@code OutcomeUnknown}; the lease has then expired.
     */
    CompletableFuture<Optional<QueuedRequest>> add(QueueKey key, RequestId request) {
        PendingRelease known = open.get(request);
        if (known != null) {
            return known.outcome;
        }
        PendingRelease added =
                new PendingRelease(key, request, host.nanoTime() + lastingNanos, new CompletableFuture<>());
        open.put(request, added);
        awaited.put(request, added);
        timeout.at(added.untilNanos);
        if (isFailing) {
            unsent.put(request, added);
        } else {
            send(List.of(added));
        }
        return added.outcome;
    }

    /** Returns a future that completes when the request is removed, or when the lease has expired. */
    CompletableFuture<Void> done(RequestId request) {
        PendingRelease known = open.get(request);
        return known == null ? CompletableFuture.completedFuture(null) : known.outcome.handle((_, _) -> null);
    }

    /** Returns a future that completes when all requests are removed, or when the lease has expired. */
    CompletableFuture<Void> allDone() {
        return CompletableFuture.allOf(awaited.keySet().stream().map(this::done).toArray(CompletableFuture[]::new));
    }

    private void send(Collection<PendingRelease> batch) {
        Leave.Builder leave = Leave.newBuilder();
        batch.forEach(each -> leave.addPlaces(RequestPlace.newBuilder()
                .setKind(each.key.kind())
                .setName(each.key.name())
                .setRequest(each.request.toProto())));
        client.send(
                CoordinationCommand.newBuilder().setLeave(leave),
                reply -> removed(batch, reply),
                failure -> failed(batch, failure));
    }

    private void removed(Collection<PendingRelease> batch, CoordinationReply reply) {
        Map<RequestId, QueuedRequest> left = new HashMap<>();
        for (RequestState state : reply.getLeave().getLeftList()) {
            QueuedRequest request = QueuedRequest.of(state);
            left.put(request.id(), request);
        }
        for (PendingRelease each : batch) {
            forget(each);
            each.outcome.complete(Optional.ofNullable(left.get(each.request)));
        }
        isFailing = false;
        retryNanos = RETRY_NANOS;
        while (!unsent.isEmpty()) {
            send(nextBatch());
        }
    }

    private void failed(Collection<PendingRelease> batch, Throwable failure) {
        if (CoordinationClient.isTemporary(failure)) {
            isFailing = true;
            batch.forEach(each -> unsent.put(each.request, each));
            retry.in(retryNanos);
        } else {
            batch.forEach(this::forget);
            batch.forEach(each -> each.outcome.completeExceptionally(failure));
        }
    }

    private void sendAgain() {
        if (!unsent.isEmpty()) {
            retryNanos = Math.min(2 * retryNanos, Math.max(RETRY_NANOS, lastingNanos / 10));
            send(nextBatch());
        }
    }

    private List<PendingRelease> nextBatch() {
        List<PendingRelease> batch = unsent.values().stream().limit(PLACES_MAX).toList();
        batch.forEach(each -> unsent.remove(each.request));
        return batch;
    }

    private void forget(PendingRelease withdrawal) {
        open.remove(withdrawal.request);
        awaited.remove(withdrawal.request);
    }

    private void timeOut() {
        long now = host.nanoTime();
        List<PendingRelease> late = new ArrayList<>();
        for (PendingRelease each : awaited.values()) {
            if (each.untilNanos - now > 0) {
                timeout.at(each.untilNanos);
                break;
            }
            late.add(each);
        }
        for (PendingRelease each : late) {
            awaited.remove(each.request);
            each.outcome.completeExceptionally(
                    new ConsensusException.OutcomeUnknown("the group could not be reached until the lease expired"));
        }
    }
}
