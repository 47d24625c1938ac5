// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.migration;

import java.time.Duration;

/**
 * Decides after which parts of a migration commands may run. Commands add rows to the migration. Before commands run
 * again, the parts must convert a quarter more rows than the last commands have added, so the migration ends under any
 * load. Loop lane only.
 *
 * <p>Commands also run when they have waited for some time. That time grows only while the parts fall further behind.
 */
final class MigrationPace {
    private static final long HOLD_NANOS = Duration.ofMillis(30).toNanos();

    /** Keeps sums of wild estimates from overflowing. */
    private static final long ROWS_MAX = 1L << 40;

    /**
     * The estimate of the remaining rows before the last commands ran. It is {@link Long#MAX_VALUE} if no commands have
     * run since the last part, so that no rows count as added.
     */
    private long leftBeforeCommands = Long.MAX_VALUE;

    private long owedRows;
    private long owedBeforeCommands = Long.MAX_VALUE;
    private long holdNanos = HOLD_NANOS;

    /** Records a part, and returns whether commands may follow it. They have waited for {@code heldNanos}. */
    boolean allowsCommandsAfter(int rows, long rowsLeft, long heldNanos) {
        long left = Math.min(rowsLeft, ROWS_MAX);
        long added = Math.max(0, left + rows - leftBeforeCommands);
        owedRows = Math.max(0, Math.min(ROWS_MAX, owedRows + added + (added + 3) / 4) - rows);
        if (owedRows == 0 || left == 0) {
            reset();
        } else if (heldNanos < holdNanos) {
            leftBeforeCommands = Long.MAX_VALUE;
            return false;
        } else {
            holdNanos = owedRows >= owedBeforeCommands ? 2 * holdNanos : holdNanos;
            owedBeforeCommands = owedRows;
        }
        leftBeforeCommands = left == 0 ? Long.MAX_VALUE : left;
        return true;
    }

    /** Forgets the earlier parts. */
    void reset() {
        leftBeforeCommands = Long.MAX_VALUE;
        owedRows = 0;
        owedBeforeCommands = Long.MAX_VALUE;
        holdNanos = HOLD_NANOS;
    }
}
