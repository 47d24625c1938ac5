// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.PeerId;
import io.consenso.paxos.internal.log.SlotMap;
import io.consenso.spi.Entry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Holds the proposals of one leader that are not chosen yet, with their votes. */
final class OpenProposals {
    private final PaxosState state;
    private final SlotMap<Proposed> open = new SlotMap<>();
    private long bytes;

    /** A proposed entry, the time of the proposal, and the voters that have accepted it. */
    record Proposed(Entry entry, long atNanos, List<PeerId> votes) {
        private void accepted(PeerId voter) {
            if (!votes.contains(voter)) {
                votes.add(voter);
            }
        }
    }

    OpenProposals(PaxosState state) {
        this.state = state;
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    /** Returns the sum of the sizes of the entries. */
    long bytes() {
        return bytes;
    }

    @Nullable
    Proposed get(long slot) {
        return open.get(slot);
    }

    /** Returns the proposals in the order of their slots. */
    List<Proposed> all() {
        return open.values();
    }

    /** Returns the first slot with a proposal after this one, or 0 if there is none. */
    long slotAfter(long slot) {
        return open.slotAfter(slot);
    }

    void add(Entry entry) {
        open.put(
                entry.index(),
                new Proposed(
                        entry,
                        state.now(),
                        new ArrayList<>(state.quorumsAt(entry.index()).write())));
        bytes += entry.size();
    }

    /** Counts a vote. If it completes a write quorum, removes the proposal and returns true. */
    boolean vote(long slot, PeerId voter) {
        Proposed proposed = open.get(slot);
        if (proposed == null) {
            return false;
        }
        proposed.accepted(voter);
        if (!state.quorumsAt(slot).isQ2(proposed.votes())) {
            return false;
        }
        open.remove(slot);
        bytes -= proposed.entry().size();
        return true;
    }

    /** Removes proposals for slots that are now known to be chosen. Their votes need no counting. */
    void removeChosen() {
        for (long slot = open.slotAfter(0); slot != 0 && slot <= state.chosen(); slot = open.slotAfter(slot)) {
            bytes -= open.remove(slot).entry().size();
        }
    }

    /** Discards the votes of a peer. */
    void forget(PeerId peer) {
        all().forEach(proposed -> proposed.votes().remove(peer));
    }
}
