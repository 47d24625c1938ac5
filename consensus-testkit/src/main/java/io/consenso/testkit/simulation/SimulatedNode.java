// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.PeerId;
import io.consenso.runtime.Node;
import io.consenso.spi.Host;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node of the simulation: clocks, a disk, and one process at a time. {@link #host()}, {@link #transport()} and
 * {@link #storage()} belong to the process; after a crash the old ones do nothing.
 */
public final class SimulatedNode {
    private final Simulation simulation;
    private final PeerId peer;
    private final int number;
    private final SimulatedClock clock;
    private final SimulatedDisk disk;
    private @Nullable SimulatedProcess process;
    private int incarnations;
    private long pausedUntil;
    private double slowness = 1.0;
    private final Map<Work, Long> workTimes = new EnumMap<>(Work.class);
    private final Map<Work, Long> worked = new EnumMap<>(Work.class);
    private final List<Working> inProgress = new ArrayList<>(0);

    /** What each process runs at its start, for each group. */
    private final Map<String, Consumer<SimulatedNode>> programs = new LinkedHashMap<>();

    private @Nullable Node runtime;
    private Death death = Death.KILLED;
    private boolean isInCluster;

    private record Working(Work what, long startedAt, Suspension suspension) {}

    SimulatedNode(Simulation simulation, PeerId peer, int number) {
        this.simulation = simulation;
        this.peer = peer;
        this.number = number;
        // A monotonic clock may start at any value, also below zero.
        long origin = simulation.random("clock/" + peer).nextLong(-(1L << 40), 1L << 40);
        this.clock = new SimulatedClock(simulation, origin);
        this.disk = new SimulatedDisk(simulation, peer.value());
    }

    /** Returns the name. */
    public PeerId peer() {
        return peer;
    }

    /** Returns the clocks. */
    public SimulatedClock clock() {
        return clock;
    }

    /** Returns the disk. */
    public SimulatedDisk disk() {
        return disk;
    }

    /** Returns whether a process runs. */
    public boolean isUp() {
        return process != null;
    }

    /** Returns how many processes were started so far. */
    public int incarnations() {
        return incarnations;
    }

    /** Returns the host of the running process. Throws {@link IllegalStateException} if the node is down. */
    public Host host() {
        return process().host;
    }

    /** Returns whether a {@link SimulatedCluster} runs a replica here. */
    boolean isInCluster() {
        return isInCluster;
    }

    void setInCluster() {
        isInCluster = true;
    }

    /** Returns the transport of the running process. Throws {@link IllegalStateException} if the node is down. */
    public Transport transport() {
        return process().transport;
    }

    /** Returns the storage of the running process. Throws {@link IllegalStateException} if the node is down. */
    public Storage storage() {
        return process().storage;
    }

    /** Sets what each process runs at its start. */
    public void program(Consumer<SimulatedNode> main) {
        program(SimulatedGroup.DEFAULT_NAME, main);
    }

    /** Sets what each process runs for this group. The programs of several groups run like separate threads. */
    void program(String group, Consumer<SimulatedNode> main) {
        programs.put(group, main);
    }

    /** Starts the {@link Node} of a process. */
    interface RuntimeStart {
        Node start() throws IOException;
    }

    /** Returns the {@link Node} that all groups of the running process share. The first caller starts it. */
    Node runtime(RuntimeStart first) throws IOException {
        if (runtime == null) {
            runtime = first.start();
        }
        return runtime;
    }

    /**
     * Runs code in the process, on no lane, as in a main thread. Returns when the code has ended; if it blocks, other
     * events happen meanwhile. Throws what the code throws, and {@link IllegalStateException} if the node is down.
     */
    public void run(Runnable body) {
        SimulatedProcess inside = process();
        if (simulation.isRunning()) {
            simulation.enter(inside, null, body);
            return;
        }
        AtomicBoolean done = new AtomicBoolean();
        AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
        inside.onDeath(done, () -> done.set(true));
        simulation.schedule(inside, simulation.now(), () -> {
            try {
                body.run();
            } catch (RuntimeException e) {
                failure.set(e);
            }
            inside.forget(done);
            done.set(true);
        });
        simulation.drive(done::get, Long.MAX_VALUE);
        if (!done.get()) {
            throw new IllegalStateException("what ran on " + peer + " is blocked for ever");
        }
        RuntimeException thrown = failure.get();
        if (thrown != null) {
            throw thrown;
        }
    }

    /**
     * Runs code in the process and returns its result. The future fails with {@link ProcessCrashed} if the process dies
     * before. Throws {@link IllegalStateException} if the node is down.
     */
    public <T extends @Nullable Object> CompletableFuture<T> call(Supplier<CompletableFuture<T>> inside) {
        SimulatedProcess callee = process();
        CompletableFuture<T> outside = new CompletableFuture<>();
        callee.onDeath(outside, () -> outside.completeExceptionally(new ProcessCrashed(callee.toString())));
        simulation.schedule(callee, simulation.now(), () -> answer(callee, inside.get(), outside));
        return outside;
    }

    private static <T extends @Nullable Object> void answer(
            SimulatedProcess callee, CompletableFuture<T> inside, CompletableFuture<T> outside) {
        CompletableFuture<T> _ = inside.whenComplete((value, thrown) -> {
            // A result that a dying process produces never leaves it.
            if (callee.isAlive()) {
                callee.forget(outside);
                if (thrown == null) {
                    outside.complete(value);
                } else {
                    outside.completeExceptionally(thrown);
                }
            }
        });
    }

    /**
     * Fails the power. The process, its tasks and its timers are lost. Of the writes that were not synced, a prefix
     * drawn from the seed survives. Peers may be notified. Does nothing if the node is down.
     */
    public void crash() {
        stop(Death.POWER_LOST);
    }

    /** Kills the process. All writes survive. Does nothing if the node is down. */
    public void kill() {
        stop(Death.KILLED);
    }

    /** Fails the power after this number of further effects (sends, tasks, writes). Negative: cancels it. */
    public void crashAfterEffects(int effects) {
        process().crashAfterEffects(effects);
    }

    /** Starts a new process on the same disk. Throws {@link IllegalStateException} if the node is up. */
    public void restart() {
        if (process != null) {
            throw new IllegalStateException(peer + " is up");
        }
        powerOn();
        start();
    }

    /** Runs the program in the running process. Only the first process of a node needs this. */
    public void start() {
        // A program that is set after this call is for the next start.
        programs.values().forEach(main -> simulation.schedule(process(), simulation.now(), () -> main.accept(this)));
    }

    /** Pauses the process, but not its clocks and writes in progress. Delayed tasks then run together. */
    public void pause(Duration duration) {
        simulation.trace().event(simulation.now(), name(), "pause", "", duration.toNanos());
        pausedUntil = Math.max(pausedUntil, SimulatedTime.plus(simulation.now(), duration.toNanos()));
    }

    /** Returns whether the process is paused. */
    public boolean isPaused() {
        return pausedUntil > simulation.now();
    }

    /** Multiplies the time that tasks wait before they run. Normal: 1. */
    public void slowDown(double factor) {
        slowness = factor;
    }

    /**
     * Sets how long the state machine of a replica on this node takes for each piece of work. It blocks the calling
     * thread. Normal: zero. Work in progress ends as if this had been set before.
     */
    public void workTakes(Work what, Duration each) {
        workTimes.put(what, each.toNanos());
        for (Working working : inProgress) {
            if (working.what == what) {
                working.suspension.endAt(Math.max(simulation.now(), working.startedAt + each.toNanos()));
            }
        }
    }

    /**
     * Blocks the running task for this time, as a call to a device does. The call does not return if the process dies
     * before or meanwhile. It counts as an effect for {@link #crashAfterEffects}. For storages and transports of your
     * own. Takes no time outside of events.
     */
    public void takes(Duration duration) {
        SimulatedProcess caller = simulation.current();
        if (caller != null && !caller.mayAct()) {
            throw new ProcessDied();
        }
        simulation.block(duration.toNanos());
    }

    /** How a process ended. */
    public enum Death {
        /** By {@link #crash}: writes that were not synced may be lost. */
        POWER_LOST,
        /** By {@link #kill}: all writes survive. */
        KILLED
    }

    /** Adds an action for the end of the running process. Throws {@link IllegalStateException} if the node is down. */
    public void onDeath(Consumer<Death> action) {
        process().onDeath(new Object(), () -> action.accept(death));
    }

    @Override
    public String toString() {
        return peer + (process == null ? " (down)" : "");
    }

    int number() {
        return number;
    }

    String name() {
        return peer.value();
    }

    long pausedUntil() {
        return pausedUntil;
    }

    /** Returns how often this work took time. */
    public long worked(Work what) {
        return worked.getOrDefault(what, 0L);
    }

    /** Returns the factor for the time that the tasks of a lane wait. */
    double slowness() {
        return slowness;
    }

    /** Returns how long the state machine takes for this work. */
    public Duration workTime(Work what) {
        return Duration.ofNanos(workTimes.getOrDefault(what, 0L));
    }

    /** Blocks the running task for as long as this work takes. */
    void work(Work what) {
        long nanos = workTimes.getOrDefault(what, 0L);
        if (nanos == 0 || !simulation.isRunning()) {
            return;
        }
        Working working = new Working(what, simulation.now(), simulation.suspension());
        inProgress.add(working);
        worked.merge(what, 1L, Long::sum);
        working.suspension.endAt(SimulatedTime.plus(working.startedAt, nanos));
        simulation.trace().event(working.startedAt, name(), "work", what.name(), nanos);
        try {
            simulation.suspend(working.suspension);
        } finally {
            inProgress.remove(working);
        }
    }

    @Nullable
    SimulatedProcess running() {
        return process;
    }

    void powerOn() {
        incarnations++;
        pausedUntil = 0;
        runtime = null;
        simulation.trace().event(simulation.now(), name(), "start", "", incarnations);
        process = new SimulatedProcess(simulation, this, incarnations);
    }

    private SimulatedProcess process() {
        SimulatedProcess current = process;
        if (current == null) {
            throw new IllegalStateException(peer + " is down");
        }
        return current;
    }

    private void stop(Death how) {
        SimulatedProcess stopping = process;
        if (stopping == null) {
            return;
        }
        boolean powerLost = how == Death.POWER_LOST;
        simulation.trace().event(simulation.now(), name(), powerLost ? "crash" : "kill", "", incarnations);
        process = null;
        death = how;
        stopping.end();
        disk.files().processDied();
        if (powerLost) {
            disk.powerLost();
        } else {
            disk.flushed();
        }
        simulation.network().hintDisconnected(this);
    }
}
