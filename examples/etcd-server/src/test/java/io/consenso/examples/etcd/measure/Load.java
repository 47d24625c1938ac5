// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.measure;

import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/** Keeps a number of calls in flight. The end of a call starts the next one, on the same thread. */
final class Load<R> implements StreamObserver<R> {
    /** Starts the call with a number. */
    interface Caller<R> {
        void start(long number, StreamObserver<R> response);
    }

    private final Caller<R> caller;
    private final LongPredicate continues;
    private final AtomicLong numbers = new AtomicLong();
    private final AtomicInteger open;
    private final CompletableFuture<Long> answered = new CompletableFuture<>();

    private Load(int inFlight, LongPredicate continues, Caller<R> caller) {
        this.caller = caller;
        this.continues = continues;
        open = new AtomicInteger(inFlight);
    }

    /** Makes calls while their numbers pass the test, and returns how many. Fails with the first call that fails. */
    static <R> long run(int inFlight, LongPredicate continues, Caller<R> caller)
            throws InterruptedException, ExecutionException {
        Load<R> load = new Load<>(inFlight, continues, caller);
        for (int i = 0; i < inFlight; i++) {
            load.onCompleted();
        }
        // Each of the callers has drawn one number in vain.
        return load.answered.get() - inFlight;
    }

    /** Returns a test that passes for some time. */
    static LongPredicate during(Duration time) {
        long start = System.nanoTime();
        return number -> System.nanoTime() - start < time.toNanos();
    }

    @Override
    public void onNext(R response) {}

    @Override
    public void onError(Throwable failure) {
        answered.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
        long number = numbers.getAndIncrement();
        if (!answered.isDone() && continues.test(number)) {
            caller.start(number, this);
        } else if (open.decrementAndGet() == 0) {
            answered.complete(numbers.get());
        }
    }
}
