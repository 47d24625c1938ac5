// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.PeerId;
import io.consenso.testkit.trace.Trace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A discrete-event simulation of nodes, disks and a network. It executes one event at a time, in virtual time. The same
 * seed gives the same run, if the code on the nodes takes time, random numbers and threads only from its
 * {@link SimulatedNode#host() host}.
 *
 * <p><b>Time.</b> The clock does not advance while code runs. It jumps from one event to the next. A blocking call (a
 * synced write, the commit of a snapshot, closing a lane) suspends its task, and other events happen until the call
 * returns. If the process dies meanwhile, the task is unwound.
 *
 * <p><b>Threads.</b> Events run on threads of the simulation, one at a time, and never while the caller of {@link #run}
 * or {@link #runUntil} runs. No class of this package is thread-safe: use them on the thread of the test or within
 * events.
 */
public final class Simulation implements AutoCloseable {
    /** The initial time of all wall clocks: 2026-01-01T00:00:00Z. */
    static final long WALL_START_MILLIS = 1_767_225_600_000L;

    private final long seed;
    private final Trace trace;
    private final EventQueue queue = new EventQueue();
    private final Map<PeerId, SimulatedNode> nodes = new LinkedHashMap<>();
    private final List<SimulatedNode> nodeList = new ArrayList<>();
    private final Set<Suspension> suspended = new LinkedHashSet<>();
    private final SimulatedNetwork network;
    private final TemporaryFiles files = new TemporaryFiles();
    private long now;
    private long fired;
    private long laneDelayMin = 1_000;
    private long laneDelayMax = 50_000;
    private boolean closed;
    private final List<Runnable> checks = new ArrayList<>(0);
    private long checkedAt;

    /** Null if the storages give no advice. */
    @Nullable
    RandomAdvice advice;

    // The process and the lane of the running code.
    private @Nullable SimulatedProcess process;
    private @Nullable SimulatedLane lane;

    // The caller that waits, and the condition and time at which it continues.
    private Worker.@Nullable Turn caller;
    private BooleanSupplier goal = () -> true;
    private long goalNanos;
    private @Nullable Throwable failure;

    /** Creates a simulation whose trace keeps only the hash. */
    public Simulation(long seed) {
        this(seed, Trace.hashOnly());
    }

    /** Creates a simulation that records into this trace. */
    public Simulation(long seed, Trace trace) {
        this.seed = seed;
        this.trace = trace;
        this.network = new SimulatedNetwork(this);
        trace.clock(() -> now);
    }

    /** Returns the seed. */
    public long seed() {
        return seed;
    }

    /** Returns the trace. */
    public Trace trace() {
        return trace;
    }

    /** Returns the network. */
    public SimulatedNetwork network() {
        return network;
    }

    /** Returns the virtual time in nanoseconds since the start. The clocks of nodes differ from it. */
    public long now() {
        return now;
    }

    /** Returns how many events have happened. */
    public long eventsFired() {
        return fired;
    }

    /** Returns a random generator for this seed and purpose. Different purposes give independent numbers. */
    public RandomGenerator random(String purpose) {
        long mixed = seed;
        for (int i = 0; i < purpose.length(); i++) {
            mixed = (mixed ^ purpose.charAt(i)) * 0x9E3779B97F4A7C15L;
            mixed ^= mixed >>> 29;
        }
        return new SplittableRandom(mixed);
    }

    /** Returns the node with this name. The first call creates the node and starts it. */
    public SimulatedNode node(PeerId peer) {
        SimulatedNode known = nodes.get(peer);
        if (known != null) {
            return known;
        }
        SimulatedNode node = new SimulatedNode(this, peer, nodeList.size());
        nodes.put(peer, node);
        nodeList.add(node);
        node.powerOn();
        return node;
    }

    /** Returns all nodes in the order of their creation. */
    public List<SimulatedNode> nodes() {
        return Collections.unmodifiableList(nodeList);
    }

    /** Sets how long a task waits before it runs on an idle lane. */
    public void laneDelay(Duration min, Duration max) {
        laneDelayMin = min.toNanos();
        laneDelayMax = max.toNanos();
    }

    /** Lets virtual time pass. Blocks an event that calls it. Throws {@link SimulationFailure} if a task throws. */
    public void run(Duration duration) {
        if (isRunning()) {
            block(duration.toNanos());
        } else {
            drive(() -> false, SimulatedTime.plus(now, duration.toNanos()));
        }
    }

    /**
     * Lets virtual time pass until the condition holds or the limit is reached, and returns whether it holds. The
     * condition is checked before every event. Must not be called within an event. Throws {@link SimulationFailure} if
     * a task throws.
     */
    public boolean runUntil(BooleanSupplier condition, Duration limit) {
        if (isRunning()) {
            throw new IllegalStateException("an event cannot wait for a condition");
        }
        drive(condition, SimulatedTime.plus(now, limit.toNanos()));
        return condition.getAsBoolean();
    }

    /** Executes the next event. Returns false if there is none. Throws {@link SimulationFailure} if a task throws. */
    public boolean step() {
        long before = fired;
        Event next = queue.peek();
        return next != null && runUntil(() -> fired > before, Duration.ofNanos(Long.MAX_VALUE));
    }

    /** Runs an action that belongs to no node after this delay. */
    public void after(Duration delay, Runnable action) {
        schedule(null, SimulatedTime.plus(now, delay.toNanos()), action);
    }

    /** Adds a check that runs after every event. It must not change anything. If it throws, the run fails. */
    public void afterEachEvent(Runnable check) {
        checks.add(check);
    }

    /** Adds a line to the trace. It counts for the hash. */
    public void note(String text) {
        trace.event(now, "-", "note", text, 0);
    }

    /** Kills all processes, releases their threads and deletes their files. No event happens afterwards. Idempotent. */
    @Override
    public void close() {
        closed = true;
        try (files) {
            nodeList.forEach(SimulatedNode::kill);
            for (Suspension suspension : suspended) {
                suspension.endAt(now);
            }
            if (!suspended.isEmpty()) {
                drive(suspended::isEmpty, now);
            }
        }
    }

    TemporaryFiles files() {
        return files;
    }

    @Nullable
    SimulatedNode find(PeerId peer) {
        return nodes.get(peer);
    }

    void schedule(Event event, long at) {
        queue.add(event, at);
    }

    void schedule(@Nullable SimulatedProcess owner, long at, Runnable action) {
        Event event = new Event(owner) {
            @Override
            void fire() {
                enter(owner, null, action);
            }
        };
        queue.add(event, at);
    }

    @Nullable
    SimulatedProcess current() {
        return process;
    }

    /** Returns whether an event is being executed. Returns false while the test runs between events. */
    boolean isRunning() {
        return caller != null;
    }

    /** Runs code as part of this process, on this lane. */
    void enter(@Nullable SimulatedProcess inProcess, @Nullable SimulatedLane onLane, Runnable body) {
        SimulatedProcess outerProcess = process;
        SimulatedLane outerLane = lane;
        process = inProcess;
        lane = onLane;
        try {
            body.run();
        } finally {
            process = outerProcess;
            lane = outerLane;
        }
    }

    /** Blocks the running event for this time. Returns at once outside of events. */
    void block(long nanos) {
        if (!isRunning()) {
            return;
        }
        if (lane != null && lane.isLight()) {
            throw new IllegalStateException("a task of a light lane blocks");
        }
        Suspension suspension = suspension();
        suspension.endAt(SimulatedTime.plus(now, nanos));
        suspend(suspension);
    }

    Suspension suspension() {
        return new Suspension(this, process);
    }

    /** Suspends the running event until {@link Suspension#endAt}. */
    void suspend(Suspension suspension) {
        SimulatedProcess outerProcess = process;
        SimulatedLane outerLane = lane;
        process = null;
        lane = null;
        suspended.add(suspension);
        continueElsewhere();
        suspension.turn.await();
        suspended.remove(suspension);
        process = outerProcess;
        lane = outerLane;
        if (closed || (outerProcess != null && !outerProcess.isAlive())) {
            throw new ProcessDied();
        }
    }

    /** Resumes all suspended tasks of a dead process, so that they are unwound, and frees its other events. */
    void unwind(SimulatedProcess dead) {
        queue.empty(dead);
        for (Suspension suspension : suspended) {
            if (suspension.process == dead) {
                suspension.endAt(now);
            }
        }
    }

    long laneDelay(RandomGenerator random) {
        return SimulatedTime.uniform(random, laneDelayMin, laneDelayMax);
    }

    /** Executes events until the condition holds or the time is reached. The calling thread waits. */
    void drive(BooleanSupplier condition, long untilNanos) {
        Worker.Turn turn = new Worker.Turn();
        caller = turn;
        goal = condition;
        goalNanos = untilNanos;
        continueElsewhere();
        turn.await();
        caller = null;
        Throwable failed = failure;
        failure = null;
        if (failed instanceof RuntimeException e) {
            throw e;
        }
        if (failed instanceof Error e) {
            throw e;
        }
    }

    /** Lets the simulation continue while this thread waits. A change of threads is slow, so only events get a worker. */
    private void continueElsewhere() {
        Event next = next();
        if (next == null || next instanceof Suspension.Wake) {
            happen(next).give();
        } else {
            Worker.run(() -> happen(next));
        }
    }

    /** Executes events on this thread until another thread must continue, and returns the turn of that thread. */
    @SuppressWarnings("NullAway") // there is a caller as long as events happen
    private Worker.Turn happen(@Nullable Event first) {
        for (Event event = first; event != null; event = next()) {
            fired++;
            if (event instanceof Suspension.Wake wake) {
                wake.suspension.end();
                return wake.suspension.turn;
            }
            fire(event);
        }
        return caller;
    }

    /** Advances the time to the next event that happens, and returns it. Returns null if the caller must continue. */
    private @Nullable Event next() {
        while (!isOver()) {
            Event event = queue.poll();
            if (event == null) {
                now = Math.max(now, goalNanos == Long.MAX_VALUE ? now : goalNanos);
                return null;
            }
            now = Math.max(now, event.at);
            if (event instanceof Suspension.Wake wake ? mayWake(wake) : mayHappen(event)) {
                return event;
            }
        }
        return null;
    }

    private boolean isOver() {
        if (!checks.isEmpty() && checkedAt != fired && failure == null) {
            checkAll();
        }
        try {
            if (failure != null || goal.getAsBoolean()) {
                return true;
            }
        } catch (Throwable t) {
            failure = t;
            return true;
        }
        Event next = queue.peek();
        if (next != null && next.at > goalNanos) {
            now = Math.max(now, goalNanos);
            return true;
        }
        return false;
    }

    private void checkAll() {
        checkedAt = fired;
        try {
            checks.forEach(Runnable::run);
        } catch (Throwable t) {
            fail(null, t);
        }
    }

    private boolean mayHappen(Event event) {
        if (closed || event instanceof EventQueue.Emptied) {
            return false;
        }
        SimulatedProcess owner = event.process;
        return owner == null || (owner.isAlive() && !isPutOff(event, owner));
    }

    private boolean mayWake(Suspension.Wake wake) {
        SimulatedProcess owner = wake.suspension.process;
        return !wake.suspension.isEnded() && (owner == null || !owner.isAlive() || !isPutOff(wake, owner));
    }

    private boolean isPutOff(Event event, SimulatedProcess owner) {
        if (owner.pausedUntil() <= now) {
            return false;
        }
        queue.add(event, owner.pausedUntil());
        return true;
    }

    private void fire(Event event) {
        try {
            event.fire();
        } catch (Throwable t) {
            fail(event.process, t);
        }
    }

    /** Ends the run with a failure, unless the code belonged to a dead process. */
    void fail(@Nullable SimulatedProcess in, Throwable thrown) {
        boolean isOfTheDead = thrown instanceof ProcessDied || (in != null && !in.isAlive());
        if (!isOfTheDead && failure == null) {
            failure = new SimulationFailure(seed, now, in == null ? "-" : in.toString(), thrown);
            trace.failure(String.valueOf(failure.getMessage()));
        }
    }
}
