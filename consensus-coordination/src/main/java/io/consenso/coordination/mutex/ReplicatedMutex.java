// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.mutex;

import io.consenso.PeerId;
import io.consenso.RequestFuture;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationException.DeadlinePassed;
import io.consenso.coordination.service.Grant;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Mutual exclusion on a replicated group. Use this mutex unless you have a reason to use another one.
 *
 * <ul>
 *   <li><b>Faults.</b> It works while a majority of the group is alive and connected.
 *   <li><b>Order.</b> Requests are granted in the order of the log.
 *   <li><b>Cost.</b> One command to acquire and one to release. Each is a round of messages and a synced write on a
 *       majority. While the process holds or waits for a resource, it also sends a command every third of a lease.
 *   <li><b>Assumption.</b> No monotonic clock runs more than a quarter faster than another; see {@link Coordination}.
 * </ul>
 *
 * <p>If the holder cannot reach the group, {@link #isHeld} becomes false before another process gets the resource. This
 * does not help a holder that is paused between the check and the use, so the resource must refuse old tokens.
 */
public final class ReplicatedMutex implements Mutex {
    private final Coordination coordination;
    private final PeerId self;
    private final Map<MutexGrant, Grant> held = new ConcurrentHashMap<>();
    private final Map<Long, CompletableFuture<MutexGrant>> waiting = new ConcurrentHashMap<>();
    private final AtomicLong requests = new AtomicLong();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    /** Creates the mutex of this process. The caller closes the client. */
    public ReplicatedMutex(Coordination coordination, PeerId self) {
        this.coordination = coordination;
        this.self = self;
    }

    @Override
    public CompletableFuture<MutexGrant> acquire(String resource, Duration deadline) {
        if (isClosed.get()) {
            return CompletableFuture.failedFuture(closed());
        }
        CompletableFuture<Grant> awaited = coordination.lock(resource).acquire(deadline);
        CompletableFuture<MutexGrant> result = new RequestFuture<>();
        long number = requests.incrementAndGet();
        waiting.put(number, result);
        CompletableFuture<Grant> _ = awaited.whenComplete((lock, failure) -> {
            if (lock == null) {
                result.completeExceptionally(failed(failure));
            } else {
                deliver(result, resource, lock);
            }
        });
        // The caller may cancel the result, and so does close().
        CompletableFuture<MutexGrant> _ = result.whenComplete((_, _) -> {
            waiting.remove(number);
            RequestFuture.abandon(awaited);
        });
        if (isClosed.get()) {
            result.completeExceptionally(closed());
        }
        return result;
    }

    private void deliver(CompletableFuture<MutexGrant> result, String resource, Grant lock) {
        MutexGrant grant = new MutexGrant(resource, self, lock.token());
        held.put(grant, lock);
        CompletableFuture<Void> _ = lock.lost().thenRun(() -> held.remove(grant));
        if (isClosed.get()) {
            result.completeExceptionally(closed());
        }
        if (!result.complete(grant) || isClosed.get()) {
            CompletableFuture<Void> _ = release(grant);
        }
    }

    /**
     * Returns whether this process can still rely on the grant, by its own clock. Once false, the result stays false.
     */
    public boolean isHeld(MutexGrant grant) {
        Grant lock = held.get(grant);
        return lock != null && lock.isHeld();
    }

    @Override
    public CompletableFuture<Void> release(MutexGrant grant) {
        Grant lock = held.remove(grant);
        return lock == null ? CompletableFuture.completedFuture(null) : lock.release();
    }

    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            for (MutexGrant grant : Set.copyOf(held.keySet())) {
                CompletableFuture<Void> _ = release(grant);
            }
            // Last, because it runs the actions of the application.
            waiting.values().forEach(result -> result.completeExceptionally(closed()));
        }
    }

    private static MutexException failed(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        return failure instanceof DeadlinePassed
                ? new MutexException.TimedOut(message)
                : new MutexException.Unavailable(message);
    }

    private static MutexException closed() {
        return new MutexException.Unavailable("this mutex is closed");
    }
}
