// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.PeerId;
import io.consenso.paxos.Peers.Peer;
import io.consenso.paxos.internal.log.SlotMap;
import io.consenso.paxos.internal.wire.EntryLists;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.spi.Entry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Sends the proposals, heartbeats and watermarks of one leader. */
final class Replication {
    private final PaxosState state;
    private final long ballot;
    private final Peers peers;
    private final WitnessFeed witnesses;

    /** Proposals to send at the next poll, by slot. A slot that was undecidable can be proposed after later slots. */
    private final SlotMap<Entry> fresh = new SlotMap<>();

    Replication(PaxosState state, long ballot, Peers peers, WitnessFeed witnesses) {
        this.state = state;
        this.ballot = ballot;
        this.peers = peers;
        this.witnesses = witnesses;
    }

    /** Adds a proposal to those that {@link #sendProposals} sends. */
    void add(Entry entry) {
        fresh.put(entry.index(), entry);
        witnesses.proposed(entry);
    }

    /** Sends the new proposals to the voters with data, and to the witnesses those that they may have now. */
    void sendProposals() {
        if (!fresh.isEmpty()) {
            List<Entry> entries = fresh.values();
            propose(entries, state.chosen(), false);
            witnesses.hold(entries);
            fresh.clear();
        }
        List<Entry> released = witnesses.release();
        if (!released.isEmpty()) {
            propose(released, witnesses.watermarkForWitnesses(), true);
        }
    }

    private void propose(List<Entry> entries, long watermark, boolean toWitnesses) {
        List<Message.Accept> messages = accepts(entries, watermark);
        for (PeerId voter : state.otherVoters()) {
            if (state.isWitness(voter) == toWitnesses) {
                send(voter, messages);
                peers.get(voter).sentChosen = watermark;
            }
        }
    }

    /** Sends proposals to one voter again. */
    void sendAgain(PeerId voter, List<Entry> entries) {
        send(voter, accepts(entries, witnesses.watermarkFor(voter)));
    }

    private void send(PeerId voter, List<Message.Accept> messages) {
        for (int i = 0; i < messages.size(); i++) {
            state.send(voter, messages.get(i));
        }
    }

    private List<Message.Accept> accepts(List<Entry> entries, long watermark) {
        if (entries.size() == 1) {
            return List.of(accept(entries, watermark));
        }
        List<Message.Accept> messages = new ArrayList<>(1);
        for (List<Entry> message : EntryLists.split(entries, state.options().entriesBytesMax())) {
            messages.add(accept(message, watermark));
        }
        return Collections.unmodifiableList(messages);
    }

    private Message.Accept accept(List<Entry> message, long watermark) {
        return new Message.Accept(ballot, watermark, message);
    }

    /** Sends a heartbeat with this round of reads to every peer. */
    void heartbeat(long round) {
        for (PeerId peer : state.others()) {
            long watermark = witnesses.watermarkFor(peer);
            state.send(peer, new Message.Heartbeat(ballot, watermark, round));
            peers.get(peer).sentChosen = watermark;
        }
    }

    /** Sends the watermark to every peer to which no other message has carried it. */
    void sendChosen() {
        for (PeerId id : state.others()) {
            Peer peer = peers.get(id);
            long watermark = witnesses.watermarkFor(id);
            if (peer.sentChosen < watermark) {
                state.send(id, new Message.Chosen(ballot, watermark));
                peer.sentChosen = watermark;
            }
        }
    }
}
