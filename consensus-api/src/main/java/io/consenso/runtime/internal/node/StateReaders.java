// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import java.util.ArrayList;
import java.util.List;

/** Counts the views or streams that read a state, which must not be replaced or closed before they end. Thread-safe. */
public final class StateReaders {
    // Guarded by this.
    private int open;
    private final List<Runnable> afterLast = new ArrayList<>();

    public synchronized void opened() {
        open++;
    }

    /** Ends one reader. If it is the last one, runs the waiting tasks. */
    public void closed() {
        List<Runnable> tasks;
        synchronized (this) {
            if (--open > 0) {
                return;
            }
            tasks = List.copyOf(afterLast);
            afterLast.clear();
        }
        tasks.forEach(Runnable::run);
    }

    /** Returns whether a reader is open. If so, the thread that closes the last one runs the task. */
    public synchronized boolean deferWhileOpen(Runnable task) {
        if (open > 0) {
            afterLast.add(task);
        }
        return open > 0;
    }

    /** Runs the task when no reader is open: now, or on the thread that closes the last one. */
    public void afterLast(Runnable task) {
        if (!deferWhileOpen(task)) {
            task.run();
        }
    }
}
