// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The connections of one event loop that have new requests or answers. They all run in one batch, after the event loop
 * has read from every socket that has data.
 */
final class ReadyConnections {
    private final Executor loop;
    private final Consumer<Runnable> batch;
    private final Queue<Runnable> ready = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    ReadyConnections(Executor loop, Consumer<Runnable> batch) {
        this.loop = loop;
        this.batch = batch;
    }

    /** Runs the connection soon on the event loop. Any thread. */
    void add(Runnable connection) {
        ready.add(connection);
        if (isScheduled.compareAndSet(false, true)) {
            loop.execute(() -> batch.accept(this::run));
        }
    }

    private void run() {
        isScheduled.set(false);
        for (Runnable next = ready.poll(); next != null; next = ready.poll()) {
            next.run();
        }
    }
}
