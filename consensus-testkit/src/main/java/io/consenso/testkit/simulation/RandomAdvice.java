// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.Internal;
import io.consenso.spi.LogView;
import io.consenso.spi.Storage.CompactionAdvice;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Lets the simulated storages advise at random to compact their logs. No advice may do harm, however bad it is.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class RandomAdvice {
    private final RandomGenerator random;
    private final int writesPerAdvice;

    private RandomAdvice(RandomGenerator random) {
        this.random = random;
        writesPerAdvice = 2 << random.nextInt(5);
    }

    /** Makes all storages of this simulation give advice from now on. */
    public static void giveIn(Simulation simulation) {
        simulation.advice = new RandomAdvice(simulation.random("compaction advice"));
    }

    /** Returns the advice after a write. Its entry may be uncommitted, or compacted already. */
    Optional<CompactionAdvice> afterWrite(String group, LogView log) {
        if (random.nextInt(writesPerAdvice) > 0) {
            return Optional.empty();
        }
        long index = Math.max(0, log.lastIndex() - random.nextInt(1 << random.nextInt(7)));
        long snapshotBytesMax = random.nextInt(4) == 0 ? random.nextInt(4_096) : Long.MAX_VALUE;
        return Optional.of(new CompactionAdvice(group, index, snapshotBytesMax));
    }
}
