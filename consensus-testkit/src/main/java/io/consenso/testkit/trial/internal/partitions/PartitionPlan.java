// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.partitions;

import io.consenso.ReplicatedState;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * What a trial with partitions adds to its plan.
 *
 * @param counts the possible numbers of partitions
 * @param copies the possible numbers of copies
 * @param machines creates the state machine of a partition; if empty, all have that of the trial
 */
public record PartitionPlan<S extends ReplicatedState>(
        List<Integer> counts, List<Integer> copies, Optional<IntFunction<S>> machines) {}
