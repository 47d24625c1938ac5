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

/**
 * Sends the lost proposals of one leader again, one message after the other. A proposal is lost if the voter has answered
 * a later {@linkplain LossProbes probe}, but has not voted.
 *
 * <p>The repetitions come less and less often until the voter votes, because it may be unable to store them.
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

    /** Returns to the shortest interval if the voter can vote as far as the last repetition. */
    void beforeVote(PeerId voter, long slot) {
        Peer peer = peers.get(voter);
        if (slot >= peer.repeatedTo) {
            peer.repeatAfterNanos = state.heartbeatNanos();
        }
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
     * Sends lost proposals again, and probes for those that may be lost. Call this with each regular heartbeat. The reply
     * to a probe counts only then, because it may arrive just before the votes of the same write.
     */
    void repeat(PeerId voter) {
        Peer peer = peers.get(voter);
        if (peer.probe != 0 && state.probes().isAnswered(voter, peer.probe)) {
            peer.passedUntil = peer.probedUntil;
            peer.probe = 0;
        }
        long dueUntil = state.now() - peer.repeatAfterNanos;
        if (peer.repeatedAt <= dueUntil && peer.passedUntil != Long.MIN_VALUE) {
            peer.lostUntil = Math.min(dueUntil, peer.passedUntil);
            repeatLost(voter);
        }
        probe(voter, peer);
    }

    private void probe(PeerId voter, Peer peer) {
        // A group whose votes are quick needs no probes, and a silent voter needs only one.
        long until = state.now() - state.heartbeatNanos() / 8;
        boolean isSilent = peer.probe != 0 && peer.heardAt < peer.probedUntil;
        if (!isSilent && open.all().stream().anyMatch(proposed -> lacksVote(proposed, voter, until))) {
            long probe = state.probes().send(voter);
            if (peer.probe == 0) {
                peer.probe = probe;
                peer.probedUntil = until;
            }
        }
    }

    private boolean lacksVote(Proposed proposed, PeerId voter, long madeUntil) {
        return proposed.atNanos() <= madeUntil
                && !proposed.votes().contains(voter)
                && !witnesses.isHeld(proposed.entry(), voter);
    }

    /** Sends one message with lost proposals. */
    private void repeatLost(PeerId voter) {
        Peer peer = peers.get(voter);
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        for (Proposed proposed : open.all()) {
            Entry entry = proposed.entry();
            if (!lacksVote(proposed, voter, peer.lostUntil)) {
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
            peer.probe = 0;
            peer.passedUntil = Long.MIN_VALUE;
            peer.repeatedAt = state.now();
            peer.repeatedTo = entries.getLast().index();
            peer.repeatAfterNanos = Math.min(peer.repeatAfterNanos * 2, state.electionTimeoutNanos());
        }
    }
}
