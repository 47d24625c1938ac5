// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.ReplicatedState;
import io.consenso.testkit.history.Model;
import io.consenso.testkit.trial.internal.check.EffectsCheck;
import io.consenso.testkit.trial.internal.check.HistoryCheck;
import io.consenso.testkit.trial.internal.environment.Machines;
import io.consenso.testkit.trial.internal.environment.Rollout;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;

/**
 * The state machine of a trial, and what is expected of it.
 *
 * @param factories draws the factory of the state machines of a run
 * @param onDiskFailure lets the next write of a state machine fail
 * @param invariants the checks after every command, by name
 * @param endings the checks of the final state, by name
 * @param digest returns the value that replicas compare after every command
 * @param model the specification; if empty, the state machine itself
 */
public record MachinePlan<S extends ReplicatedState>(
        Function<RandomGenerator, Function<Supplier<Path>, S>> factories,
        Consumer<? super S> onDiskFailure,
        Map<String, Consumer<S>> invariants,
        Map<String, Consumer<S>> endings,
        ToLongFunction<? super S> digest,
        boolean comparesWholeStates,
        Optional<Supplier<? extends Model<?>>> model,
        boolean checksLinearizability) {
    public MachinePlan {
        // Map.copyOf would lose the order of the checks.
        invariants = new LinkedHashMap<>(invariants);
        endings = new LinkedHashMap<>(endings);
    }

    public Machines<S> draw(RandomGenerator random) {
        return Machines.of(factories.apply(random));
    }

    /** Runs the checks of the state and returns the value that replicas compare. */
    public long checkAndDigest(S state) {
        invariants.forEach((name, check) -> check(name, check, state));
        return digest.applyAsLong(state);
    }

    public void checkAtEnd(S state) {
        endings.forEach((name, check) -> check(name, check, state));
    }

    /** Checks a history against the specification, if there is one. */
    public void requireLinearizable(
            HistoryCheck history, Machines<?> drawn, Optional<Rollout> rollout, EffectsCheck effects) {
        if (checksLinearizability) {
            model.ifPresentOrElse(
                    maker -> history.requireLinearizable(maker.get()),
                    () -> history.requireLinearizable(drawn, rollout, effects));
        }
    }

    private static <T> void check(String name, Consumer<T> check, T state) {
        try {
            check.accept(state);
        } catch (AssertionError e) {
            throw new AssertionError(name + ": " + e.getMessage(), e);
        }
    }
}
