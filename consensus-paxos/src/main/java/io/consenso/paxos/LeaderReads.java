// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.PeerId;
import io.consenso.engine.parts.ReadLease;
import io.consenso.engine.parts.ReadRounds;
import io.consenso.paxos.Peers.Peer;
import io.consenso.paxos.internal.quorum.WindowQuorums;
import io.consenso.paxos.internal.wire.Message;
import java.util.function.ToLongFunction;

/**
 * Serves the linearizable reads of one leader. A read waits for a round of heartbeats that prevents any election, or
 * relies on the lease that such rounds extend.
 */
final class LeaderReads implements ReadRounds.Answers {
    private final PaxosState state;
    private final Peers peers;
    private final Replication replication;
    private final ReadLease lease;
    private final ReadRounds rounds;
    private WindowQuorums quorums;

    LeaderReads(PaxosState state, Peers peers, Replication replication, ReadLease lease) {
        this.state = state;
        this.peers = peers;
        this.replication = replication;
        this.lease = lease;
        rounds = new ReadRounds(state::chosen, this, lease);
        quorums = state.quorums();
    }

    void add(long readId) {
        rounds.add(readId);
    }

    void addByLease(long readId) {
        rounds.addByLease(readId);
    }

    void add(PeerId from, long request) {
        rounds.add(from, request);
    }

    /** Sends a heartbeat with the newest round to every peer. With a lease, each heartbeat is a new round. */
    void heartbeat() {
        if (lease.isEnabled()) {
            lease.sent(rounds.next());
        }
        replication.heartbeat(rounds.newest());
    }

    /** Records the answer to a heartbeat, and grants the reads that it confirms. */
    void answered(PeerId from, long round) {
        Peer peer = peers.get(from);
        peer.round = Math.max(peer.round, round);
        confirm();
    }

    /** Grants the reads that the recorded votes confirm. */
    void voted() {
        if (rounds.isOpen()) {
            confirm();
        }
    }

    /** Follows a change of the voters. Call this in every poll, before {@link #open}. */
    void beforePoll() {
        checkQuorums();
        if (lease.isEnabled()) {
            // Other voters may decide now than at the last reply.
            confirm();
        }
    }

    /** Starts a round for the waiting reads, or grants them by the lease. */
    void open(long nextSlot) {
        if (rounds.open(nextSlot)) {
            heartbeat();
            confirm();
        }
    }

    /**
     * Starts the reads again if other voters decide than at their start. Otherwise the answers might come from voters
     * that have not noticed a new leader.
     */
    private void checkQuorums() {
        if (!quorums.equals(state.quorums())) {
            quorums = state.quorums();
            rounds.restart();
        }
    }

    private void confirm() {
        checkQuorums();
        // A vote does not extend the lease, because it does not keep the voter from helping another replica to lead.
        lease.confirmed(reached(peer -> peer.round));
        if (rounds.isOpen()) {
            rounds.confirm(reached(this::answeredRound));
        }
    }

    private long answeredRound(Peer peer) {
        return Math.max(peer.round, rounds.answeredBy(peer.votedTo));
    }

    private long reached(ToLongFunction<Peer> round) {
        return state.quorums()
                .reachedAgainstElections(
                        peer -> peer.equals(state.self()) ? rounds.newest() : round.applyAsLong(peers.get(peer)));
    }

    void refuseAll() {
        rounds.refuseAll();
    }

    @Override
    public void grant(ReadRounds.Reader reader, long index) {
        if (reader.from().isPresent()) {
            state.send(reader.from().get(), new Message.ReadIndexReply(reader.id(), index));
        } else {
            state.outbox().grant(reader.id(), index);
        }
    }

    @Override
    public void refuse(ReadRounds.Reader reader) {
        if (reader.from().isPresent()) {
            state.send(reader.from().get(), new Message.ReadIndexRefused(reader.id()));
        } else {
            state.outbox().refuseRead(reader.id());
        }
    }
}
