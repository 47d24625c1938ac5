// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import io.consenso.ConsensusException;
import io.consenso.internal.calls.Callback.Priority;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs callbacks one at a time and in order, on its main worker. While calls wait, a watchdog looks at that worker every
 * 10 ms, and starts further workers as the {@link Policy} allows. At most 256 calls block, and 16 more if they are urgent.
 * Futures without callbacks leave a backlog for a small spare executor. Thread-safe.
 */
public final class CallbackExecutor {
    /** A call is slow when it has run for this time, and late when it has waited for this time. */
    public static final long SLOW_NANOS = Duration.ofMillis(100).toNanos();

    private static final long SLOW_NANOS_MIN = Duration.ofMillis(4).toNanos();

    /** A call is timed in steps, and no step counts for more than this. So a pause of the process makes no call slow. */
    private static final long STEP_NANOS = Duration.ofMillis(10).toNanos();

    private static final long PASS_NANOS = Duration.ofMillis(50).toNanos();
    private static final long BATCH_NANOS = Duration.ofMillis(1).toNanos();
    private static final int WORKERS_MAX = 256;
    private static final int SPARE_WORKERS_MAX = 16;

    /** If each worker takes more calls in one step, they lack processors, and more workers would not help. */
    private static final int QUICK_CALLS = 100;

    /** Says whether the order of the calls or their deadlines win, if the executor cannot keep both. */
    public enum Policy {
        /** Only a slow call is moved aside. The others stay in order, however late. For the coordination module. */
        ORDER,
        /**
         * Like {@code ORDER} until a slow call keeps another one beyond its deadline, and then like {@code DEADLINES} until
         * the slow call returns. For a remote client.
         */
        ORDER_UNTIL_DEADLINE,
        /** The calls fan out: the workers double in each step in which no call begins, or calls are late. For a replica. */
        DEADLINES
    }

    /** Collects the requests that consecutive callbacks submit, to send them together. */
    public interface Batch {
        /** Begins to collect the requests of the calling thread. */
        default void begin() {}

        /** Stops collecting, and sends the requests. The watchdog calls it too, because a callback may block. */
        default void end() {}
    }

    private final String name;
    private final Host host;
    private final Policy policy;
    private final BlockedCallbacks blocked;
    private final Surroundings surroundings;
    private final int workersMax;
    private volatile Batch batch = new Batch() {};

    // Changed under the lock. Virtual threads read them without it.
    private final List<Worker> workers = new CopyOnWriteArrayList<>();
    private volatile @Nullable Worker main;
    private volatile @Nullable CallbackExecutor spare;

    // Guarded by this.
    private final CallbackQueue queue = new CallbackQueue();
    private Host.@Nullable Lane watchdog;
    private boolean isWatched;
    private int begunInStep;
    private long passAtNanos = Long.MIN_VALUE;
    private boolean isClosed;

    /** The calls that were added up to this time may fan out. */
    private long fanOutUntilNanos;

    /** Halved by each slow call until a call returns, so that calls that block do not add up. */
    private long slowNanos = SLOW_NANOS;

    /** Creates an executor whose calls get the context class loader of the calling thread. */
    public CallbackExecutor(String name, Host host, Policy policy, BlockedCallbacks blocked) {
        this(name, host, policy, blocked, Surroundings.capture(), WORKERS_MAX + uncountedWorkers(policy));
    }

    private CallbackExecutor(
            String name,
            Host host,
            Policy policy,
            BlockedCallbacks blocked,
            Surroundings surroundings,
            int workersMax) {
        this.name = name;
        this.host = host;
        this.policy = policy;
        this.blocked = blocked;
        this.surroundings = surroundings;
        this.workersMax = workersMax;
        fanOutUntilNanos = policy == Policy.DEADLINES ? Long.MAX_VALUE : Long.MIN_VALUE;
    }

    /** The limits of a remote client apply only to the calls that have fanned out, not to the one that runs in order. */
    private static int uncountedWorkers(Policy policy) {
        return policy == Policy.ORDER_UNTIL_DEADLINE ? 1 : 0;
    }

