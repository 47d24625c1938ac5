// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.metrics;

import java.util.Optional;

/** Knows some of the {@link Metric}s. */
public interface MetricSource {
    /** Returns the current value, or NaN if it has none. Any thread. Never waits for the disk or the state machine. */
    double read(Metric metric);

    /** Returns what an operator should know about these values. Any thread. Never waits. */
    default Optional<String> advice() {
        return Optional.empty();
    }
}
