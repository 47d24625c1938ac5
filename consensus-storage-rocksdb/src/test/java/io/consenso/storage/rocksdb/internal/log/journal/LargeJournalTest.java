// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.consenso.PeerId;
import io.consenso.storage.rocksdb.CrashImage;
import io.consenso.storage.rocksdb.Damage;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.Writes;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The heap that a start needs depends neither on the length of the journal's files nor on the number of its records. */
final class LargeJournalTest {
    private static final PeerId SELF = PeerId.of("a");

    @TempDir
    Path directory;

    /** Without fsync, the files are sparse. */
    private RocksStorage open(long journalBytesMax) throws IOException {
        return RocksStorage.open(
                directory,
                SELF,
                RocksOptions.builder()
                        .journalBytesMax(journalBytesMax)
                        .fsync(false)
                        .build());
    }

    /** 0.2 gives each file a sixteenth of the journal. */
    private void assertReopensWithAFileOf(long bytes) throws IOException {
        try (RocksStorage storage = open(16 << 20)) {
            Writes.append(storage, 1, 21);
        }
        Damage.truncate(new CrashImage(directory).journal(), bytes);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        try (RocksStorage storage = open(16 * bytes)) {
            // Mostly garbage: each block that is looked at costs a little.
            assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan((16 << 20) + bytes / 16);
            assertThat(storage.log(Writes.GROUP).entries(1, 100, Long.MAX_VALUE))
                    .isEqualTo(Writes.entries(1, 21, 1));
        }
    }

    @Test
    void aLongFileIsReadInPieces() throws IOException {
        assertReopensWithAFileOf(64 << 20);
    }

    @Test
    @Tag("long")
    void aFileMayBeLongerThanAnArray() throws IOException {
        assertReopensWithAFileOf(2049L << 20);
    }

    @Test
    void theScanKeepsOnlyTheEndsOfARowOfRecords() throws IOException {
        long storageId;
        try (RocksStorage storage = open(16 << 20)) {
            storageId = storage.storageId();
            Writes.append(storage, 1, 1001);
        }
        List<Segment> segments = SegmentPool.list(directory.resolve("log/journal"));
        assertThat(JournalScan.of(new SegmentReader(0), segments, storageId, 1).extents())
                .singleElement()
                .matches(extent -> extent.last().sequence() > 100);
    }
}
