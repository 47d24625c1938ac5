// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.run;

import io.consenso.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The environment of a play. Tasks of {@link #at} and conditions of {@link #await} run on one thread. Processes run on
 * their own.
 *
 * @param <T> the class of the processes
 */
public interface PlayEnvironment<T> extends AutoCloseable {
    /** Starts all processes and the clock. */
    void start();

    /** Returns all processes in order. */
    List<PeerId> peers();

    Timing timing();

    Journal journal();

    /** Returns the milliseconds since the start. */
    long elapsedMillis();

    /** Runs the task this number of milliseconds after the start. */
    void at(long millis, Runnable action);

    /** Calls the process if it is running. */
    void call(PeerId peer, Consumer<T> action);

    boolean isUp(PeerId peer);

    /** Stops the process immediately. */
    void crash(PeerId peer);

    /** Restarts the process with an empty memory. */
    void restart(PeerId peer);

    /** Waits until the condition is true. Returns false if the time limit ends first. */
    boolean await(BooleanSupplier condition, Duration limit);

    /** Returns whether the condition is true for all running processes. */
    boolean allUp(Predicate<T> condition);

    /** Returns the running processes. */
    default List<PeerId> up() {
        return peers().stream().filter(this::isUp).toList();
    }

    @Override
    void close();
}
