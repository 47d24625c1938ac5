// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.ConsensusException;
import io.consenso.engine.Progress;
import io.consenso.runtime.ReplicaListener;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs application code that does not run on the apply lane: listeners, and actions on futures that fail. This code may
 * block, throw or call the replica without delaying anything else.
 *
 * <p>Listeners receive one event at a time on a separate lane. Futures also complete one at a time. If an action on one
 * of them blocks, another lane completes the others. There are at most {@value #LANES_MAX} such lanes.
 */
public final class Callbacks {
    private static final Logger LOG = LoggerFactory.getLogger(Callbacks.class);
    private static final int LANES_MAX = 8;
    private static final long BLOCKED_NANOS = Duration.ofMillis(10).toNanos();

    private final String name;
    private final Host host;
    private final List<ReplicaListener> listeners;
    private final Host.Lane events;
    private final Host.Lane timers;

    // Guarded by this.
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private final List<Host.Lane> lanes = new ArrayList<>();
    private final ArrayDeque<Host.Lane> idle = new ArrayDeque<>();
    private Host.@Nullable Lane active;
    private long finished;
    private boolean isWatched;
    private boolean closed;

    public Callbacks(String name, Host host, List<ReplicaListener> listeners) {
        this.name = name;
        this.host = host;
        this.listeners = List.copyOf(listeners);
        events = host.lane(name + "-listeners");
        timers = host.lightLane(name + "-callback-timers");
    }

    /** Sends an event to all listeners. Any thread. */
    public void tell(Consumer<ReplicaListener> event) {
        if (listeners.isEmpty()) {
            return;
        }
        events.execute(() -> {
            for (ReplicaListener listener : listeners) {
                run(() -> event.accept(listener));
            }
        });
    }

    /** Fails the future. Any thread. */
    public void fail(CompletableFuture<?> future, Throwable cause) {
        complete(() -> future.completeExceptionally(cause));
    }

    /**
     * Fails the future after a timeout, even if all lanes are blocked. The timer does not keep the replica or its
     * listeners in memory.
     */
    public void failAfter(Duration timeout, CompletableFuture<?> future) {
        WeakReference<Callbacks> self = new WeakReference<>(this);
        timers.after(timeout.toNanos(), () -> {
            Callbacks live = self.get();
            if (live != null && !future.isDone()) {
                live.fail(future, new ConsensusException.OutcomeUnknown("no answer within " + timeout));
            }
        });
    }

    /**
     * Runs an action that completes a future. Any thread. After {@link #close()}, the action runs on the calling
     * thread, which has just called a closed replica.
     */
    public void complete(Runnable completion) {
        synchronized (this) {
            if (!closed) {
                waiting.add(completion);
                if (active == null) {
                    activate();
                }
                watch();
                return;
            }
        }
        completion.run();
    }

    /** Continues with the waiting actions on another lane, if one is available. */
    private void activate() {
        if (idle.isEmpty() && mayAddLane()) {
            Host.Lane another = host.lane(name + "-callbacks-" + (lanes.size() + 1));
            lanes.add(another);
            idle.push(another);
        }
        Host.Lane next = idle.poll();
        if (next != null) {
            active = next;
            next.execute(() -> work(next));
            if (closed) {
                // The thread that closes may have stopped waiting.
                next.execute(next::close);
            }
        }
    }

    /** Closing also ends the idle lanes, so new ones may replace them. */
    private boolean mayAddLane() {
        return lanes.size() < (closed ? 2 * LANES_MAX : LANES_MAX);
    }

    private void work(Host.Lane lane) {
        for (Runnable next = next(lane); next != null; next = next(lane)) {
            run(next);
            finished();
        }
    }

    /** Returns the next action, or null if another lane continues. */
    private synchronized @Nullable Runnable next(Host.Lane lane) {
        Runnable next = lane == active ? waiting.poll() : null;
        if (next == null) {
            active = lane == active ? null : active;
            if (!closed) {
                idle.push(lane);
            }
        }
        return next;
    }

    private synchronized void finished() {
        finished++;
    }

    /** While actions are waiting, checks periodically whether the current one blocks. */
    private void watch() {
        if (!isWatched && !waiting.isEmpty()) {
            isWatched = true;
            long before = finished;
            timers.after(BLOCKED_NANOS, () -> activateIfBlocked(before));
        }
    }

    private synchronized void activateIfBlocked(long finishedBefore) {
        isWatched = false;
        if (finished == finishedBefore && !waiting.isEmpty()) {
            activate();
        }
        if (closed && (waiting.isEmpty() || !mayAddLane())) {
            timers.close();
        } else {
            watch();
        }
    }

    private void run(Runnable callback) {
        try {
            Surroundings.isolate(callback::run);
        } catch (Throwable t) {
            LOG.warn("{}: a callback threw", name, t);
        }
    }

    /** Closes this object with a limit of its own. */
    public void close() {
        close(new CloseWait(host));
    }

    /**
     * Sends the last event. Returns when all submitted actions have run, when the time is over, or immediately if an
     * action calls this method. The remaining actions then run later.
     */
    public void close(CloseWait wait) {
        boolean wasOver = wait.isOver();
        synchronized (this) {
            closed = true;
            idle.clear();
        }
        Host.Lane lane = laneAt(0);
        for (int i = 1; lane != null; i++) {
            wait.close(lane);
            lane = laneAt(i);
        }
        tell(ReplicaListener::onClosed);
        wait.close(events);
        if (!wasOver && wait.isOver()) {
            LOG.warn("{}: a listener or a callback blocks; closing continues without it", name);
        }
        if (!hasWaiting()) {
            // Otherwise the timer continues with the actions behind one that blocks, and then ends its lane.
            timers.close();
        }
    }

    private synchronized Host.@Nullable Lane laneAt(int index) {
        return index < lanes.size() ? lanes.get(index) : null;
    }

    private synchronized boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /** Tells the listeners what has changed. */
    public void announce(Progress before, Progress after) {
        if (before.role() != after.role() || before.epoch() != after.epoch()) {
            tell(listener -> listener.onRole(after.role(), after.epoch()));
        }
        if (!before.leader().equals(after.leader()) || before.epoch() != after.epoch()) {
            tell(listener -> listener.onLeader(after.leader(), after.epoch()));
        }
        if (!before.membership().equals(after.membership())) {
            tell(listener -> listener.onMembership(after.membership()));
        }
    }
}
