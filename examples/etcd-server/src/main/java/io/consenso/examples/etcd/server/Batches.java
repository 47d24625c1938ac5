// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.server;

import io.consenso.runtime.Replica;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs tasks when the event loop has read its sockets, so that their requests share an entry or a read index. */
final class Batches implements Executor {
    /** The loop also carries the heartbeats of the group, and gRPC runs even the handshakes of TLS as such tasks. */
    private static final long BATCH_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(10);

    private final Replica replica;
    private final ScheduledExecutorService loop;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    Batches(Replica replica, ScheduledExecutorService loop) {
        this.replica = replica;
        this.loop = loop;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (!isScheduled.getAndSet(true)) {
            loop.execute(this::runBatch);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // gRPC handles the exceptions of its tasks
    private void runBatch() {
        try {
            replica.batch(this::runSome);
        } finally {
            isScheduled.set(false);
            if (!tasks.isEmpty() && !isScheduled.getAndSet(true)) {
                // Unlike execute, this lets the loop serve its sockets first.
                loop.schedule(this::runBatch, 0, TimeUnit.NANOSECONDS);
            }
        }
    }

    private void runSome() {
        long start = System.nanoTime();
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
            if (System.nanoTime() - start > BATCH_NANOS_MAX) {
                return;
            }
        }
    }
}
