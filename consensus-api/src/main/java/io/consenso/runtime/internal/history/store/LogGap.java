// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import java.io.IOException;
import java.util.Optional;

/**
 * Entries of an archive that cannot be read.
 *
 * @param isDamage whether their segment exists
 */
public record LogGap(long lastIndex, boolean isDamage) {
    /** Returns the last entry that was archived, even if its segment is lost. */
    public static long expectedEnd(ArchivedHistory history) throws IOException {
        return Math.max(history.heartbeat().index(), history.end().index());
    }

    /** Finds the end of the gap that follows this index. Returns empty if the archive has nothing later. */
    public static Optional<LogGap> after(ArchivedHistory history, long index) throws IOException {
        Segment next = Segment.next(history.log.segmentsAfter(index));
        if (next == null) {
            return Optional.of(new LogGap(expectedEnd(history), false)).filter(gap -> gap.lastIndex() > index);
        }
        boolean isDamage = next.first() <= index + 1;
        return Optional.of(new LogGap(isDamage ? next.last().index() : next.first() - 1, isDamage));
    }
}
