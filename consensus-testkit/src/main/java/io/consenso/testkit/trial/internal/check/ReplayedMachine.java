// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.DecidingStateMachine;
import io.consenso.Effects;
import io.consenso.PrimaryStateMachine;
import io.consenso.ReplicatedState;
import io.consenso.StateMachine;
import io.consenso.testkit.history.History;
import io.consenso.testkit.history.Model;
import io.consenso.testkit.history.Operation;
import io.consenso.testkit.machine.Standalone;
import io.consenso.testkit.simulation.TemporaryFiles;
import io.consenso.testkit.trial.internal.environment.Machines;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The application's state machine as a model that only moves forward, so it needs no snapshots. A state is the number of
 * commands since {@link #initial}, which starts a new state machine.
 */
final class ReplayedMachine implements Model<Integer>, AutoCloseable {
    private final Machines<?> machines;
    private final AgreementCheck agreement;
    private final EffectsCheck effects;
    private final TemporaryFiles files = new TemporaryFiles();
    private final Deque<EffectCall> expected = new ArrayDeque<>();
    private @Nullable Running running;
    private int commands;
    private long index;

    private record Running(ReplicatedState state, Standalone driver) {}

    ReplayedMachine(Machines<?> machines, AgreementCheck agreement, EffectsCheck effects) {
        this.machines = machines;
        this.agreement = agreement;
        this.effects = effects;
    }

    @Override
    public Integer initial() {
        close();
        ReplicatedState state = machines.factory().apply(() -> TemporaryFiles.create(files.newPath()));
        running = new Running(state, new Standalone(state, new RecordedEffects()));
        running.driver().open(files::newPath);
        commands = 0;
        index = 0;
        return commands;
    }

    @Override
    public Step<Integer> step(Integer state, Operation operation) {
        if (running == null || state != commands) {
            throw new IllegalStateException("the state machine cannot go back");
        }
        if (operation.kind() == Operation.Kind.COMMAND) {
            Bytes reply = apply(running.state(), operation);
            running.driver().entryApplied();
            return Step.of(++commands, reply);
        }
        try {
            return Step.of(state, running.driver().query(operation.asked(), index));
        } catch (Exception e) {
            return Step.of(state, History.rejection(ConsensusException.Rejected.by(e)));
        }
    }

    private Bytes apply(ReplicatedState state, Operation operation) {
        Applied applied = agreement.appliedAs(operation.id()).orElseThrow();
        Command command = Tagged.with(applied.command(), operation.asked());
        index = command.index();
        expected.clear();
        expected.addAll(effects.callsOf(operation.id()));
        try {
            if (state instanceof DecidingStateMachine deciding) {
                return deciding.apply(command, applied.decision().orElseThrow());
            }
            if (state instanceof PrimaryStateMachine primary) {
                PrimaryStateMachine.Executed executed = primary.execute(command);
                if (!executed.update().isEmpty()) {
                    primary.applyUpdate(executed.update());
                }
                return executed.reply();
            }
            return ((StateMachine) state).apply(command);
        } catch (Exception e) {
            return History.rejection(ConsensusException.Rejected.by(e));
        }
    }

    @Override
    public void close() {
        try (files) {
            if (running != null) {
                running.driver().close();
            }
        } finally {
            running = null;
        }
    }

    /** Ends each call as it ended in the group, where {@link EffectsCheck} has checked it. */
    private final class RecordedEffects implements Effects {
        @Override
        public void emit(Bytes event) {
            next();
        }

        @Override
        public void schedule(String name, long atMillis, Bytes command) {
            next();
        }

        @Override
        public boolean cancel(String name) {
            return next();
        }

        @Override
        public void digest(Bytes change) {}

        private boolean next() {
            EffectCall call = expected.poll();
            if (call instanceof EffectCall.Refused refused) {
                throw refused.thrown();
            }
            return call instanceof EffectCall.Cancel cancel && cancel.wasSet();
        }
    }
}
