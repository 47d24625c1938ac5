// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos.internal.quorum;

import io.consenso.PeerId;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.paxos.internal.wire.Message.Slots;
import io.consenso.spi.Entry;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Collects the promises for one ballot. A promise arrives in parts. It counts only when its parts cover all slots from
 * the first requested one on. An acceptor that answers twice may split its answers at different slots. Counting the
 * parts instead of checking the slots could then miss a vote.
 *
 * <p>A repeated {@code Prepare} begins at the first missing slot, because a full queue would drop the same parts again.
 *
 * <p>A promise does not count for a slot whose vote it reports as damaged. If too few promises count, the slot is
 * <em>undecidable</em>. The leader then asks the missing voters with each heartbeat and continues with other slots, but
 * nothing after this slot is applied.
 */
public final class Promises {
    private final long ballot;
    private final long first;
    private final Map<PeerId, Pieces> pieces = new HashMap<>();
    private final Set<PeerId> complete = new HashSet<>();
    private final Map<PeerId, Set<Long>> faulty = new HashMap<>();
    private final NavigableMap<Long, Entry> evidence = new TreeMap<>();

    /** The ballots of the votes of witnesses, by slot. Their values are known only to other acceptors. */
    private final Map<PeerId, Map<Long, Long>> omitted = new HashMap<>();

    private long last;
    private long chosen;

    /** The last quorums for which the promises were enough. More promises cannot change that. */
    private @Nullable Quorums satisfied;

    /** The parts that have arrived from one acceptor. */
    private static final class Pieces {
        final NavigableMap<Long, Long> ranges = new TreeMap<>();
        final Map<Long, Entry> records = new HashMap<>();
        final Set<Long> faulty = new HashSet<>();
        long chosen;
    }

    public Promises(long ballot, long first) {
        this.ballot = ballot;
        this.first = first;
    }

    public long ballot() {
        return ballot;
    }

    /** Returns the first slot that the promises cover. */
    public long first() {
        return first;
    }

    /**
     * Returns the slot from which the acceptor must still report. A repeated request begins there, because the parts
     * of a whole promise may never fit a queue together.
     */
    public long missingFrom(PeerId acceptor) {
        if (complete.contains(acceptor)) {
            return Long.MAX_VALUE;
        }
        Pieces so = pieces.get(acceptor);
        return so == null ? first : firstGap(so.ranges).orElseThrow();
    }

    /** Returns the acceptors whose promises are complete. */
    public Set<PeerId> from() {
        return complete;
    }

    /** Returns whether the complete promises are an election quorum. */
    public boolean satisfy(Quorums quorums) {
        if (!quorums.equals(satisfied) && quorums.isQ1(complete)) {
            satisfied = quorums;
        }
        return quorums.equals(satisfied);
    }

    /**
     * Returns the highest slot that an acceptor knows to be chosen. The proposer must learn the values up to this slot
     * and not propose there.
     */
    public long chosen() {
        return chosen;
    }

    /** Returns the known value with the highest ballot for each slot, from all complete promises. */
    public NavigableMap<Long, Entry> evidence() {
        return evidence;
    }

    /**
     * Returns the highest slot with a vote, from all complete promises. This includes votes that can no longer be read.
     */
    public long last() {
        return last;
    }

    /**
     * Returns the acceptors whose promises are complete and tell enough about the slot. An acceptor that can no longer
     * read its vote may have voted for any value (Alagappan et al.: Protocol-Aware Recovery, 2018). The same is true for
     * a witness, unless another acceptor has reported the value for the same or a higher ballot.
     */
    public Set<PeerId> soundAt(long slot) {
        Set<PeerId> sound = new HashSet<>(complete);
        sound.removeIf(peer -> faulty.getOrDefault(peer, Set.of()).contains(slot) || lacksValue(peer, slot));
        return sound;
    }

    private boolean lacksValue(PeerId peer, long slot) {
        Long ballot = omitted.getOrDefault(peer, Map.of()).get(slot);
        Entry known = evidence.get(slot);
        return ballot != null && (known == null || known.epoch() < ballot);
    }

    /** Returns the slots above {@code from} in which witnesses have voted for commands. */
    public Set<Long> omittedAfter(long from) {
        Set<Long> slots = new HashSet<>();
        omitted.values().forEach(votes -> slots.addAll(votes.keySet()));
        slots.removeIf(slot -> slot <= from);
        return slots;
    }

    /** Adds one part of a promise. Returns whether the promise is now complete. */
    public boolean add(PeerId from, Message.Promise promise) {
        if (promise.ballot() != ballot || complete.contains(from)) {
            return false;
        }
        Pieces so = pieces.computeIfAbsent(from, _ -> new Pieces());
        so.ranges.merge(promise.first(), promise.last(), Math::max);
        so.chosen = Math.max(so.chosen, promise.chosen());
        for (Entry record : promise.records()) {
            so.records.merge(record.index(), record, Promises::higher);
        }
        for (Slots slots : promise.faulty()) {
            for (long slot = slots.first(); slot <= slots.last(); slot++) {
                so.faulty.add(slot);
            }
        }
        if (!joinsUp(so.ranges)) {
            return false;
        }
        pieces.remove(from);
        complete(from, so.chosen, so.records.values(), so.faulty);
        return true;
    }

    /** Adds a complete promise. */
    public void complete(PeerId from, long chosenThere, Collection<Entry> records, Set<Long> faultySlots) {
        complete.add(from);
        chosen = Math.max(chosen, chosenThere);
        faulty.put(from, faultySlots);
        for (long slot : faultySlots) {
            last = Math.max(last, slot);
        }
        for (Entry record : records) {
            last = Math.max(last, record.index());
            if (record.kind() == Entry.Kind.OMITTED) {
                omitted.computeIfAbsent(from, _ -> new HashMap<>()).put(record.index(), record.epoch());
            } else {
                evidence.merge(record.index(), record, Promises::higher);
            }
        }
    }

    /** Handles the loss of an acceptor's storage. Its promise no longer holds, but what it has reported is still true. */
    public void forgotten(PeerId acceptor) {
        pieces.remove(acceptor);
        complete.remove(acceptor);
        satisfied = null;
        faulty.remove(acceptor);
        omitted.remove(acceptor);
    }

    private static Entry higher(Entry one, Entry other) {
        return one.epoch() >= other.epoch() ? one : other;
    }

    private boolean joinsUp(NavigableMap<Long, Long> ranges) {
        return firstGap(ranges).isEmpty();
    }

    private OptionalLong firstGap(NavigableMap<Long, Long> ranges) {
        long next = first;
        for (Map.Entry<Long, Long> range : ranges.entrySet()) {
            if (range.getKey() > next) {
                break;
            }
            if (range.getValue() == Long.MAX_VALUE) {
                return OptionalLong.empty();
            }
            next = Math.max(next, range.getValue() + 1);
        }
        return OptionalLong.of(next);
    }
}
