// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos.internal.log;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.engine.InvariantViolation;
import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.paxos.internal.wire.Message.Slots;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.LogView;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The records of an acceptor: at most one for each slot above the floor, with gaps. They consist of the stored records
 * and the changes since the last poll, which the {@link LogView} does not contain yet.
 *
 * <p>Records are votes. The ballot of a record never decreases, and only compaction below a durable snapshot deletes a
 * record.
 */
public final class Records {
    private static final long INSPECTED_BYTES = 1 << 20;
    private static final long INSPECTED_SLOTS = 1024;

    private final LogView stored;
    /**
     * Slots whose stored record can no longer be read. The vote is lost unless {@code fresh} contains a new record for
     * the slot.
     */
    private final TreeSet<Long> unreadable = new TreeSet<>();

    /** All records that change the members, above the snapshot that was there at the start. */
    private final TreeMap<Long, Entry> memberships = new TreeMap<>();

    private final SlotMap<Entry> fresh = new SlotMap<>();
    private LogPosition floor;
    private long last;
    private Optional<LogPosition> compactTo = Optional.empty();

    /** Opens the stored records. Looks for damaged ones and for changes of the members above slot {@code readable}. */
    public Records(LogView stored, long readable) {
        this.stored = stored;
        floor = stored.floor();
        last = stored.lastIndex();
        InvariantViolation.check(last >= floor.index(), "the last index of the log is below its floor");
        inspect(Math.max(readable, floor.index()) + 1);
    }

    private void inspect(long from) {
        long to = stored.lastIndexToInspect();
        long slot = from;
        while (slot <= to) {
            try {
                List<Entry> there = stored.entries(slot, to + 1, INSPECTED_BYTES);
                there.forEach(this::noteKind);
                slot = there.isEmpty() ? to + 1 : there.getLast().index() + 1;
            } catch (UncheckedIOException _) {
                // There may be more damage that the storage has not noticed.
                to = last;
                long end = Math.min(to, slot + INSPECTED_SLOTS - 1);
                for (; slot <= end; slot++) {
                    inspectOne(slot);
                }
            }
        }
    }

    private void inspectOne(long slot) {
        try {
            stored.entries(slot, slot + 1, 1).forEach(this::noteKind);
        } catch (UncheckedIOException _) {
            unreadable.add(slot);
        }
    }

    private void noteKind(Entry entry) {
        if (entry.kind() == Entry.Kind.MEMBERSHIP) {
            memberships.put(entry.index(), entry);
        } else if (!memberships.isEmpty()) {
            memberships.remove(entry.index());
        }
    }

    /** Returns the records in a range of slots (both ends included) that change the members. */
    public List<Entry> memberships(long from, long to) {
        if (memberships.isEmpty() || from > to) {
            return List.of();
        }
        return List.copyOf(memberships.subMap(from, true, to, true).values());
    }

    /** Returns whether a record above the slot changes the members. */
    public boolean hasMembershipAfter(long slot) {
        return !memberships.isEmpty() && memberships.lastKey() > slot;
    }

    /** Returns the last compacted position. Up to here, a snapshot replaces the records. */
    public LogPosition floor() {
        return floor;
    }

    /** Returns the highest slot with a record, or the floor if there is none. */
    public long last() {
        return last;
    }

    /** Returns the slots in a range (both ends included) whose vote can no longer be read. */
    public List<Slots> faulty(long from, long to) {
        return unreadable.subSet(from, true, to, true).stream()
                .filter(this::isFaulty)
                .map(slot -> new Slots(slot, slot))
                .toList();
    }

    /** Returns whether the vote in the slot can no longer be read. */
    public boolean isFaulty(long slot) {
        return !unreadable.isEmpty() && unreadable.contains(slot) && fresh.get(slot) == null;
    }

    /**
     * Returns the ballot of the record in the slot, or of the floor. Returns {@link Ballot#ZERO} if there is no
     * readable record.
     */
    public long ballotAt(long slot) {
        return isFaulty(slot) ? Ballot.ZERO : votedAt(slot);
    }

    /**
     * Returns the ballot of the record in the slot, even if the record can no longer be read. Returns {@link
     * Ballot#ZERO} if there is no record.
     */
    public long votedAt(long slot) {
        if (slot == floor.index()) {
            return floor.epoch();
        }
        if (slot < floor.index() || slot > last) {
            return Ballot.ZERO;
        }
        Entry entry = fresh.get(slot);
        return entry != null ? entry.epoch() : stored.epochAt(slot).orElse(Ballot.ZERO);
    }

    /**
     * Returns up to which slot (exclusive) the records from a slot on need no disk; see {@link LogView#load}. Only this
     * class can read around unreadable records, so it waits for the disk while there are any.
     */
    public long load(long from, long bytesMax) {
        return unreadable.isEmpty() ? stored.load(Math.max(from, floor.index() + 1), bytesMax) : Long.MAX_VALUE;
    }

