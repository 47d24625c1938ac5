// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.storage.rocksdb.internal.space.ManualCompactions;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget.Use;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyMetaData;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

/**
 * Merges small neighbouring files of a column family. Each capture flushes a file, and RocksDB merges only files that
 * overlap. So a table with rising keys would keep a file for each snapshot.
 *
 * <p>A merged file is new to snapshots and the archive. So a file takes part only if it is tiny, or if the others are at
 * least as large together. A row is thus rewritten a few times, until its file is not small any more.
 */
final class SmallFiles {
    private static final int CLUSTERS_MIN = 6;
    private static final long TINY_BYTES = 256 << 10;
    private static final long SMALL_BYTES_MAX = 8 << 20;

    /** A merge can wait, so it takes at most one in so many bytes of the room for compactions. */
    private static final int ROOM_PARTS = 16;

    /** Files of any levels whose keys overlap each other, and no other file. */
    private static final class Cluster {
        private final byte[] firstKey;
        private byte[] lastKey = {};
        private long bytes;
        private boolean isBusy;

        Cluster(byte[] firstKey) {
            this.firstKey = firstKey;
        }

        void add(SstFileMetaData file) {
            lastKey = Arrays.compareUnsigned(file.largestKey(), lastKey) > 0 ? file.largestKey() : lastKey;
            bytes += file.size();
            isBusy |= file.beingCompacted();
        }
    }

    private SmallFiles() {}

    /** Blocks while it merges. */
    static void merge(RocksDB db, ColumnFamilyHandle family, ManualCompactions compactions, SpaceBudget budget)
            throws RocksDBException {
        ColumnFamilyMetaData stored = db.getColumnFamilyMetaData(family);
        if (stored.fileCount() < CLUSTERS_MIN) {
            return;
        }
        try (ColumnFamilyOptions tuned = family.getDescriptor().getOptions()) {
            if (tuned.disableAutoCompactions()) {
                return;
            }
            for (List<Cluster> run :
                    runs(clusters(stored), Math.min(SMALL_BYTES_MAX, tuned.targetFileSizeBase() / 4))) {
                if (budget.allows(Use.MANUAL_COMPACTION, ROOM_PARTS * bytes(run))) {
                    byte[] last = run.getLast().lastKey;
                    compactions.run(db, family, run.getFirst().firstKey, last, BottommostLevelCompaction.kForce);
                }
            }
        }
    }

    private static List<Cluster> clusters(ColumnFamilyMetaData stored) {
        List<SstFileMetaData> files = stored.levels().stream()
                .flatMap(level -> level.files().stream())
                .sorted(Comparator.comparing(SstFileMetaData::smallestKey, Arrays::compareUnsigned))
                .toList();
        List<Cluster> clusters = new ArrayList<>();
        Cluster last = null;
        for (SstFileMetaData file : files) {
            if (last == null || Arrays.compareUnsigned(file.smallestKey(), last.lastKey) > 0) {
                last = new Cluster(file.smallestKey());
                clusters.add(last);
            }
            last.add(file);
        }
        return clusters;
    }

    /** Returns the neighbours to merge. Each run has a bounded size. */
    private static List<List<Cluster>> runs(List<Cluster> clusters, long smallBytes) {
        List<List<Cluster>> runs = new ArrayList<>();
        int from = 0;
        long bytes = 0;
        for (int i = 0; i < clusters.size(); i++) {
            Cluster next = clusters.get(i);
            boolean stays = next.isBusy || next.bytes >= smallBytes;
            bytes += next.bytes;
            if (stays || bytes >= CLUSTERS_MIN * smallBytes || i == clusters.size() - 1) {
                addBalanced(clusters.subList(from, stays ? i : i + 1), runs);
                from = i + 1;
                bytes = 0;
            }
        }
        return runs;
    }

    /** Adds the run, or its parts on both sides of a cluster that is larger than all others together. */
    private static void addBalanced(List<Cluster> run, List<List<Cluster>> runs) {
        if (run.size() < CLUSTERS_MIN) {
            return;
        }
        long bytesMax = Math.max(TINY_BYTES, bytes(run) / 2);
        for (int i = 0; i < run.size(); i++) {
            if (run.get(i).bytes > bytesMax) {
                addBalanced(run.subList(0, i), runs);
                addBalanced(run.subList(i + 1, run.size()), runs);
                return;
            }
        }
        runs.add(run);
    }

    private static long bytes(List<Cluster> run) {
        return run.stream().mapToLong(cluster -> cluster.bytes).sum();
    }
}
