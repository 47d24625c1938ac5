// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;

/**
 * A log in memory. Indexes may be missing between its entries. Entries and hard state can be damaged, as on a disk:
 * reading a damaged entry throws {@link UncheckedIOException}, and overwriting it repairs it.
 */
public final class MemoryLog implements Log {
    private final SortedEntries entries = new SortedEntries();
    private final TreeSet<Long> damaged = new TreeSet<>();

    /** The damaged entries with which a storage still opens. */
    private final TreeSet<Long> repairable = new TreeSet<>();

    private LogPosition floor = LogPosition.ZERO;
    private Optional<Bytes> hardState = Optional.empty();
    private boolean isHardStateDamaged;

    /** Creates an empty log. */
    public MemoryLog() {}

    /** Returns an independent copy, damage included. */
    public MemoryLog copy() {
        MemoryLog copy = new MemoryLog();
        entries.all().forEach(copy.entries::put);
        copy.damaged.addAll(damaged);
        copy.repairable.addAll(repairable);
        copy.floor = floor;
        copy.hardState = hardState;
        copy.isHardStateDamaged = isHardStateDamaged;
        return copy;
    }

    /** Applies a batch: hard state, truncation, entries, compaction, in this order. */
    public void apply(Log.Batch batch) {
        if (batch.hardState().isPresent()) {
            hardState = batch.hardState();
            isHardStateDamaged = false;
        }
        batch.truncateFrom().ifPresent(from -> {
            entries.removeFrom(from);
            damaged.tailSet(from, true).clear();
        });
        for (Entry entry : batch.entries()) {
            entries.put(entry);
            if (!damaged.isEmpty()) {
                damaged.remove(entry.index());
            }
        }
        batch.compactTo().filter(to -> to.index() > floor.index()).ifPresent(to -> {
            entries.removeUpTo(to.index());
            damaged.headSet(to.index(), true).clear();
            floor = to;
        });
        repairable.retainAll(damaged);
    }

    /** Removes everything. */
    public void clear() {
        entries.removeFrom(Long.MIN_VALUE);
        damaged.clear();
        repairable.clear();
        floor = LogPosition.ZERO;
        hardState = Optional.empty();
        isHardStateDamaged = false;
    }

    /** Returns all entries in the order of their indexes, without checking for damage. */
    public List<Entry> all() {
        return entries.all();
    }

    /** Damages the entry at this index. Does nothing if there is none. */
    public void damage(long index) {
        if (entries.get(index) != null) {
            damaged.add(index);
            repairable.remove(index);
        }
    }

    /** As {@link #damage}, but {@link #firstDamage} leaves the entry out, because a snapshot can replace it. */
    public void damageRepairably(long index) {
        if (entries.get(index) != null && damaged.add(index)) {
            repairable.add(index);
        }
    }

    /** Returns the indexes that {@link #damageRepairably} has damaged, and that are still in the log. */
    public NavigableSet<Long> repairableDamage() {
        return Collections.unmodifiableNavigableSet(repairable);
    }

    /** Damages the hard state. Does nothing if there is none. */
    public void damageHardState() {
        isHardStateDamaged = hardState.isPresent();
    }

    /** Returns whether the hard state is damaged. */
    public boolean isHardStateDamaged() {
        return isHardStateDamaged;
    }

    /** Names the first damaged part for an error message, such as "the hard state" or "entry 7". Empty if none. */
    public Optional<String> firstDamage() {
        if (isHardStateDamaged) {
            return Optional.of("the hard state");
        }
        return damaged.stream()
                .filter(index -> !repairable.contains(index))
                .findFirst()
                .map(index -> "entry " + index);
    }

    @Override
    public Optional<Bytes> hardState() {
        return hardState;
    }

    @Override
    public LogPosition floor() {
        return floor;
    }

    @Override
    public long lastIndex() {
        return Math.max(floor.index(), entries.lastIndex());
    }

    @Override
    public long lastIndexToInspect() {
        return entries.all().stream()
                .filter(entry -> entry.kind() == Entry.Kind.MEMBERSHIP || damaged.contains(entry.index()))
                .mapToLong(Entry::index)
                .max()
                .orElse(0);
    }

    @Override
    public OptionalLong epochAt(long index) {
        if (index == floor.index()) {
            return OptionalLong.of(floor.epoch());
        }
        Entry entry = entries.get(index);
        return entry == null ? OptionalLong.empty() : OptionalLong.of(entry.epoch());
    }

    @Override
    public List<Entry> entries(long from, long toExclusive, long bytesMax) {
        if (from >= toExclusive) {
            return new ArrayList<>();
        }
        List<Entry> taken = new ArrayList<>();
        long bytes = 0;
        for (Entry entry : entries.between(from, toExclusive)) {
            bytes += entry.size();
            if (bytes > bytesMax && !taken.isEmpty()) {
                break;
            }
            if (!damaged.isEmpty() && damaged.contains(entry.index())) {
                throw new UncheckedIOException(
                        new IOException("the checksum of entry " + entry.index() + " does not match"));
            }
            taken.add(entry);
        }
        return taken;
    }

    /** Returns the floor and each entry as index and epoch, such as {@code 2.1| 3.1 4.2}. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(floor.index() + "." + floor.epoch() + "|");
        entries.all()
                .forEach(e -> text.append(' ').append(e.index()).append('.').append(e.epoch()));
        return text.toString();
    }
}