    /** Returns whether all records from a slot on can be read without the disk. If not, ask again in each poll. */
    public boolean loadAll(long from) {
        return load(from, Long.MAX_VALUE) == Long.MAX_VALUE;
    }

    public Optional<Entry> at(long slot) {
        return entries(slot, slot, 1).stream().findFirst();
    }

    /**
     * Returns the records in a range of slots (both ends included), as many as fit into {@code bytesMax}, and at least
     * one if there is any. Skips slots without a readable record.
     */
    public List<Entry> entries(long from, long to, long bytesMax) {
        long first = Math.max(from, floor.index() + 1);
        if (to < first) {
            return new ArrayList<>();
        }
        long end = to == Long.MAX_VALUE ? to : to + 1;
        List<Entry> there = first > stored.lastIndex() ? List.of() : stored(first, end, bytesMax);
        if (fresh.isEmpty()) {
            return there;
        }
        TreeMap<Long, Entry> merged = new TreeMap<>();
        there.forEach(entry -> merged.put(entry.index(), entry));
        for (long slot = fresh.slotAfter(first - 1); slot != 0 && slot <= to; slot = fresh.slotAfter(slot)) {
            merged.put(slot, Objects.requireNonNull(fresh.get(slot)));
        }
        // The store may contain more records after the last one that fitted into the budget.
        boolean mayHaveMore = !there.isEmpty();
        List<Entry> taken = new ArrayList<>();
        long bytes = 0;
        for (Entry entry : merged.values()) {
            bytes += entry.size();
            boolean isBehindStore =
                    mayHaveMore && entry.index() > there.getLast().index();
            if (!taken.isEmpty() && (bytes > bytesMax || (isBehindStore && hasStoredBetween(there, entry)))) {
                break;
            }
            taken.add(entry);
        }
        return taken;
    }

    /** Returns the readable stored records from slot {@code first} (inclusive) to slot {@code end} (exclusive). */
    private List<Entry> stored(long first, long end, long bytesMax) {
        if (unreadable.isEmpty()) {
            return stored.entries(first, end, bytesMax);
        }
        List<Entry> readable = new ArrayList<>();
        long budget = bytesMax;
        long from = first;
        for (long gap : List.copyOf(unreadable.subSet(Math.min(first, end), end))) {
            List<Entry> piece = from < gap ? stored.entries(from, gap, budget) : List.of();
            readable.addAll(piece);
            budget -= Entry.sizeOf(piece);
            if (budget <= 0 || (!piece.isEmpty() && hasMore(piece, gap))) {
                return readable;
            }
            from = gap + 1;
        }
        if (from < end) {
            readable.addAll(stored.entries(from, end, budget));
        }
        return readable;
    }

    private boolean hasMore(List<Entry> piece, long end) {
        return !stored.entries(piece.getLast().index() + 1, end, 1).isEmpty();
    }

    private boolean hasStoredBetween(List<Entry> there, Entry next) {
        long from = there.getLast().index() + 1;
        return from < next.index()
                && from <= stored.lastIndex()
                && !stored(from, next.index(), 1).isEmpty();
    }

    /** Stores a record in its slot. It replaces a record of a lower ballot. */
    public void put(Entry entry) {
        boolean isFaulty = isFaulty(entry.index());
        long voted = votedAt(entry.index());
        if (entry.index() <= floor.index() || (isFaulty ? entry.epoch() < voted : entry.epoch() <= voted)) {
            throw new InvariantViolation(
                    "a record of ballot " + Ballot.toString(entry.epoch()) + " in slot " + entry.index()
                            + " cannot replace one of ballot " + Ballot.toString(voted) + ", the floor is " + floor);
        }
        fresh.put(entry.index(), entry);
        noteKind(entry);
        last = Math.max(last, entry.index());
    }

    /**
     * Removes all records up to the slot. A durable snapshot must cover them. Keeps the records above it, because they
     * are votes.
     */
    public void compactTo(LogPosition position) {
        InvariantViolation.check(
                position.index() >= floor.index(), () -> "cannot compact to " + position + " a log from " + floor);
        floor = position;
        compactTo = Optional.of(position);
        fresh.removeUpTo(position.index());
        unreadable.headSet(position.index(), true).clear();
        memberships.headMap(position.index(), true).clear();
        last = Math.max(last, position.index());
    }

    public boolean isChanged() {
        return !fresh.isEmpty();
    }

    /** Returns the changes since the last call. The {@link LogView} contains them from now on. */
    @SuppressWarnings("ShortCircuitBoolean") // the first compaction would take a new branch, and discard compiled code
    public Log.Batch drain(Optional<Bytes> hardState) {
        if (hardState.isEmpty() & fresh.isEmpty() & compactTo.isEmpty()) {
            return Log.Batch.EMPTY;
        }
        Log.Batch batch = new Log.Batch(hardState, OptionalLong.empty(), fresh.values(), compactTo);
        if (!unreadable.isEmpty()) {
            batch.entries().forEach(entry -> unreadable.remove(entry.index()));
        }
        fresh.clear();
        compactTo = Optional.empty();
        return batch;
    }
}
