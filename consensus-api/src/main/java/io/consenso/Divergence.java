// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

/**
 * Says that a replica has other results than the rest of its group, although all have applied the same log. The usual
 * cause is a state machine that is not deterministic.
 *
 * @param replica the replica that differs
 * @param index a log entry at which it differs
 * @param isFirst whether the entry before gave the same results. If not, the difference may have begun earlier
 * @param isOutvoted whether a majority of the voters with a state agrees against it. If not, it is only known to differ
 *     from the replica that reports this
 * @param isOfState whether a check of the whole state has found it, and not the running digest of the results
 */
public record Divergence(PeerId replica, long index, boolean isFirst, boolean isOutvoted, boolean isOfState) {
    /** Returns a sentence for an operator. */
    @Override
    public String toString() {
        return (isOfState ? "the state of " : "the results of ")
                + replica
                + (isOfState ? " differs" : " differ")
                + (isOutvoted ? " from the majority" : " from this replica, and neither has a majority,")
                + (isFirst ? " from entry " + index + " on" : " at entry " + index + " or before");
    }
}
