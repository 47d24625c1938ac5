// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service.internal.state;

import io.consenso.coordination.service.proto.Enter;
import io.consenso.coordination.service.proto.QueueKind;
import io.consenso.coordination.service.proto.Refusal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The queues of all locks, semaphores, leader latches and barriers in use, and the clients that use them. An empty
 * queue is removed. Tokens come from one sequence for all names, so they keep growing when a name is used again.
 */
public final class WaitQueues {
    private final LongSupplier sequence;
    private final Limits limits;
    private final MachineObserver observer;
    public final Map<QueueKey, WaitQueue> queues = new TreeMap<>();
    final Map<Long, LeaseHolder> holders = new TreeMap<>();

    public WaitQueues(LongSupplier sequence, Limits limits, MachineObserver observer) {
        this.sequence = sequence;
        this.limits = limits;
        this.observer = observer;
    }

    /** Renews the lease of the client that has sent the command with this index. */
    public void heard(long client, long index) {
        LeaseHolder holder = holders.get(client);
        if (holder != null) {
            holder.heardAt(index);
            observer.heard(client, index, holder.ttlMillis());
        }
    }

    /**
     * Adds the request unless the queue contains it, and returns its state after that.
     *
     * @param heardAt returns {@link LeaseHolder#lastHeard}; called only if the request starts a lease
     */
    public QueuedRequest enter(Enter enter, LongSupplier heardAt, int namesLeft) throws RefusedException {
        QueueKey key = new QueueKey(enter.getKind(), enter.getName());
        RequestId id = RequestId.of(enter.getRequest());
        WaitQueue queue = queues.get(key);
        Optional<QueuedRequest> known = queue == null ? Optional.empty() : queue.find(id);
        if (known.isPresent()) {
            return known.get();
        }
        check(enter, queue, namesLeft);
        WaitQueue entered = queues.computeIfAbsent(key, unknown -> newQueue(unknown.kind(), enter.getCapacity()));
        QueuedRequest request = new QueuedRequest(id, enter.getOwner(), enter.getPermits(), QueuedRequest.WAITING);
        entered.enter(request);
        observer.entered(request);
        hold(key, id, enter.getTtlMillis(), heardAt);
        changed(key, entered, () -> {});
        return entered.find(id).orElse(request);
    }

    private void check(Enter enter, @Nullable WaitQueue queue, int namesLeft) throws RefusedException {
        if (enter.getCapacity() < 1
                || enter.getPermits() < 1
                || enter.getPermits() > enter.getCapacity()
                || enter.getTtlMillis() < 1
                || enter.getKind() == QueueKind.UNRECOGNIZED) {
            throw new RefusedException(Refusal.Reason.MALFORMED, "the request can never be granted");
        }
        if (queue == null) {
            if (namesLeft < 1) {
                throw new RefusedException(Refusal.Reason.LIMIT, "there are already " + limits.names() + " names");
            }
            return;
        }
        if (queue.capacity() != enter.getCapacity()) {
            throw new RefusedException(
                    Refusal.Reason.MISMATCH,
                    "'" + enter.getName() + "' is in use with " + queue.capacity() + ", not with "
                            + enter.getCapacity());
        }
        if (enter.getNoWait() && queue instanceof PermitQueue permits && !permits.hasPermitsFor(enter.getPermits())) {
            throw new RefusedException(Refusal.Reason.BUSY, "'" + enter.getName() + "' is busy");
        }
        if (queue.granted.size() + queue.waiting.size() >= limits.waiters()) {
            throw new RefusedException(
                    Refusal.Reason.LIMIT,
                    limits.waiters() + " requests already hold or wait for '" + enter.getName() + "'");
        }
    }

    private void hold(QueueKey key, RequestId request, long ttlMillis, LongSupplier heardAt) {
        LeaseHolder holder = holders.computeIfAbsent(
                request.client(), client -> new LeaseHolder(client, ttlMillis, heardAt.getAsLong()));
        holder.add(key, request);
        holder.liveAtLeast(ttlMillis);
        observer.heard(holder.client(), holder.lastHeard(), holder.ttlMillis());
    }

    /** Removes a request that its client has released or given up, and returns its previous state. */
    public Optional<QueuedRequest> leave(QueueKey key, RequestId request) {
        WaitQueue queue = queues.get(key);
        Optional<QueuedRequest> left = queue == null ? Optional.empty() : queue.find(request);
        if (queue != null && left.isPresent()) {
            changed(key, queue, () -> remove(key, queue, request).ifPresent(observer::left));
        }
        return left;
    }

    /**
     * Removes all requests of the client, unless it has sent a newer command than this entry. All its requests leave a
     * queue before the queue grants the next ones, so that none of them is granted.
     */
    public void expire(long client, long lastHeard) {
        LeaseHolder holder = holders.get(client);
        if (holder == null || holder.lastHeard() > lastHeard) {
            return;
        }
        for (QueueKey key : holder.queues()) {
            WaitQueue queue = Objects.requireNonNull(queues.get(key));
            changed(
                    key,
                    queue,
                    () -> holder.requests(key)
                            .forEach(request -> remove(key, queue, request).ifPresent(observer::expired)));
        }
    }

    private Optional<QueuedRequest> remove(QueueKey key, WaitQueue queue, RequestId request) {
        LeaseHolder holder = holders.get(request.client());
        if (holder != null) {
            holder.remove(key, request);
            if (holder.isEmpty()) {
                holders.remove(holder.client());
                observer.gone(holder.client());
            }
        }
        return queue.leave(request);
    }

    private void changed(QueueKey key, WaitQueue queue, Runnable change) {
        Optional<QueuedRequest> before = queue.first();
        change.run();
        queue.advance().forEach(observer::settled);
        if (!queue.first().equals(before)) {
            observer.firstChanged(key);
        }
        if (queue.isEmpty()) {
            queues.remove(key);
        }
    }

    private WaitQueue newQueue(QueueKind kind, int capacity) {
        return kind == QueueKind.BARRIER ? new BarrierQueue(capacity, sequence) : new PermitQueue(capacity, sequence);
    }

    /** Adds a queue of a snapshot. */
    void restore(QueueKey key, int capacity, List<QueuedRequest> requests) {
        WaitQueue queue = newQueue(key.kind(), capacity);
        for (QueuedRequest request : requests) {
            if (request.isWaiting()) {
                queue.enter(request);
            } else {
                queue.settle(request);
            }
            LeaseHolder holder = holders.get(request.id().client());
            if (holder != null) {
                holder.add(key, request.id());
            }
        }
        queues.put(key, queue);
    }

    public Optional<QueuedRequest> find(QueueKey key, RequestId request) {
        return Optional.ofNullable(queues.get(key)).flatMap(queue -> queue.find(request));
    }

    /** Returns the oldest granted request of the queue. */
    public Optional<QueuedRequest> first(QueueKey key) {
        return Optional.ofNullable(queues.get(key)).flatMap(WaitQueue::first);
    }

    /** Returns all requests of the client. */
    List<QueuedRequest> requestsOf(long client) {
        LeaseHolder holder = holders.get(client);
        if (holder == null) {
            return List.of();
        }
        return holder.queues().stream()
                .flatMap(key -> holder.requests(key).stream().flatMap(id -> find(key, id).stream()))
                .toList();
    }

    public void forEachHolder(Consumer<LeaseHolder> action) {
        holders.values().forEach(action);
    }
}
