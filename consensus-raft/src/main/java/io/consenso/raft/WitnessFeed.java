// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.PeerId;
import io.consenso.engine.parts.OldEntries;
import io.consenso.engine.parts.WitnessPace;
import io.consenso.spi.Entry;
import java.util.List;

/**
 * Decides which entries the witnesses of one leader receive. A witness has no commands to pass on, so it must stay behind
 * the voters with data. See {@link OldEntries} and {@link WitnessPace}.
 *
 * <p>A witness gets an entry that a voter with data lacks only if the leader can then commit it. Otherwise this leader would
 * step down, and the witness would refuse its vote to the voter that has to replace it.
 */
final class WitnessFeed {
    private final RaftState state;
    private final Replication replication;
    private final OldEntries old;
    private final WitnessPace pace;

    WitnessFeed(RaftState state, Replication replication) {
        this.state = state;
        this.replication = replication;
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
        long bySlowest = Long.MAX_VALUE;
        long byBestLate = 0;
        List<PeerId> withData = state.quorum().voterSets().stream()
                .flatMap(List::stream)
                .filter(voter -> !state.isWitness(voter))
                .toList();
        for (PeerId voter : withData) {
            boolean isSelf = voter.equals(state.self());
            long stored = isSelf ? state.log().durableIndex() : replication.matchOf(voter);
            long heardAt = isSelf ? state.now() : replication.peer(voter).heardAt();
            pace.stored(voter, stored, state.now());
            anywhere = Math.max(anywhere, stored);
            bySlowest = Math.min(bySlowest, stored);
            byBestLate = stored < old.last() ? Math.max(byBestLate, stored) : byBestLate;
            everywhere = Math.min(everywhere, stored < old.last() ? pace.limit(voter, heardAt, state.now()) : stored);
        }
        long last = Math.min(everywhere, anywhere);
        if (last > bySlowest) {
            last = Math.min(last, Math.max(bySlowest, lastCommittable(byBestLate + 1)));
        }
        pace.released(last, state.now());
        return last;
    }

    /**
     * Returns the last entry that is committed if the witnesses store all that they get. A witness counts only if it has
     * answered since the voters became late, because the same fault may have cut it off.
     *
     * @param missed the first entry that no late voter has
     */
    private long lastCommittable(long missed) {
        long reached = replication.majorityReached(
                peer -> peer.isWitness() && old.wasOld(missed, peer.heardAt()) ? Long.MAX_VALUE : peer.match(),
                state.log().durableIndex());
        // A leader commits nothing more until a majority has the entry with the newest members.
        return reached < state.membership().index() ? state.commitIndex() : Math.max(reached, state.commitIndex());
    }
}
