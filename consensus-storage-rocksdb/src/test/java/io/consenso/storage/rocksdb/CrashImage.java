// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import io.consenso.storage.rocksdb.internal.log.directory.Identity;
import io.consenso.storage.rocksdb.internal.log.journal.JournalRecord;
import io.consenso.storage.rocksdb.internal.log.journal.JournalScan;
import io.consenso.storage.rocksdb.internal.log.journal.Segment;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentPool;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A copy of a storage directory in use. It has the files that would remain if the process were killed now. */
public record CrashImage(Path directory) {
    /** The files of the journal have 16 KiB, so after few writes some entries are in RocksDB. */
    public static final RocksOptions SMALL =
            RocksOptions.builder().journalBytesMax(256 << 10).build();

    /** The files of the journal have 1 MiB. */
    public static final RocksOptions LARGE =
            RocksOptions.builder().journalBytesMax(16 << 20).build();

    public static CrashImage take(Path source, Path target) throws IOException {
        awaitCheckpoints();
        List<Path> files;
        try (Stream<Path> found = Files.walk(source)) {
            files = found.filter(file -> Files.isDirectory(file) || Files.isRegularFile(file))
                    .toList();
        }
        for (Path file : files) {
            Files.copy(file, target.resolve(source.relativize(file).toString()));
        }
        return new CrashImage(target);
    }

    /** The thread that prepares files of a journal ends one second after its last work. */
    private static void awaitCheckpoints() {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("consenso-journal-")) {
                try {
                    thread.join();
                } catch (InterruptedException e) {
                    throw new AssertionError(e);
                }
            }
        }
    }

    /** Returns all valid records of the journal in their order. */
    public List<JournalRecord> records() throws IOException {
        long storageId = Identity.read(directory).orElseThrow().storageId();
        List<JournalRecord> records = new ArrayList<>();
        SegmentReader reader = new SegmentReader(64 << 10);
        List<Segment> segments = SegmentPool.list(directory.resolve("log/journal"));
        for (JournalScan.Extent extent :
                JournalScan.of(reader, segments, storageId, 1).extents()) {
            JournalRecord record = extent.first();
            records.add(record);
            while (!record.equals(extent.last())) {
                record = record.next(reader, storageId);
                records.add(record);
            }
        }
        records.sort(Comparator.comparingLong(JournalRecord::sequence).thenComparingLong(JournalRecord::incarnation));
        return records;
    }

    public JournalRecord lastRecord() throws IOException {
        List<JournalRecord> records = records();
        return records.getLast();
    }

    /** Returns the file of the journal that has the last record. */
    public Path journal() throws IOException {
        return lastRecord().segment().path();
    }

    public List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> !file.getFileName().toString().startsWith("LO"))
                    .sorted()
                    .toList();
        }
    }
}