    /** Lets the calls of each millisecond share a batch. Has no effect with {@link Policy#ORDER}. */
    public void batchWith(Batch wanted) {
        batch = wanted;
    }

    /** Adds the calls, also after {@link #close}. Never runs them before it returns. */
    public synchronized void execute(List<? extends Callback> calls) {
        long nowNanos = host.nanoTime();
        for (Callback call : calls) {
            queue.add(call, nowNanos);
        }
        proceed(nowNanos);
    }

    /** Adds the call, or returns false after {@link #close}. */
    public synchronized boolean tryExecute(Callback call) {
        if (isClosed) {
            return false;
        }
        execute(List.of(call));
        return true;
    }

    /** Runs the call on the spare executor, outside the order. Also works after {@link #close}. */
    public synchronized void executeOnSpare(Callback call) {
        CallbackExecutor executor = spare;
        if (executor == null) {
            executor = new CallbackExecutor(
                    name + "-spare", host, Policy.DEADLINES, blocked, surroundings, SPARE_WORKERS_MAX);
            executor.isClosed = isClosed;
            spare = executor;
        }
        executor.execute(List.of(call));
    }

    /**
     * Throws if the future of a new request of the calling thread might find no worker. Takes no lock.
     *
     * <p>A callback may wait for a request of its own, whose completion is then behind all others. Only half of the workers
     * may wait like that, so the other half always reaches that completion.
     */
    public void requireRoom(Origin origin) {
        int busy = workers.size() - uncountedWorkers(policy);
        if (busy >= WORKERS_MAX / 2 && (busy >= WORKERS_MAX || isCallerFannedOut()) && origin == Origin.APPLICATION) {
            throw new ConsensusException.Overloaded(blocked.refusal(busy));
        }
    }

    private boolean isCallerFannedOut() {
        return workers.stream().anyMatch(worker -> worker.watch.isCallerInside() && worker.isFannedOut);
    }

    /** Returns why all new requests of the application must be refused. Takes no lock. */
    public Optional<String> problem() {
        return isFull() ? Optional.of(blocked.refusal(WORKERS_MAX)) : Optional.empty();
    }

    private boolean isFull() {
        // With ORDER, a main worker that blocks is moved aside, and counts from then on.
        return workers.size() - (policy == Policy.ORDER && main != null ? 1 : uncountedWorkers(policy)) >= WORKERS_MAX;
    }

    /** Returns whether the calling thread runs one of the calls. Takes no lock. */
    public boolean isCallerInside() {
        CallbackExecutor other = spare;
        return workers.stream().anyMatch(worker -> worker.watch.isCallerInside())
                || (other != null && other.isCallerInside());
    }

    /** Makes sure that the main worker and the watchdog run, if calls wait. */
    private void proceed(long nowNanos) {
        if (queue.size() == 0) {
            return;
        }
        Worker worker = main;
        if (worker == null && workers.size() < workersMax + (queue.hasUrgent() ? SPARE_WORKERS_MAX : 0)) {
            addWorker();
        } else if (worker != null && worker.isIdle) {
            worker.isIdle = false;
            worker.lane.execute(worker);
        }
        if (!isWatched) {
            if (watchdog == null) {
                watchdog = host.lightLane(name + "-callback-timers");
            }
            isWatched = true;
            begunInStep = 0;
            watchdog.after(isFull() ? STEP_NANOS : Math.min(STEP_NANOS, allowedNanos(nowNanos)), this::step);
        }
    }

    private void addWorker() {
        Worker worker = new Worker();
        workers.add(worker);
        main = worker;
        // Not on a borrowed thread: the caller may wait for the call.
        worker.lane.defer(worker);
    }

    /** Does one step of the watchdog. At least one step comes after the start of each call from the queue. */
    private void step() {
        check(host.nanoTime());
        batch.end();
        Host.Lane finished = takeFinishedWatchdog();
        if (finished != null) {
            finished.close();
        }
    }

