// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import io.consenso.Internal;
import java.util.Optional;

/**
 * Tells whether a memory budget gives less than an option asks for.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class BudgetCut {
    /** One queue gets this much of a share. */
    public static final double QUEUE_PART = 7.0 / 9;

    private BudgetCut() {}

    /** Returns the warning for an option that needs a share of this size, or empty if the budget has it. */
    public static Optional<String> of(MemoryBudget budget, String option, MemoryBudget.Use use, double shareBytes) {
        if (shareBytes <= budget.bytesMax(use)) {
            return Optional.empty();
        }
        double sharePerMib = MemoryBudget.of(1 << 20).bytesMax(use);
        return Optional.of("the memory budget cuts " + option + ", which needs NodeOptions.memoryBytesMax of "
                + (long) Math.ceil(shareBytes / sharePerMib) + " MiB instead of " + (budget.bytesMax() >> 20)
                + " MiB. Raise that if the heap has room, or lower the option");
    }
}
