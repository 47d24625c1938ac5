// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.mutex;

import io.consenso.RequestFuture;
import io.consenso.coordination.internal.CallbackLanes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The futures of waiting requests and the current grants. Thread-safe. */
final class PendingGrants implements MutexObserver {
    private final Map<Long, CompletableFuture<MutexGrant>> acquires = new ConcurrentHashMap<>();
    private final Map<Long, CompletableFuture<Void>> releases = new ConcurrentHashMap<>();
    private final AtomicLong releaseNumbers = new AtomicLong();
    private final Map<MutexGrant, Long> heldUntil = new ConcurrentHashMap<>();
    private final List<GrantListener> listeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable Throwable ended;
    private final CallbackLanes callbacks;
    private final Consumer<MutexGrant> onUnwanted;

    /** @param onUnwanted releases a grant whose future the caller has cancelled or completed */
    PendingGrants(CallbackLanes callbacks, Consumer<MutexGrant> onUnwanted) {
        this.callbacks = callbacks;
        this.onUnwanted = onUnwanted;
    }

    CompletableFuture<MutexGrant> await(long number) {
        CompletableFuture<MutexGrant> future = new RequestFuture<>();
        acquires.put(number, future);
        failIfEnded();
        return future;
    }

    /** Adds the future of a release and returns its number. */
    long awaitRelease(CompletableFuture<Void> future) {
        long number = releaseNumbers.incrementAndGet();
        releases.put(number, future);
        failIfEnded();
        return number;
    }

    void released(long number) {
        CompletableFuture<Void> future = releases.remove(number);
        if (future != null) {
            future.complete(null);
        }
    }

    void listen(GrantListener listener) {
        listeners.add(listener);
    }

    boolean holds(MutexGrant grant, long nowNanos) {
        Long until = heldUntil.get(grant);
        return until != null && nowNanos < until;
    }

    void forget(MutexGrant grant) {
        heldUntil.remove(grant);
    }

    void forgetAll() {
        heldUntil.clear();
    }

    /** Fails all waiting requests, because the process has ended. */
    void end(Throwable why) {
        ended = why;
        failIfEnded();
    }

    @Override
    public void granted(Request request, MutexGrant grant, long untilNanos) {
        CompletableFuture<MutexGrant> future = acquires.remove(request.number());
        if (future != null) {
            heldUntil.put(grant, untilNanos);
            callbacks.complete(future, () -> {
                if (!future.complete(grant)) {
                    onUnwanted.accept(grant);
                }
            });
        }
    }

    @Override
    public void failed(Request request, MutexException why) {
        CompletableFuture<MutexGrant> future = acquires.remove(request.number());
        if (future != null) {
            callbacks.completeFailed(future, () -> future.completeExceptionally(why));
        }
    }

    @Override
    public void lost(MutexGrant grant) {
        heldUntil.remove(grant);
        callbacks.tellAndWait(listeners, listener -> listener.onLost(grant));
    }

    private void failIfEnded() {
        Throwable why = ended;
        if (why == null) {
            return;
        }
        heldUntil.clear();
        for (Long number : new ArrayList<>(acquires.keySet())) {
            CompletableFuture<MutexGrant> future = acquires.remove(number);
            if (future != null) {
                callbacks.completeFailed(
                        future,
                        () -> future.completeExceptionally(
                                new MutexException.Unavailable("the mutex has stopped: " + why.getMessage())));
            }
        }
        List.copyOf(releases.keySet()).forEach(this::released);
    }
}
