// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static io.consenso.engine.parts.internal.OptionChecks.requirePositive;
import static io.consenso.engine.parts.internal.OptionChecks.requireTimeouts;

import io.consenso.engine.parts.LeaseTerms;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalDouble;

/** Timeouts and limits of the {@link Paxos} engine. Use the same options for all replicas of a group. */
public final class PaxosOptions {
    private final Builder set;
    private final LeaseTerms leaseTerms;

    private PaxosOptions(Builder set) {
        this.set = set;
        leaseTerms = new LeaseTerms(set.leaseReads, set.electionTimeout);
    }

    /** Returns a builder with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns the defaults. */
    public static PaxosOptions defaults() {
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

    public int slotsMax() {
        return set.slotsMax;
    }

    public long entriesBytesMax() {
        return set.entriesBytesMax;
    }

    public long uncommittedBytesMax() {
        return set.uncommittedBytesMax;
    }

    public Optional<QuorumSizes> quorums() {
        return set.quorums;
    }

    public boolean quorumReads() {
        return set.quorumReads;
    }

    /** Returns the bound on the drift of the clocks, or empty if the group uses no lease reads. */
    public OptionalDouble leaseReads() {
        return set.leaseReads;
    }

    LeaseTerms leaseTerms() {
        return leaseTerms;
    }

    /**
     * Sizes of flexible quorums (Howard, Malkhi, Spiegelman 2016). Every election quorum must share a voter with every
     * write quorum.
     *
     * @param election how many voters must promise before a replica leads
     * @param write how many voters must accept an entry before it is chosen
     */
    public record QuorumSizes(int election, int write) {
        /** Throws {@link IllegalArgumentException} if a size is below 1. */
        public QuorumSizes {
            requirePositive("election", election);
            requirePositive("write", write);
        }
    }

    /** Collects settings. Each one that is not set keeps its default. */
    public static final class Builder implements Cloneable {
        private Duration electionTimeout = Duration.ofSeconds(1);
        private Duration heartbeatInterval = Duration.ofMillis(100);
        private int slotsMax = 1024;
        private long entriesBytesMax = 1L << 20;
        private long uncommittedBytesMax = 64L << 20;
        private Optional<QuorumSizes> quorums = Optional.empty();
        private boolean quorumReads = false;
        private OptionalDouble leaseReads = OptionalDouble.empty();

        private Builder() {}

        /**
         * Sets how long a replica waits for a leader before it tries to lead; each wait is random, up to twice as long.
         * A leader that a quorum has not answered for this time steps down. Use at least ten times a slow round trip
         * with its fsync. Also sets the heartbeat interval, to a tenth. Default: 1 s.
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

        /** Sets how many slots beyond the last chosen one a leader may propose in (alpha). Default: 1,024. */
        public Builder slotsMax(int slots) {
            slotsMax = slots;
            return this;
        }

        /**
         * Sets the maximum size of the entries in one message, in bytes. A longer entry is sent alone. Default: 1 MiB.
         */
        public Builder entriesBytesMax(long bytes) {
            entriesBytesMax = bytes;
            return this;
        }

        /**
         * Sets how many bytes of proposals that are not yet chosen a leader accepts. It refuses further ones. Default:
         * 64 MiB.
         */
        public Builder uncommittedBytesMax(long bytes) {
            uncommittedBytesMax = bytes;
            return this;
        }

        /**
         * Sets the quorum sizes. Their sum must exceed the number of voters, and neither may exceed it; otherwise the
         * replica does not start. Default: majorities.
         */
        public Builder quorums(int election, int write) {
            quorums = Optional.of(new QuorumSizes(election, write));
            return this;
        }

        /**
         * Sets whether a replica asks the voters instead of the leader before it answers a linearizable query. Default:
         * false.
         */
        public Builder quorumReads(boolean enabled) {
            quorumReads = enabled;
            return this;
        }

        /**
         * Lets the leader answer {@code ReadMode.LEASE} without messages while it has a lease. The lease lasts for one
         * election timeout, less the drift. Then reads are only correct if the monotonic clocks of any two members differ
         * in speed by at most {@code clockDriftMax}, for example 0.01 for 1 %, and if no clock stops while its machine is
         * suspended. After a crash of the leader, the next one is elected an election timeout later at the earliest. All
         * members must have the same value and the same election timeout. Has no effect on a replica with {@link
         * #quorumReads}. Default: no leases.
         *
         * <p>Each heartbeat extends the lease: a voter that has answered one helps no other replica to lead for one
         * election timeout. A leader has no lease after a failed hand-over, until the next election.
         */
        public Builder leaseReads(double clockDriftMax) {
            leaseReads = OptionalDouble.of(clockDriftMax);
            return this;
        }

        /** Throws {@link IllegalArgumentException} if a setting cannot work. */
        public PaxosOptions build() {
            requireTimeouts(electionTimeout, heartbeatInterval);
            requirePositive("slotsMax", slotsMax);
            requirePositive("entriesBytesMax", entriesBytesMax);
            requirePositive("uncommittedBytesMax", uncommittedBytesMax);
            return new PaxosOptions(copy());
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
