// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

/**
 * A thread that can run tasks of lanes, which saves waking up a thread of the lane. The tasks may block, so another
 * thread must do the work of this one in the meantime. A {@link Transport} can receive frames on such threads.
 */
public interface LendingThread {
    /**
     * Runs the task on this thread after its current work. Only this thread may call this method.
     *
     * @return false if the thread cannot run the task, because no other thread could do its work
     */
    boolean lend(Runnable task);

    /**
     * Runs the task on this thread after it has delivered all frames of its current pass over the sockets, and before
     * it writes the frames that were sent meanwhile, sleeps or is lent. Tasks run in the order of the calls. Those that
     * such a task adds run in the same pass. The task must be short and must not block. Only this thread may call this
     * method.
     *
     * @return false if the thread is not in such a pass. The caller must then run the task itself. By default, false
     */
    default boolean afterPass(Runnable task) {
        return false;
    }
}
