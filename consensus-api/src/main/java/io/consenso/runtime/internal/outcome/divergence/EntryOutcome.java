// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an entry has caused on this replica.
 *
 * @param timeMillis the time of the log at this entry
 * @param digest the running digest after the entry
 * @param calls the first calls of the state machine; all of them, unless they take too much memory
 * @param heapBytes the approximate memory of the calls
 */
record EntryOutcome(
        long index,
        long timeMillis,
        int digest,
        List<CallOutcome> calls,
        long heapBytes,
        int callCount,
        @Nullable BitSet rejections) {
    static EntryOutcome withoutCalls(long index, long timeMillis, int digest) {
        return new EntryOutcome(index, timeMillis, digest, List.of(), 0, 0, null);
    }

    /** Returns whether the call with this number was rejected, also if it is not among the kept ones. */
    boolean isRejected(int call) {
        return rejections != null && rejections.get(call);
    }

    boolean hasRejectionFrom(int call) {
        return rejections != null && rejections.length() > call;
    }
}
