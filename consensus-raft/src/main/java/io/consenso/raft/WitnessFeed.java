// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.PeerId;
import io.consenso.engine.parts.OldEntries;
import io.consenso.engine.parts.WitnessPace;
import io.consenso.spi.Entry;
import java.util.List;
import java.util.function.Function;

/**
 * Decides which entries the witnesses of one leader receive. A witness has no commands to pass on, so it must stay behind
 * the voters with data. See {@link OldEntries} and {@link WitnessPace}.
 */
final class WitnessFeed {
    private final RaftState state;
    private final Function<PeerId, PeerProgress> peers;
    private final OldEntries old;
    private final WitnessPace pace;

    /**
     * @param peers returns the progress of another voter
     */
    WitnessFeed(RaftState state, Function<PeerId, PeerProgress> peers) {
        this.state = state;
        this.peers = peers;
        old = new OldEntries(state.options().heartbeatInterval().toNanos(), state.now());
        pace = new WitnessPace(old, state.electionTimeoutNanos(), state.now());
    }

    /** Lets the entries age. Call this in every poll. */
    void beforePoll() {
        old.update(state.log().lastIndex(), state.now());
    }

    /** Forgets a peer that is removed or has lost its storage. */
    void forget(PeerId peer) {
        pace.forget(peer);
    }

    /** Returns the last index that the peer may receive. */
    long lastFor(PeerProgress peer) {
        return peer.isWitness() ? lastForWitnesses() : state.log().lastIndex();
    }

    /** Returns the entries in the form in which the peer receives them. */
    List<Entry> entriesFor(PeerProgress peer, List<Entry> entries) {
        return peer.isWitness() ? entries.stream().map(Entry::forWitness).toList() : entries;
    }

    /** Returns the last entry that all voters with data have stored, except those that are late. */
    private long lastForWitnesses() {
        long everywhere = Long.MAX_VALUE;
        long anywhere = 0;
        List<PeerId> withData = state.quorum().voterSets().stream()
                .flatMap(List::stream)
                .filter(voter -> !state.isWitness(voter))
                .toList();
        for (PeerId voter : withData) {
            boolean isSelf = voter.equals(state.self());
            long stored =
                    isSelf ? state.log().durableIndex() : peers.apply(voter).match();
            long heardAt = isSelf ? state.now() : peers.apply(voter).heardAt();
            pace.stored(voter, stored, state.now());
            anywhere = Math.max(anywhere, stored);
            everywhere = Math.min(everywhere, stored < old.last() ? pace.limit(voter, heardAt, state.now()) : stored);
        }
        long last = Math.min(everywhere, anywhere);
        pace.released(last, state.now());
        return last;
    }
}
