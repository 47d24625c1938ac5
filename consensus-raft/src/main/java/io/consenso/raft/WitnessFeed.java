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
    private final Node node;
    private final Function<PeerId, PeerProgress> peers;
    private final OldEntries old;
    private final WitnessPace pace;

    /**
     * @param peers returns the progress of another voter
     */
    WitnessFeed(Node node, Function<PeerId, PeerProgress> peers) {
        this.node = node;
        this.peers = peers;
        old = new OldEntries(node.options().heartbeatInterval().toNanos(), node.now());
        pace = new WitnessPace(old, node.electionTimeoutNanos(), node.now());
    }

    /** Lets the entries age. Call this in every poll. */
    void beforePoll() {
        old.update(node.log().lastIndex(), node.now());
    }

    /** Forgets a peer that is removed or has lost its storage. */
    void forget(PeerId peer) {
        pace.forget(peer);
    }

    /** Returns the last index that the peer may receive. */
    long lastFor(PeerProgress peer) {
        return peer.isWitness() ? lastForWitnesses() : node.log().lastIndex();
    }

    /** Returns the entries in the form in which the peer receives them. */
    List<Entry> entriesFor(PeerProgress peer, List<Entry> entries) {
        return peer.isWitness() ? entries.stream().map(Entry::forWitness).toList() : entries;
    }

    /** Returns the last entry that all voters with data have stored, except those that are late. */
    private long lastForWitnesses() {
        long everywhere = Long.MAX_VALUE;
        long anywhere = 0;
        List<PeerId> withData = node.quorum().voterSets().stream()
                .flatMap(List::stream)
                .filter(voter -> !node.isWitness(voter))
                .toList();
        for (PeerId voter : withData) {
            boolean isSelf = voter.equals(node.self());
            long stored =
                    isSelf ? node.log().durableIndex() : peers.apply(voter).match();
            long heardAt = isSelf ? node.now() : peers.apply(voter).heardAt();
            pace.stored(voter, stored, node.now());
            anywhere = Math.max(anywhere, stored);
            everywhere = Math.min(everywhere, stored < old.last() ? pace.limit(voter, heardAt, node.now()) : stored);
        }
        long last = Math.min(everywhere, anywhere);
        pace.released(last, node.now());
        return last;
    }
}
