// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.coordination.service.PendingAcquire.Stage;
import io.consenso.coordination.service.internal.state.QueueKey;
import io.consenso.coordination.service.internal.state.QueuedRequest;
import io.consenso.coordination.service.internal.state.RequestId;
import io.consenso.coordination.service.proto.CoordinationCommand;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.coordination.service.proto.QueueKind;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * The requests of one client, from the call of {@code acquire} until the grant is released or lost. Methods run on the
 * client's lane unless their comment says otherwise.
 *
 * <p><b>Why no grant is left over.</b> A request has an id, and the client may send it several times. When the client
 * gives the request up, it sends a {@code Leave} after it until the log contains the {@code Leave}. A replica's
 * commands are applied in the order in which they were proposed, or not at all. So a request whose outcome is unknown
 * cannot be granted after its {@code Leave}. When the process dies, its lease expires.
 */
final class PendingAcquires {
    static final String CLOSED = "this client of the coordination service is closed";

    private static final Logger LOG = ForeignText.logger(Coordination.class);

    private final CoordinationClient client;
    private final ObservedState state;
    private final CoordinationOptions options;
    private final Host host;
    private final Host.Lane lane;
    private final Lease lease;
    private final Map<RequestId, PendingAcquire> acquires = new LinkedHashMap<>();
    private final TreeSet<PendingAcquire> deadlines = new TreeSet<>(PendingAcquire.BY_DEADLINE);
    private final Set<PendingAcquire> undelivered = new LinkedHashSet<>();
    private final Map<RequestId, Grant> grants = new ConcurrentHashMap<>();
    private final LaneTimer deadlineTimer;
    private final LaneTimer leaseTimer;

    PendingAcquires(CoordinationClient client, CoordinationOptions options, Host host, Host.Lane lane) {
        this.client = client;
        this.options = options;
        this.host = host;
        this.lane = lane;
        state = client.state();
        lease = client.lease();
        deadlineTimer = new LaneTimer(host, lane, this::giveUpLate);
        leaseTimer = new LaneTimer(host, lane, this::loseExpired);
    }

    boolean isEmpty() {
        return acquires.isEmpty();
    }

    Optional<PendingAcquire> find(RequestId request) {
        return Optional.ofNullable(acquires.get(request));
    }

    /** Implements {@link CoordinationClient#acquire}. Any thread may call this. */
    CompletableFuture<Grant> add(QueueKey key, int permits, int capacity, boolean failsIfBusy, Duration deadline) {
        long waitNanos = Math.min(TimeUnit.NANOSECONDS.convert(deadline), Long.MAX_VALUE / 2);
        PendingAcquire acquire = new PendingAcquire(
                key, permits, capacity, failsIfBusy, host.nanoTime() + waitNanos, client.nextRequest());
        CompletableFuture<Grant> _ = acquire.result().whenComplete((_, _) -> {
            if (!acquire.isAnswered()) {
                client.execute(() -> giveUp(acquire));
            }
        });
        client.execute(() -> begin(acquire));
        return acquire.result();
    }

    private void begin(PendingAcquire acquire) {
        if (client.isClosed()) {
            acquire.enter(Stage.OVER);
            acquire.fail(closed());
            return;
        }
        if (acquire.id().client() != client.id()) {
            // The client has followed a new history since the call.
            acquire.askAgain(client.nextRequest());
        }
        acquire.begin(host.nanoTime());
        acquires.put(acquire.id(), acquire);
        deadlines.add(acquire);
        deadlineTimer.at(deadlines.first().deadlineNanos());
        ask(acquire);
        client.keepAlives().schedule();
    }

    private void ask(PendingAcquire acquire) {
        RequestId request = acquire.id();
        long waitNanos = client.nanosUntilRequests();
        if (waitNanos > 0) {
            askLater(acquire, waitNanos);
            return;
        }
        client.send(
                CoordinationCommand.newBuilder().setEnter(acquire.toProto(options)),
                reply -> {
                    if (acquire.isOpen(request)) {
                        answered(acquire, reply);
                    }
                },
                failure -> {
                    if (acquire.isOpen(request)) {
                        failed(acquire, failure);
                    }
                });
    }

