// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.measure;

import java.util.ArrayList;
import java.util.List;

/** The CPU time of the JIT compilers after each second since a load has begun. */
public final class CompilerCurve {
    private static final long QUIET_NANOS_PER_SECOND = 50_000_000;

    private final List<Long> totals = new ArrayList<>(List.of(0L));

    /** Adds a second, with the time that the compilers have used since the load has begun. */
    public void add(long totalNanos) {
        totals.add(totalNanos);
    }

    /** Returns whether the compilers have used less than 5 % of a core in the last seconds together. */
    public boolean isQuietFor(int seconds) {
        int last = totals.size() - 1;
        return last >= seconds && totals.get(last) - totals.get(last - seconds) < seconds * QUIET_NANOS_PER_SECOND;
    }
}
