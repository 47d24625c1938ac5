// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.SnapshotStore.Stored;
import io.consenso.spi.SnapshotStore.Writing;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.internal.log.file.Blocks;
import io.consenso.storage.rocksdb.internal.log.snapshot.SnapshotFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Damages each kind of record in each way and at several offsets. The storage must then have all data or refuse the
 * damaged part. It must never return data that was not written. The test compares the outcomes with the table in
 * docs/internals/damage-matrix.md.
 *
 * <p>A storage can be complete after damage. An older copy of a table, a snapshot or {@code STORAGE} is equal, because
 * these did not change. An older {@code MARK} is correct, but detects fewer losses, and one of its two slots is
 * sufficient. RocksDB writes {@code OPTIONS} and {@code IDENTITY} again, does not need the last bytes of {@code
 * MANIFEST}, and has an empty write-ahead log. Appended bytes are ignored, and the names of the journal's files have no
 * meaning.
 */
@Tag("long")
final class DamageMatrixTest {
    private static final PeerId SELF = PeerId.of("a");
    private static final Path DOCUMENT = Path.of("../docs/internals/damage-matrix.md");
    private static final Stored SNAPSHOT = stored(100, 20_000);
    private static final Stored FETCHED = stored(200, 30_000);
    private static final int ENTRIES = 300;

    @TempDir
    Path root;

    /**
     * {@code image} is the storage as a killed process leaves it, {@code earlier} is an earlier copy of it, and {@code
     * foreign} is the storage of another node.
     */
    private CrashImage image = new CrashImage(Path.of(""));

    private CrashImage earlier = image;
    private CrashImage foreign = image;
    private int copies;

    /** A kind of record: its file, and three offsets in the file that belong to records of this kind. */
    private enum RecordKind {
        JOURNAL_ENTRY("journal: log entry", "log/journal/*"),
        JOURNAL_HARD_STATE("journal: hard state", "log/journal/*"),
        TABLE("table of RocksDB: log entries", "log/rocksdb/*.sst"),
        WAL("write-ahead log of RocksDB", "log/rocksdb/*.log"),
        MANIFEST("MANIFEST of RocksDB", "log/rocksdb/MANIFEST-*"),
        CURRENT("CURRENT of RocksDB", "log/rocksdb/CURRENT"),
        OPTIONS("OPTIONS of RocksDB", "log/rocksdb/OPTIONS-*"),
        ROCKS_IDENTITY("IDENTITY of RocksDB", "log/rocksdb/IDENTITY"),
        STORAGE("STORAGE", "STORAGE"),
        MARK("MARK", "MARK"),
        SNAPSHOT_HEAD("snapshot: header", "snapshots/1-g/*.snapshot"),
        SNAPSHOT_CONTENT("snapshot: content", "snapshots/1-g/*.snapshot"),
        SNAPSHOT_FOOT("snapshot: footer", "snapshots/1-g/*.snapshot"),
        FETCH("unfinished fetch", "snapshots/1-g/fetch.part");

        private final String title;
        private final String glob;

        RecordKind(String title, String glob) {
            this.title = title;
            this.glob = glob;
        }

        boolean isInJournal() {
            return this == JOURNAL_ENTRY || this == JOURNAL_HARD_STATE;
        }

        /** Returns the file, or the latest one if there are several. */
        Path file(CrashImage image) throws IOException {
            if (isInJournal()) {
                return image.journal();
            }
            int slash = glob.lastIndexOf('/');
            Path directory = image.directory().resolve(glob.substring(0, Math.max(0, slash)));
            try (var found = Files.newDirectoryStream(directory, glob.substring(slash + 1))) {
                List<Path> files = new ArrayList<>();
                found.forEach(files::add);
                return files.stream().max(Path::compareTo).orElseThrow();
            }
        }

        long[] places(CrashImage image) throws IOException {
            byte[] content = Files.readAllBytes(file(image));
            int end = Math.max(0, content.length - 1);
            return switch (this) {
                case JOURNAL_ENTRY ->
                    new long[] {
                        find(content, Writes.entry(210, 1).payload()),
                        find(content, Writes.entry(250, 1).payload()),
                        find(content, Writes.entry(300, 1).payload())
                    };
                case JOURNAL_HARD_STATE -> {
                    long at = find(content, Bytes.ofUtf8("the last vote"));
                    yield new long[] {at, at + 6, at + 12};
                }
                case SNAPSHOT_HEAD -> new long[] {0, 12, 20};
                case SNAPSHOT_CONTENT -> new long[] {200, content.length / 2, content.length - 100};
                case SNAPSHOT_FOOT -> new long[] {content.length - SnapshotFile.FOOTER, content.length - 8, end};
                case MARK -> new long[] {8, 520, end};
                default -> new long[] {0, content.length / 2, end};
            };
        }