    private void answered(PendingAcquire acquire, CoordinationReply reply) {
        if (reply.hasRefusal()) {
            fail(acquire, Refusals.of(reply.getRefusal()));
            return;
        }
        client.refusedCandidates().remove(acquire.key());
        QueuedRequest request = QueuedRequest.of(reply.getRequest());
        if (!request.isWaiting()) {
            settled(acquire, request);
        } else if (acquire.stage() == Stage.ASKING) {
            acquire.enter(Stage.WAITING);
        }
        if (acquire.isOpen() && state.find(acquire.key(), acquire.id()).isEmpty()) {
            // The events may have been missed, and the state no longer contains the request. An event on the lane may
            // still tell the outcome, so look after it.
            lane.execute(() -> reconcileIfUndelivered(acquire, request.id()));
        }
    }

    private void reconcileIfUndelivered(PendingAcquire acquire, RequestId request) {
        if ((acquire.stage() == Stage.WAITING || acquire.stage() == Stage.GRANTED) && acquire.isOpen(request)) {
            reconcile(acquire);
        }
    }

    private void failed(PendingAcquire acquire, Throwable failure) {
        if (!CoordinationClient.isTemporary(failure)) {
            fail(acquire, failure);
        } else if (acquire.stage() == Stage.ASKING) {
            long delay = CoordinationClient.RETRY_NANOS << Math.min(acquire.nextAttempt(), 10);
            long delayMax = Math.max(CoordinationClient.RETRY_NANOS, lease.lastingNanos() / 3);
            askLater(acquire, Math.min(delay, delayMax));
        }
    }

    private void askLater(PendingAcquire acquire, long delayNanos) {
        RequestId request = acquire.id();
        lane.after(delayNanos, () -> {
            if (acquire.stage() == Stage.ASKING && acquire.isOpen(request)) {
                ask(acquire);
            }
        });
    }

    /** Sends the request again under a new id, behind all others in the queue. */
    private void askAgain(PendingAcquire acquire) {
        // The old request may have been sent several times, and one of them may still be applied.
        withdraw(acquire);
        acquires.remove(acquire.id());
        undelivered.remove(acquire);
        acquire.askAgain(client.nextRequest());
        acquires.put(acquire.id(), acquire);
        ask(acquire);
    }

    private void giveUpLate() {
        long now = host.nanoTime();
        while (!deadlines.isEmpty() && deadlines.first().deadlineNanos() - now <= 0) {
            giveUp(deadlines.pollFirst());
        }
        if (!deadlines.isEmpty()) {
            deadlineTimer.at(deadlines.first().deadlineNanos());
        }
    }

    private void giveUp(PendingAcquire acquire) {
        if (!acquire.isOpen() || acquire.stage() == Stage.LEAVING) {
            return;
        }
        if (acquire.key().kind() == QueueKind.BARRIER) {
            leaveBarrier(acquire);
        } else {
            withdraw(acquire);
            fail(acquire, deadlinePassed(acquire));
        }
    }

    /**
     * The last party may have arrived in the meantime, and then this party has passed. Only the log knows which came
     * first.
     */
    private void leaveBarrier(PendingAcquire acquire) {
        acquire.enter(Stage.LEAVING);
        CompletableFuture<Void> _ = client.releases()
                .add(acquire.key(), acquire.id())
                .handle((left, failure) -> {
                    if (acquire.isOpen()) {
                        if (failure != null) {
                            fail(acquire, failure);
                        } else if (left.isPresent() && !left.get().isWaiting()) {
                            settled(acquire, left.get());
                        } else {
                            fail(acquire, deadlinePassed(acquire));
                        }
                    }
                    return null;
                });
    }