    private synchronized void check(long nowNanos) {
        isWatched = false;
        workers.forEach(worker -> worker.watch.suspectRunning());
        Worker worker = main;
        boolean isSlow = worker != null && worker.measure(nowNanos) >= allowedNanos(nowNanos);
        if (mayFanOut()) {
            fanOut(nowNanos);
        } else if (worker != null && isSlow && worker.isFannedOut) {
            // This call has left the order, so later ones need not wait for it until their deadlines.
            main = null;
        } else if (worker != null && isSlow && queue.hasDue(nowNanos)) {
            moveAside(worker);
        } else if (isLate(nowNanos)) {
            passBacklog(nowNanos);
        }
        if (isFull()) {
            blocked.limitReached(WORKERS_MAX, nowNanos);
            passBacklog(nowNanos);
        }
        proceed(nowNanos);
    }

    private boolean mayFanOut() {
        return queue.waitsSince(Priority.NONE, fanOutUntilNanos);
    }

    private boolean isLate(long nowNanos) {
        return queue.waitsSince(Priority.NONE, nowNanos - SLOW_NANOS);
    }

    /** Returns how long the call of the main worker may run. Urgent calls must not hold up each other for long. */
    private long allowedNanos(long nowNanos) {
        return queue.waitsSince(Priority.URGENT, nowNanos - 2 * SLOW_NANOS) ? SLOW_NANOS_MIN : slowNanos;
    }

    private void fanOut(long nowNanos) {
        int busy = workers.size();
        if (begunInStep == 0 || (isLate(nowNanos) && begunInStep < busy * QUICK_CALLS)) {
            int wanted = workers.stream().allMatch(worker -> worker.hasBegun) ? Math.max(1, busy) : 1;
            for (int i = Math.min(wanted, Math.min(queue.size(), workersMax - busy)); i > 0; i--) {
                addWorker();
            }
        }
    }

    private void moveAside(Worker worker) {
        main = null;
        worker.isAside = true;
        slowNanos = Math.max(SLOW_NANOS_MIN, slowNanos / 2);
        if (policy == Policy.ORDER_UNTIL_DEADLINE) {
            fanOutUntilNanos = Long.MAX_VALUE;
        } else if (worker.target != null) {
            queue.park(worker.target);
        }
    }

    /** Completes the futures without callbacks. That reads the whole queue, so most steps skip it. */
    private void passBacklog(long nowNanos) {
        if (nowNanos >= passAtNanos) {
            passAtNanos = nowNanos + PASS_NANOS;
            queue.drain(call -> !call.mayBlock() && (call.isDue(nowNanos) || isFull()), this::executeOnSpare);
        }
    }

    /** Returns the next call of the worker, or null if the worker is now idle or must end. */
    private synchronized @Nullable Callback next(Worker worker, long nowNanos) {
        Callback call = worker.isAside ? afterSlowCall(worker, nowNanos) : null;
        if (call != null) {
            worker.begin(call, nowNanos);
            worker.watch.suspectRunning();
            return call;
        }
        if (worker.hasBegun) {
            slowNanos = SLOW_NANOS;
        }
        if (main == null) {
            main = worker;
        }
        if (worker == main || (mayFanOut() && (!worker.hasBegun || isLate(nowNanos)))) {
            call = queue.poll(nowNanos - SLOW_NANOS, workers.size() > workersMax);
        }
        if (call != null) {
            begunInStep++;
            worker.begin(call, nowNanos);
        } else if (workers.size() == 1 && policy != Policy.DEADLINES && !isClosed) {
            // The next reply needs no new lane. A replica keeps none, because few of its replies come here.
            worker.isIdle = true;
            worker.target = null;
        } else {
            remove(worker);
        }
        return call;
    }

