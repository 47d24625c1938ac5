// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.coordination.service.internal.state.MachineObserver;
import io.consenso.coordination.service.internal.state.QueueKey;
import io.consenso.coordination.service.internal.state.QueuedRequest;
import io.consenso.coordination.service.internal.state.RequestId;
import io.consenso.coordination.service.proto.CoordinationCommand;
import io.consenso.coordination.service.proto.CoordinationQuery;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The client of the coordination service in one process. It sends the commands, renews the lease and receives the
 * events of the replicated state. {@link PendingAcquires} manages what the process holds and waits for.
 *
 * <p>Methods run on the client's lane unless their comment says otherwise.
 */
final class CoordinationClient implements MachineObserver {
    /** The delay before a failed command is sent again for the first time. */
    static final long RETRY_NANOS = Duration.ofMillis(20).toNanos();

    private final GroupAccess group;
    private final ObservedState state;
    private final Host host;
    private final Host.Lane lane;
    private final long id;
    private final AtomicLong requests = new AtomicLong();
    private final Lease lease;
    private final LeaseMonitor monitor;
    private final Watchers watchers;
    private final PendingReleases releases;
    private final PendingAcquires acquires;
    private final KeepAlives keepAlives;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Object ending = new Object();
    private volatile boolean isClosed;
    private boolean hasEnded;

    CoordinationClient(
            GroupAccess group, ObservedState state, Watchers watchers, CoordinationOptions options, Host host) {
        this.group = group;
        this.state = state;
        this.watchers = watchers;
        this.host = host;
        lane = Surroundings.capture().around(host.lane("coordination"));
        // In a command, 0 means that no client sent it.
        id = host.random().nextLong() | 1;
        lease = new Lease(host, options.lease().toNanos());
        monitor = new LeaseMonitor(group, host, lane, id, lease.lastingNanos() / 4);
        releases = new PendingReleases(this, host, lane, lease.lastingNanos());
        acquires = new PendingAcquires(this, options, host, lane);
        keepAlives = new KeepAlives(this, host, lane);
    }

    void open() {
        state.addObserver(this);
    }

    long id() {
        return id;
    }

    ObservedState state() {
        return state;
    }

    Lease lease() {
        return lease;
    }

    Watchers watchers() {
        return watchers;
    }

    PendingReleases releases() {
        return releases;
    }

    PendingAcquires acquires() {
        return acquires;
    }

    KeepAlives keepAlives() {
        return keepAlives;
    }

    boolean isClosed() {
        return isClosed;
    }

    RequestId nextRequest() {
        return new RequestId(id, requests.incrementAndGet());
    }

    /** Runs the task on the lane, or on the calling thread if the client has ended. Any thread may call this. */
    void execute(Runnable task) {
        boolean isHandedOver;
        synchronized (ending) {
            isHandedOver = !hasEnded;
            if (isHandedOver) {
                lane.execute(task);
            }
        }
        if (!isHandedOver) {
            task.run();
        }
    }

    /** Runs the task on the lane after a third of a lease, unless the client has ended by then. */
    void later(Runnable task) {
        lane.after(lease.lastingNanos() / 3, task);
    }

    /**
     * Asks for permits until the deadline. The request is also given up when the caller cancels or completes the
     * future. Any thread may call this.
     *
     * @param failsIfBusy whether the request fails with {@link Refusals.Busy} instead of waiting
     */
    CompletableFuture<Grant> acquire(QueueKey key, int permits, int capacity, boolean failsIfBusy, Duration deadline) {
        return acquires.add(key, permits, capacity, failsIfBusy, deadline);
    }

    /**
     * Returns a future with the result of the function. If the caller completes that future first, the request is given
     * up, and a grant that arrives nevertheless is released.
     */
    static <T> CompletableFuture<T> derive(
            CompletableFuture<Grant> acquired, BiFunction<@Nullable Grant, @Nullable Throwable, T> outcome) {
        CompletableFuture<T> derived = new CompletableFuture<>();
        CompletableFuture<Grant> unused = acquired.whenComplete((grant, failure) -> {
            boolean isDelivered;
            try {
                isDelivered = derived.complete(outcome.apply(grant, failure));
            } catch (RuntimeException e) {
                isDelivered = derived.completeExceptionally(e);
            }
            if (!isDelivered && grant != null) {
                CompletableFuture<Void> unusedRelease = grant.release();
            }
        });
        CompletableFuture<T> unusedToo = derived.whenComplete((value, failure) -> acquired.cancel(false));
        return derived;
    }

