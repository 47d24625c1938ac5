// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.PeerId;
import io.consenso.paxos.OpenProposals.Proposed;
import io.consenso.paxos.Peers.Peer;
import io.consenso.paxos.internal.wire.Message.Slots;
import io.consenso.spi.Entry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the proposals of one leader again that a voter has not voted for in time, one message after the other.
 *
 * <p>The repetitions come less and less often. The first one waits twice as long as the last vote of this voter took,
 * but at least a heartbeat interval.
 *
 * <p>Only a regular heartbeat resets the heartbeat timer, and only a repetition delays the next repetition. Otherwise
 * frequent reads would keep a lost proposal from being repeated.
 */
final class Retransmission {
    private final PaxosState state;
    private final Peers peers;
    private final OpenProposals open;
    private final WitnessFeed witnesses;
    private final Replication replication;

    Retransmission(PaxosState state, Peers peers, OpenProposals open, WitnessFeed witnesses, Replication replication) {
        this.state = state;
        this.peers = peers;
        this.open = open;
        this.witnesses = witnesses;
        this.replication = replication;
    }

    /** Adapts the voter's interval to the time that its vote took. Call this before the vote is counted. */
    void beforeVote(PeerId voter, long slot) {
        peers.get(voter).repeatAfterNanos = repeatAfterNanos(open.get(slot));
    }

    /**
     * Returns twice the time that this vote took, but at least a heartbeat interval and at most an election timeout. On
     * a slow link, a proposal is not lost just because a heartbeat interval has passed.
     */
    private long repeatAfterNanos(@Nullable Proposed voted) {
        long took = voted == null ? 0 : state.now() - voted.atNanos();
        return Math.min(Math.max(2 * took, state.heartbeatNanos()), state.electionTimeoutNanos());
    }

    /** Sends the next lost proposals at once if these votes show that the last ones have arrived. */
    void afterVotes(PeerId voter, List<Slots> votes) {
        Peer peer = peers.get(voter);
        long repeated = peer.repeatedTo;
        if (repeated != 0 && votes.stream().anyMatch(slots -> slots.first() <= repeated && repeated <= slots.last())) {
            peer.repeatedTo = 0;
            repeatLost(voter);
        }
    }

    /** Returns to the shortest interval, because proposals were probably lost with the connection. */
    void disconnected(PeerId peer) {
        if (peers.contains(peer)) {
            peers.get(peer).repeatAfterNanos = state.heartbeatNanos();
        }
    }

    /**
     * Sends the proposals again that the voter has not voted for in time. The interval doubles until the voter votes.
     */
    void repeat(PeerId voter) {
        Peer peer = peers.get(voter);
        long lostUntil = state.now() - peer.repeatAfterNanos;
        if (peer.repeatedAt <= lostUntil) {
            peer.lostUntil = lostUntil;
            repeatLost(voter);
        }
    }

    /** Sends one message with lost proposals. */
    private void repeatLost(PeerId voter) {
        Peer peer = peers.get(voter);
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        for (Proposed proposed : open.all()) {
            Entry entry = proposed.entry();
            if (proposed.atNanos() > peer.lostUntil
                    || proposed.votes().contains(voter)
                    || witnesses.isHeld(entry, voter)) {
                continue;
            }
            bytes += entry.size();
            if (!entries.isEmpty() && bytes > state.options().entriesBytesMax()) {
                break;
            }
            entries.add(state.isWitness(voter) ? entry.forWitness() : entry);
        }
        if (!entries.isEmpty()) {
            replication.sendAgain(voter, entries);
            peer.repeatedAt = state.now();
            peer.repeatedTo = entries.get(entries.size() - 1).index();
            peer.repeatAfterNanos = Math.min(peer.repeatAfterNanos * 2, state.electionTimeoutNanos());
        }
    }
}