        private static long find(byte[] content, Bytes wanted) {
            byte[] bytes = wanted.toArray();
            for (int at = content.length - bytes.length; at >= 0; at--) {
                if (Arrays.equals(content, at, at + bytes.length, bytes, 0, bytes.length)) {
                    return at;
                }
            }
            throw new AssertionError("not in the file");
        }
    }

    /** A kind of damage. */
    private enum DamageKind {
        BIT_FLIP("one bit changed", true),
        ZEROED("512 bytes zeroed", true),
        CUT("file cut there", true),
        DELETED("file deleted", false),
        FOREIGN("file of another node", false),
        EARLIER("older copy of the file", false),
        GARBAGE("random bytes appended", false),
        STALE("stale record of an earlier use of the file", true),
        SWAPPED("two segments swapped", false);

        private final String title;
        private final boolean hasPlace;

        DamageKind(String title, boolean hasPlace) {
            this.title = title;
            this.hasPlace = hasPlace;
        }

        boolean appliesTo(RecordKind kind) {
            return kind.isInJournal() || (this != STALE && this != SWAPPED);
        }
    }

    @Test
    void theDocumentMatchesTheOutcomes() throws IOException {
        image = image(SELF, "image", true);
        foreign = image(PeerId.of("b"), "foreign", false);
        // Each start gives new numbers to the files of RocksDB. With the same numbers, the other node's CURRENT would
        // fit.
        for (int start = 0; start < 5; start++) {
            RocksStorage.open(foreign.directory(), PeerId.of("b")).close();
        }
        List<String> wrong = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        lines.add("| record | "
                + String.join(
                        " | ", Stream.of(DamageKind.values()).map(h -> h.title).toList()) + " |");
        lines.add("| --- " + "| --- ".repeat(DamageKind.values().length) + "|");
        for (RecordKind kind : RecordKind.values()) {
            StringBuilder line = new StringBuilder("| " + kind.title);
            for (DamageKind damage : DamageKind.values()) {
                line.append(" | ").append(damage.appliesTo(kind) ? cell(kind, damage, wrong) : "-");
            }
            lines.add(line + " |");
        }
        assertThat(wrong).as("cells that serve wrong data").isEmpty();
        String table = String.join("\n", lines);
        assertThat(Files.readString(DOCUMENT)).as("should contain\n" + table).contains(table);
    }

    private String cell(RecordKind kind, DamageKind damage, List<String> wrong) throws IOException {
        Set<String> outcomes = new LinkedHashSet<>();
        List<String> all = new ArrayList<>();
        long[] places = damage.hasPlace ? kind.places(image) : new long[] {0};
        for (long place : places) {
            CrashImage copy = CrashImage.take(image.directory(), root.resolve("copy" + copies++));
            damage(kind, damage, copy, place);
            String outcome = outcome(copy);
            if (outcome.startsWith("WRONG")) {
                wrong.add(kind + " " + damage + " at " + place + ": " + outcome);
            }
            outcomes.add(outcome);
            all.add(outcome);
            DurableFiles.deleteTree(copy.directory());
        }
        return outcomes.size() == 1 ? all.getFirst() : String.join(" / ", all);
    }

    private void damage(RecordKind kind, DamageKind damage, CrashImage copy, long place) throws IOException {
        Path file = kind.file(copy);
        switch (damage) {
            case BIT_FLIP -> Damage.flipBit(file, place);
            case ZEROED -> {
                long sector = place / 512 * 512;
                Damage.zero(file, sector, (int) Math.min(512, Files.size(file) - sector));
            }
            case CUT -> Damage.truncate(file, place);
            case DELETED -> Files.delete(file);
            case FOREIGN -> Files.copy(kind.file(foreign), file, StandardCopyOption.REPLACE_EXISTING);
            case EARLIER -> Files.copy(kind.file(earlier), file, StandardCopyOption.REPLACE_EXISTING);
            case GARBAGE -> {
                byte[] garbage = new byte[700];
                new Random(1).nextBytes(garbage);
                Damage.append(file, garbage);
            }
            case STALE ->
                Damage.writeBlock(
                        file,
                        place / Blocks.BYTES * Blocks.BYTES,
                        copy.records().getFirst());
            case SWAPPED -> Damage.swap(file, previousSegment(copy));
        }
    }

    /** Returns the file of the journal that was written before the last one. */
    private static Path previousSegment(CrashImage image) throws IOException {
        Path last = image.journal();
        return image.records().stream()
                .map(record -> record.segment().path())
                .filter(file -> !file.equals(last))
                .reduce((_, newer) -> newer)
                .orElseThrow();
    }

