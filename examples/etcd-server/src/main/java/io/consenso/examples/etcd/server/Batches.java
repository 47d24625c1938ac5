// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.server;

import io.consenso.runtime.Replica;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs tasks when the event loop has read its sockets, so that their requests share an entry or a read index. */
final class Batches implements Executor {
    private final Replica replica;
    private final Executor loop;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    Batches(Replica replica, Executor loop) {
        this.replica = replica;
        this.loop = loop;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (!isScheduled.getAndSet(true)) {
            loop.execute(() -> replica.batch(this::runAll));
        }
    }

    private void runAll() {
        isScheduled.set(false);
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }
}
