// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.migration;

import io.consenso.ForeignText;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.RecordFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;

/**
 * The end of a write-ahead log or manifest that a power failure has torn: a record of full length with zeros, old or
 * wrong bytes in it. RocksDB accepts a record that is cut short, but reports this one as damage. If no record follows
 * it, it was not acknowledged, because each synced write waits for the one before. Then it can be cut off.
 *
 * <p>An acknowledged last record that was damaged later looks the same. The file {@code MARK} reveals this case for a
 * write-ahead log, and RocksDB's tracking of these logs does so for the manifest.
 */
final class TornTail {
    private static final Logger LOG = ForeignText.logger(Migration.class);

    private final RecordFile file;
    private final byte[] torn;

    private TornTail(RecordFile file) throws IOException {
        this.file = file;
        try (RandomAccessFile content = new RandomAccessFile(file.path().toFile(), "r")) {
            torn = new byte[Math.toIntExact(file.size() - file.goodEnd())];
            content.seek(file.goodEnd());
            content.readFully(torn);
        }
    }

    /**
     * Returns the torn tails in this directory of RocksDB. Returns none if the files have other damage.
     *
     * @param acknowledged the sequence number up to which no record may be cut off
     */
    static List<TornTail> find(Path log, long acknowledged) throws IOException {
        RecordFile manifest = RecordFile.manifest(log).orElse(null);
        if (manifest == null) {
            return List.of();
        }
        List<TornTail> tails = new ArrayList<>();
        if (!manifest.isWhole()) {
            if (manifest.isFollowed() || !manifest.hasRecords()) {
                return List.of();
            }
            tails.add(new TornTail(manifest));
        }
        List<RecordFile> torn = new ArrayList<>();
        for (Path path : writeAheadLogs(log)) {
            RecordFile file = RecordFile.read(path);
            boolean isLater = !torn.isEmpty() && (file.lastSequence().isPresent() || file.isFollowed());
            boolean isLost = file.lastSequence().orElse(acknowledged) < acknowledged;
            if (!file.isWhole()) {
                torn.add(file);
            }
            if (isLater || file.isFollowed() || (!file.isWhole() && isLost)) {
                return List.of();
            }
        }
        for (RecordFile file : torn) {
            tails.add(new TornTail(file));
        }
        return Collections.unmodifiableList(tails);
    }

    /** Returns whether a file in this directory {@link RecordFile#hangsRocksDb}. */
    static boolean hangsRocksDb(Path log) throws IOException {
        for (Path path : writeAheadLogs(log)) {
            if (RecordFile.read(path).hangsRocksDb()) {
                return true;
            }
        }
        return RecordFile.manifest(log).filter(RecordFile::hangsRocksDb).isPresent();
    }

    private static List<Path> writeAheadLogs(Path log) throws IOException {
        List<Path> paths = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(log, "*.log")) {
            found.forEach(paths::add);
        }
        // The numbers are padded.
        paths.sort(Comparator.naturalOrder());
        return paths;
    }

    void cut() throws IOException {
        LOG.warn(
                "{} ends in {} bytes of a write that a power failure interrupted; they are dropped",
                file.path(),
                torn.length);
        try (RandomAccessFile content = new RandomAccessFile(file.path().toFile(), "rw")) {
            content.setLength(file.goodEnd());
            DurableFiles.sync(content.getFD(), file.path());
        }
    }

    /** Appends what was cut off, so that a log that is refused anyway stays as it was found. */
    void restore() throws IOException {
        try (RandomAccessFile content = new RandomAccessFile(file.path().toFile(), "rw")) {
            content.seek(file.goodEnd());
            content.write(torn);
            DurableFiles.sync(content.getFD(), file.path());
        }
    }
}
