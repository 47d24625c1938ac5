// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine.parts;

import io.consenso.Internal;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/**
 * The lease of a leader. While it is valid, no other replica commits entries, so the leader answers reads without
 * messages. Each numbered round that a quorum answers extends the lease: a heartbeat in Multi-Paxos, a log entry in
 * Raft. The lease lasts from the time when that round was sent, because the voters answered later.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class ReadLease {
    private final long durationNanos;
    private final LongSupplier clock;

    /** The rounds that can still make the lease valid, the oldest first. */
    private final ArrayDeque<Sent> rounds = new ArrayDeque<>();

    private boolean isEnabled;
    private long confirmed;

    private record Sent(long round, long atNanos) {}

    /**
     * Creates the lease of one leadership.
     *
     * @param clock returns the time of the engine's last tick
     */
    public ReadLease(LeaseTerms terms, LongSupplier clock) {
        durationNanos = terms.leaseNanos();
        this.clock = clock;
        isEnabled = durationNanos > 0;
    }

    /** Returns whether this leadership uses a lease. */
    public boolean isEnabled() {
        return isEnabled;
    }

    /** Records that a new round is sent now. */
    public void sent(long round) {
        removeExpired();
        rounds.add(new Sent(round, clock.getAsLong()));
    }

    /** Sets the newest round that a quorum has answered. It can be lower than before if the voters have changed. */
    public void confirmed(long round) {
        confirmed = round;
    }

    /** Returns whether the lease is valid at the time of the last tick. */
    public boolean isValid() {
        removeExpired();
        return !rounds.isEmpty() && rounds.element().round() <= confirmed;
    }

    private void removeExpired() {
        while (!rounds.isEmpty() && clock.getAsLong() - rounds.element().atNanos() >= durationNanos) {
            rounds.remove();
        }
    }

    /**
     * Ends the lease for the rest of this leadership. Must be called before the leader asks a successor to take over:
     * the voters then elect the successor at once. They may do so even after the leader has given up the hand-over,
     * because messages can be late.
     */
    public void end() {
        isEnabled = false;
        rounds.clear();
    }
}
