// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.storage.rocksdb.internal.state.batch.IndexedBatch;
import io.consenso.storage.rocksdb.internal.state.database.OwnRows;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.rows.Fields;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Removes the <em>stale</em> entries of indexes: those whose rows went with a large range of their table. No read, reply,
 * limit or digest depends on them, and a stream has none. So each replica removes them for itself, in two ways.
 *
 * <p>A <em>sweep</em> walks through the index between log entries, faster than commands add to it. And a long run of stale
 * entries that a scan has passed is deleted as a range, so that the next scan does not pay for it again.
 *
 * <p>An entry is stale if its row is missing, or if the row was put again and now has another entry. This check must not
 * decode the row: a faulty codec would throw only on the replicas that still have the entry. So during a sweep, each write
 * into the deleted keys also stores a <em>note</em> with the current entry of its row.
 *
 * <p>One thread uses it, but any thread may {@link #report}.
 */
final class StaleEntries {

    // How many entries the sweep may check for each put into an index, and for each entry of the log.
    private static final int CHECKS_PER_PUT = 2;
    private static final int CHECKS_PER_LOG_ENTRY = 16;

    private static final int PART_CHECKS_MIN = 512;
    private static final int REPORTS_MAX = 64;
    private static final long RECENT_BYTES_MAX = 1 << 20;

    private final IndexedBatch batch;

    /** The indexes that may have a sweep, in the order of their turns. */
    private final Deque<TableIndex<?, ?, ?>> swept = new ArrayDeque<>();

    private final Queue<Run> reported = new ConcurrentLinkedQueue<>();

    /**
     * The latest puts into indexes. A command may put a live entry into a run after a scan has found that run stale. So
     * a reported run is compared with all puts since the scan, and is ignored if some of them are no longer here.
     */
    private final Deque<Indexes.Change> recent = new ArrayDeque<>();

    private long recentBytes;
    private long puts;
    private long checks;
    private long sweptParts;

    /**
     * A range of an index in which a scan has found only stale entries.
     *
     * @param puts the value of {@code StaleEntries.puts()} in the state that the scan has read
     */
    private record Run(String family, KeyRange keys, long puts) {}

    /**
     * Stored while an index may have stale entries.
     *
     * @param deleted contains the keys of their rows
     * @param unchecked the entries that the sweep has not reached
     * @param repeats whether the entries that it has passed may include stale ones
     */
    private record Sweep(KeyRange deleted, KeyRange unchecked, boolean repeats) {
        static @Nullable Sweep decode(byte @Nullable [] stored) {
            if (stored == null) {
                return null;
            }
            ByteBuffer in = ByteBuffer.wrap(stored);
            return new Sweep(KeyRange.read(in), KeyRange.read(in), Fields.readInt(in) == 1);
        }

        byte[] encode() {
            return unchecked
                    .writeTo(deleted.writeTo(new Fields()))
                    .number(repeats ? 1 : 0)
                    .toArray();
        }
    }

    StaleEntries(IndexedBatch batch, List<TableIndex<?, ?, ?>> indexes) {
        this.batch = batch;
        indexes.stream().filter(index -> load(index) != null).forEach(swept::add);
    }

    /** Returns keys of the table outside of which no entry is stale. */
    static KeyRange deletedKeys(Indexes.Lookup stored, TableIndex<?, ?, ?> index) {
        Sweep sweep = Sweep.decode(stored.get(StateDatabase.OWN_FAMILY, OwnRows.sweepKey(index.family())));
        return sweep == null ? KeyRange.NONE : sweep.deleted();
    }

    KeyRange deletedKeys(TableIndex<?, ?, ?> index) {
        return deletedKeys(batch::get, index);
    }

    /** Returns false if no index has stale entries or notes. */
    boolean mayExist() {
        return !swept.isEmpty();
    }

    /** Returns the value of the row that an entry names, or null if the entry is stale. */
    static byte @Nullable [] valueOf(
            Indexes.Lookup stored, boolean mayHaveNotes, TableIndex<?, ?, ?> index, byte[] entry, byte[] key) {
        byte[] value = stored.get(index.table().name(), key);
        byte[] note = value != null && mayHaveNotes
                ? stored.get(StateDatabase.OWN_FAMILY, OwnRows.noteKey(index.family(), key))
                : null;
        return OwnRows.isCurrent(entry, note) ? value : null;
    }

    boolean isStale(TableIndex<?, ?, ?> index, byte[] entry, byte[] key) {
        return valueOf(batch::get, mayExist(), index, entry, key) == null;
    }

    /** Returns whether a row needs a {@link #note} when it comes, goes or changes its entry. */
    boolean needsNote(TableIndex<?, ?, ?> index, byte[] key) {
        return swept.contains(index) && deletedKeys(index).contains(key);
    }

    /** Returns the write that notes the entry of a row, or that removes the note if the row does not exist. */
    static Indexes.Change note(TableIndex<?, ?, ?> index, byte[] key, boolean exists, byte @Nullable [] entry) {
        return new Indexes.Change(
                StateDatabase.OWN_FAMILY,
                new Row(OwnRows.noteKey(index.family(), key), exists ? OwnRows.noteOf(entry) : null));
    }

    /** Removes the sweep and the notes of an index that has no stale entries. */
    static void forget(IndexedBatch batch, String family) {
        batch.deleteUncounted(
                StateDatabase.OWN_FAMILY,
                KeyRange.prefix(OwnRows.notePrefix(family)).span(KeyRange.only(OwnRows.sweepKey(family))));
    }

    /** Starts or extends a sweep when a command deletes rows without their entries. A rejection undoes this. */
    void onRangeDeletion(TableIndex<?, ?, ?> index, KeyRange keys) {
        Sweep running = load(index);
        store(
                index,
                running == null
                        ? new Sweep(keys, KeyRange.ALL, false)
                        : new Sweep(
                                running.deleted().span(keys),
                                running.unchecked(),
                                !running.unchecked().covers(KeyRange.ALL)));
        batch.deleteUncounted(StateDatabase.OWN_FAMILY, keys.behind(OwnRows.notePrefix(index.family())));
        if (!swept.contains(index)) {
            swept.add(index);
        }
    }

    /** Ends the sweep when a command deletes all rows and entries. A rejection undoes this. */
    void onClear(TableIndex<?, ?, ?> index) {
        if (swept.contains(index)) {
            forget(batch, index.family());
        }
    }

    /** Counts an entry that a command puts. During a sweep, remembers it so that no reported run deletes it. */
    void onPut(Indexes.Change put) {
        puts++;
        if (!swept.isEmpty()) {
            checks += CHECKS_PER_PUT;
            recent.add(put);
            recentBytes += put.entry().heapBytes();
            while (recentBytes > RECENT_BYTES_MAX) {
                recentBytes -= recent.removeFirst().entry().heapBytes();
            }
        }
    }

    /** Returns how many entries commands have put. */
    long puts() {
        return puts;
    }

    /** Notes that a range had only stale entries at a save point after so many {@link #puts()}. */
    void report(TableIndex<?, ?, ?> index, KeyRange entries, long putsBefore) {
        // If the queue is full, a later scan reports the run again.
        if (reported.size() < REPORTS_MAX) {
            reported.add(new Run(index.family(), entries, putsBefore));
        }
    }

    /** Deletes each reported run up to the first entry that was put into it since. Call it between commands. */
    void removeReported() {
        if (swept.isEmpty()) {
            return;
        }
        for (Run run = reported.poll(); run != null; run = reported.poll()) {
            if (puts - run.puts() <= recent.size()) {
                batch.deleteSaved(run.family(), untouchedStart(run));
                batch.save();
            }
        }
    }

    private KeyRange untouchedStart(Run run) {
        KeyRange keys = run.keys();
        Iterator<Indexes.Change> newestFirst = recent.descendingIterator();
        for (long left = puts - run.puts(); left > 0; left--) {
            Indexes.Change put = newestFirst.next();
            if (put.family().equals(run.family()) && keys.contains(put.entry().key)) {
                keys = keys.before(KeyRange.only(put.entry().key));
            }
        }
        return keys;
    }

    /** Continues a sweep, if enough has happened since the last part. Call it after each entry of the log. */
    void sweep() {
        if (swept.isEmpty()) {
            return;
        }
        checks += CHECKS_PER_LOG_ENTRY;
        if (checks >= PART_CHECKS_MIN) {
            TableIndex<?, ?, ?> index = swept.getFirst();
            Sweep sweep = load(index);
            Sweep rest = sweep == null ? null : sweepPart(index, sweep);
            if (rest == null) {
                forget(batch, index.family());
            } else {
                store(index, rest);
            }
            batch.save();
            checks = 0;
            sweptParts++;
            swept.removeFirst();
            if (rest != null) {
                swept.add(index);
            } else if (swept.isEmpty()) {
                // Puts are not remembered without a sweep, so the list would be incomplete at the next sweep.
                recent.clear();
                recentBytes = 0;
            }
        }
    }

    long sweptParts() {
        return sweptParts;
    }

    /** Sweeps one more part now. Returns whether no stale entries are left. Call it between commands. */
    boolean tryFinish() {
        checks += swept.isEmpty() ? 0 : PART_CHECKS_MIN;
        sweep();
        return swept.isEmpty();
    }

    /** Returns null if the index has no stale entries any more. */
    private @Nullable Sweep sweepPart(TableIndex<?, ?, ?> index, Sweep sweep) {
        List<Map.Entry<byte[], byte[]>> part =
                batch.scan(index.family(), sweep.unchecked()).limit(checks).toList();
        for (Map.Entry<byte[], byte[]> entry : part) {
            if (sweep.deleted().contains(entry.getValue()) && isStale(index, entry.getKey(), entry.getValue())) {
                batch.put(index.family(), entry.getKey(), null);
            }
        }
        if (part.size() == checks) {
            byte[] last = part.getLast().getKey();
            return new Sweep(sweep.deleted(), KeyRange.ALL.after(last), sweep.repeats());
        }
        return sweep.repeats() ? new Sweep(sweep.deleted(), KeyRange.ALL, false) : null;
    }

    private @Nullable Sweep load(TableIndex<?, ?, ?> index) {
        return Sweep.decode(batch.get(StateDatabase.OWN_FAMILY, OwnRows.sweepKey(index.family())));
    }

    private void store(TableIndex<?, ?, ?> index, Sweep sweep) {
        batch.putUncounted(StateDatabase.OWN_FAMILY, OwnRows.sweepKey(index.family()), sweep.encode());
    }
}
