// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.engine.Progress;
import io.consenso.internal.advice.LogsLeaders;
import io.consenso.internal.calls.BlockedCallbacks;
import io.consenso.internal.calls.Callback;
import io.consenso.internal.calls.CallbackExecutor;
import io.consenso.internal.calls.Origin;
import io.consenso.runtime.ReplicaListener;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs application code that does not run on the apply lane: listeners, actions on futures that fail, and all actions
 * if the replica renews leases. This code may block, throw or call the replica without delaying anything else.
 *
 * <p>Listeners receive one event at a time on a separate lane. A {@link CallbackExecutor} completes the futures.
 */
public final class Callbacks {
    private static final Logger LOG = ForeignText.logger(Callbacks.class);

    private final String name;
    private final Host host;
    private final List<ReplicaListener> listeners;
    private final Host.Lane events;
    private final Host.Lane timers;
    private final BlockedCallbacks blocked;
    private final BlockedCallbacks.Watch listening;
    private final CallbackExecutor completions;

    public Callbacks(String name, Host host, List<ReplicaListener> listeners) {
        this(name, host, listeners, CallbackExecutor.Policy.DEADLINES);
    }

    public Callbacks(String name, Host host, List<ReplicaListener> listeners, CallbackExecutor.Policy policy) {
        this.name = name;
        this.host = host;
        this.listeners = List.copyOf(listeners);
        events = host.lane(name + "-listeners");
        timers = host.lightLane(name + "-callback-timers");
        blocked = new BlockedCallbacks(name, LOG, timers);
        listening = blocked.newWatch();
        completions = new CallbackExecutor(name, host, policy, blocked);
    }

    /** Sends an event to all listeners. Any thread. */
    public void tell(Consumer<ReplicaListener> event) {
        if (listeners.isEmpty()) {
            return;
        }
        // The loop, which watches them, may sleep or have ended.
        listening.suspectRunning();
        events.execute(() -> {
            for (ReplicaListener listener : listeners) {
                run(() -> event.accept(listener));
            }
        });
    }

    /** Logs a listener that blocks. Call it regularly. Loop lane. */
    public void watchListeners(long nowNanos) {
        listening.sample(nowNanos);
    }

    /** Fails the future. Any thread. */
    public void fail(CompletableFuture<?> future, Throwable cause) {
        complete(future, () -> future.completeExceptionally(cause));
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
        complete(null, completion);
    }

    /** Does the same. If the future is given and has no callbacks, it completes also while all lanes block. */
    public void complete(@Nullable CompletableFuture<?> future, Runnable completion) {
        if (!completions.tryExecute(Callback.of(future, Callback.Priority.NONE, completion))) {
            completion.run();
        }
    }

    /** Runs a short task of the library at this time, unless this object is closed by then. Any thread. */
    public void at(long nanos, Runnable task) {
        timers.after(Math.max(0, nanos - host.nanoTime()), task);
    }

    /**
     * Throws {@link ConsensusException.Overloaded} if so many callbacks block that a new request of the calling thread
     * might not end at its deadline. Takes no lock.
     */
    public void requireRoom(Origin origin) {
        completions.requireRoom(origin);
    }

    /** Returns why {@link #requireRoom} refuses all requests of the application. Takes no lock. */
    public Optional<String> problem() {
        return completions.problem();
    }

    /** Returns what completes the futures. */
    public CallbackExecutor executor() {
        return completions;
    }

    /** Returns what logs callbacks that block, also those that run elsewhere. */
    public BlockedCallbacks blocked() {
        return blocked;
    }

    private void run(Runnable listener) {
        listening.enter();
        try {
            Surroundings.isolate(listener::run);
        } catch (Throwable t) {
            LOG.warn("{}: a callback threw", name, t);
        } finally {
            listening.leave();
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
        beginClose(wait);
        finishClose(wait);
    }

    /** Does the first part of {@link #close}: waits for the actions, and sends the last event. */
    public void beginClose(CloseWait wait) {
        await(wait, () -> completions.close(wait::close));
        tell(ReplicaListener::onClosed);
    }

    /** Does the second part of {@link #close}: waits for the listeners. */
    public void finishClose(CloseWait wait) {
        await(wait, () -> wait.close(events));
        timers.close();
    }

    private void await(CloseWait wait, Runnable waiting) {
        boolean wasOver = wait.isOver();
        waiting.run();
        if (!wasOver && wait.isOver()) {
            LOG.warn("{}: a listener or a callback blocks; closing continues without it", name);
        }
    }

    /** Tells the listeners what has changed, and logs a new leader. */
    public void announce(Progress before, Progress after) {
        if (before.role() != after.role() || before.epoch() != after.epoch()) {
            tell(listener -> listener.onRole(after.role(), after.epoch()));
        }
        if (!before.leader().equals(after.leader()) || before.epoch() != after.epoch()) {
            if (after.leader().isPresent() && listeners.stream().noneMatch(LogsLeaders.class::isInstance)) {
                LOG.info(
                        "{}: {} leads the group in epoch {}",
                        name,
                        after.leader().get(),
                        after.epoch());
            }
            tell(listener -> listener.onLeader(after.leader(), after.epoch()));
        }
        if (!before.membership().equals(after.membership())) {
            tell(listener -> listener.onMembership(after.membership()));
        }
    }
}
