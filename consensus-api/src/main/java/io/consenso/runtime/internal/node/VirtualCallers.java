// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.ConsensusException;
import io.consenso.internal.calls.Origin;
import io.consenso.internal.calls.RenewalReserve;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes the requests of {@linkplain Host#isCallerVirtual virtual threads} without a lock, and submits them on a lane, in the
 * order of the calls. Thread-safe.
 */
public final class VirtualCallers {
    /** Where the current thread submits a batch. */
    private static final ScopedValue<VirtualCallers> BATCH = ScopedValue.newInstance();

    /** A batch may wait for its own request by mistake. The deadline is checked only after the submission. */
    private static final long BATCH_NANOS_MAX = Duration.ofMillis(100).toNanos();

    private final Host host;
    private final Host.Lane lane;
    private final Callbacks callbacks;
    private final int countMax;
    private final long bytesMax;
    private final Consumer<Runnable> together;

    private final Queue<Request> waiting = new ConcurrentLinkedQueue<>();

    /** Includes the request that is being submitted. */
    private final AtomicInteger count = new AtomicInteger();

    private final AtomicLong bytes = new AtomicLong();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final AtomicBoolean isWatched = new AtomicBoolean();
    private volatile @Nullable ConsensusException closed;

    private record Request(int bytes, CompletableFuture<?> future, Runnable submission) {}

    /** @param together runs an action that submits several requests */
    public VirtualCallers(
            Host host, Host.Lane lane, Callbacks callbacks, int countMax, long bytesMax, Consumer<Runnable> together) {
        this.host = host;
        this.lane = lane;
        this.callbacks = callbacks;
        this.countMax = countMax;
        this.bytesMax = bytesMax;
        this.together = together;
    }

    /**
     * Begins a request of the application. Returns true if the caller submits it itself, and false if it must {@link #add} it.
     * Two steps spare platform threads a lambda. Throws if too many callbacks block.
     */
    public boolean tryEnter(Origin origin) {
        callbacks.requireRoom(origin);
        if (host.isCallerVirtual()) {
            return false;
        }
        submitWaiting();
        return true;
    }

    /**
     * Adds a request. Throws if too many wait here, or after {@link #close}. Renewals have a reserve here, too.
     *
     * @param future fails with what the submission throws
     */
    public void add(int length, CompletableFuture<?> future, Origin origin, Runnable submission) {
        ConsensusException reason = closed;
        int before = count.get();
        boolean isFull = origin.hasReserve()
                ? before - RenewalReserve.PLACES >= countMax
                : before >= countMax || (before > 0 && bytes.get() + length > bytesMax);
        if (reason != null) {
            throw reason;
        } else if (isFull) {
            throw new ConsensusException.Overloaded(
                    before + " requests of " + bytes + " bytes from virtual threads are unanswered");
        }
        enqueue(new Request(length, future, submission));
    }

    /** Runs a task for an earlier request, after all requests so far. No limit applies. */
    public void runAfterRequests(CompletableFuture<?> future, Runnable task) {
        enqueue(new Request(0, future, task));
    }

    private void enqueue(Request request) {
        count.incrementAndGet();
        bytes.addAndGet(request.bytes());
        try {
            waiting.add(request);
        } catch (OutOfMemoryError e) {
            forget(request);
            throw e;
        }
        if (!isBatch() || closed != null) {
            wake();
        } else if (!isWatched.get() && isWatched.compareAndSet(false, true)) {
            lane.after(BATCH_NANOS_MAX, () -> {
                isWatched.set(false);
                submitWaiting();
            });
        }
    }

    private void forget(Request request) {
        bytes.addAndGet(-request.bytes());
        count.decrementAndGet();
    }

    /** Runs the action on any thread, and submits its requests together. */
    public void batch(Runnable action) {
        if (!host.isCallerVirtual()) {
            together.accept(action);
            return;
        }
        try {
            ScopedValue.where(BATCH, this).run(action);
        } finally {
            if (!isBatch()) {
                wake();
            }
        }
    }

    private boolean isBatch() {
        return BATCH.isBound() && BATCH.get() == this;
    }

    private void wake() {
        if (closed != null) {
            failWaiting();
        } else if (!isScheduled.get() && isScheduled.compareAndSet(false, true)) {
            schedule();
        }
    }

    private void schedule() {
        try {
            lane.defer(() -> {
                isScheduled.set(false);
                submitWaiting();
            });
        } catch (OutOfMemoryError e) {
            isScheduled.set(false);
            throw e;
        }
    }

    /** Submits the requests that wait. A platform thread calls it before its own request, which must not overtake them. */
    public void submitWaiting() {
        if (count.get() > 0) {
            together.accept(this::submitInOrder);
        }
    }

    private synchronized void submitInOrder() {
        for (int left = count.get(); left > 0; left--) {
            Request request = waiting.poll();
            if (request == null) {
                return;
            }
            try {
                request.submission().run();
            } catch (RuntimeException | OutOfMemoryError refusal) {
                callbacks.fail(request.future(), refusal);
            } finally {
                forget(request);
            }
        }
    }

    /** Returns how many requests are not submitted yet. */
    public int count() {
        return count.get();
    }

    /** Fails the requests that wait, and refuses later ones. Does not close the lane. */
    public void close(ConsensusException reason) {
        closed = reason;
        failWaiting();
    }

    private void failWaiting() {
        for (Request request = waiting.poll(); request != null; request = waiting.poll()) {
            forget(request);
            callbacks.fail(request.future(), Objects.requireNonNull(closed));
        }
    }
}
