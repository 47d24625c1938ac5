// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.opening;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.storage.rocksdb.SnapshotNames;
import io.consenso.storage.rocksdb.internal.file.Diagnosis;
import io.consenso.storage.rocksdb.internal.file.MissingFiles;
import io.consenso.storage.rocksdb.internal.log.directory.HighWaterMark;
import io.consenso.storage.rocksdb.internal.log.directory.Identity;
import io.consenso.storage.rocksdb.internal.log.file.Resources;
import io.consenso.storage.rocksdb.internal.log.format.ChecksummedRecord;
import io.consenso.storage.rocksdb.internal.log.format.EntryRecord;
import io.consenso.storage.rocksdb.internal.log.format.GroupNames;
import io.consenso.storage.rocksdb.internal.log.format.GroupRecord;
import io.consenso.storage.rocksdb.internal.log.format.Keys;
import io.consenso.storage.rocksdb.internal.log.format.StorageRecord;
import io.consenso.storage.rocksdb.internal.log.journal.GroupChange;
import io.consenso.storage.rocksdb.internal.log.journal.JournalRecord;
import io.consenso.storage.rocksdb.internal.log.journal.JournalRun;
import io.consenso.storage.rocksdb.internal.log.journal.JournalSalvage;
import io.consenso.storage.rocksdb.internal.log.journal.JournalScan;
import io.consenso.storage.rocksdb.internal.log.journal.RecordChain;
import io.consenso.storage.rocksdb.internal.log.journal.Segment;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentPool;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentReader;
import io.consenso.storage.rocksdb.internal.log.snapshot.SnapshotFile;
import io.consenso.storage.rocksdb.internal.log.snapshot.SnapshotOwner;
import io.consenso.storage.rocksdb.internal.log.table.Cursor;
import io.consenso.storage.rocksdb.internal.log.table.LogDatabase;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Collects the {@code Remains} of a directory from RocksDB, the journal and the snapshots. Skips what is damaged. */
public final class RemainsReader {
    private final Path directory;
    private final Map<Integer, Found> groups = new TreeMap<>();
    private final SegmentReader reader = new SegmentReader(256 << 10);
    private @Nullable Identity identity;
    private long storageId;

    /** The first record of the journal that RocksDB does not replace. */
    private long from = 1;

    /** The journal had reached this record when RocksDB was last written. */
    private long reached;

    /** Whether the names of the oldest groups were read. */
    private boolean hasBeginning;

    private long recordsLost;

    private static final class Found {
        private final TreeMap<Long, Entry> membershipEntries = new TreeMap<>();
        private byte @Nullable [] name;
        private @Nullable Bytes hardState;
        private @Nullable SnapshotMeta snapshot;
        private boolean isCompacted;
    }

    private interface Step {
        void run() throws IOException;
    }

    public RemainsReader(Path directory) {
        this.directory = directory;
    }

    /** Describes a group. The parameters are the components of {@code Remains.Group}. */
    public interface GroupFactory<G> {
        G create(
                String name,
                Optional<Bytes> hardState,
                boolean isCompacted,
                Optional<SnapshotMeta> snapshot,
                List<Entry> membershipEntries);
    }

    /** The components of {@code Remains}, with the groups in the order of their numbers. */
    public record Result<G>(Optional<PeerId> self, List<G> groups, boolean isComplete) {}

    public <G> Result<G> run(Resources resources, GroupFactory<G> factory) throws IOException {
        tolerate(() -> identity = Identity.read(directory).orElse(null));
        storageId = identity != null ? identity.storageId() : storageIdInMark();
        tolerate(() -> readDatabase(resources.add(StorageOpener.readDatabase(directory))));
        // A group gets its name in one record and its data in later ones. So one lost record cannot hide both.
        boolean isComplete = tolerate(this::readJournal) && hasBeginning && recordsLost <= 1;
        readSnapshots();
        List<G> named = new ArrayList<>();
        for (Found found : groups.values()) {
            byte[] name = found.name;
            isComplete &= name != null;
            if (name != null && !GroupNames.isRemoved(name)) {
                named.add(factory.create(
                        GroupNames.decode(name),
                        Optional.ofNullable(found.hardState),
                        found.isCompacted,
                        Optional.ofNullable(found.snapshot),
                        List.copyOf(found.membershipEntries.values())));
            }
        }
        return new Result<>(Optional.ofNullable(identity).map(Identity::self), named, isComplete && !named.isEmpty());
    }

    /** Runs a step until it finds damage. Returns whether it found none. */
    private static boolean tolerate(Step step) throws IOException {
        try {
            step.run();
            return true;
        } catch (IOException e) {
            if (!Diagnosis.isDamage(e)) {
                throw e;
            }
            return false;
        }
    }

    private Found group(int number) {
        return groups.computeIfAbsent(number, _ -> new Found());
    }

    /** If this id is damaged too, no record of the journal matches it. */
    private long storageIdInMark() throws IOException {
        if (MissingFiles.isMissing(directory.resolve("MARK"))) {
            return 0;
        }
        try (InputStream in = Files.newInputStream(directory.resolve("MARK"))) {
            return ByteBuffer.wrap(Arrays.copyOf(in.readNBytes(Long.BYTES), Long.BYTES))
                    .getLong();
        }
    }

