// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.PeerId;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.spi.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Phase 1 of one ballot, as observed at its owner: which promises are complete, in which order they became complete,
 * and what they report (2.4).
 *
 * <p>The owner receives several inputs before each poll, so the moment of its decision is unknown. A decision is valid
 * if it was valid after any promise that became complete since the last poll.
 */
final class Candidacy {
    final long ballot;
    private final Map<PeerId, Long> asked = new HashMap<>();
    private final Map<PeerId, Promised> promises = new HashMap<>();
    private final List<Promised> complete = new ArrayList<>();
    private final Map<Long, Entry> everything = new HashMap<>();
    private final NavigableSet<Long> slots = new TreeSet<>();
    private int completeAtLastPoll;
    private long watermark;

    /** The part of one promise that has arrived. */
    private static final class Promised {
        final PeerId from;
        final NavigableMap<Long, Long> ranges = new TreeMap<>();
        final Map<Long, Entry> records = new HashMap<>();
        final List<Message.Slots> faulty = new ArrayList<>();
        long chosen = Long.MAX_VALUE;
        boolean isComplete;
        boolean isForgotten;

        Promised(PeerId from) {
            this.from = from;
        }

        void add(Message.Promise piece) {
            chosen = Math.min(chosen, piece.chosen());
            ranges.merge(piece.first(), piece.last(), Math::max);
            piece.records().forEach(record -> keepHigher(records, record));
            faulty.addAll(piece.faulty());
        }

        boolean joinsUpFrom(long slot) {
            long joined = slot - 1;
            for (Map.Entry<Long, Long> range : ranges.entrySet()) {
                if (range.getKey() > joined + 1) {
                    return false;
                }
                joined = Math.max(joined, range.getValue());
                if (joined == Long.MAX_VALUE) {
                    return true;
                }
            }
            return false;
        }

        /** Returns the ballot of a vote whose value only other acceptors know, or 0. */
        long omittedAt(long slot) {
            Entry record = records.get(slot);
            return record != null && record.kind() == Entry.Kind.OMITTED ? record.epoch() : 0;
        }

        boolean isFaulty(long slot) {
            return faulty.stream().anyMatch(range -> range.first() <= slot && slot <= range.last());
        }
    }

    Candidacy(long ballot) {
        this.ballot = ballot;
    }

    private static void keepHigher(Map<Long, Entry> records, Entry record) {
        records.merge(record.index(), record, (one, other) -> one.epoch() >= other.epoch() ? one : other);
    }

    /**
     * Records that the owner asks a peer for its votes from this slot on. If it asks again, the first request remains
     * valid.
     */
    void asks(PeerId peer, long from) {
        asked.putIfAbsent(peer, from);
    }

    /** Records a piece of a voter's promise. Call this before the owner receives it. */
    void receives(PeerId from, Message.Promise piece) {
        Long first = asked.get(from);
        if (first == null) {
            return;
        }
        piece.records().stream()
                .filter(record -> record.kind() != Entry.Kind.OMITTED)
                .forEach(record -> keepHigher(everything, record));
        Promised promised = promises.computeIfAbsent(from, Promised::new);
        if (!promised.isComplete) {
            promised.add(piece);
            promised.isComplete = promised.joinsUpFrom(first);
            if (promised.isComplete) {
                complete.add(promised);
            }
        }
    }

    /**
     * Records that the owner learns that a peer has lost its storage. The owner may use the promise of that peer or
     * ignore it.
     */
    void forgets(PeerId peer) {
        Promised promised = promises.remove(peer);
        if (promised != null) {
            promised.isForgotten = true;
        }
    }

    void polled() {
        completeAtLastPoll = complete.size();
    }

    /**
     * Returns whether phase 1 is complete for an owner that knows the log up to {@code chosen}.
     *
     * @param isQuorum accepts the peers that elect a leader, without the owner
     */
    boolean isWon(Predicate<Set<PeerId>> isQuorum, long chosen) {
        for (int count = completeAtLastPoll; count <= complete.size(); count++) {
            List<Promised> counted = complete.subList(0, count);
            if (isQuorum.test(peers(counted.stream())) && floor(counted) <= chosen) {
                return true;
            }
        }
        return false;
    }

    private static Set<PeerId> peers(Stream<Promised> counted) {
        return counted.map(promised -> promised.from).collect(Collectors.toSet());
    }

    private static long floor(List<Promised> counted) {
        return counted.stream()
                .filter(promised -> !promised.isForgotten)
                .mapToLong(promised -> promised.chosen)
                .max()
                .orElse(0);
    }

    /** Returns whether the owner has not proposed in this slot under this ballot yet. */
    boolean isFresh(long slot) {
        return !slots.contains(slot);
    }

    void proposes(long slot) {
        slots.add(slot);
    }

    /** Records the watermark that the leader sends. Returns its own proposals that the watermark newly covers. */
    List<Long> tells(long newWatermark) {
        if (newWatermark <= watermark) {
            return List.of();
        }
        List<Long> reported = List.copyOf(slots.subSet(watermark, false, newWatermark, true));
        watermark = newWatermark;
        return reported;
    }

    /** Returns whether the owner may propose this entry, if {@code own} is its own record of the slot. */
    boolean allows(Entry entry, @Nullable Entry own, Predicate<Set<PeerId>> isQuorum) {
        for (int count = completeAtLastPoll; count <= complete.size(); count++) {
            if (allows(entry, own, isQuorum, complete.subList(0, count))) {
                return true;
            }
        }
        return false;
    }

    private boolean allows(Entry entry, @Nullable Entry own, Predicate<Set<PeerId>> isQuorum, List<Promised> counted) {
        long slot = entry.index();
        Optional<Entry> evidence = highest(slot, own, counted);
        long known = evidence.map(Entry::epoch).orElse(0L);
        Set<PeerId> readable = peers(
                counted.stream().filter(promised -> !promised.isFaulty(slot) && promised.omittedAt(slot) <= known));
        if (!isQuorum.test(readable) || floor(counted) >= slot) {
            return false;
        }
        return evidence.isEmpty()
                || SlotLedger.isSame(evidence.get(), entry)
                || highestOfAll(slot, own)
                        .filter(all -> SlotLedger.isSame(all, entry))
                        .isPresent();
    }

    private static Optional<Entry> highest(long slot, @Nullable Entry own, List<Promised> counted) {
        Entry highest = own;
        for (Promised promised : counted) {
            Entry record = promised.isForgotten || promised.omittedAt(slot) > 0 ? null : promised.records.get(slot);
            if (record != null && (highest == null || record.epoch() > highest.epoch())) {
                highest = record;
            }
        }
        return Optional.ofNullable(highest);
    }

    private Optional<Entry> highestOfAll(long slot, @Nullable Entry own) {
        Entry reported = everything.get(slot);
        return Optional.ofNullable(
                reported == null || (own != null && own.epoch() > reported.epoch()) ? own : reported);
    }

    /** Describes what the complete promises report about a slot. */
    String describe(long slot) {
        StringBuilder text = new StringBuilder(complete.size() + " complete promises, chosen to ");
        text.append(floor(complete));
        for (Promised promised : complete) {
            Entry record = promised.records.get(slot);
            text.append(", ").append(record == null ? "no vote" : SlotLedger.show(record));
        }
        return text.toString();
    }
}
