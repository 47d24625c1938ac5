// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.spi.Surroundings;
import java.util.concurrent.CompletableFuture;

/**
 * A lock, permits or a leadership that this process holds until it releases or loses them.
 *
 * <p>The process may be paused after a call of {@link #isHeld} and continue when another process is the holder. So the
 * protected resource must refuse a {@link #token} that is smaller than one it has seen.
 */
public final class Grant {
    private final CoordinationClient client;
    private final PendingAcquire acquire;
    private final long token;
    private final CompletableFuture<Void> lost = new CompletableFuture<>();
    private volatile boolean isOver;
    private volatile boolean isReleased;

    Grant(CoordinationClient client, PendingAcquire acquire, long token) {
        this.client = client;
        this.acquire = acquire;
        this.token = token;
    }

    /** Returns the name of the lock, semaphore or leader latch. */
    public String name() {
        return acquire.key().name();
    }

    /** Returns the fencing token, larger than those of all earlier grants of this name. */
    public long token() {
        return token;
    }

    /**
     * Returns whether this process can still rely on the grant, by its own clock. Once false, the result stays false.
     */
    public boolean isHeld() {
        if (!isOver && !client.lease().isValid()) {
            Surroundings.requireStack();
            isOver = true;
            client.acquires().leaseExpired();
        }
        return !isOver;
    }

    /**
     * Returns a future that completes when the lease expires before this process has released the grant. It never
     * fails.
     */
    public CompletableFuture<Void> lost() {
        Surroundings.requireStack();
        return client.callbacks().handOverLoss(lost);
    }

    /**
     * Releases the grant. {@link #isHeld} returns false from now on. The future never fails. It completes when the
     * group has released the grant, or when the lease has expired if the group cannot be reached. Idempotent.
     */
    public CompletableFuture<Void> release() {
        Surroundings.requireStack();
        return client.callbacks().handOver(releaseOnLane());
    }

    /** Releases a grant that nobody waits for. */
    void giveBack() {
        var _ = releaseOnLane();
    }

    /** Like {@link #release}, but the future completes on the client's lane. */
    CompletableFuture<Void> releaseOnLane() {
        isReleased = true;
        isOver = true;
        return client.acquires().release(acquire);
    }

    /** Runs the action on the client's lane when the grant is lost. */
    void whenLost(Runnable action) {
        var _ = lost.thenRun(action);
    }

    void lose() {
        isOver = true;
        if (!isReleased) {
            lost.complete(null);
        }
    }
}
