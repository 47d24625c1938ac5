// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/**
 * Provides clocks, random numbers and threads. All nondeterminism of a replica comes from its host. {@link #system()}
 * is for production; a simulator implements this interface with virtual time.
 */
public interface Host {
    /**
     * Returns the host for production, which uses the system clocks, securely seeded random generators and real
     * threads. The threads end when the last lane has been closed.
     */
    static Host system() {
        return SystemHost.INSTANCE;
    }

    /** Returns the time of a monotonic clock in nanoseconds. Only differences between two values are meaningful. */
    long nanoTime();

    /** Returns the milliseconds since the epoch. The clock may jump, so safety must not depend on it. */
    long wallMillis();

    /** Returns a new random generator, which is not shared. The caller uses it on one thread. */
    RandomGenerator random();

    /**
     * Returns the version of the JDK, such as {@code 17.0.15}. A replica stores it, to name a change of the JDK if its
     * results differ. By default, empty, so that a simulation writes the same bytes on every JDK.
     */
    default String jdkVersion() {
        return "";
    }

    /**
     * Returns whether the messages of a replica may quote commands, rows and the exceptions of the application. A simulator
     * returns true, because its data is made up. By default, false.
     */
    default boolean showsUserData() {
        return false;
    }

    /** Creates a lane for tasks that may block or take long. The name appears in log lines. */
    Lane lane(String name);

    /**
     * Creates a lane for tasks that are short and never block. The lane may run a task on the thread that calls
     * {@link Lane#execute}, because waking up another thread takes about half as long as an fsync. So do not hold a
     * lock while you call it.
     *
     * <p>With {@code system()}, that thread also runs up to 16 tasks that others submit meanwhile. A virtual thread, or
     * one with a low priority or little free stack, runs no task of a lane.
     */
    default Lane lightLane(String name) {
        return lane(name);
    }

    /**
     * Returns whether the calling thread is a virtual one. Such a thread can wait for a carrier for seconds, so it runs no
     * task of a lane, and takes no lock that those tasks need. By default, false.
     */
    default boolean isCallerVirtual() {
        return false;
    }

    /**
     * Blocks the calling thread until the future completes, but not longer than this time. By default, waits in real
     * time. A host with virtual time runs its tasks instead.
     */
    default void await(CompletableFuture<?> future, long nanosMax) {
        try {
            future.get(nanosMax, TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | CancellationException | TimeoutException _) {
            // The caller checks the result.
        }
    }

    /** Waits like {@link #await}, but an interrupt does not end the wait, and stays set. */
    default void awaitUninterruptibly(CompletableFuture<?> future, long nanosMax) {
        long start = nanoTime();
        boolean wasInterrupted = Thread.interrupted();
        await(future, nanosMax);
        while (Thread.interrupted()) {
            wasInterrupted = true;
            await(future, Math.max(0, nanosMax - (nanoTime() - start)));
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs tasks one at a time, in the order of submission. Each task sees the changes of the previous ones. */
    interface Lane extends Executor, AutoCloseable {
        /**
         * Submits a task. Never blocks on other tasks, but a light lane may run the task before it returns. Another lane
         * may run it later on the calling thread, if that is a {@link LendingThread}. After
         * {@link #close()} tasks are dropped without an error. A task must not throw.
         */
        @Override
        void execute(Runnable task);

        /** Submits a task like {@link #execute}, but never runs it on the calling thread. */
        default void defer(Runnable task) {
            execute(task);
        }

        /** Submits the task after a delay. The timers of other lanes never wait for the task. */
        void after(long delayNanos, Runnable task);

        /**
         * Runs the tasks that were submitted before, then ends the lane. Returns when the lane has ended, or
         * immediately if a task of the same lane calls it. Two lanes that close each other deadlock. The lanes of
         * {@link Host#system()} do not wait for a task that has called {@link System#exit}.
         */
        @Override
        void close();

        /**
         * Ends the lane like {@link #close()}, but returns after this time at the latest. Tasks that have not run by then
         * run later. By default, waits without a limit.
         */
        default void close(long nanosMax) {
            close();
        }
    }
}
