// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.DecidingStateMachine;
import io.consenso.Internal;
import io.consenso.PrimaryStateMachine;
import io.consenso.ReplicatedState;
import io.consenso.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A state machine whose calls take as long as its node says. They block the calling lane.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public abstract class TimedMachine {
    private final SimulatedNode node;
    private final ReplicatedState machine;
    private final MachineResources resources;

    private TimedMachine(SimulatedNode node, boolean closes, ReplicatedState machine) {
        this.node = node;
        this.machine = machine;
        resources = new MachineResources(Objects.requireNonNull(node.running()), machine, closes);
    }

    /**
     * Wraps the state machine. The wrapper has the same style of replication.
     *
     * @param closes whether an {@link AutoCloseable} state machine is closed when the running process ends
     */
    public static ReplicatedState of(SimulatedNode node, boolean closes, ReplicatedState machine) {
        return switch (machine) {
            case DecidingStateMachine deciding -> new Deciding(node, closes, deciding);
            case PrimaryStateMachine primary -> new Primary(node, closes, primary);
            case StateMachine active -> new Active(node, closes, active);
        };
    }

    final void work(Work what) {
        node.work(what);
        requireAlive();
    }

    final void requireAlive() {
        resources.requireAlive();
    }

    public void versionRaised(int version) {
        requireAlive();
        machine.versionRaised(version);
    }

    public void historyBegan(long timeMillis) {
        requireAlive();
        machine.historyBegan(timeMillis);
    }

    public void sessionExpired(long session, long timeMillis) {
        requireAlive();
        machine.sessionExpired(session, timeMillis);
    }

    public <T> Optional<T> feature(Class<T> type) {
        return resources.feature(type);
    }

    public Bytes query(Bytes query) {
        requireAlive();
        return machine.query(query);
    }

    public ReplicatedState.Snapshot snapshot() {
        requireAlive();
        ReplicatedState.Snapshot captured = machine.snapshot();
        Runnable release = resources.hold(captured);
        return new ReplicatedState.Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                work(Work.WRITE_SNAPSHOT);
                captured.writeTo(out);
            }

            @Override
            public void release() {
                release.run();
            }
        };
    }

    public void restore(InputStream in) throws IOException {
        work(Work.RESTORE);
        resources.requireNoView("restored");
        machine.restore(in);
    }

    private static final class Active extends TimedMachine implements StateMachine {
        private final StateMachine machine;

        Active(SimulatedNode node, boolean closes, StateMachine machine) {
            super(node, closes, machine);
            this.machine = machine;
        }

        @Override
        public Bytes apply(Command command) {
            work(Work.APPLY);
            return machine.apply(command);
        }

        @Override
        public Optional<Codec<?>> admissionCodec() {
            return machine.admissionCodec();
        }
    }

    private static final class Deciding extends TimedMachine implements DecidingStateMachine {
        private final DecidingStateMachine machine;

        Deciding(SimulatedNode node, boolean closes, DecidingStateMachine machine) {
            super(node, closes, machine);
            this.machine = machine;
        }

        @Override
        public Bytes decide(Bytes command) {
            requireAlive();
            return machine.decide(command);
        }

        @Override
        public Bytes apply(Command command, Bytes decision) {
            work(Work.APPLY);
            return machine.apply(command, decision);
        }
    }

    private static final class Primary extends TimedMachine implements PrimaryStateMachine {
        private final PrimaryStateMachine machine;

        Primary(SimulatedNode node, boolean closes, PrimaryStateMachine machine) {
            super(node, closes, machine);
            this.machine = machine;
        }

        @Override
        public Executed execute(Command request) {
            work(Work.APPLY);
            return machine.execute(request);
        }

        @Override
        public List<Executed> execute(List<Command> requests) {
            work(Work.APPLY);
            return machine.execute(requests);
        }

        @Override
        public void applyUpdate(Bytes update) {
            work(Work.APPLY);
            machine.applyUpdate(update);
        }
    }
}
