// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.RequestFuture;
import io.consenso.internal.calls.WaitingReplies;
import io.consenso.runtime.internal.node.BlockedCallbacks;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.node.CloseWait;
import io.consenso.spi.Host;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Completes the futures of the application in order, on a lane of their own. Many requests share one task of that lane.
 * What their callbacks submit is sent together after them.
 *
 * <p>If a callback blocks while a future waits beyond its deadline, all waiting futures bypass that lane. So do later
 * ones, until that callback has returned. Only overdue futures without callbacks bypass a backlog of quick ones. The
 * futures of the library itself always have another lane.
 *
 * <p>Replies can have any size, and the connection cannot wait for the callbacks, because it also carries renewals. So large
 * replies are dropped while those that wait fill a third of the heap.
 */
final class Completions {
    private static final Logger LOG = ForeignText.logger(Client.class);

    /** Slow callbacks must not delay what earlier ones have submitted. The tick of the client covers one that blocks. */
    private static final long COLLECT_NANOS_MAX = Duration.ofMillis(1).toNanos();

    /** For how many ticks a future may wait after its deadline. One that has timed out always waits a moment. */
    private static final int OVERDUE_TICKS_MAX = 3;

    /** For how many ticks one callback must run to count as blocked. */
    private static final int BLOCKED_TICKS = 3;

    private final String name;
    private final Host host;
    private final Host.Lane lane;
    private final Callbacks bypass;
    private final BlockedCallbacks.Watch watch;
    private final Submissions submissions;
    private final Surroundings surroundings = Surroundings.capture();
    private final Runnable delivery = this::deliver;
    private final AtomicLong replyBytes = new AtomicLong();

    // Client lane only. After its end, the lane that watches in its place.
    private final ArrayDeque<Request<?>> finished = new ArrayDeque<>();
    private final List<Request<?>> finishedOfLibrary = new ArrayList<>();
    private Host.@Nullable Lane libraryLane;
    private @Nullable Request<?> overdue;
    private int overdueTicks;
    private long running;
    private int runningTicks;

    /** The callback that was running when futures last bypassed the lane, or 0. */
    private long blocker;

    // Guarded by this.
    private List<@Nullable Request<?>> due = new ArrayList<>();
    private boolean isDelivering;

    /** Only its length needs the lock. The lane for callbacks clears each element before it claims the request. */
    private List<@Nullable Request<?>> current = new ArrayList<>();

    /** Lane for callbacks only. */
    private int position;

    /** Whether {@link #close} has returned although futures wait. */
    private volatile boolean isAbandoned;

    /** Callbacks get the context class loader of the calling thread. */
    Completions(String name, Host host, Callbacks bypass, Submissions submissions) {
        this.name = name;
        this.host = host;
        this.bypass = bypass;
        this.submissions = submissions;
        lane = host.lane(name + "-callbacks");
        watch = bypass.blocked().newWatch();
    }

    /** Ends a request with a value, or with a failure if there is one. Takes effect at {@link #flush}. Client lane. */
    <T> void add(Request<T> request, @Nullable T value, @Nullable Throwable failure) {
        int bytes = value instanceof Bytes reply && !request.isOfLibrary ? reply.length() : 0;
        if (bytes <= WaitingReplies.SMALL_BYTES || tryHold(request, bytes)) {
            request.setOutcome(value, failure);
        } else {
            String reason =
                    replyBytes + " bytes of replies wait for slow callbacks in this client; " + WaitingReplies.REMEDY;
            request.setOutcome(null, WaitingReplies.dropped(request.isCommand(), reason));
        }
        (request.isOfLibrary ? finishedOfLibrary : finished).add(request);
    }

    private boolean tryHold(Request<?> request, int bytes) {
        if (replyBytes.get() >= MemoryBudget.defaultBytes()) {
            return false;
        }
        request.replyBytes = bytes;
        replyBytes.addAndGet(bytes);
        return true;
    }

    /** Passes the ended requests to the lane for callbacks. Returns whether that lane has work. Client lane. */
    boolean flush() {
        if (!finishedOfLibrary.isEmpty()) {
            flushToLibrary();
        }
        while (blocker != 0 && blocker == watch.running() && !finished.isEmpty()) {
            bypass(finished.remove());
        }
        synchronized (this) {
            while (!finished.isEmpty()) {
                due.add(finished.remove());
            }
            if (isDelivering || due.isEmpty()) {
                return isDelivering;
            }
            isDelivering = true;
        }
        lane.execute(delivery);
        return true;
    }

    private void flushToLibrary() {
        List<Request<?>> requests = List.copyOf(finishedOfLibrary);
        finishedOfLibrary.clear();
        if (libraryLane == null) {
            libraryLane = host.lane(name + "-library");
        }
        libraryLane.execute(() -> requests.forEach(this::complete));
    }

