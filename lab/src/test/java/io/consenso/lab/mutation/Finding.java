// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import io.consenso.engine.InvariantViolation;
import io.consenso.testkit.simulation.SimulationFailure;

/** Formats a finding as one line: the name of the check, a colon and the message. */
final class Finding {
    private static final int LENGTH_MAX = 160;

    private Finding() {}

    static String of(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        return switch (failure) {
            case InvariantViolation _ -> of("the engine's own check", message);
            case SimulationFailure _ -> of("a replica does not start", message);
            case AssertionError _ ->
                message.startsWith("[") || message.isBlank() ? of("progress", message) : of("", message);
            default -> of(failure.getClass().getSimpleName(), message);
        };
    }

    static String of(String check, String message) {
        String line = message.strip().lines().map(String::strip).findFirst().orElse("");
        String text = check.isEmpty() ? line : check + ": " + line;
        return text.length() > LENGTH_MAX ? text.substring(0, LENGTH_MAX) : text;
    }
}
