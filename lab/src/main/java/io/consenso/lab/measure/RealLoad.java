// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.measure;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/** Keeps writes to real replicas in flight until it is closed. Each writer writes again when its last write has ended. */
public final class RealLoad implements AutoCloseable {
    private static final int DRAIN_SECONDS_MAX = 15;

    /** Runs the next write on the thread of the timer. A refusal can come at once, and would otherwise recurse. */
    private static final Executor AFTER_FAILURE =
            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, Runnable::run);

    private final Recorder micros = new Recorder(2);
    private final LongAdder completed = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final boolean isTimed;
    private final CountDownLatch writers;
    private volatile @Nullable Throwable lastFailure;
    private volatile boolean isOver;

    private RealLoad(int count, boolean isTimed, IntFunction<CompletableFuture<?>> write) {
        this.isTimed = isTimed;
        writers = new CountDownLatch(count);
        for (int number = 0; number < count; number++) {
            new Writer(number, write).run();
        }
    }

    /**
     * Starts writers that only count, and so add almost nothing to the CPU time of a write.
     *
     * @param write begins a write for the writer with this number, from 0
     */
    public static RealLoad counted(int writers, IntFunction<CompletableFuture<?>> write) {
        return new RealLoad(writers, false, write);
    }

    /** Starts writers that also record the latency of each write, whether it fails or not. */
    public static RealLoad timed(int writers, IntFunction<CompletableFuture<?>> write) {
        return new RealLoad(writers, true, write);
    }

    public long completed() {
        return completed.sum();
    }

    public long failed() {
        return failed.sum();
    }

    /** Returns the latencies since the last call, in microseconds. */
    public Histogram takeMicros() {
        return micros.getIntervalHistogram();
    }

    /** Throws {@link IllegalStateException} unless the load is closed and all its writes have succeeded. */
    public void requireSuccess() {
        if (writers.getCount() > 0 || failed() > 0) {
            throw new IllegalStateException(
                    failed + " writes have failed, " + writers.getCount() + " have not ended", lastFailure);
        }
    }

    /** Begins no further write, and waits up to 15 s for those in flight. */
    @Override
    public void close() {
        isOver = true;
        try {
            var _ = writers.await(DRAIN_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private final class Writer implements Runnable, BiConsumer<Object, Throwable> {
        private final int number;
        private final IntFunction<CompletableFuture<?>> write;
        private long beganNanos;

        Writer(int number, IntFunction<CompletableFuture<?>> write) {
            this.number = number;
            this.write = write;
        }

        @Override
        public void run() {
            if (isOver) {
                writers.countDown();
            } else {
                beganNanos = isTimed ? System.nanoTime() : 0;
                var _ = write.apply(number).whenComplete(this);
            }
        }

        @Override
        public void accept(@Nullable Object reply, @Nullable Throwable failure) {
            if (isTimed) {
                micros.recordValue((System.nanoTime() - beganNanos) / 1000);
            }
            if (failure == null) {
                completed.increment();
                run();
            } else {
                lastFailure = failure;
                failed.increment();
                AFTER_FAILURE.execute(this);
            }
        }
    }
}
