// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.Bytes;
import io.consenso.engine.parts.ReadLease;
import io.consenso.spi.Entry;

/**
 * Uses the log as the lease of a leader (LeaseGuard, arXiv 2512.15659). The leader has a lease while one of its
 * committed entries is recent. Every later leader has this entry, and commits nothing until it is old. Votes need no
 * further rules.
 */
final class LeaseGuard {
    private final RaftState state;
    private final ReadLease lease;
    private final long durationNanos;

    /** When the leases of all earlier leaders have ended; {@link Long#MAX_VALUE} after that. */
    private long waitsUntil;

    private long lastSent;
    private boolean isUsed;

    /**
     * Call this before the leader appends its first entry.
     *
     * @param isSuccessor whether the previous leader has handed over, and so has ended its lease
     */
    LeaseGuard(RaftState state, ReadLease lease, boolean isSuccessor) {
        this.state = state;
        this.lease = lease;
        durationNanos = state.options().leaseTerms().grantNanos();
        lastSent = state.log().lastIndex();
        long endsAt = state.extendedAt() + durationNanos;
        waitsUntil = isSuccessor || lastSent == 0 || state.now() >= endsAt ? Long.MAX_VALUE : endsAt;
    }

    boolean mayCommit() {
        return waitsUntil == Long.MAX_VALUE;
    }

    long wakeAtNanos() {
        return waitsUntil;
    }

    /** Returns true once, when the leases of earlier leaders have ended. */
    boolean endsWaiting() {
        boolean ends = state.now() >= waitsUntil;
        if (ends) {
            waitsUntil = Long.MAX_VALUE;
        }
        return ends;
    }

    /** Records that a read trusts the lease. */
    void used() {
        isUsed = true;
    }

    /** Extends the lease by new entries, before they are sent. Appends a no-op if clients only read. */
    void extend(boolean mayAppend) {
        if (!lease.isEnabled()) {
            return;
        }
        long last = state.log().lastIndex();
        if (isUsed && mayAppend && isRenewalDue()) {
            state.append(new Entry(++last, state.term(), Entry.Kind.NOOP, Bytes.EMPTY));
        }
        isUsed = false;
        if (last > lastSent) {
            lastSent = last;
            lease.sent(last);
        }
    }

    /** With a witness, a no-op that a voter misses would keep this voter from leading, although it has all commands. */
    private boolean isRenewalDue() {
        return state.log().lastIndex() == state.commitIndex()
                && state.now() - state.extendedAt() >= durationNanos / 3
                && state.membership().witnesses().isEmpty();
    }
}
