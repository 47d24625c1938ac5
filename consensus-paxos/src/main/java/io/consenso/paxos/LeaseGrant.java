// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.PeerId;
import io.consenso.engine.parts.LeaseTerms;
import io.consenso.engine.parts.ReadLease;
import org.jspecify.annotations.Nullable;

/**
 * The part of a voter in the {@link ReadLease} of a leader. After the voter has answered a heartbeat, it helps no other
 * replica to become leader for the duration of the lease, and does not try to become leader itself.
 *
 * <p>A replica that has just started does not know what it had granted before. It therefore waits as well, and so does a
 * replica with a new storage.
 */
final class LeaseGrant {
    private final long durationNanos;
    private @Nullable PeerId holder;
    private long endsAtNanos;

    /** Creates the state of a replica that starts now. */
    LeaseGrant(LeaseTerms terms, long nowNanos) {
        durationNanos = terms.grantNanos();
        endsAtNanos = durationNanos == 0 ? Long.MIN_VALUE : nowNanos + durationNanos;
    }

    /** Extends the lease of the leader whose heartbeat this replica answers now. */
    void extend(PeerId leader, long nowNanos) {
        if (durationNanos > 0) {
            holder = leader;
            endsAtNanos = nowNanos + durationNanos;
        }
    }

    /** Returns whether this replica must not help the candidate now, because another replica may have a valid lease. */
    boolean excludes(PeerId candidate, long nowNanos) {
        return nowNanos < endsAtNanos && !candidate.equals(holder);
    }

    /** Returns when this replica may try to become leader itself. */
    long endsAtNanos() {
        return endsAtNanos;
    }
}
