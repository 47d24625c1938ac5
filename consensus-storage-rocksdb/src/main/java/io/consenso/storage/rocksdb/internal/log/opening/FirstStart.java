// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.opening;

import io.consenso.storage.rocksdb.internal.file.Refusals;
import io.consenso.storage.rocksdb.internal.log.directory.HighWaterMark;
import io.consenso.storage.rocksdb.internal.log.directory.Identity;
import io.consenso.storage.rocksdb.internal.log.journal.JournalScan;
import io.consenso.storage.rocksdb.internal.log.journal.Segment;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentPool;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Checks the claim of an identity with incarnation 0 that the first start of its directory was never completed. */
final class FirstStart {
    /** The first start writes one empty record, even if it is repeated. */
    private static final long SEQUENCE = 1;

    private FirstStart() {}

    /** Throws {@code UnusableStorageException} if the directory has been used. Call this before it is created again. */
    static void requireUnfinished(Path directory, Path journal, Identity identity) throws IOException {
        if (HighWaterMark.readAny(directory) > SEQUENCE
                || hasFiles(directory.resolve("snapshots"))
                || hasLaterRecords(journal, identity)) {
            throw Refusals.damaged(
                    directory,
                    "its identity file STORAGE says that it was never used, but it has acknowledged writes:"
                            + " STORAGE is an older copy");
        }
    }

    private static boolean hasFiles(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (Stream<Path> children = Files.list(directory)) {
            return children.findAny().isPresent();
        }
    }

    /** After a power failure, the mark may be older than the journal. */
    private static boolean hasLaterRecords(Path journal, Identity identity) throws IOException {
        List<Segment> segments = Files.isDirectory(journal) ? SegmentPool.list(journal) : List.of();
        return !JournalScan.of(new SegmentReader(256 << 10), segments, identity.storageId(), SEQUENCE + 1)
                .extents()
                .isEmpty();
    }
}
