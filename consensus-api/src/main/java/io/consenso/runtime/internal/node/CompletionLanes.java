// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.RequestFuture;
import io.consenso.internal.calls.CallbackLog;
import io.consenso.internal.calls.LibraryCalls;
import io.consenso.internal.calls.SpareLanes;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs actions that complete futures, one at a time and in order. If their callbacks block, or are so slow that actions
 * wait too long, the number of lanes doubles at each check. Thread-safe.
 *
 * <p>A callback may wait for a request that it has submitted, whose action is then behind all others. Only half of the
 * lanes can wait like that, because {@link #requireRoom} refuses the requests of further callbacks. So the other half
 * always reaches that action.
 *
 * <p>While all lanes block, spare ones complete the futures that have no callbacks.
 */
final class CompletionLanes {
    private static final int LANES_MAX = CallbackLog.BLOCKED_MAX;
    private static final Logger LOG = ForeignText.logger(Callbacks.class);
    private static final long CHECK_NANOS = Duration.ofMillis(10).toNanos();
    private static final long LATE_NANOS = Duration.ofMillis(100).toNanos();

    /** If each lane takes more actions between two checks, they lack processors, and more lanes would not help. */
    private static final int QUICK_ACTIONS = 100;

    private static final ThreadLocal<@Nullable CompletionLanes> RUNNING = new ThreadLocal<>();

    private final String name;
    private final Host host;
    private final Host.Lane timers;
    private final BlockedCallbacks blocked;
    private final SpareLanes spare;

    // Guarded by this.
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final List<Worker> workers = new ArrayList<>();

    /** The worker that goes on with the next action. Others do that only while actions are late. */
    private @Nullable Worker active;

    private int takenSinceCheck;
    private boolean hasUnexamined;
    private boolean isWatched;
    private boolean closed;

    /** The size of {@code workers}. */
    private volatile int busy;

    private record Waiting(@Nullable CompletableFuture<?> future, Runnable action, long sinceNanos) {}

    /** @param timers is closed by {@link #closeTimers} */
    CompletionLanes(String name, Host host, Host.Lane timers, BlockedCallbacks blocked) {
        this.name = name;
        this.host = host;
        this.timers = timers;
        this.blocked = blocked;
        spare = new SpareLanes(name, host);
    }

    /** Adds an action that completes this future, or an unknown one. Returns false after {@link #close}. */
    synchronized boolean tryAdd(@Nullable CompletableFuture<?> future, Runnable action) {
        if (closed) {
            return false;
        }
        waiting.add(new Waiting(future, action, host.nanoTime()));
        hasUnexamined = true;
        if (active == null && busy < LANES_MAX) {
            Worker worker = addWorker();
            // Not on a borrowed thread: the caller may wait for the action.
            worker.lane.defer(worker);
        }
        watch();
        return true;
    }

    /** Throws if the future of a new request of the calling thread might find no lane. Takes no lock. */
    void requireRoom() {
        int now = busy;
        if (now >= LANES_MAX / 2 && (now == LANES_MAX || RUNNING.get() == this) && !LibraryCalls.isInside()) {
            throw new ConsensusException.Overloaded(CallbackLog.refusal(name, now));
        }
    }

    /** Returns why all new requests of the application are refused. Takes no lock. */
    Optional<String> problem() {
        return busy == LANES_MAX ? Optional.of(CallbackLog.refusal(name, LANES_MAX)) : Optional.empty();
    }

    private Worker addWorker() {
        Worker worker = new Worker();
        workers.add(worker);
        busy = workers.size();
        active = worker;
        return worker;
    }

    /** Returns the next action, or null if the worker must end. */
    private synchronized @Nullable Runnable next(Worker worker) {
        boolean goesOn = worker == active || active == null || !worker.hasBegun || isLate();
        worker.hasBegun = true;
        Waiting next = goesOn ? waiting.poll() : null;
        if (next == null) {
            workers.remove(worker);
            busy = workers.size();
            active = worker == active ? null : active;
            return null;
        }
        takenSinceCheck++;
        worker.watch.enter();
        return next.action();
    }

    private boolean isLate() {
        return !waiting.isEmpty() && host.nanoTime() - waiting.element().sinceNanos() >= LATE_NANOS;
    }

    private void watch() {
        if (!isWatched && !waiting.isEmpty()) {
            isWatched = true;
            takenSinceCheck = 0;
            timers.after(CHECK_NANOS, this::check);
        }
    }

    private synchronized void check() {
        isWatched = false;
        workers.forEach(worker -> worker.watch.suspectRunning());
        if (busy == LANES_MAX) {
            passBlocked();
        } else if (takenSinceCheck == 0 || (isLate() && takenSinceCheck < busy * QUICK_ACTIONS)) {
            int wanted = workers.stream().allMatch(worker -> worker.hasBegun) ? Math.max(1, busy) : 1;
            for (int i = Math.min(wanted, Math.min(waiting.size(), LANES_MAX - busy)); i > 0; i--) {
                Worker worker = addWorker();
                worker.lane.defer(worker);
            }
        }
        if (closed && waiting.isEmpty()) {
            timers.close();
        } else {
            watch();
        }
    }

    private void passBlocked() {
        blocked.limitReached(host.nanoTime());
        for (int left = hasUnexamined ? waiting.size() : 0; left > 0; left--) {
            Waiting next = waiting.remove();
            CompletableFuture<?> future = next.future();
            if (future == null || RequestFuture.mayBlock(future)) {
                waiting.add(next);
            } else {
                spare.execute(() -> complete(next.action()));
            }
        }
        hasUnexamined = false;
    }

    private void complete(Runnable action) {
        try {
            Surroundings.isolate(action::run);
        } catch (Throwable t) {
            // A future keeps what its callbacks throw, so memory or stack has run out.
            LOG.warn("{}: a future could not be completed", name, t);
        }
    }

    /** Takes no more actions. Waits for the others as long as time is left, but not for one that calls this method. */
    void close(CloseWait wait) {
        for (Worker worker = nextToAwait(); worker != null; worker = nextToAwait()) {
            wait.close(worker.lane);
        }
    }

    private synchronized @Nullable Worker nextToAwait() {
        closed = true;
        for (Worker worker : workers) {
            if (!worker.isAwaited) {
                worker.isAwaited = true;
                return worker;
            }
        }
        return null;
    }

    /** Ends the lane of the timers, as soon as no action waits behind one that blocks. Call it after {@link #close}. */
    void closeTimers() {
        synchronized (this) {
            if (!waiting.isEmpty()) {
                return;
            }
        }
        timers.close();
    }

    /** A lane that ends when it has no more action. */
    private final class Worker implements Runnable {
        private final Host.Lane lane = host.lane(name + "-callbacks");
        private final BlockedCallbacks.Watch watch = blocked.newWatch();
        private boolean hasBegun;
        private boolean isAwaited;

        @Override
        public void run() {
            try (lane) {
                RUNNING.set(CompletionLanes.this);
                for (Runnable action = next(this); action != null; action = next(this)) {
                    complete(action);
                    watch.leave();
                }
            } finally {
                RUNNING.remove();
            }
        }
    }
}
