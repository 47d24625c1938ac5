// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos.internal.quorum;

import io.consenso.PeerId;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * The quorums of all slots in which a leader may propose next. While the voters change, the old and the new ones must
 * agree to an election, and a read needs answers from both.
 */
public final class WindowQuorums {
    private final List<Quorums> all;
    private final boolean isVoter;
    private final List<PeerId> otherVoters;

    /**
     * @param isMember whether the members include this replica, and not only its name
     */
    WindowQuorums(PeerId self, boolean isMember, List<Quorums> all) {
        this.all = all;
        Set<PeerId> voters = new TreeSet<>();
        all.forEach(quorums -> voters.addAll(quorums.voters()));
        isVoter = voters.remove(self) && isMember;
        otherVoters = List.copyOf(voters);
    }

    /** Returns whether this replica is a voter in any of the slots. */
    public boolean isVoter() {
        return isVoter;
    }

    /** Returns the voters of any of the slots, except this replica. */
    public List<PeerId> otherVoters() {
        return otherVoters;
    }

    /** Returns whether these voters can elect a leader. */
    public boolean isQ1(Collection<PeerId> peers) {
        for (Quorums quorums : all) {
            if (!quorums.isQ1(peers)) {
                return false;
            }
        }
        return true;
    }

    /** Does the same as {@link #isQ1} for the complete promises, without counting them again in every poll. */
    public boolean areSatisfiedBy(Promises promises) {
        for (int i = 0; i < all.size(); i++) {
            if (!promises.satisfy(all.get(i))) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether no value can be chosen without one of these voters. */
    public boolean meetsEveryQ2(Collection<PeerId> peers) {
        return all.stream().allMatch(quorums -> quorums.meetsEveryQ2(peers));
    }

    /** Returns the highest value that enough voters have reached to prevent any election without them. */
    public long reachedAgainstElections(ToLongFunction<PeerId> value) {
        long lowest = Long.MAX_VALUE;
        for (Quorums quorums : all) {
            lowest = Math.min(lowest, quorums.reachedAgainstElections(value));
        }
        return lowest;
    }

    /**
     * Returns the highest value that a write quorum has reached. No leader can be elected without one of these voters.
     */
    public long reachedForWrites(ToLongFunction<PeerId> value) {
        long lowest = Long.MAX_VALUE;
        for (Quorums quorums : all) {
            lowest = Math.min(lowest, quorums.reachedForWrites(value));
        }
        return lowest;
    }
}
