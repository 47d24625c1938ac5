// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.PeerId;
import io.consenso.paxos.internal.quorum.WindowQuorums;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Holds what one leader knows about the other replicas, and about its own votes. */
final class Peers {
    private final PaxosState state;
    private final Map<PeerId, Peer> peers = new HashMap<>();

    /** A write quorum of {@code heardQuorums} has answered at {@code quorumHeardAt} or later. */
    private @Nullable WindowQuorums heardQuorums;

    private long quorumHeardAt;

    /** The leader's state for one peer. */
    static final class Peer {
        long heardAt;
        long round;
        long sentChosen;
        /** The peer has said that it knows all slots up to here to be chosen. */
        long chosen;
        /** The last slot for which the peer has voted. */
        long votedTo;

        long votedAt;
        /** The peer would still know after a restart that all slots up to here are chosen. */
        long durablyKnown;
        /** A lost proposal is not sent again before this time has passed. */
        long repeatAfterNanos;

        /**
         * The time when proposals were last sent again. Votes do not change it, because a vote for one proposal does
         * not show that the others have arrived.
         */
        long repeatedAt;

        /** The last slot that was sent again, or 0 if the peer has voted for it. */
        long repeatedTo;

        /** Proposals made until this time are lost if the peer has not voted for them. */
        long lostUntil;

        /** The oldest unanswered probe that follows all repetitions, or 0. */
        long probe;

        /** That probe follows the proposals made until this time. */
        long probedUntil;

        /** No proposal made until this time is still on the way to the peer or to its disk, nor is a copy of one. */
        long passedUntil = Long.MIN_VALUE;

        private Peer(long now, long repeatAfterNanos) {
            heardAt = now;
            votedAt = now;
            repeatedAt = now;
            this.repeatAfterNanos = repeatAfterNanos;
        }
    }

    Peers(PaxosState state) {
        this.state = state;
    }

    /** Returns the state of a peer. A peer that was unknown counts as heard now. */
    Peer get(PeerId id) {
        Peer peer = peers.get(id);
        if (peer == null) {
            peer = new Peer(state.now(), state.heartbeatNanos());
            peers.put(id, peer);
        }
        return peer;
    }

    /**
     * Returns the slot up to which all other members with data know what is chosen, except those that need a snapshot.
     *
     * @param inheritedTo a peer that has not answered this leader may know the slots up to here
     */
    long chosenByAll(long inheritedTo) {
        long floor = state.records().floor().index();
        return state.membership().members().keySet().stream()
                .filter(id -> !id.equals(state.self()) && !state.isWitness(id))
                .mapToLong(id -> contains(id) ? get(id).chosen : 0)
                .filter(chosen -> Math.max(chosen, inheritedTo) >= floor)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    boolean contains(PeerId id) {
        return peers.containsKey(id);
    }

    void forget(PeerId id) {
        peers.remove(id);
        heardQuorums = null;
    }

    /** Returns when the peer has last answered. For this replica, returns the current time. */
    long heardAt(PeerId id) {
        return id.equals(state.self()) ? state.now() : get(id).heardAt;
    }

    boolean isHeard(PeerId id, long withinNanos) {
        return state.now() - heardAt(id) < withinNanos;
    }

    /**
     * Returns whether a write quorum has answered within this time. No other leader can be elected without one of these
     * voters.
     */
    boolean isQuorumHeard(long withinNanos) {
        if (state.now() - quorumHeardAt >= withinNanos || !state.quorums().equals(heardQuorums)) {
            heardQuorums = state.quorums();
            quorumHeardAt = heardQuorums.reachedForWrites(this::heardAt);
        }
        return state.now() - quorumHeardAt < withinNanos;
    }

    /** Returns whether the voter has voted within this time. A voter whose disk hangs answers, but does not vote. */
    boolean hasVoted(PeerId voter, long withinNanos) {
        return state.now() - get(voter).votedAt < withinNanos;
    }
}
