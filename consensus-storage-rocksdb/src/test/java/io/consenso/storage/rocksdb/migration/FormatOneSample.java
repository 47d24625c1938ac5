// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The directory that {@code format-1/WriteSample.java} wrote with 0.1, which was then killed. */
final class FormatOneSample {
    static final PeerId SELF = PeerId.of("a");
    static final RocksOptions OPTIONS =
            RocksOptions.builder().journalBytesMax(4 << 20).build();
    static final long STORAGE_ID = 0xa52f76200a71453eL;
    static final String TWO_SNAPSHOTS = "two/sn\u00e4pshots";

    static final String TABLE = "log/000008.sst";
    static final String WRITE_AHEAD_LOG = "log/000009.log";
    static final String MANIFEST = "log/MANIFEST-000010";
    static final String ONLY_SNAPSHOT = "snapshots/1-long/00000000000000001100-00000000000000000001.snapshot";
    static final String NEWER_SNAPSHOT = "snapshots/4-two_sn_pshots/00000000000000000004-00000000000000000001.snapshot";

    private FormatOneSample() {}

    static void unpack(Path directory) throws IOException {
        try (ZipInputStream zip =
                new ZipInputStream(FormatOneSample.class.getResourceAsStream("/format-1/sample.zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path path = directory.resolve(entry.getName());
                if (!entry.isDirectory()) {
                    Files.createDirectories(path.getParent());
                    Files.copy(zip, path);
                }
            }
        }
    }

    /** Returns the checksum of each file by its relative path. */
    static Map<String, Integer> files(Path directory) throws IOException {
        Map<String, Integer> files = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.filter(Files::isRegularFile).toList()) {
                files.put(
                        directory.relativize(path).toString(),
                        Bytes.wrap(Files.readAllBytes(path)).crc32c());
            }
        }
        return files;
    }

    /** Opens the directory, and checks that it has all data and nothing of format 1. */
    static void assertOpensWhole(Path directory) throws IOException {
        assertOpensWith(directory, 4);
    }

    static void assertOpensWith(Path directory, long snapshotOfTwo) throws IOException {
        try (RocksStorage storage = RocksStorage.open(directory, SELF, OPTIONS)) {
            assertThat(storage.storageId()).isEqualTo(STORAGE_ID);
            assertThat(storage.incarnation()).isGreaterThan(2);
            assertThat(storage.groups()).containsExactly("empty", "gaps", "long", TWO_SNAPSHOTS);

            List<Entry> rewritten = new ArrayList<>(entries(1101, 2389));
            rewritten.add(entry(2390, 2));
            assertLog(storage.log("long"), "second vote", new LogPosition(1100, 1), rewritten);
            assertSnapshot(storage.snapshots("long"), 1100);

            assertLog(storage.log("empty"), null, LogPosition.ZERO, List.of());

            Entry noop = new Entry(3, 8, Entry.Kind.NOOP, Bytes.EMPTY);
            List<Entry> gaps = List.of(entry(1, 7), entry(2, 7), noop, entry(5, 7), entry(9, 7));
            assertLog(storage.log("gaps"), "promise", LogPosition.ZERO, gaps);
            assertThat(storage.snapshots("gaps").latest()).isEmpty();

            assertLog(storage.log(TWO_SNAPSHOTS), "vote", new LogPosition(2, 1), entries(3, 6));
            assertSnapshot(storage.snapshots(TWO_SNAPSHOTS), snapshotOfTwo);
        } catch (AssertionError | IOException | RuntimeException e) {
            throw new AssertionError(
                    "Promise 2: what a released build has stored opens, whole, in every later build. " + e.getMessage(),
                    e);
        }
        assertThat(files(directory).keySet())
                .allMatch(path -> path.matches("STORAGE|MARK|LOCK|log/(journal|rocksdb)/.*|snapshots/.*\\.snapshot"));
    }

    private static void assertLog(Log log, String hardState, LogPosition floor, List<Entry> entries) {
        assertThat(log.hardState().orElse(null)).isEqualTo(hardState == null ? null : Bytes.ofUtf8(hardState));
        assertThat(log.floor()).isEqualTo(floor);
        assertThat(log.entries(1, Long.MAX_VALUE, Long.MAX_VALUE)).isEqualTo(entries);
    }

    private static void assertSnapshot(SnapshotStore store, long index) throws IOException {
        SnapshotStore.Stored stored = store.latest().orElseThrow();
        Membership voters = Membership.of(List.of(SELF, PeerId.of("b"), PeerId.of("c")));
        assertThat(stored.meta()).isEqualTo(new SnapshotMeta(index, 1, voters));
        try (InputStream in = store.open(stored)) {
            assertThat(Bytes.readFrom(in)).isEqualTo(Bytes.ofUtf8(("state " + index + ";").repeat(10_000)));
        }
    }

    private static List<Entry> entries(long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(index -> entry(index, 1))
                .toList();
    }

    private static Entry entry(long index, long epoch) {
        return new Entry(index, epoch, Entry.Kind.COMMANDS, Bytes.ofUtf8(index + "/" + epoch + ".".repeat(1000)));
    }

    /** Opens and closes the directory in the argument. */
    public static void main(String[] args) throws IOException {
        try (RocksStorage storage = RocksStorage.open(Path.of(args[0]), SELF, OPTIONS)) {
            System.out.println("opened " + storage.groups());
        }
    }
}
