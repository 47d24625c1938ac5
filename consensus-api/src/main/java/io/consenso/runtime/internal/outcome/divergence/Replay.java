// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import java.util.function.LongPredicate;

/**
 * Tells which entries were written before this replica started, and so perhaps under another build. Its own log ended
 * with some of them, and it receives the others while it catches up.
 *
 * @param lastIndex the end of its log at the start
 * @param startMillis the wall clock at the start. It only keeps the first commands of a new leader from counting as old
 * @param hasCaughtUp whether a replica at this index has caught up
 */
public record Replay(long lastIndex, long startMillis, LongPredicate hasCaughtUp) {
    /** Returns whether the entry with this index and time is old. */
    public boolean covers(long index, long timeMillis) {
        return !hasCaughtUp.test(index - 1) && (index <= lastIndex || timeMillis <= startMillis);
    }
}
