// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.spi.Log;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * The invariants of one protocol, in addition to {@link EngineInvariants}.
 *
 * @param <M> the protocol's messages
 */
@FunctionalInterface
public interface ProtocolInvariants<M> {
    /** Creates an observer for a group, given the durable log of each replica. It throws {@link AssertionError}. */
    EngineObserver<M> watching(Function<PeerId, Log> durable);

    /**
     * Returns whether these replicas choose an entry by storing it. Default: more than half of the voters. While a
     * change of the members is in progress, the old or the new voters. The protocol defines which of them decide.
     */
    default boolean isQuorum(Membership membership, Set<PeerId> peers) {
        return isMajority(membership.voters(), peers)
                || membership
                        .change()
                        .filter(Membership.Change::isDecided)
                        .map(change -> isMajority(change.voters(), peers))
                        .orElse(false);
    }

    /**
     * Returns whether more than half of the voters are among these peers. After a change of the members is decided and
     * before it is complete, this must be true for the old and for the new voters.
     */
    static boolean isMajority(Membership membership, Set<PeerId> peers) {
        return isMajority(membership.voters(), peers)
                && membership
                        .change()
                        .filter(Membership.Change::isDecided)
                        .map(change -> isMajority(change.voters(), peers))
                        .orElse(true);
    }

    private static boolean isMajority(SortedSet<PeerId> voters, Set<PeerId> peers) {
        return 2 * voters.stream().filter(peers::contains).count() > voters.size();
    }

    /** Returns a copy with this condition for {@link #isQuorum}. */
    default ProtocolInvariants<M> withQuorum(BiPredicate<Membership, Set<PeerId>> quorum) {
        ProtocolInvariants<M> same = this;
        return new ProtocolInvariants<>() {
            @Override
            public EngineObserver<M> watching(Function<PeerId, Log> durable) {
                return same.watching(durable);
            }

            @Override
            public boolean isQuorum(Membership membership, Set<PeerId> peers) {
                return quorum.test(membership, peers);
            }
        };
    }

    static <M> ProtocolInvariants<M> none() {
        return _ -> new EngineObserver<>() {};
    }
}
