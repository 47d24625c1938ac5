// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.spi.Surroundings.Action;

/**
 * The one place that calls the runs of the loop, its inputs, and the tasks of the apply lane.
 *
 * <p>If a call site sees only one or two classes, the JIT compiler copies their code into the callers. It discards all
 * that code when a third class appears, as at the first snapshot or the first query. This site sees several classes from
 * the start, so each step is translated by itself.
 */
public final class Steps {
    private Steps() {}

    public static <E extends Exception> void run(Action<E> step) throws E {
        step.run();
    }
}
