// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.PeerId;
import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.spi.Entry;
import io.consenso.testkit.engine.Violations;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records all proposals and votes in each slot, from all messages and records. Computes which values are chosen: those
 * for which a quorum of disks held a vote under one ballot, not necessarily at the same time. Counts without the code
 * under test.
 */
final class SlotLedger {
    private final Violations violations;
    private final Map<Long, Slot> slots = new HashMap<>();
    private final Map<PeerId, Long> bits = new HashMap<>();
    private final NavigableMap<Long, Voters> voters = new TreeMap<>();
    private long startedAt;
    private long prunedTo;

    /** Voters as a bit mask, and how many of them choose a value. */
    private record Voters(long peers, int quorum) {}

    /**
     * All proposals for a slot by their ballots, and the chosen value with the lowest ballot under which it is chosen.
     */
    private static final class Slot {
        final NavigableMap<Long, Proposal> proposals = new TreeMap<>();
        long chosenAt;

        @Nullable
        Entry chosen;
    }

    /** A value under a ballot, with sets of peers as bit masks. */
    private static final class Proposal {
        final Entry entry;
        long wrote;
        long voted;
        long lost;

        Proposal(Entry entry) {
            this.entry = entry;
        }
    }

    SlotLedger(Violations violations) {
        this.violations = violations;
    }

    /** Sets the voters from a slot on, and the number of votes that choose a value there. */
    void counts(long first, Collection<PeerId> members, int needed) {
        long peers = 0;
        for (PeerId member : members) {
            peers |= bit(member);
        }
        voters.put(first, new Voters(peers, needed));
    }

    /** Ignores slots up to this one, because entries were chosen there before the checks began. */
    void startsAt(long slot) {
        startedAt = Math.max(startedAt, slot);
    }

    /** Returns whether the values are equal. A witness has only the kind of a value that contains commands. */
    @SuppressWarnings("ReferenceEquality") // mostly it is the very same object, and payloads are long
    static boolean isSame(Entry one, Entry other) {
        return one == other
                || (one.kind() == other.kind()
                        && (one.payload() == other.payload() || one.payload().equals(other.payload())))
                || (one.kind() != other.kind()
                        && one.forWitness().kind() == other.forWitness().kind());
    }

    /** Records that a peer sends the value with its ballot. */
    void says(PeerId who, Entry entry) {
        if (entry.index() > prunedTo) {
            proposal(who, entry);
        }
    }

    /** Records that a peer writes the value, which is not on disk yet. */
    void writes(PeerId who, Entry entry) {
        if (entry.index() > prunedTo) {
            proposal(who, entry).wrote |= bit(who);
        }
    }

    private Proposal proposal(PeerId who, Entry entry) {
        Slot slot = slots.computeIfAbsent(entry.index(), _ -> new Slot());
        Proposal known = slot.proposals.get(entry.epoch());
        if (known != null) {
            violations.check(
                    isSame(known.entry, entry),
                    "one value",
                    () -> who + " has " + show(entry) + ", elsewhere it is " + show(known.entry));
            return known;
        }
        Proposal fresh = new Proposal(entry);
        slot.proposals.put(entry.epoch(), fresh);
        checkAgainstChosen(slot, entry, who.toString());
        return fresh;
    }

    private void checkAgainstChosen(Slot slot, Entry entry, String who) {
        Entry chosen = slot.chosen;
        violations.check(
                chosen == null || entry.epoch() <= slot.chosenAt || isSame(chosen, entry),
                "chosen value",
                () -> who + " has " + show(entry) + ", chosen at a lower ballot is " + chosen);
    }

    boolean hasWritten(PeerId who, long index, long ballot) {
        Proposal proposal = find(index, ballot);
        return proposal != null && (proposal.wrote & bit(who)) != 0;
    }

    /** Returns whether the slot is forgotten. A removed replica may still have it. */
    boolean isPruned(long index) {
        return index <= prunedTo;
    }