    private void readDatabase(LogDatabase database) throws IOException {
        byte[] value = database.get(StorageRecord.key());
        StorageRecord stored = value == null ? null : StorageRecord.decode(value);
        if (stored == null || stored.storageId() != storageId) {
            return;
        }
        try (Cursor cursor = database.scan()) {
            for (boolean has = cursor.seek(Keys.of(Keys.STORAGE, 1));
                    has && Keys.group(cursor.key()) == Keys.STORAGE;
                    has = cursor.next()) {
                Bytes name = Bytes.of(ChecksummedRecord.unseal(cursor.key(), cursor.value(), "a name"));
                group((int) Keys.index(cursor.key())).name = name.toArray();
            }
        }
        from = stored.from();
        reached = stored.sequence();
        hasBeginning = true;
        for (int number : groups.keySet()) {
            if (!tolerate(() -> readLog(database, number))) {
                tolerate(() -> readKeyByKey(database, number));
            }
        }
    }

    private void readLog(LogDatabase database, int number) throws IOException {
        Found found = group(number);
        try (Cursor cursor = database.scan()) {
            for (boolean has = cursor.seek(Keys.of(number, 0));
                    has && Keys.group(cursor.key()) == number;
                    has = cursor.next()) {
                long index = Keys.index(cursor.key());
                if (index == 0) {
                    GroupRecord record = GroupRecord.decode("", cursor.key(), cursor.value());
                    found.hardState = record.hardState();
                    found.isCompacted = record.floor().index() > 0;
                } else {
                    tolerate(() -> note(found, EntryRecord.decode("", number, index, cursor.value())));
                }
            }
        }
    }

    /** A cursor ends at a damaged block. The members may have changed after it. */
    private void readKeyByKey(LogDatabase database, int number) throws IOException {
        byte[] key = Keys.of(number, 0);
        byte[] value = database.get(key);
        if (value == null) {
            return;
        }
        GroupRecord record = GroupRecord.decode("", key, value);
        Found found = group(number);
        found.hardState = record.hardState();
        found.isCompacted = record.floor().index() > 0;
        for (long next = record.floor().index() + 1; next <= record.last(); next++) {
            long index = next;
            tolerate(() -> {
                byte[] entry = database.get(Keys.of(number, index));
                if (entry != null) {
                    note(found, EntryRecord.decode("", number, index, entry));
                }
            });
        }
    }

    private static void note(Found found, Entry entry) {
        if (entry.kind() == Entry.Kind.MEMBERSHIP) {
            found.membershipEntries.put(entry.index(), entry);
        } else {
            found.membershipEntries.remove(entry.index());
        }
    }

    private void readJournal() throws IOException {
        Path journal = directory.resolve("log").resolve("journal");
        List<Segment> segments = MissingFiles.isMissing(journal) ? List.of() : SegmentPool.list(journal);
        JournalScan scan = JournalScan.of(reader, segments, storageId, from);
        long started = identity == null ? Long.MAX_VALUE : identity.incarnation();
        long acknowledged = Math.max(reached, HighWaterMark.readAny(directory));
        JournalSalvage.run(reader, scan, RecordChain.of(scan.extents(), from, started), acknowledged, started);
        RecordChain chain = RecordChain.of(scan.extents(), from, started);
        recordsLost = Math.max(0, acknowledged - chain.last())
                + chain.gaps().stream()
                        .mapToLong(gap -> gap.last() - gap.first() + 1)
                        .sum();
        for (RecordChain.Link link : chain.links()) {
            hasBeginning |= link.first().sequence() == 1;
            JournalRecord record = link.first();
            apply(record);
            while (record.sequence() < link.last()) {
                record = record.next(reader, storageId);
                apply(record);
            }
        }
    }

    private void apply(JournalRecord record) throws IOException {
        for (GroupChange change : record.changes(record.content(reader))) {
            apply(change);
        }
    }

    private void apply(GroupChange change) throws IOException {
        Found found = group(change.group());
        Log.Batch batch = change.batch();
        if (!change.name().isEmpty()) {
            found.name = change.name().toArray();
        }
        batch.hardState().ifPresent(state -> found.hardState = state);
        found.isCompacted |= batch.compactTo().map(LogPosition::index).orElse(0L) > 0;
        batch.truncateFrom()
                .ifPresent(index -> found.membershipEntries.tailMap(index).clear());
        for (Entry entry : batch.entries()) {
            note(found, entry.kind() == Entry.Kind.MEMBERSHIP ? withPayload(change, entry.index()) : entry);
        }
    }

    private Entry withPayload(GroupChange change, long index) throws IOException {
        JournalRun run = change.runs().stream()
                .filter(candidate -> candidate.first() <= index && index <= candidate.last())
                .findFirst()
                .orElseThrow();
        return EntryRecord.decode(
                "", change.group(), index, run.records(reader, "", index).getFirst());
    }

    private void readSnapshots() throws IOException {
        for (Path path : list(directory.resolve("snapshots"), "[1-9]*-*")) {
            String prefix = String.valueOf(path.getFileName()).split("-", 2)[0];
            if (prefix.matches("[0-9]{1,9}") && Files.isDirectory(path)) {
                int number = Integer.parseInt(prefix);
                Found found = group(number);
                Optional<Path> newest = SnapshotNames.newestFirst(path).stream().findFirst();
                if (newest.isPresent()) {
                    tolerate(() -> found.snapshot = header(number, newest.get()));
                }
            }
        }
    }

    private SnapshotMeta header(int number, Path snapshot) throws IOException {
        try (RandomAccessFile file = SnapshotNames.open(snapshot)) {
            return SnapshotFile.readHeader(new SnapshotOwner(storageId, number), snapshot, file)
                    .meta();
        }
    }

    private static List<Path> list(Path parent, String glob) throws IOException {
        List<Path> paths = new ArrayList<>();
        if (!MissingFiles.isMissing(parent)) {
            try (DirectoryStream<Path> found = Files.newDirectoryStream(parent, glob)) {
                found.forEach(paths::add);
            }
        }
        return paths;
    }
}
