// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.metrics;

/** Knows some of the {@link Metric}s. */
public interface MetricSource {
    /** Returns the current value, or NaN if it has none. Any thread. Never waits for the disk or the state machine. */
    double read(Metric metric);
}
