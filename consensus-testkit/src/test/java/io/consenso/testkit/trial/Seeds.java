// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial;

/** The number of seeds of a test that is repeated. */
public final class Seeds {
    private Seeds() {}

    /**
     * Returns how many of these seeds to run, by the same rule as {@link Trial#run}: a tenth but at least one in {@code
     * ./mvnw verify}, and all if {@code -Dtest} names the test.
     */
    public static int share(int all) {
        return Math.toIntExact(Replay.share(all));
    }

    /** Returns the step of a loop that tries each moment for a fault: 5 in {@code ./mvnw verify}, and otherwise 1. */
    public static int stride() {
        return share(10) < 10 ? 5 : 1;
    }
}
