// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.spi.Host;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A lane whose tasks run as events. The queue has at most one event per lane, which starts the next task. */
final class SimulatedLane implements Host.Lane {
    private final SimulatedProcess process;
    private final Simulation simulation;
    private final String name;
    private final boolean light;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private final List<Suspension> closers = new ArrayList<>(0);
    private final Event start;
    private @Nullable Thread runner;
    private boolean scheduled;
    private boolean closed;

    SimulatedLane(SimulatedProcess process, String name, boolean light) {
        this.process = process;
        this.simulation = process.simulation;
        this.name = name;
        this.light = light;
        this.start = new Event(process) {
            @Override
            void fire() {
                scheduled = false;
                run(waiting.remove());
            }
        };
    }

    boolean isLight() {
        return light;
    }

    @Override
    public void execute(Runnable task) {
        if (process.mayAct()) {
            accept(task);
        }
    }

    @Override
    public void defer(Runnable task) {
        if (process.mayAct() && !closed) {
            enqueue(task);
        }
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        long delay = process.node.clock().toVirtual(Math.max(0, delayNanos));
        long moment = SimulatedTime.plus(simulation.now(), delay);
        if (process.isAlive() && moment < Long.MAX_VALUE) {
            simulation.schedule(process, moment, () -> accept(task));
        }
    }

    @Override
    public void close() {
        closed = true;
        if (isEnded() || runner == Thread.currentThread()) {
            return;
        }
        if (simulation.isRunning()) {
            Suspension closer = simulation.suspension();
            closers.add(closer);
            simulation.suspend(closer);
        } else {
            simulation.drive(this::isEnded, Long.MAX_VALUE);
        }
    }

    /** Releases all callers that wait for this lane. The process is dead. */
    void end() {
        waiting.clear();
        wakeClosers();
    }

    private boolean isEnded() {
        return !process.isAlive() || (closed && waiting.isEmpty() && runner == null);
    }

    private void accept(Runnable task) {
        if (closed) {
            return;
        }
        if (isBorrowed()) {
            runBorrowed(task);
        } else {
            enqueue(task);
        }
    }

    private void enqueue(Runnable task) {
        waiting.add(task);
        arm();
    }

    /** Draws whether the calling thread runs the task at once. An idle light lane may do either, so both are tested. */
    private boolean isBorrowed() {
        return light
                && runner == null
                && waiting.isEmpty()
                && simulation.isRunning()
                && process.node.slowness() == 1.0
                && process.laneRandom.nextBoolean();
    }

    private void runBorrowed(Runnable task) {
        try {
            run(task);
        } catch (ProcessDied unwinding) {
            throw unwinding;
        } catch (Throwable t) {
            simulation.fail(process, t);
        }
    }

    private void arm() {
        if (!scheduled && runner == null && !waiting.isEmpty()) {
            scheduled = true;
            long delay = (long) (simulation.laneDelay(process.laneRandom) * process.node.slowness());
            simulation.schedule(start, simulation.now() + delay);
        }
    }

    private void run(Runnable task) {
        simulation.trace().event(simulation.now(), process.node.name(), "run", name, waiting.size());
        runner = Thread.currentThread();
        try {
            simulation.enter(process, this, task);
        } finally {
            runner = null;
        }
        arm();
        if (isEnded()) {
            wakeClosers();
        }
    }

    private void wakeClosers() {
        closers.forEach(closer -> closer.endAt(simulation.now()));
        closers.clear();
    }
}
