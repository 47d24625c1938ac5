// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.thread;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The tasks that one thread runs at the end of its pass over the sockets. Only that thread may use this object. */
final class EndOfPassTasks {
    /** Not an {@code ArrayDeque}, which loses its elements if it has no memory to grow. */
    private @Nullable Runnable[] tasks = new Runnable[64];

    private int size;
    private boolean isOpen;

    void begin() {
        isOpen = true;
    }

    /** Adds a task. Returns false outside a pass, and if there is no memory for it. */
    boolean add(Runnable task) {
        if (!isOpen || (size == tasks.length && !grow())) {
            return false;
        }
        tasks[size++] = task;
        return true;
    }

    private boolean grow() {
        try {
            tasks = Arrays.copyOf(tasks, 2 * size);
            return true;
        } catch (OutOfMemoryError _) {
            return false;
        }
    }

    /** Runs the tasks, and those that they add. Never throws. */
    void end() {
        for (int i = 0; i < size; i++) {
            Runnable task = tasks[i];
            tasks[i] = null;
            try {
                if (task != null) {
                    task.run();
                }
            } catch (Throwable _) {
                // Lanes handle the exceptions of their tasks.
            }
        }
        size = 0;
        isOpen = false;
    }
}
