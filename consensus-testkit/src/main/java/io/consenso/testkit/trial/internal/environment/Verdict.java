// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.environment;

import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Keeps the first error that a check has found within an event, and ends every wait of the run with it. */
public final class Verdict {
    private final Simulation simulation;
    private Optional<AssertionError> finding = Optional.empty();

    public Verdict(Simulation simulation) {
        this.simulation = simulation;
    }

    public void found(AssertionError error) {
        if (finding.isEmpty()) {
            finding = Optional.of(error);
        }
    }

    public Optional<AssertionError> finding() {
        return finding;
    }

    /** Lets time pass. Throws the error of a check as soon as there is one. */
    public void pass(Duration time) {
        passUntil(() -> false, time);
    }

    /** As {@link #pass}, but only until the condition holds. Returns whether it does. */
    public boolean passUntil(BooleanSupplier condition, Duration limit) {
        boolean holds = simulation.runUntil(() -> finding.isPresent() || condition.getAsBoolean(), limit);
        finding.ifPresent(error -> {
            throw error;
        });
        return holds;
    }

    /** As {@link #passUntil}, but for a condition that is too expensive to evaluate after each event. */
    public boolean poll(BooleanSupplier condition, Duration limit) {
        long deadline = simulation.now() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (simulation.now() >= deadline) {
                return false;
            }
            pass(Duration.ofMillis(10));
        }
        return true;
    }
}
