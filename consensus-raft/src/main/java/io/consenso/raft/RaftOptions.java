// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import static io.consenso.engine.parts.internal.OptionChecks.requirePositive;
import static io.consenso.engine.parts.internal.OptionChecks.requireTimeouts;

import io.consenso.engine.parts.LeaseTerms;
import java.time.Duration;
import java.util.OptionalDouble;

/** Timeouts and limits of the {@link Raft} engine. */
public final class RaftOptions {
    private final Builder set;
    private final LeaseTerms leaseTerms;

    private RaftOptions(Builder set) {
        this.set = set;
        leaseTerms = new LeaseTerms(set.leaseReads, set.electionTimeout);
    }

    /** Returns a builder with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns the defaults. */
    public static RaftOptions defaults() {
        return builder().build();
    }

    /** Returns a builder that starts with these settings. */
    public Builder toBuilder() {
        return set.copy();
    }

    public Duration electionTimeout() {
        return set.electionTimeout;
    }

    public Duration heartbeatInterval() {
        return set.heartbeatInterval;
    }

    public int inFlightMessagesMax() {
        return set.inFlightMessagesMax;
    }

    public long inFlightBytesMax() {
        return set.inFlightBytesMax;
    }

    public long entriesBytesMax() {
        return set.entriesBytesMax;
    }

    public long uncommittedBytesMax() {
        return set.uncommittedBytesMax;
    }

    /** Returns the bound on the drift of the clocks, or empty if the group uses no lease reads. */
    public OptionalDouble leaseReads() {
        return set.leaseReads;
    }

    LeaseTerms leaseTerms() {
        return leaseTerms;
    }

    /** Collects settings. Each one that is not set keeps its default. */
    public static final class Builder implements Cloneable {
        private Duration electionTimeout = Duration.ofSeconds(1);
        private Duration heartbeatInterval = Duration.ofMillis(100);
        private int inFlightMessagesMax = 256;
        private long inFlightBytesMax = 16L << 20;
        private long entriesBytesMax = 1L << 20;
        private long uncommittedBytesMax = 64L << 20;
        private OptionalDouble leaseReads = OptionalDouble.empty();

        private Builder() {}

        /**
         * Sets how long a follower waits for a leader before it starts an election; each wait is random, up to twice as
         * long (dissertation, 3.4). A leader that a majority has not answered for this time steps down (6.2). Use at
         * least ten times a slow round trip with its fsync. Also sets the heartbeat interval, to a tenth. Default: 1 s.
         */
        public Builder electionTimeout(Duration timeout) {
            electionTimeout = timeout;
            heartbeatInterval = timeout.dividedBy(10);
            return this;
        }

        /**
         * Sets how often an idle leader sends heartbeats. At most half of the election timeout. Default: 100 ms.
         */
        public Builder heartbeatInterval(Duration interval) {
            heartbeatInterval = interval;
            return this;
        }

        /**
         * Sets how many messages with entries, and how many bytes of entries, the leader sends to a peer without an
         * acknowledgement. Defaults: 256 messages, 16 MiB.
         */
        public Builder inFlightMax(int messages, long bytes) {
            inFlightMessagesMax = messages;
            inFlightBytesMax = bytes;
            return this;
        }

        /**
         * Sets the maximum size of the entries in one message, in bytes. A longer entry is sent alone. Default: 1 MiB.
         */
        public Builder entriesBytesMax(long bytes) {
            entriesBytesMax = bytes;
            return this;
        }

        /** Sets how many bytes of uncommitted proposals a leader accepts. It refuses further ones. Default: 64 MiB. */
        public Builder uncommittedBytesMax(long bytes) {
            uncommittedBytesMax = bytes;
            return this;
        }

        /**
         * Lets the leader answer {@code ReadMode.LEASE} without messages while it has a lease. Each committed entry is
         * a lease for one election timeout, less the drift. Then reads are only correct if the monotonic clocks of any
         * two members differ in speed by at most {@code clockDriftMax}, for example 0.01 for 1 %, and if no clock stops
         * while its machine is suspended. After a crash of the leader, the next one commits nothing until the lease has
         * ended. All members must have the same value and the same election timeout. Default: no leases.
         *
         * <p>This is LeaseGuard (arXiv 2512.15659). If there are queries but no commands, the leader appends up to
         * three empty entries per election timeout, unless the group has a witness. A new leader answers no query until
         * the last entry of its predecessor is one election timeout old.
         *
         * <p>A leader has no lease after a failed hand-over, until the next election. It also has none after a pause,
         * while a disk is nearly full, and at times if a round trip takes half an election timeout.
         */
        public Builder leaseReads(double clockDriftMax) {
            leaseReads = OptionalDouble.of(clockDriftMax);
            return this;
        }

        /** Throws {@link IllegalArgumentException} if a setting cannot work. */
        public RaftOptions build() {
            requireTimeouts(electionTimeout, heartbeatInterval);
            requirePositive("inFlightMessagesMax", inFlightMessagesMax);
            requirePositive("inFlightBytesMax", inFlightBytesMax);
            requirePositive("entriesBytesMax", entriesBytesMax);
            requirePositive("uncommittedBytesMax", uncommittedBytesMax);
            return new RaftOptions(copy());
        }

        private Builder copy() {
            try {
                return (Builder) clone();
            } catch (CloneNotSupportedException e) {
                throw new AssertionError(e);
            }
        }
    }
}
