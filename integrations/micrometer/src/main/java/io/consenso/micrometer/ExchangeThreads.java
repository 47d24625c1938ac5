// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.micrometer;

import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs the exchanges of an HTTP server, and bounds their number and duration. The server of the JDK has such limits only
 * as properties of the whole JVM. It blocks a thread while it reads a request or writes an answer, and an interrupt closes
 * that connection. So does a rejected exchange.
 */
final class ExchangeThreads implements Executor {
    static final int THREADS_MAX = 32;
    static final int WAITING_MAX = 64;

    /** While others wait for a thread, an exchange may take this long. So slow clients do not fail a probe. */
    private static final long TURN_NANOS = Duration.ofMillis(250).toNanos();

    private static final long IDLE_SECONDS = 30;

    private final long timeoutNanos;
    private final ThreadPoolExecutor workers;
    private final ScheduledThreadPoolExecutor timers;

    ExchangeThreads(Duration timeout) {
        timeoutNanos = timeout.toNanos();
        ThreadFactory threads = Surroundings.capture().threads("consenso-http");
        workers = new ThreadPoolExecutor(
                THREADS_MAX,
                THREADS_MAX,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(WAITING_MAX),
                threads);
        workers.allowCoreThreadTimeOut(true);
        timers = new ScheduledThreadPoolExecutor(1, threads, new ThreadPoolExecutor.DiscardPolicy());
    }

    @Override
    public void execute(Runnable exchange) {
        workers.execute(() -> {
            FutureTask<Boolean> task = new FutureTask<>(exchange, true);
            watch(task, System.nanoTime());
            task.run();
        });
    }

    private void watch(FutureTask<Boolean> task, long startNanos) {
        Runnable check = () -> {
            if (System.nanoTime() - startNanos >= timeoutNanos || isCrowded()) {
                task.cancel(true);
            } else if (!task.isDone()) {
                watch(task, startNanos);
            }
        };
        var _ = timers.schedule(check, TURN_NANOS, TimeUnit.NANOSECONDS);
    }

    private boolean isCrowded() {
        return !workers.getQueue().isEmpty() && workers.getActiveCount() >= THREADS_MAX / 2;
    }

    /** Ends the exchanges and the threads. */
    void close() {
        workers.shutdownNow();
        timers.shutdownNow();
    }
}
