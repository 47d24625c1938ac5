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
    private final Node node;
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
    LeaseGuard(Node node, ReadLease lease, boolean isSuccessor) {
        this.node = node;
        this.lease = lease;
        durationNanos = node.options().leaseTerms().grantNanos();
        lastSent = node.log().lastIndex();
        long endsAt = node.extendedAt() + durationNanos;
        waitsUntil = isSuccessor || lastSent == 0 || node.now() >= endsAt ? Long.MAX_VALUE : endsAt;
    }

    boolean mayCommit() {
        return waitsUntil == Long.MAX_VALUE;
    }

    long wakeAtNanos() {
        return waitsUntil;
    }

    /** Returns true once, when the leases of earlier leaders have ended. */
    boolean endsWaiting() {
        boolean ends = node.now() >= waitsUntil;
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
        long last = node.log().lastIndex();
        if (isUsed && mayAppend && isRenewalDue()) {
            node.append(new Entry(++last, node.term(), Entry.Kind.NOOP, Bytes.EMPTY));
        }
        isUsed = false;
        if (last > lastSent) {
            lastSent = last;
            lease.sent(last);
        }
    }

    /** With a witness, a no-op that a voter misses would keep this voter from leading, although it has all commands. */
    private boolean isRenewalDue() {
        return node.log().lastIndex() == node.commitIndex()
                && node.now() - node.extendedAt() >= durationNanos / 3
                && node.membership().witnesses().isEmpty();
    }
}
