// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.partitions;

import io.consenso.testkit.faults.FaultKind;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Which faults of whole nodes a run has drawn. Half of the runs have none before the partitions are at rest, so that
 * they spend their time on moves.
 *
 * @param rollsOut whether a new version is rolled out, also without an upgrade of the application
 * @param disturbsLoads whether copies load slowly or fail to load while the other faults last
 * @param limitsMemory whether the nodes have a small budget
 * @param breaksCopy whether one copy does not load at the end
 * @param fillsDisks whether all disks fill up at the end
 */
record NodeFaults(
        boolean rollsOut, boolean disturbsLoads, boolean limitsMemory, boolean breaksCopy, boolean fillsDisks) {
    /** A small budget needs {@code drawsLimits}, because it may not fit the requests of an application. */
    static NodeFaults draw(RandomGenerator random, Set<FaultKind> kinds, boolean drawsLimits) {
        boolean isEarly = random.nextBoolean();
        return new NodeFaults(
                random.nextInt(3) > 0 && isEarly && kinds.contains(FaultKind.OLDER_BUILD),
                random.nextInt(3) > 0 && isEarly && kinds.contains(FaultKind.SLOW_RESTORE),
                random.nextBoolean() && isEarly && drawsLimits,
                random.nextInt(3) == 0 && kinds.contains(FaultKind.SLOW_RESTORE),
                random.nextInt(3) == 0 && kinds.contains(FaultKind.LOW_SPACE));
    }
}
