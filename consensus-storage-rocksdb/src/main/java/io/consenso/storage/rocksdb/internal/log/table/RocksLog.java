// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.table;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.storage.rocksdb.internal.file.DamagedRecordException;
import io.consenso.storage.rocksdb.internal.file.Diagnosis;
import io.consenso.storage.rocksdb.internal.log.format.DamagedEntries;
import io.consenso.storage.rocksdb.internal.log.format.EntryRecord;
import io.consenso.storage.rocksdb.internal.log.format.GroupRecord;
import io.consenso.storage.rocksdb.internal.log.format.Keys;
import io.consenso.storage.rocksdb.internal.log.journal.GroupChange;
import io.consenso.storage.rocksdb.internal.log.journal.JournalIndex;
import io.consenso.storage.rocksdb.internal.log.journal.JournalRun;
import io.consenso.storage.rocksdb.internal.log.journal.Segment;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The log of one group. Everything except the payloads is read from memory, without a lock. A payload is in the journal
 * or in RocksDB. The monitor of the {@link LogTable} guards all changes.
 */
public final class RocksLog implements Log, GroupChange.Target {
    private static final int READ_BYTES = 256 << 10;

    private final String group;
    private final int number;
    private final LogDatabase database;
    private final Object changing;
    private final JournalIndex journal = new JournalIndex();
    private final StoredEntries stored = new StoredEntries();
    private final CurrentState state = new CurrentState();

    /** No entry above this index changes the members. */
    private volatile long lastMembership;

    private volatile boolean hasFailedRead;
    private volatile @Nullable DamagedEntries damaged;

    /** @param changing the monitor that is held during each change */
    RocksLog(String group, int number, LogDatabase database, Object changing) {
        this.group = group;
        this.number = number;
        this.database = database;
        this.changing = changing;
    }

    public String group() {
        return group;
    }

    @Override
    public int number() {
        return number;
    }

    public JournalIndex journal() {
        return journal;
    }

    /** Sets what RocksDB contains. */
    void load(GroupRecord record, EpochRuns entries) {
        stored.load(record, entries);
        state.stage(new LogState(record.hardState(), record.floor(), entries));
        state.publish();
    }

    /** Notes the kind of an entry that was checked or written. */
    void note(Entry entry) {
        if (entry.kind() == Entry.Kind.MEMBERSHIP) {
            lastMembership = Math.max(lastMembership, entry.index());
        }
        if (DamagedEntries.epochOf(entry) == DamagedEntries.UNKNOWN_EPOCH) {
            damaged = DamagedEntries.with(damaged, entry.index());
        } else {
            forgetDamage(entry.index(), entry.index());
        }
    }

    /** Notes that this entry cannot be read, unless it was deleted meanwhile. */
    void noteDamage(long index) {
        synchronized (changing) {
            if (state.get().runs().epochAt(index) != 0) {
                damaged = DamagedEntries.with(damaged, index);
            }
        }
    }

    private void forgetDamage(long from, long to) {
        DamagedEntries known = damaged;
        if (known != null) {
            damaged = known.without(from, to);
        }
    }

    /** Returns the entries that are known to be damaged. */
    public Optional<DamagedEntries> damage() {
        return Optional.ofNullable(damaged);
    }

    @Override
    public void stage(GroupChange change) {
        Log.Batch batch = change.batch();
        boolean isAppend = state.stage(batch);
        if (batch.truncateFrom().isPresent()) {
            long from = batch.truncateFrom().getAsLong();
            journal.remove(from, Long.MAX_VALUE);
            stored.truncate(from);
            forgetDamage(from, Long.MAX_VALUE);
        }
        for (int i = 0; i < batch.entries().size(); i++) {
            note(batch.entries().get(i));
        }
        change.forEachRun(journal);
        if (!isAppend) {
            journal.remove(0, state.stagedFloor());
        }
        forgetDamage(0, state.stagedFloor());
    }

    @Override
    public void publish() {
        state.publish();
    }

    /** Returns what a checkpoint must write to RocksDB, if anything, so that it can release these segments. */
    Optional<LogMove> move(Set<Segment> segments, boolean isForced) {
        return stored.move(this, state.get(), journal.runsIn(segments), isForced);
    }

    /** Reports that the checkpoint is on disk. */
    void moved(Set<Segment> segments) {
        journal.removeAll(segments);
    }

    @Override
    public Optional<Bytes> hardState() {
        return Optional.ofNullable(state.hardState());
    }

    @Override
    public LogPosition floor() {
        return state.floor();
    }

    public long floorIndex() {
        return state.floorIndex();
    }

