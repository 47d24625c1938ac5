// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.run;

import java.util.List;

/**
 * The result of a run.
 *
 * @param isRight whether the guarantees of the algorithm hold
 * @param lines a description for the user
 * @param formulas the expected numbers of messages
 */
public record Outcome(boolean isRight, List<String> lines, List<Formula> formulas) {
    public Outcome {
        lines = List.copyOf(lines);
        formulas = List.copyOf(formulas);
    }
}