    private static CoordinationException deadlinePassed(PendingAcquire acquire) {
        return new CoordinationException.DeadlinePassed(quotedName(acquire) + " was not granted before the deadline");
    }

    private static String quotedName(PendingAcquire acquire) {
        return ForeignText.quoted(acquire.key().name());
    }

    private static CoordinationException.Closed closed() {
        return new CoordinationException.Closed(CLOSED);
    }

    private void fail(PendingAcquire acquire, Throwable failure) {
        end(acquire);
        acquire.fail(failure);
    }

    /** Fails every request that has no outcome yet. */
    void failWaiting(Throwable failure) {
        for (PendingAcquire acquire : List.copyOf(acquires.values())) {
            if (acquire.isOpen()) {
                fail(acquire, failure);
            }
        }
    }

    /** Gives up every grant and fails every request, because this process no longer follows the group. */
    void loseAll(Throwable failure) {
        failWaiting(failure);
        List.copyOf(acquires.values()).stream()
                .filter(acquire -> acquire.stage() == Stage.HELD)
                .forEach(this::lose);
    }

    private void end(PendingAcquire acquire) {
        acquires.remove(acquire.id());
        deadlines.remove(acquire);
        undelivered.remove(acquire);
        grants.remove(acquire.id());
        acquire.enter(Stage.OVER);
    }

    private void withdraw(PendingAcquire acquire) {
        CompletableFuture<Optional<QueuedRequest>> _ = client.releases().add(acquire.key(), acquire.id());
    }

    /** Releases every grant and gives up every request. */
    void close() {
        for (PendingAcquire acquire : List.copyOf(acquires.values())) {
            if (acquire.stage() == Stage.HELD) {
                lose(acquire);
            } else {
                withdraw(acquire);
                fail(acquire, closed());
            }
        }
    }

    /**
     * The log contains the outcome of the request. A grant is delivered when the lease is valid; a passed barrier needs
     * no lease.
     */
    private void settled(PendingAcquire acquire, QueuedRequest outcome) {
        if (outcome.token() == QueuedRequest.BROKEN) {
            withdraw(acquire);
            fail(acquire, new CoordinationException.Broken("the barrier " + quotedName(acquire) + " is broken"));
        } else if (lease.isValid() || acquire.key().kind() == QueueKind.BARRIER) {
            deliver(acquire, outcome.token());
        } else {
            acquire.enter(Stage.GRANTED);
            undelivered.add(acquire);
            client.keepAlives().sendNow();
        }
    }

    /**
     * Delivers the grants that waited for a valid lease. If one has expired, a copy of its request may be in the queue
     * again, so the next grant counts.
     */
    void deliverGranted() {
        for (PendingAcquire acquire : List.copyOf(undelivered)) {
            undelivered.remove(acquire);
            state.find(acquire.key(), acquire.id())
                    .filter(request -> !request.isWaiting())
                    .ifPresentOrElse(request -> deliver(acquire, request.token()), () -> acquire.enter(Stage.WAITING));
        }
    }

    private void deliver(PendingAcquire acquire, long token) {
        Grant grant = new Grant(client, acquire, token);
        acquire.enter(Stage.HELD);
        deadlines.remove(acquire);
        grants.put(acquire.id(), grant);
        leaseTimer.at(lease.endNanos());
        if (!acquire.succeed(grant)) {
            grant.giveBack();
        }
        client.watchers().firstChanged(acquire.key());
    }

    /**
     * Returns whether a granted request is still valid, as far as this process knows. A request of this process is
     * valid only while the client can rely on its grant: after a restart, a process must not mistake its earlier
     * leadership for a current one. Any thread may call this.
     */
    boolean isCurrent(QueuedRequest granted) {
        Grant grant = grants.get(granted.id());
        return !granted.owner().equals(options.owner().value()) || (grant != null && grant.isHeld());
    }

    String owner() {
        return options.owner().value();
    }