    @Override
    public long lastIndex() {
        return state.last();
    }

    @Override
    public long lastIndexToInspect() {
        return hasFailedRead || damaged != null ? lastIndex() : Math.min(lastMembership, lastIndex());
    }

    @Override
    public OptionalLong epochAt(long index) {
        LogState now = state.get();
        if (index == now.floor().index()) {
            return OptionalLong.of(now.floor().epoch());
        }
        long epoch = now.runs().epochAt(index);
        if (epoch == DamagedEntries.UNKNOWN_EPOCH) {
            throw new UncheckedIOException(new DamagedRecordException(group, index, "its epoch is unknown"));
        }
        return epoch == 0 ? OptionalLong.empty() : OptionalLong.of(epoch);
    }

    @Override
    @SuppressWarnings("try") // javac warns about a resource that its try block does not use
    public List<Entry> entries(long from, long toExclusive, long bytesMax) {
        try (LogDatabase.Shared _ = database.enter()) {
            try {
                return new Reading(state.get(), toExclusive, bytesMax).from(from);
            } catch (IOException _) {
                // The log may have changed meanwhile. So read again while it cannot change. If an entry is still not
                // as expected, it is damaged.
                synchronized (changing) {
                    return readAgain(new Reading(state.get(), toExclusive, bytesMax), from);
                }
            }
        } catch (IOException e) {
            hasFailedRead = true;
            throw new UncheckedIOException("group '" + group + "', entries from " + from + ": " + e.getMessage(), e);
        }
    }

    private List<Entry> readAgain(Reading reading, long from) throws IOException {
        try {
            return reading.from(from);
        } catch (IOException e) {
            if (Diagnosis.isDamage(e)) {
                noteDamage(reading.next);
            }
            throw e;
        }
    }

    /** Reads exactly the entries that a state contains. So a missing entry is an error. */
    private final class Reading {
        private final EpochRuns runs;
        private final long floor;
        private final long toExclusive;
        private final long bytesMax;
        private final SegmentReader reader;
        private final List<Entry> entries = new ArrayList<>();
        private long bytes;

        /** The next entry to read, or 0 if all were read. */
        private long next;

        Reading(LogState state, long toExclusive, long bytesMax) {
            runs = state.runs();
            floor = state.floor().index();
            this.toExclusive = toExclusive;
            this.bytesMax = bytesMax;
            reader = new SegmentReader((int) Math.min(bytesMax, READ_BYTES));
        }

        List<Entry> from(long index) throws IOException {
            advance(Math.max(index, floor + 1));
            while (next != 0) {
                JournalRun run = journal.at(next);
                if (run == null) {
                    readDatabase();
                } else {
                    readJournal(run);
                }
            }
            return entries;
        }

        private void advance(long index) {
            long found = runs.atOrAfter(index);
            next = found < toExclusive ? found : 0;
        }

        private void readJournal(JournalRun run) throws IOException {
            long index = next;
            for (byte[] record : run.records(reader, group, index)) {
                if (next != index++) {
                    return;
                }
                add(record);
            }
        }

        private void readDatabase() throws IOException {
            try {
                scanDatabase();
            } catch (IOException e) {
                // A cursor also fails at damage next to the entry, or in an older table.
                boolean isDamage = database.noteIfDamage(e);
                if (isDamage && journal.at(next) != null) {
                    return;
                }
                byte[] record = isDamage ? database.get(Keys.of(number, next)) : null;
                if (record == null) {
                    throw e;
                }
                add(record);
            }
        }

        private void scanDatabase() throws IOException {
            try (Cursor cursor = database.cursor()) {
                boolean present = cursor.seek(Keys.of(number, next));
                while (next != 0 && journal.at(next) == null) {
                    if (!present || !Arrays.equals(cursor.key(), Keys.of(number, next))) {
                        throw new DamagedRecordException(group, next, "it is missing");
                    }
                    add(cursor.value());
                    present = next != 0 && cursor.next();
                }
            }
        }

        private void add(byte[] record) throws DamagedRecordException {
            Entry entry = EntryRecord.decode(group, number, next, record);
            if (entry.epoch() != runs.epochAt(next)) {
                throw new DamagedRecordException(
                        group, next, "its epoch is " + entry.epoch() + ", expected " + runs.epochAt(next));
            }
            bytes += entry.size();
            if (entries.isEmpty() || bytes <= bytesMax) {
                entries.add(entry);
                advance(next + 1);
            }
            if (bytes >= bytesMax) {
                next = 0;
            }
        }
    }

    @Override
    public String toString() {
        return "log of group '" + group + "' up to " + lastIndex();
    }
}