    /** Returns whether the same command may succeed later. */
    static boolean isTemporary(Throwable failure) {
        return failure instanceof ConsensusException.NotLeader
                || failure instanceof ConsensusException.Overloaded
                || failure instanceof ConsensusException.NoSpace
                || failure instanceof ConsensusException.OutcomeUnknown;
    }

    /** Queries the current state. Any thread may call this. */
    CompletableFuture<CoordinationReply> query(CoordinationQuery query) {
        return group.query(query);
    }

    /**
     * Proposes a command of the application. Any thread may call this. Every answered command renews the lease, so a
     * busy process keeps its grants even if there is no room for other commands.
     */
    CompletableFuture<CoordinationReply> propose(CoordinationCommand.Builder command) {
        if (isClosed) {
            return group.propose(command.build());
        }
        long before = host.nanoTime();
        return group.propose(command.setClient(id).build()).whenComplete((reply, failure) -> {
            if (failure == null && lease.gainNanos(before) > lease.lastingNanos() / 10) {
                // On the lane, after the events of earlier log entries: the lease may have expired before this command.
                lane.execute(() -> renewLease(before));
            }
        });
    }

    /** Proposes a command of the client itself and calls one of the functions on the lane. */
    void send(CoordinationCommand.Builder command, Consumer<CoordinationReply> answered, Consumer<Throwable> failed) {
        long before = host.nanoTime();
        CompletableFuture<CoordinationReply> unused = group.propose(
                        command.setClient(id).build())
                .whenComplete((reply, failure) -> lane.execute(() -> {
                    if (failure == null) {
                        renewLease(before);
                        answered.accept(reply);
                    } else {
                        failed.accept(failure instanceof CompletionException ? failure.getCause() : failure);
                    }
                }));
    }

    private void renewLease(long proposedNanos) {
        lease.renewed(proposedNanos);
        if (lease.isValid()) {
            acquires.deliverGranted();
        }
    }

    @Override
    public void heard(long client, long index, long ttlMillis) {
        monitor.heard(client, index, ttlMillis);
    }

    @Override
    public void gone(long client) {
        monitor.forget(client);
    }

    @Override
    public void settled(QueuedRequest request) {
        onOwn(request, acquire -> acquires.settledInLog(acquire, request));
    }

    @Override
    public void expired(QueuedRequest request) {
        onOwn(request, acquire -> acquires.expired(acquire, request));
    }

    private void onOwn(QueuedRequest request, Consumer<PendingAcquire> action) {
        if (request.id().client() == id) {
            lane.execute(() -> acquires.find(request.id()).ifPresent(action));
        }
    }

    @Override
    public void firstChanged(QueueKey queue) {
        if (watchers.isWatched(queue)) {
            lane.execute(() -> watchers.firstChanged(queue));
        }
    }

    @Override
    public void entryChanged(String map, String key, Optional<Bytes> value, long version, long index) {
        if (watchers.isWatched(map)) {
            lane.execute(watchers.report(map, new MapChange(key, value, version, index)));
        }
    }

    @Override
    public void restored() {
        lane.execute(() -> {
            acquires.reconcile();
            watchers.missedChanges();
        });
    }

    /** Tells the holders and the watchers that this process no longer follows the group. Any thread may call this. */
    void disconnected(Throwable cause) {
        execute(() -> {
            if (!isClosed) {
                monitor.forgetAll();
                acquires.loseAll(cause);
                watchers.ended(cause);
            }
        });
    }

    /**
     * Releases every grant and gives up every request. Returns the same future for each call. It completes when the
     * group has removed them, or when the lease has expired. Any thread may call this.
     */
    CompletableFuture<Void> close() {
        execute(() -> {
            if (!isClosed) {
                isClosed = true;
                state.removeObserver(this);
                monitor.forgetAll();
                acquires.close();
                CompletableFuture<Void> unused = releases.allDone().thenRun(this::end);
            }
        });
        return ended.copy();
    }

    void onEnd(Runnable action) {
        var unused = ended.thenRun(action);
    }

    private void end() {
        synchronized (ending) {
            hasEnded = true;
        }
        ended.complete(null);
        lane.close();
    }
}
