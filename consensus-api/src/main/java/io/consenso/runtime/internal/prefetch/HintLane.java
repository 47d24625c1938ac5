// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.prefetch;

import io.consenso.ForeignText;
import io.consenso.UserData;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the <em>hints</em> of one group, one at a time. A hint is code of the application that names rows to read: {@code
 * prefetch()}, or a function that follows a read. It may hang, so it gets no lane that other groups need, and nothing waits
 * for it. Thread-safe.
 */
final class HintLane {
    private static final Logger LOG = ForeignText.logger(Prefetch.class);
    private static final int HINTS_MAX = 4_096;
    private static final Duration HANG = Duration.ofSeconds(5);
    private static final String HANGS =
            "a call of the state machine's prefetch(), or of a function that it has passed, has"
                    + " not returned for more than " + HANG.toSeconds()
                    + " s, so its rows are not read ahead; remove what blocks it";

    private final String name;
    private final Host host;
    private final Surroundings surroundings = Surroundings.capture();
    private final AtomicBoolean hasLoggedFailure = new AtomicBoolean();

    // Guarded by this.
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>(0);
    private Host.@Nullable Lane lane;
    private boolean isBusy;
    private boolean closesWhenIdle;
    private boolean hasLoggedHang;

    private volatile @Nullable Running running;

    private record Running(Thread thread, long sinceNanos) {}

    HintLane(String name, Host host) {
        this.name = name;
        this.host = host;
    }

    /** Runs a task later. Returns false and drops it if too many wait, or if there is no thread for it. */
    synchronized boolean offer(Runnable task) {
        if (waiting.size() == HINTS_MAX) {
            return false;
        }
        try {
            if (!isBusy) {
                lane = lane == null ? host.lane(name + "-hints") : lane;
                lane.defer(this::work);
                isBusy = true;
            }
            closesWhenIdle = false;
            return waiting.add(task);
        } catch (OutOfMemoryError _) {
            // The apply lane reads the rows itself, so no replica needs to halt. The next task tries again.
            return false;
        }
    }

    private void work() {
        for (Runnable task = next(); task != null; task = next()) {
            try {
                running = new Running(Thread.currentThread(), host.nanoTime());
                surroundings.run(task::run);
            } catch (Throwable t) {
                logFailure(t);
            }
            running = null;
        }
        closeIfUnused();
    }

    private synchronized @Nullable Runnable next() {
        isBusy = !waiting.isEmpty();
        return waiting.poll();
    }

    private void logFailure(Throwable thrown) {
        if (hasLoggedFailure.compareAndSet(false, true)) {
            LOG.warn(
                    "{}: the state machine's prefetch() threw. That changes no outcome, but commands may wait for the"
                            + " disk. Further failures are not logged",
                    name,
                    thrown);
        }
    }

    /** Drops the waiting tasks, and frees the lane as soon as no hint runs. A later task starts it again. */
    void stop() {
        synchronized (this) {
            waiting.clear();
            closesWhenIdle = true;
        }
        closeIfUnused();
    }

    private void closeIfUnused() {
        Host.Lane unused;
        synchronized (this) {
            if (isBusy || !closesWhenIdle || lane == null) {
                return;
            }
            unused = lane;
            lane = null;
        }
        unused.close();
    }

    /** Returns what an operator should know while a hint hangs. */
    Optional<String> advice() {
        return hangs(running) ? Optional.of(HANGS) : Optional.empty();
    }

    private boolean hangs(@Nullable Running hint) {
        return hint != null && host.nanoTime() - hint.sinceNanos() > HANG.toNanos();
    }

    /** Logs the stack of the first hint that hangs. Returns whether a hint runs that a later check may have to log. */
    synchronized boolean checkForHang() {
        Running hint = running;
        if (hint != null && !hasLoggedHang && hangs(hint)) {
            hasLoggedHang = true;
            Throwable where = UserData.stack(
                    "the stack of the call, on thread " + hint.thread().getName(),
                    hint.thread().getStackTrace());
            LOG.warn("{}: {}. Further such calls are not logged", name, HANGS, where);
        }
        return isBusy && !hasLoggedHang;
    }
}
