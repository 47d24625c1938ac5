// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.cluster;

import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;

/** The source of the random requests and faults of a scenario. The timing of real processes still varies. */
public final class Seed {
    private static SplittableRandom source = new SplittableRandom(1);

    private Seed() {}

    /** Returns a seed that differs from run to run. */
    public static long fresh() {
        return ThreadLocalRandom.current().nextInt(1 << 30);
    }

    /** Derives all further generators from this seed. */
    public static synchronized void use(long seed) {
        source = new SplittableRandom(seed);
    }

    /** Returns the next generator, for one thread. */
    public static synchronized RandomGenerator random() {
        return source.split();
    }
}
