// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.ForeignText;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Prints what a command is doing to standard error, every two seconds. A quick command prints nothing. */
final class Progress implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofSeconds(2);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final long beganNanos = System.nanoTime();
    private final Consumer<String> out;

    // Guarded by this.
    private Supplier<String> step;
    private boolean isClosed;

    /** Begins with this step, such as "opening /var/lib/kv". */
    Progress(String first) {
        this(first, PERIOD, System.err::println);
    }

    Progress(String first, Duration period, Consumer<String> out) {
        this.out = out;
        step = () -> first;
        var _ = timer.scheduleWithFixedDelay(this::show, period.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Begins the next step. */
    synchronized void step(String next) {
        step = () -> next;
    }

    /** Begins a step that counts bytes. Another thread calls the supplier. */
    synchronized void step(String next, LongSupplier bytes) {
        step = () -> next + ": " + (bytes.getAsLong() >> 20) + " MiB";
    }

    /** Adds a status to this step, and returns a function that begins further steps with it. Another thread calls the supplier. */
    synchronized Consumer<String> stepsWith(Supplier<String> status) {
        Consumer<String> steps = next -> {
            synchronized (this) {
                step = () -> next + ": " + status.get();
            }
        };
        steps.accept(step.get());
        return steps;
    }

    private synchronized void show() {
        if (!isClosed) {
            out.accept(ForeignText.line(step.get()) + " ("
                    + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos) + " s)");
        }
    }

    /** Ends the output. Call this before the result is printed. */
    @Override
    public synchronized void close() {
        isClosed = true;
        timer.shutdown();
    }
}
