// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos.internal.quorum;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.paxos.PaxosOptions;
import io.consenso.paxos.PaxosOptions.QuorumSizes;
import java.util.Arrays;
import java.util.Collection;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * The quorums that decide in a slot. Every set of voters that can elect a leader (Q1) shares a voter with every set
 * that can choose a value (Q2). Paxos needs no other property (Howard, Malkhi, Spiegelman: Flexible Paxos, 2016).
 */
public final class Quorums {
    private final Set<PeerId> voters;
    private final int election;
    private final int write;

    private Quorums(Set<PeerId> voters, QuorumSizes sizes) {
        this.voters = voters;
        election = sizes.election();
        write = sizes.write();
        int n = voters.size();
        if (!fit(n, sizes)) {
            throw new IllegalArgumentException("with " + n + " voters, quorums of " + election
                    + " for an election and of " + write + " for a write may have no voter in common");
        }
    }

    /** Throws {@link IllegalArgumentException} if the sizes in the options do not fit the members. */
    public static Quorums of(Membership membership, PaxosOptions options) {
        Quorums quorums = strictly(membership.voters(), options);
        if (!fit(membership, options)) {
            throw new IllegalArgumentException(
                    "with the witnesses " + membership.witnesses() + ", a write needs more than " + quorums.write
                            + " voters, so that one of them stores the commands");
        }
        return quorums;
    }

    /**
     * Throws {@link IllegalArgumentException} if the sizes in the options do not fit the number of voters. A sole voter is
     * its own quorum. No request leads there against the sizes, but a replica that continues the group alone does.
     */
    public static Quorums of(Set<PeerId> voters, PaxosOptions options) {
        return voters.size() == 1 ? new Quorums(voters, usual(1)) : strictly(voters, options);
    }

    private static Quorums strictly(Set<PeerId> voters, PaxosOptions options) {
        return new Quorums(voters, options.quorums().orElse(usual(voters.size())));
    }

    private static boolean fit(int voters, QuorumSizes sizes) {
        return sizes.election() <= voters && sizes.write() <= voters && sizes.election() + sizes.write() > voters;
    }

    /**
     * Returns whether the sizes in the options fit the members. Every write quorum must contain a voter that stores the
     * commands.
     */
    public static boolean fit(Membership membership, PaxosOptions options) {
        int voters = membership.voters().size();
        QuorumSizes sizes = options.quorums().orElse(usual(voters));
        return fit(voters, sizes) && membership.witnesses().size() < sizes.write();
    }

    /**
     * Returns majorities. With an even number of voters, half of them would be enough for a write. But then an
     * acknowledged write might be missing on half of the disks.
     */
    private static QuorumSizes usual(int n) {
        return new QuorumSizes(n / 2 + 1, n / 2 + 1);
    }

    public Set<PeerId> voters() {
        return voters;
    }

    /** Returns how many voters can elect a leader. */
    public int election() {
        return election;
    }

    /** Returns how many voters must accept a value before it is chosen. */
    public int write() {
        return write;
    }

    /** Returns whether these voters can elect a leader. */
    public boolean isQ1(Collection<PeerId> peers) {
        return count(peers) >= election;
    }

    /** Returns whether a value is chosen when these voters have accepted it. */
    public boolean isQ2(Collection<PeerId> peers) {
        return count(peers) >= write;
    }

    /** Returns whether no value can be chosen without one of these voters. */
    public boolean meetsEveryQ2(Collection<PeerId> peers) {
        return count(peers) > voters.size() - write;
    }

    /** Returns the highest value that enough voters have reached to prevent any election without them. */
    public long reachedAgainstElections(ToLongFunction<PeerId> value) {
        return ascending(value)[election - 1];
    }

    /**
     * Returns the highest value that a write quorum has reached. No leader can be elected without one of these voters.
     */
    long reachedForWrites(ToLongFunction<PeerId> value) {
        return ascending(value)[voters.size() - write];
    }

    private long[] ascending(ToLongFunction<PeerId> value) {
        long[] values = new long[voters.size()];
        int i = 0;
        for (PeerId voter : voters) {
            values[i++] = value.applyAsLong(voter);
        }
        Arrays.sort(values);
        return values;
    }

    private long count(Collection<PeerId> peers) {
        long count = 0;
        for (PeerId peer : peers) {
            if (voters.contains(peer)) {
                count++;
            }
        }
        return count;
    }

    /** Returns the quorum sizes as text. All members of a group must have the same sizes. */
    public String sizes() {
        return "quorums of " + election + " for elections and " + write + " for writes";
    }

    /** Returns a description for the operator. */
    @Override
    public String toString() {
        int n = voters.size();
        return "elections need " + election + " of " + n + " voters and survive the loss of " + (n - election)
                + ", writes need " + write + " and survive the loss of " + (n - write);
    }
}
