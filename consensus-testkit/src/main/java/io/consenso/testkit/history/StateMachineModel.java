// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.history;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException.Rejected;
import io.consenso.DecidingStateMachine;
import io.consenso.PrimaryStateMachine;
import io.consenso.ReplicatedState;
import io.consenso.StateMachine;
import io.consenso.testkit.history.Operation.Kind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;

/** Uses a state machine as a {@link Model}. It restores snapshots to change between states. */
final class StateMachineModel implements Model<StateMachineModel.State> {
    private final ReplicatedState machine;
    private final BiFunction<Operation, Long, Optional<Applied>> applied;
    private final BiPredicate<Operation, Bytes> explains;
    private final State initial;
    /** The current state of the machine; a step from it needs no restore. */
    private State current;

    StateMachineModel(
            ReplicatedState machine,
            BiFunction<Operation, Long, Optional<Applied>> applied,
            BiPredicate<Operation, Bytes> explains) {
        this.machine = machine;
        this.applied = applied;
        this.explains = explains;
        initial = new State(capture(), 0);
        current = initial;
    }

    /**
     * A state of the machine.
     *
     * @param snapshot the snapshot
     * @param commands the number of commands that led to it; not compared
     */
    record State(Bytes snapshot, long commands) {
        @Override
        public boolean equals(Object other) {
            return this == other || (other instanceof State that && snapshot.equals(that.snapshot));
        }

        @Override
        public int hashCode() {
            return snapshot.hashCode();
        }
    }

    @Override
    public State initial() {
        return initial;
    }

    @Override
    public Step<State> step(State state, Operation operation) {
        moveTo(state);
        return operation.kind() == Kind.QUERY ? query(state, operation.asked()) : apply(state, operation);
    }

    private Step<State> query(State state, Bytes asked) {
        try {
            return Step.of(state, machine.query(asked));
        } catch (Exception e) {
            return Step.of(state, History.rejection(Rejected.by(e)));
        }
    }

    private Step<State> apply(State state, Operation operation) {
        long index = state.commands() + 1;
        Bytes reply;
        try {
            reply = apply(operation, index);
        } catch (Exception e) {
            reply = History.rejection(Rejected.by(e));
        }
        current = new State(capture(), index);
        return Step.of(current, reply);
    }

    private Bytes apply(Operation operation, long index) {
        Optional<Applied> original = applied.apply(operation, index);
        Command command = original.map(Applied::command)
                .map(stamp -> new Command(
                        stamp.index(),
                        stamp.ordinal(),
                        stamp.timeMillis(),
                        stamp.seed(),
                        stamp.session(),
                        operation.asked()))
                .orElseGet(() -> new Command(index, 0, 0, 0, operation.asked()));
        return switch (machine) {
            case DecidingStateMachine deciding ->
                deciding.apply(
                        command,
                        original.flatMap(Applied::decision).orElseGet(() -> deciding.decide(command.payload())));
            case PrimaryStateMachine primary -> {
                PrimaryStateMachine.Executed executed = primary.execute(command);
                if (!executed.update().isEmpty()) {
                    primary.applyUpdate(executed.update());
                }
                yield executed.reply();
            }
            case StateMachine active -> active.apply(command);
        };
    }

    private void moveTo(State state) {
        if (!current.equals(state)) {
            restore(state);
        }
    }

    private void restore(State state) {
        try {
            machine.restore(new ByteArrayInputStream(state.snapshot().toArray()));
        } catch (IOException e) {
            throw new UncheckedIOException("the state machine does not restore its own snapshot", e);
        }
        current = state;
    }

    private Bytes capture() {
        ReplicatedState.Snapshot snapshot = machine.snapshot();
        try {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            snapshot.writeTo(out);
            return Bytes.wrap(out.toByteArray());
        } catch (IOException e) {
            throw new UncheckedIOException("the state machine does not write its snapshot", e);
        } finally {
            snapshot.release();
        }
    }

    @Override
    public boolean explains(Operation operation, Bytes modelReply) {
        return explains.test(operation, modelReply);
    }

    /** Returns the text of the machine, unless it is the default one. */
    @Override
    public String describe(State state) {
        moveTo(state);
        String own = machine.toString();
        boolean saysNothing = own.startsWith(machine.getClass().getName() + "@");
        return saysNothing ? "snapshot " + Rendering.of(state.snapshot()) : own;
    }
}