    /** Returns the next call of the same listener if that must run aside too. Else slow listeners would fill the queue. */
    private @Nullable Callback afterSlowCall(Worker worker, long nowNanos) {
        Object target = worker.target;
        if (policy == Policy.ORDER_UNTIL_DEADLINE) {
            fanOutUntilNanos = nowNanos;
            main = worker;
        } else if (target != null) {
            Callback call = nowNanos - worker.beganNanos >= SLOW_NANOS ? queue.pollParked(target) : null;
            if (call != null) {
                return call;
            }
            queue.unpark(target);
            proceed(nowNanos);
        }
        worker.isAside = false;
        return null;
    }

    private void remove(Worker worker) {
        worker.hasEnded = true;
        workers.remove(worker);
        if (worker == main) {
            main = null;
        }
    }

    /**
     * Passes each lane to an action that closes it, and that may wait for its calls. The calls that remain run later, by the
     * same rules. With {@link Policy#ORDER}, no call may wait any more.
     */
    public void close(Consumer<Host.Lane> closing) {
        for (Host.Lane lane = nextToClose(); lane != null; lane = nextToClose()) {
            closing.accept(lane);
        }
        CallbackExecutor other = spare;
        if (other != null) {
            other.close(closing);
        }
    }

    private synchronized Host.@Nullable Lane nextToClose() {
        isClosed = true;
        for (Worker worker : workers) {
            if (!worker.isClosing) {
                worker.isClosing = true;
                if (worker.isIdle) {
                    remove(worker);
                }
                return worker.lane;
            }
        }
        return takeFinishedWatchdog();
    }

    private synchronized Host.@Nullable Lane takeFinishedWatchdog() {
        if (!isClosed || queue.size() > 0) {
            return null;
        }
        Host.Lane last = watchdog;
        watchdog = null;
        isWatched = false;
        return last;
    }

    /** A lane that takes calls from the queue. The lock of the executor guards its fields. */
    private final class Worker implements Runnable {
        private final Host.Lane lane = host.lane(name + "-callbacks");
        private final BlockedCallbacks.Watch watch = blocked.newWatch();
        private @Nullable Object target;
        private long beganNanos;
        private long measuredNanos = host.nanoTime();
        private long ranNanos;
        private boolean hasBegun;
        private boolean isAside;
        private boolean isFannedOut;
        private boolean isIdle;
        private boolean isClosing;
        private volatile boolean hasEnded;

        void begin(Callback call, long nowNanos) {
            target = call.target();
            isFannedOut = call.addedNanos <= fanOutUntilNanos;
            beganNanos = nowNanos;
            // The first call includes the start of its lane, or it would just miss the step that was timed for it.
            measuredNanos = hasBegun ? nowNanos : measuredNanos;
            hasBegun = true;
            ranNanos = 0;
            watch.enter();
        }

        /** Returns for how long the current call has run, or 0 if there is none. */
        long measure(long nowNanos) {
            ranNanos += Math.min(nowNanos - measuredNanos, STEP_NANOS);
            measuredNanos = nowNanos;
            return watch.running() == 0 ? 0 : ranNanos;
        }

        @Override
        public void run() {
            if (policy == Policy.ORDER) {
                runOne();
            } else {
                runAll();
            }
            if (hasEnded) {
                lane.close();
            }
        }

        /** Gives each call a task, so that the host gets the error of a listener, and a simulated crash stops the calls. */
        private void runOne() {
            Callback call = next(this, host.nanoTime());
            if (call != null) {
                try {
                    surroundings.run(call);
                } finally {
                    watch.leave();
                    lane.execute(this);
                }
            }
        }

        private void runAll() {
            long nowNanos = host.nanoTime();
            long batchNanos = nowNanos;
            batch.begin();
            for (Callback call = next(this, nowNanos); call != null; call = next(this, nowNanos)) {
                try {
                    surroundings.run(call);
                } catch (Throwable t) {
                    // A future keeps what its callbacks throw, so memory or stack has run out.
                    blocked.threw(t);
                }
                watch.leave();
                nowNanos = host.nanoTime();
                if (nowNanos - batchNanos >= BATCH_NANOS) {
                    batchNanos = nowNanos;
                    batch.end();
                    batch.begin();
                }
            }
            batch.end();
        }
    }
}