    private void deliver() {
        submissions.collectFrom(Thread.currentThread());
        long sinceNanos = host.nanoTime();
        for (Request<?> request = next(); request != null; request = next()) {
            watch.enter();
            complete(request);
            watch.leave();
            long nowNanos = host.nanoTime();
            if (nowNanos - sinceNanos >= COLLECT_NANOS_MAX) {
                sinceNanos = nowNanos;
                submissions.wake();
            }
        }
        submissions.collectFrom(null);
        submissions.wake();
    }

    private @Nullable Request<?> next() {
        while (position < current.size() || takeDue()) {
            Request<?> request = current.set(position++, null);
            if (request != null) {
                return request;
            }
        }
        return null;
    }

    private synchronized boolean takeDue() {
        List<@Nullable Request<?>> empty = current;
        empty.clear();
        current = due;
        due = empty;
        position = 0;
        isDelivering = !current.isEmpty();
        return isDelivering;
    }

    /** Looks for futures that callbacks keep beyond their deadlines. Call it at each tick. Client lane. */
    void tick(long nowNanos) {
        watch.sample(nowNanos);
        long before = running;
        running = watch.running();
        runningTicks = running != 0 && running == before ? runningTicks + 1 : 0;
        if (overdue == null || submissions.isClaimed(overdue)) {
            overdue = lastOverdue(nowNanos);
            overdueTicks = 0;
        } else if (++overdueTicks >= OVERDUE_TICKS_MAX) {
            if (runningTicks >= BLOCKED_TICKS) {
                overdue = null;
                blocker = running;
                takeWaiting(request -> true).forEach(this::bypass);
            } else {
                takeWaiting(request -> request.deadlineNanos - nowNanos <= 0 && !RequestFuture.mayBlock(request.future))
                        .forEach(this::bypass);
            }
        }
    }

    private synchronized @Nullable Request<?> lastOverdue(long nowNanos) {
        Request<?> found = lastOverdue(due, nowNanos);
        return found != null ? found : lastOverdue(current, nowNanos);
    }

    private static @Nullable Request<?> lastOverdue(List<@Nullable Request<?>> requests, long nowNanos) {
        for (int i = requests.size() - 1; i >= 0; i--) {
            Request<?> request = requests.get(i);
            if (request != null && request.deadlineNanos - nowNanos <= 0) {
                return request;
            }
        }
        return null;
    }

    private synchronized List<Request<?>> takeWaiting(Predicate<Request<?>> isWanted) {
        List<Request<?>> taken = new ArrayList<>();
        move(current, isWanted, taken);
        move(due, isWanted, taken);
        due.removeIf(Objects::isNull);
        return taken;
    }

    private static void move(List<@Nullable Request<?>> from, Predicate<Request<?>> isWanted, List<Request<?>> to) {
        for (int i = 0; i < from.size(); i++) {
            Request<?> request = from.get(i);
            if (request != null && isWanted.test(request)) {
                from.set(i, null);
                to.add(request);
            }
        }
    }

    private synchronized boolean hasWaiting() {
        return !due.isEmpty() || current.stream().anyMatch(Objects::nonNull);
    }

    private void bypass(Request<?> request) {
        bypass.complete(request.future, () -> complete(request));
    }

    /**
     * Waits for the callbacks as long as time is left, but not for one that calls this method. The remaining futures keep
     * their deadlines. Call it after the client lane has ended.
     */
    void close(CloseWait wait) {
        if (libraryLane != null) {
            wait.close(libraryLane);
        }
        Host.Lane watching = host.lane(name + "-close");
        if (hasWaiting()) {
            watching.after(Client.TICK_NANOS, () -> tickAfterClose(watching));
        }
        wait.close(lane);
        if (hasWaiting()) {
            isAbandoned = true;
        } else {
            watching.close();
            bypass.close(wait);
        }
    }

    private void tickAfterClose(Host.Lane watching) {
        tick(host.nanoTime());
        if (isAbandoned && !hasWaiting()) {
            bypass.close(new CloseWait(host, Duration.ZERO));
            watching.close();
        } else {
            watching.after(Client.TICK_NANOS, () -> tickAfterClose(watching));
        }
    }

    private void complete(Request<?> request) {
        // First, so that a callback finds room for the next request.
        if (!submissions.tryClaim(request)) {
            return;
        }
        if (request.replyBytes > 0) {
            replyBytes.addAndGet(-request.replyBytes);
        }
        try {
            surroundings.run(request);
        } catch (Throwable t) {
            // A future keeps what its callbacks throw, so memory or stack has run out. The others must still complete.
            LOG.error("a future of a client could not be completed", t);
        }
    }
}
