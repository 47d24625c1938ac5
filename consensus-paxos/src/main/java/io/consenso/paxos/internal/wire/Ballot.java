// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos.internal.wire;

/**
 * A ballot number. It contains a round, the number of the member that owns the ballot, and the incarnation of that
 * member's storage. The three are packed into one {@code long}, which is also the epoch of every entry proposed under
 * the ballot. Ballots are compared as numbers, so the round decides first.
 *
 * <p>Only the owner issues a ballot, and it never issues the same ballot twice. Each new ballot has a higher round, and
 * it is durable before another replica sees it. A member that has lost its storage no longer knows its last round, so
 * it draws a new random incarnation.
 *
 * <p>Layout: 39 bits for the round, 10 bits for the member, 14 bits for the incarnation. Members are numbered from 1.
 *
 * <p>The member bits are 0 for members above {@link #EARLY_MEMBERS_MAX}. Their number takes the bits of the incarnation
 * and the lowest 6 bits of the round, so each of them uses only every 64th round. They need no incarnation: only a
 * founder can replace its storage and keep its number.
 */
public final class Ballot {
    /** Lower than every ballot. */
    public static final long ZERO = 0;

    private static final int INCARNATION_BITS = 14;
    private static final int MEMBER_BITS = 10;
    private static final int ROUND_CLASSES = 64;
    private static final long ROUND_MAX = (1L << (63 - INCARNATION_BITS - MEMBER_BITS)) - 1;

    /** The number of possible incarnations. */
    public static final int INCARNATIONS = 1 << INCARNATION_BITS;

    /** The highest number that fits into the member bits. */
    public static final int EARLY_MEMBERS_MAX = (1 << MEMBER_BITS) - 1;

    public static final int MEMBERS_MAX = EARLY_MEMBERS_MAX + ROUND_CLASSES * INCARNATIONS;

    private Ballot() {}

    /** Returns the first ballot of the member in this round or a later one. */
    public static long of(long round, int member, int incarnation) {
        int late = member - EARLY_MEMBERS_MAX - 1;
        long own = late < 0 ? round : round + Math.floorMod(late / INCARNATIONS - round, ROUND_CLASSES);
        if (round < 1
                || Math.max(round, own) > ROUND_MAX
                || member < 1
                || member > MEMBERS_MAX
                || incarnation < 0
                || incarnation >= INCARNATIONS) {
            throw new IllegalArgumentException(
                    "invalid ballot: round " + round + ", member " + member + ", incarnation " + incarnation);
        }
        int owner = late < 0 ? (member << INCARNATION_BITS) | incarnation : late % INCARNATIONS;
        return (own << (MEMBER_BITS + INCARNATION_BITS)) | owner;
    }

    public static long round(long ballot) {
        return ballot >>> (MEMBER_BITS + INCARNATION_BITS);
    }

    /** Returns the number of the member that owns the ballot, or 0 for {@link #ZERO}. */
    public static int member(long ballot) {
        int early = (int) (ballot >>> INCARNATION_BITS) & EARLY_MEMBERS_MAX;
        if (early > 0 || round(ballot) == 0) {
            return early;
        }
        return EARLY_MEMBERS_MAX
                + 1
                + (int) ((round(ballot) % ROUND_CLASSES) * INCARNATIONS + (ballot & (INCARNATIONS - 1)));
    }

    public static String toString(long ballot) {
        return round(ballot) + "." + member(ballot);
    }
}