    /** Records that the vote is on the peer's disk, or was. */
    void votes(PeerId who, long index, long ballot) {
        Slot slot = slots.get(index);
        Proposal proposal = slot == null ? null : slot.proposals.get(ballot);
        if (slot == null || proposal == null || (proposal.voted & bit(who)) != 0) {
            return;
        }
        proposal.voted |= bit(who);
        if (isQuorum(index, proposal.voted)) {
            choose(slot, proposal);
        }
    }

    private boolean isQuorum(long slot, long peers) {
        Map.Entry<Long, Voters> there = voters.floorEntry(slot);
        return there != null
                && Long.bitCount(peers & there.getValue().peers())
                        >= there.getValue().quorum();
    }

    private void choose(Slot slot, Proposal proposal) {
        Entry before = slot.chosen;
        violations.check(
                before == null || isSame(before, proposal.entry),
                "one choice",
                () -> show(proposal.entry) + " is chosen, and so is " + before);
        if (before != null && slot.chosenAt <= proposal.entry.epoch()) {
            return;
        }
        slot.chosen = proposal.entry;
        slot.chosenAt = proposal.entry.epoch();
        slot.proposals
                .tailMap(slot.chosenAt, false)
                .values()
                .forEach(above -> checkAgainstChosen(slot, above.entry, "somebody"));
    }

    /** Records that the peer treats the value as chosen. Votes on a disk that was lost later count. */
    void learns(PeerId who, Entry entry, String how) {
        if (entry.index() <= prunedTo) {
            return;
        }
        Slot slot = slots.computeIfAbsent(entry.index(), _ -> new Slot());
        if (slot.chosen == null) {
            slot.proposals.values().stream()
                    .filter(proposal -> isSame(proposal.entry, entry) && mayBeChosen(proposal))
                    .findFirst()
                    .ifPresent(proposal -> choose(slot, proposal));
        }
        Entry chosen = slot.chosen;
        violations.check(
                chosen != null && isSame(chosen, entry),
                "learning",
                () -> who + how + show(entry) + ", chosen is " + (chosen == null ? "nothing" : show(chosen)));
    }

    private boolean mayBeChosen(Proposal proposal) {
        return proposal.entry.index() <= startedAt || isQuorum(proposal.entry.index(), proposal.voted | proposal.lost);
    }

    /** Returns whether this value is known to be chosen. */
    boolean isChosen(Entry entry) {
        Slot slot = slots.get(entry.index());
        return entry.index() <= prunedTo || (slot != null && slot.chosen != null && isSame(slot.chosen, entry));
    }

    /** Returns the value that was proposed in this slot under this ballot, if one was observed. */
    Optional<Entry> proposed(long index, long ballot) {
        return Optional.ofNullable(find(index, ballot)).map(proposal -> proposal.entry);
    }

    private @Nullable Proposal find(long index, long ballot) {
        Slot slot = slots.get(index);
        return slot == null ? null : slot.proposals.get(ballot);
    }

    /**
     * Removes the votes of a lost disk. A value that was chosen only with them, and that no replica has learned, is no
     * longer chosen.
     */
    void loses(PeerId who, long learnedTo) {
        slots.forEach((index, slot) -> {
            for (Proposal proposal : slot.proposals.values()) {
                proposal.lost |= proposal.voted & bit(who);
                proposal.voted &= ~bit(who);
                proposal.wrote &= ~bit(who);
            }
            if (index > learnedTo) {
                slot.chosen = null;
                slot.chosenAt = 0;
                slot.proposals.values().stream()
                        .filter(proposal -> isQuorum(index, proposal.voted))
                        .forEach(proposal -> choose(slot, proposal));
            }
        });
    }

    /** Forgets slots that no member holds any more. */
    void prune(long toInclusive) {
        for (; prunedTo < toInclusive; prunedTo++) {
            slots.remove(prunedTo + 1);
        }
    }

    private long bit(PeerId peer) {
        Long bit = bits.get(peer);
        if (bit == null) {
            bit = 1L << bits.size();
            bits.put(peer, bit);
        }
        return bit;
    }

    static String show(Entry entry) {
        return entry.kind() + " " + entry.payload() + " in slot " + entry.index() + " under "
                + Ballot.toString(entry.epoch());
    }
}
