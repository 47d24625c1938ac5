// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/** The consistency of a query: which commands it sees at least. */
public final class ReadMode {
    /**
     * The default. The query sees every command whose future had completed on any replica before the query was made
     * (Herlihy and Wing, 1990). Needs one message round trip to a quorum, which all waiting queries share. Needs no
     * disk write and no synchronized clocks.
     */
    public static final ReadMode LINEARIZABLE = notOlderThan(Duration.ZERO);

    /**
     * Like {@link #LINEARIZABLE}, but needs no messages on a leader that holds a lease. The query can miss commands if
     * the clocks drift more than the engine's option {@code leaseReads} allows. Without that option, and on other
     * replicas, it is an ordinary linearizable query.
     */
    public static final ReadMode LEASE = new ReadMode(0, Optional.of(Duration.ZERO), true);

    /**
     * The query reads the current state of this replica, without any messages. The state may be arbitrarily old. Works
     * without a quorum.
     */
    public static final ReadMode LOCAL = atLeast(0);

    private final long indexMin;
    private final Optional<Duration> ageMax;
    private final boolean trustsLease;
    private final Optional<GroupIdentity> history;
    private final Optional<Duration> timeout;

    private ReadMode(long indexMin, Optional<Duration> ageMax, boolean trustsLease) {
        this(indexMin, ageMax, trustsLease, Optional.empty(), Optional.empty());
    }

    private ReadMode(
            long indexMin,
            Optional<Duration> ageMax,
            boolean trustsLease,
            Optional<GroupIdentity> history,
            Optional<Duration> timeout) {
        this.timeout = timeout;
        this.history = history;
        this.indexMin = indexMin;
        this.ageMax = ageMax;
        this.trustsLease = trustsLease;
    }

    /**
     * The query waits until this replica has applied the log entry with this index, and needs no messages. A client that
     * changes from one replica to another sees its own commands if it passes the {@link Status#appliedIndex()} that the
     * first replica reported after the last command. After a restore, the index may belong to another entry; {@link
     * #atLeast(GroupPosition)} detects that.
     */
    public static ReadMode atLeast(long index) {
        return new ReadMode(index, Optional.empty(), false);
    }

    /**
     * Does the same as {@link #atLeast(long)} with a position from {@code Replica.position} or {@code Client.position}.
     * The query fails with {@link ConsensusException.Rejected} if the position is of another group or history.
     */
    public static ReadMode atLeast(GroupPosition position) {
        return position.index() == 0
                ? LOCAL
                : new ReadMode(
                        position.index(), Optional.empty(), false, Optional.of(position.identity()), Optional.empty());
    }

    /**
     * The query sees every command whose future had completed at least this long before the query was made. Needs
     * messages only if this replica has not made such a query, or a linearizable one, within this time. Only the clock
     * of this replica counts.
     */
    public static ReadMode notOlderThan(Duration age) {
        if (age.isNegative()) {
            throw new IllegalArgumentException("the age must not be negative: " + age);
        }
        return new ReadMode(0, Optional.of(age), false);
    }

    /**
     * Returns this mode with a deadline of its own, in place of the {@code requestTimeout} of the replica or the client. When
     * it passes, the query fails, and the next read of a {@code TableView} throws.
     *
     * <p>As at the {@code requestTimeout}, a query that no leader has confirmed yet fails with {@link
     * ConsensusException.NotLeader}, also in a healthy group. Later it fails with {@link ConsensusException.Overloaded}.
     * The query of a remote client fails with {@code NotLeader} in both cases.
     *
     * @throws IllegalArgumentException if the timeout is not positive
     */
    public ReadMode withTimeout(Duration limit) {
        if (limit.isNegative() || limit.isZero()) {
            throw new IllegalArgumentException("the timeout must be positive: " + limit);
        }
        // Differences of deadlines must not overflow.
        Duration longest = Duration.ofNanos(Long.MAX_VALUE / 4);
        return new ReadMode(
                indexMin, ageMax, trustsLease, history, Optional.of(limit.compareTo(longest) > 0 ? longest : limit));
    }

    /** Returns the timeout of {@link #withTimeout}, or empty if the default applies. */
    public Optional<Duration> timeout() {
        return timeout;
    }

    /** Returns the index of the last log entry that the query must see. */
    public long indexMin() {
        return indexMin;
    }

    /** Returns the history in which {@link #indexMin} counts, or empty if any history will do. */
    public Optional<GroupIdentity> history() {
        return history;
    }

    /** Returns how old the state may be, or empty if its age does not matter. */
    public Optional<Duration> ageMax() {
        return ageMax;
    }

    /** Returns whether a lease of the leader may replace the round trip to a quorum. */
    public boolean trustsLease() {
        return trustsLease;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ReadMode mode
                && indexMin == mode.indexMin
                && ageMax.equals(mode.ageMax)
                && trustsLease == mode.trustsLease
                && history.equals(mode.history)
                && timeout.equals(mode.timeout);
    }

    @Override
    public int hashCode() {
        return Objects.hash(indexMin, ageMax, trustsLease, history, timeout);
    }

    @Override
    public String toString() {
        return consistency() + timeout.map(limit -> ", within " + limit).orElse("");
    }

    private String consistency() {
        return trustsLease
                ? "lease"
                : ageMax.map(age -> "not older than " + age)
                        .orElse("at least index " + indexMin
                                + history.map(id -> " of " + id).orElse(""));
    }
}
