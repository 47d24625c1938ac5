// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.opening;

import io.consenso.ForeignText;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.internal.file.Logging;
import io.consenso.storage.rocksdb.internal.log.directory.HighWaterMark;
import io.consenso.storage.rocksdb.internal.log.directory.Identity;
import io.consenso.storage.rocksdb.internal.log.journal.JournalScan.Extent;
import io.consenso.storage.rocksdb.internal.log.journal.RecoveredJournal;
import io.consenso.storage.rocksdb.internal.log.journal.Segment;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Makes the files durable that a start has found, before the storage acknowledges anything that depends on them.
 *
 * <p>A copy of a directory may be only in the page cache, and may have holes where the journal had reserved space. To
 * sync the snapshots of thousands of groups takes too long for every start, so the {@link HighWaterMark} remembers that
 * it was done.
 */
final class StartupSync {
    private static final Logger LOG = ForeignText.logger(Logging.NAME);

    /** The depth of {@code snapshots/<group>/state/files/<file>}, the deepest file that must be durable. */
    private static final int DEPTH = 4;

    private StartupSync() {}

    /** Call this after all checks and before the first write to the journal. A full disk is no error. */
    static void sync(Path directory, List<Segment> segments, RecoveredJournal journal, HighWaterMark mark)
            throws IOException {
        if (mark.isStamped()) {
            // A write that failed or was cut short may be only in the cache.
            for (Segment segment : journal.segments()) {
                syncFile(segment.path());
            }
            mark.allowStamp();
            return;
        }
        for (Path part : List.of(directory.resolve("log"), directory.resolve("snapshots"))) {
            syncTree(part, DEPTH);
        }
        syncFile(Identity.path(directory));
        syncFile(HighWaterMark.path(directory));
        DurableFiles.syncDirectory(directory);
        syncAncestors(directory);
        if (fill(segments, journal, () -> freeBytes(segments.getFirst().path()))) {
            mark.allowStamp();
        }
    }

    /** Follows links, because a part may be on another volume. */
    private static void syncTree(Path path, int depth) throws IOException {
        if (Files.isRegularFile(path)) {
            syncFile(path);
        } else if (depth > 0 && Files.isDirectory(path) && !path.endsWith("lost+found")) {
            try (DirectoryStream<Path> children = Files.newDirectoryStream(path)) {
                for (Path child : children) {
                    // Closing any descriptor of a file releases the locks on it. LOG is RocksDB's text for
                    // people, which Windows does not let a second writer open.
                    if (!child.endsWith("LOCK") && !child.endsWith("LOG")) {
                        syncTree(child, depth - 1);
                    }
                }
            }
            DurableFiles.syncDirectory(path);
        }
    }

    private static void syncFile(Path file) throws IOException {
        try {
            DurableFiles.syncFile(file);
        } catch (NoSuchFileException _) {
            LOG.debug("RocksDB has deleted {} meanwhile", file);
        }
    }

    /**
     * Syncs the ancestors of the directory, because copying the storage may have created them. Stops at the first
     * ancestor that this user cannot have changed.
     */
    private static void syncAncestors(Path directory) throws IOException {
        for (Path parent = directory.getParent();
                parent != null && Files.isWritable(parent) && Files.isReadable(parent);
                parent = parent.getParent()) {
            try {
                DurableFiles.syncDirectory(parent);
            } catch (IOException e) {
                // It may be on another file system. The direct parent was synced when the directory was opened.
                LOG.debug("{} was not synced: {}", parent, e.toString());
                return;
            }
        }
    }

    private static long freeBytes(Path file) {
        // Some file systems do not report their size.
        return file.toFile().getTotalSpace() == 0
                ? Long.MAX_VALUE
                : file.toFile().getUsableSpace();
    }

    /** Fills the holes, first those of the segment that is written next. Returns whether none can be left. */
    static boolean fill(List<Segment> segments, RecoveredJournal journal, LongSupplier freeBytes) throws IOException {
        List<Segment> newestFirst = new ArrayList<>(journal.segments());
        Collections.reverse(newestFirst);
        Set<Segment> ordered = new LinkedHashSet<>(newestFirst);
        ordered.addAll(segments);
        for (Segment segment : ordered) {
            List<Extent> records = journal.extents().stream()
                    .filter(extent -> extent.segment() == segment)
                    .toList();
            segment.setAllocated(new SegmentPreallocator(segment, records, freeBytes).run());
        }
        return segments.stream().allMatch(Segment::isAllocated);
    }
}