    /**
     * Releases a grant. The future completes when the group has removed it, or when the lease has expired. Any thread
     * may call this.
     */
    CompletableFuture<Void> release(PendingAcquire acquire) {
        CompletableFuture<Void> released = new CompletableFuture<>();
        client.execute(() -> {
            if (acquire.stage() == Stage.HELD) {
                withdraw(acquire);
                end(acquire);
                client.watchers().firstChanged(acquire.key());
            }
            CompletableFuture<Void> _ = client.releases().done(acquire.id()).thenRun(() -> released.complete(null));
        });
        return released;
    }

    private void lose(PendingAcquire acquire) {
        Grant grant = grants.get(acquire.id());
        withdraw(acquire);
        end(acquire);
        if (grant != null) {
            grant.lose();
        }
        client.watchers().firstChanged(acquire.key());
    }

    /** Called when a grant has found that the lease has expired. Any thread may call this. */
    void leaseExpired() {
        lane.execute(this::loseExpired);
    }

    private void loseExpired() {
        boolean isLogged = false;
        for (PendingAcquire acquire : List.copyOf(acquires.values())) {
            Grant grant = grants.get(acquire.id());
            if (grant != null && !grant.isHeld()) {
                if (!isLogged && !lease.isValid()) {
                    isLogged = true;
                    LOG.warn(
                            "The group has not answered for the lease of {} ms, so this process has lost all its grants",
                            options.lease().toMillis());
                }
                lose(acquire);
            }
        }
        if (!grants.isEmpty()) {
            leaseTimer.at(lease.endNanos());
        }
    }

    /** The replica has applied the entry that granted the request, or that broke its barrier. */
    void settledInLog(PendingAcquire acquire, QueuedRequest outcome) {
        if (acquire.isOpen() && acquire.stage() != Stage.GRANTED) {
            settled(acquire, outcome);
        }
    }

    /**
     * The group has removed the request because the lease expired.
     *
     * @param before the request as it was before
     */
    void expired(PendingAcquire acquire, QueuedRequest before) {
        if (acquire.stage() == Stage.HELD) {
            lose(acquire);
        } else if (acquire.key().kind() != QueueKind.BARRIER) {
            askAgain(acquire);
        } else if (before.isWaiting()) {
            withdraw(acquire);
            fail(
                    acquire,
                    new CoordinationException.Broken(
                            "the lease expired while this party waited at the barrier " + quotedName(acquire)));
        } else {
            settled(acquire, before);
        }
    }

    /**
     * Finds out the state of all requests after events were missed.
     */
    void reconcile() {
        List.copyOf(acquires.values()).forEach(this::reconcile);
    }

    /** A new or idle client has no valid lease, but the group keeps its request for the duration of one. */
    private boolean mayHaveExpired(PendingAcquire acquire) {
        return !lease.isValid() && host.nanoTime() - acquire.beganNanos() >= lease.lastingNanos();
    }

    private void reconcile(PendingAcquire acquire) {
        Optional<QueuedRequest> found = state.find(acquire.key(), acquire.id());
        boolean isBarrier = acquire.key().kind() == QueueKind.BARRIER;
        Grant grant = grants.get(acquire.id());
        if (grant != null) {
            // After an expiry, a late copy of the request has the same id, but not the same token.
            if (found.filter(request -> request.token() == grant.token()).isEmpty()) {
                lose(acquire);
            }
        } else if (found.isPresent()) {
            if (!found.get().isWaiting()) {
                settledInLog(acquire, found.get());
            }
        } else if (isBarrier && (acquire.stage() != Stage.ASKING || mayHaveExpired(acquire))) {
            withdraw(acquire);
            fail(
                    acquire,
                    new ConsensusException.OutcomeUnknown(
                            "the lease expired while this party was at the barrier " + quotedName(acquire)));
        } else if (acquire.stage() != Stage.ASKING) {
            askAgain(acquire);
        }
    }
}
