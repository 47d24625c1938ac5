// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.replay;

import io.consenso.spi.Host;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** Runs the tasks of all lanes on the thread that calls {@link #runTasks}. Its clocks stand still, so no delay ever ends. */
final class CallerHost implements Host, Host.Lane {
    private final Queue<Runnable> tasks = new ArrayDeque<>();

    void runTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    @Override
    public long nanoTime() {
        return 0;
    }

    @Override
    public long wallMillis() {
        return 0;
    }

    @Override
    public RandomGenerator random() {
        return new SplittableRandom();
    }

    @Override
    public Lane lane(String name) {
        return this;
    }

    @Override
    public void await(CompletableFuture<?> future, long nanosMax) {
        runTasks();
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public void after(long delayNanos, Runnable task) {}

    @Override
    public void close() {
        runTasks();
    }
}
