// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.trial;

import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What one run has reached, and its first violation. Checks do not throw, because futures would swallow that. */
final class Findings {
    private static final int TEXT_MAX = 3_000;

    private final Simulation simulation;
    private final Map<Case, Long> reached = new EnumMap<>(Case.class);
    private @Nullable String violation;
    private long fingerprint;

    Findings(Simulation simulation) {
        this.simulation = simulation;
    }

    void require(boolean holds, Supplier<String> otherwise) {
        if (!holds && violation == null) {
            String text = otherwise.get().replaceAll("x{20,}", "x...").replaceAll("\\s+", " ");
            violation = "at " + Duration.ofNanos(simulation.now()) + ": "
                    + text.substring(0, Math.min(text.length(), TEXT_MAX));
        }
    }

    boolean hasViolation() {
        return violation != null;
    }

    void throwViolation() {
        if (violation != null) {
            throw new AssertionError(violation);
        }
    }

    void count(Case what) {
        countIf(true, what);
    }

    void countIf(boolean holds, Case what) {
        if (holds) {
            reached.merge(what, 1L, Long::sum);
        }
    }

    Map<Case, Long> reached() {
        return reached;
    }

    /** Adds what a client sees now to the fingerprint. */
    void saw(long number) {
        fingerprint = 31 * (31 * fingerprint + simulation.now()) + number;
    }

    /** Returns a hash of what the clients have seen, and when. */
    long fingerprint() {
        return fingerprint;
    }
}
