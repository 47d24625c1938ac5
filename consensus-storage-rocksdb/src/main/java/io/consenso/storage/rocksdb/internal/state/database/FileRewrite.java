// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.storage.rocksdb.internal.file.NativeCalls;
import io.consenso.storage.rocksdb.internal.space.ManualCompactions;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.LevelMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Rewrites the files of a {@link StateDatabase} without deleted and overwritten rows, while commands continue. Its errors
 * leave the database usable. It writes no row, because a capture relies on being the last write.
 */
public final class FileRewrite {
    private static final int ATTEMPTS_MAX = 3;

    private final RocksDB db;
    private final Path directory;
    private final ManualCompactions compactions;
    private final ColumnFamilies families;
    private final Collection<Long> snapshots;
    private final NativeCalls calls;

    // Of the one erasure that runs.
    private long sequence;
    private Set<String> replaced = Set.of();
    private final List<String> unknown = new ArrayList<>();

    private interface Work {
        void run() throws RocksDBException, IOException;
    }

    /** @param calls those for which the database waits before it closes */
    FileRewrite(
            RocksDB db,
            Path directory,
            ManualCompactions compactions,
            ColumnFamilies families,
            Collection<Long> snapshots,
            NativeCalls calls) {
        this.db = db;
        this.directory = directory;
        this.compactions = compactions;
        this.families = families;
        this.snapshots = snapshots;
        this.calls = calls;
    }

    /** Lets the next rewrite drop what the writes so far have deleted. */
    public void mark() throws IOException {
        whileOpen(() -> sequence = db.getLatestSequenceNumber());
    }

    /** Returns false, and does nothing, while a view from before the {@link #mark} keeps its rows. */
    public boolean tryRewriteAll(long availableBytes) throws IOException {
        if (hasOlderView()) {
            return false;
        }
        whileOpen(() -> {
            replaced = liveFiles();
            // The last snapshot keeps all old files. The room for the compaction itself is not counted as available.
            long needed = replaced.stream()
                    .mapToLong(name -> directory.resolve(name).toFile().length())
                    .sum();
            if (needed > availableBytes) {
                throw new IOException(
                        "it needs " + ((needed >> 20) + 1) + " MiB of free space above the reserve, and has "
                                + Math.max(0, availableBytes >> 20) + " MiB");
            }
            try (ColumnFamilies.Pinned pinned = families.pinAll()) {
                for (ColumnFamilyHandle family : pinned.handles()) {
                    rewriteWithBlobs(family);
                }
            }
        });
        return true;
    }

    private boolean hasOlderView() {
        return snapshots.stream().anyMatch(snapshot -> snapshot < sequence);
    }

    /** A compaction copies the values in blob files only as far as the options ask for it. */
    private void rewriteWithBlobs(ColumnFamilyHandle family) throws RocksDBException, IOException {
        if (replaced.stream().noneMatch(name -> name.endsWith(".blob"))) {
            rewrite(family);
            return;
        }
        var before = db.getOptions(family);
        collectBlobs(family, true, 1);
        try {
            rewrite(family);
        } finally {
            collectBlobs(family, before.enableBlobGarbageCollection(), before.blobGarbageCollectionAgeCutoff());
        }
    }

    private void collectBlobs(ColumnFamilyHandle family, boolean isEnabled, double fraction) throws RocksDBException {
        db.setOptions(
                family,
                MutableColumnFamilyOptions.builder()
                        .setEnableBlobGarbageCollection(isEnabled)
                        .setBlobGarbageCollectionAgeCutoff(fraction)
                        .build());
    }

    /** Deletions vanish only in the last level, and another compaction may begin a deeper one meanwhile. */
    private void rewrite(ColumnFamilyHandle family) throws RocksDBException, IOException {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            if (!compactions.run(db, family, null, null, BottommostLevelCompaction.kForce)) {
                throw new IOException("the rewrite was cancelled, because the state has closed or space has run out");
            }
            List<LevelMetaData> levels = db.getColumnFamilyMetaData(family).levels().stream()
                    .filter(level -> !level.files().isEmpty())
                    .toList();
            if (levels.stream()
                    .limit(Math.max(0, levels.size() - 1))
                    .flatMap(level -> level.files().stream())
                    .allMatch(file -> file.smallestSeqno() > sequence)) {
                return;
            }
        }
        throw new IOException("RocksDB leaves old rows above the last level");
    }

    /** Rewrites the own rows, the manifest and the log of RocksDB. Waits for views like {@link #tryRewriteAll}. */
    public boolean tryRewriteRecords() throws IOException {
        if (hasOlderView()) {
            return false;
        }
        whileOpen(() -> {
            rewrite(db.getDefaultColumnFamily());
            // A manifest keeps the first and the last key of each former file. The next change now begins a new one.
            List<String> manifests = list("MANIFEST-*");
            limitManifest(1, 0);
            try {
                rewrite(db.getDefaultColumnFamily());
            } finally {
                limitManifest(1 << 20, 500);
            }
            replaced = Stream.concat(replaced.stream(), manifests.stream()).collect(Collectors.toSet());
            unknown.clear();
            unknown.addAll(list("{*.sst*,*.blob*,MANIFEST-*}"));
            for (String name : list("LOG.old.*")) {
                Files.deleteIfExists(directory.resolve(name));
            }
            for (String name : list("LOG")) {
                Files.write(directory.resolve(name), new byte[0]);
            }
        });
        return true;
    }

    /** RocksDB can change these two options while it runs, but its builder in Java does not know them. */
    private void limitManifest(long bytes, int extraPercent) throws RocksDBException, IOException {
        try {
            var constructor = MutableDBOptions.class.getDeclaredConstructor(String[].class, String[].class);
            constructor.setAccessible(true);
            db.setDBOptions(constructor.newInstance(
                    new String[] {"max_manifest_file_size", "max_manifest_space_amp_pct"},
                    new String[] {Long.toString(bytes), Integer.toString(extraPercent)}));
        } catch (ReflectiveOperationException e) {
            throw new IOException("this version of RocksDB cannot replace its manifest", e);
        }
    }

    /** Returns whether RocksDB has deleted the former files, also those that the rewrite has used in between. */
    public boolean areOldFilesGone() throws IOException {
        whileOpen(() -> {
            Set<String> live = liveFiles();
            unknown.removeIf(name ->
                    (live.contains(name) && !replaced.contains(name)) || Files.notExists(directory.resolve(name)));
        });
        return unknown.isEmpty();
    }

    private Set<String> liveFiles() throws RocksDBException {
        return db.getLiveFiles(false).files.stream()
                .map(path -> path.substring(path.lastIndexOf('/') + 1))
                .collect(Collectors.toSet());
    }

    private List<String> list(String pattern) throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, pattern)) {
            found.forEach(file -> names.add(String.valueOf(file.getFileName())));
        }
        return names;
    }

    private void whileOpen(Work work) throws IOException {
        calls.run(() -> run(work), () -> {
            throw new IOException("the state is closed");
        });
    }

    private boolean run(Work work) throws IOException {
        try {
            work.run();
            return true;
        } catch (RocksDBException | IllegalArgumentException e) {
            // The second one reports a status that RocksDB's Java API does not know.
            throw new IOException("RocksDB has not rewritten its files; it may lack space: " + e.getMessage(), e);
        }
    }
}
