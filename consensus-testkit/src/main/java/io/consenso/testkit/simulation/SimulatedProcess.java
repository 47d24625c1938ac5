// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.runtime.internal.core.AuditingHost;
import io.consenso.spi.Host;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** A process on a node, from its start to its end. */
final class SimulatedProcess {
    final Simulation simulation;
    final SimulatedNode node;
    final int incarnation;
    final RandomGenerator laneRandom;
    final SimulatedHost host;
    final SimulatedTransport transport;
    final SimulatedStorage storage;
    private final List<SimulatedLane> lanes = new ArrayList<>();
    private final Map<Object, Runnable> onDeath = new LinkedHashMap<>();
    private boolean alive = true;
    private int effectsUntilCrash = -1;

    SimulatedProcess(Simulation simulation, SimulatedNode node, int incarnation) {
        this.simulation = simulation;
        this.node = node;
        this.incarnation = incarnation;
        this.laneRandom = simulation.random("lanes/" + node.peer() + "/" + incarnation);
        this.host = new SimulatedHost(this);
        this.transport = new SimulatedTransport(this);
        this.storage = node.disk().open(this);
    }

    boolean isAlive() {
        return alive;
    }

    long pausedUntil() {
        return node.pausedUntil();
    }

    void crashAfterEffects(int effects) {
        effectsUntilCrash = effects;
    }

    /** Called before every effect of a task. Returns false if the process is dead, or dies at this moment. */
    boolean mayAct() {
        if (alive && effectsUntilCrash >= 0 && effectsUntilCrash-- == 0) {
            node.crash();
        }
        return alive;
    }

    SimulatedLane lane(String name, boolean light) {
        SimulatedLane lane = new SimulatedLane(this, name, light);
        lanes.add(lane);
        return lane;
    }

    void onDeath(Object key, Runnable action) {
        onDeath.put(key, action);
    }

    void forget(Object key) {
        onDeath.remove(key);
    }

    void end() {
        alive = false;
        transport.end();
        lanes.forEach(SimulatedLane::end);
        simulation.unwind(this);
        List<Runnable> last = List.copyOf(onDeath.values());
        onDeath.clear();
        last.forEach(Runnable::run);
    }

    @Override
    public String toString() {
        return node.peer() + "#" + incarnation;
    }

    /** The host of one process. */
    static final class SimulatedHost implements Host, AuditingHost {
        private final SimulatedProcess process;
        private final String purpose;
        private int generators;

        SimulatedHost(SimulatedProcess process) {
            this.process = process;
            this.purpose = "host/" + process.node.peer() + "/" + process.incarnation + "/";
        }

        @Override
        public long nanoTime() {
            return process.node.clock().nanoTime(process.simulation.now());
        }

        @Override
        public boolean showsUserData() {
            return true;
        }

        @Override
        public long wallMillis() {
            return process.node.clock().wallMillis(process.simulation.now());
        }

        @Override
        public RandomGenerator random() {
            return process.simulation.random(purpose + generators++);
        }

        @Override
        public Lane lane(String name) {
            return process.lane(name, false);
        }

        @Override
        public Lane lightLane(String name) {
            return process.lane(name, true);
        }

        @Override
        public void await(CompletableFuture<?> future, long nanosMax) {
            Simulation simulation = process.simulation;
            long end = SimulatedTime.plus(simulation.now(), nanosMax);
            if (!simulation.isRunning()) {
                simulation.drive(future::isDone, end);
                return;
            }
            Suspension waiting = simulation.suspension();
            waiting.endAt(end);
            var _ = future.whenComplete((_, _) -> waiting.endAt(simulation.now()));
            simulation.suspend(waiting);
        }
    }
}