    /**
     * Creates a storage that has a table, a journal, a snapshot up to which the log is compacted, and half of a
     * snapshot that is being fetched.
     */
    private CrashImage image(PeerId peer, String name, boolean withEarlier) throws IOException {
        Path source = root.resolve(name + "-source");
        try (RocksStorage storage = RocksStorage.open(source, peer, CrashImage.SMALL)) {
            for (long index = 1; index <= 200; index++) {
                Writes.write(storage, Writes.put(Writes.entries(index, index + 1, 1)));
            }
            Writes.write(storage, Writes.vote("an old vote"));
            if (withEarlier) {
                // This copy is replaced below. It is made before the snapshot and the compaction.
                earlier = CrashImage.take(source, root.resolve("earlier"));
            }
            finish(storage.snapshots(Writes.GROUP).create(SNAPSHOT.meta()), SNAPSHOT, peer);
            Writes.write(storage, Writes.compact(100, 1));
        }
        try (RocksStorage storage = RocksStorage.open(source, peer, CrashImage.LARGE)) {
            for (long index = 201; index <= ENTRIES; index++) {
                Writes.write(storage, Writes.put(Writes.entries(index, index + 1, 1)));
                if (index == 240) {
                    Writes.write(storage, Writes.vote("the last vote"));
                    try (Writing writing = storage.snapshots(Writes.GROUP).fetch(FETCHED)) {
                        writing.out().write(content(FETCHED.meta(), 30_000), 0, 15_000);
                    }
                    if (withEarlier) {
                        DurableFiles.deleteTree(root.resolve("earlier"));
                        earlier = CrashImage.take(source, root.resolve("earlier"));
                    }
                }
            }
            return CrashImage.take(source, root.resolve(name));
        }
    }

    private static void finish(Writing writing, Stored stored, PeerId peer) throws IOException {
        try (writing) {
            byte[] content = content(stored.meta(), (int) stored.length());
            content[0] = (byte) peer.value().charAt(0);
            writing.out().write(content);
            writing.commit();
        }
    }

    private static Stored stored(long index, int length) {
        SnapshotMeta meta = new SnapshotMeta(index, 1, Membership.of(Set.of(SELF)));
        CRC32C crc = new CRC32C();
        crc.update(content(meta, length));
        return new Stored(meta, length, (int) crc.getValue());
    }

    private static byte[] content(SnapshotMeta meta, int length) {
        return StorageScript.content(Writes.GROUP, meta, length);
    }

    private String outcome(CrashImage copy) {
        try (Storage storage = RocksStorage.at(copy.directory()).open(SELF)) {
            Log log = storage.log(Writes.GROUP);
            long damaged =
                    storage.damage(Writes.GROUP).map(Storage.Damage::lastEntry).orElse(0L);
            boolean isComplete = log.floor().index() == 100
                    && log.hardState().equals(Optional.of(Bytes.ofUtf8("the last vote")))
                    && log.lastIndex() == ENTRIES
                    && log.entries(damaged + 1, Long.MAX_VALUE, Long.MAX_VALUE)
                            .equals(Writes.entries(Math.max(100, damaged) + 1, ENTRIES + 1, 1));
            if (isComplete && damaged > 0) {
                return "entries refused";
            }
            return isComplete ? snapshot(storage.snapshots(Writes.GROUP)) : "WRONG: log";
        } catch (UnusableStorageException e) {
            String message = String.valueOf(e.getMessage());
            boolean isClear = message.contains(copy.directory().toString()) && !message.contains("\n");
            return isClear ? "refused" : "WRONG: unclear " + message;
        } catch (IOException | RuntimeException e) {
            return "WRONG: " + e;
        }
    }

    private static String snapshot(SnapshotStore snapshots) throws IOException {
        try {
            if (snapshots.latest().isEmpty()) {
                return "snapshot missing";
            }
            Stored latest = snapshots.latest().get();
            try (InputStream in = snapshots.open(latest)) {
                byte[] expected = content(SNAPSHOT.meta(), (int) SNAPSHOT.length());
                byte[] found = in.readAllBytes();
                expected[0] = (byte) 'a';
                if (!latest.meta().equals(SNAPSHOT.meta()) || !Arrays.equals(found, expected)) {
                    return "WRONG: snapshot";
                }
            }
        } catch (IOException | UncheckedIOException _) {
            return "snapshot refused";
        }
        return fetch(snapshots);
    }

    private static String fetch(SnapshotStore snapshots) throws IOException {
        try (Writing writing = snapshots.fetch(FETCHED)) {
            int from = (int) writing.position();
            writing.out().write(content(FETCHED.meta(), 30_000), from, 30_000 - from);
            boolean isAsOffered = writing.commit().equals(FETCHED);
            return !isAsOffered ? "WRONG: fetch" : from == 15_000 ? "complete" : "fetch continues from " + from;
        } catch (IOException _) {
            return "fetch starts again";
        }
    }
}
