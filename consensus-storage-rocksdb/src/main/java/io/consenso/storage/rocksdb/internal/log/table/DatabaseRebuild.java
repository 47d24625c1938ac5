// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.table;

import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.internal.file.Diagnosis;
import io.consenso.storage.rocksdb.internal.log.format.Keys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Replaces a database that has a damaged table with a copy of what can be read. RocksDB can neither compact such a table
 * nor drop it. An entry that cannot be read gets an empty value, so that it is still known as damaged after a restart.
 *
 * <p>The copy is built in {@code rocksdb.new}. When it is complete, {@code rocksdb} becomes {@code rocksdb.old}, and the
 * copy takes its name.
 */
public final class DatabaseRebuild {
    private static final long BATCH_BYTES = 16 << 20;

    private DatabaseRebuild() {}

    /** Returns the directory that has the database, also if a crash has interrupted a rebuild. */
    public static Path locate(Path directory) {
        boolean isHalfSwapped =
                Files.notExists(directory) && Files.exists(old(directory)) && Files.exists(copy(directory));
        return isHalfSwapped ? copy(directory) : directory;
    }

    /** Completes an interrupted rebuild, or deletes what it has left. */
    public static void finish(Path directory) throws IOException {
        if (!locate(directory).equals(directory)) {
            DurableFiles.rename(copy(directory), directory);
        }
        if (Files.exists(directory) && (Files.exists(old(directory)) || Files.exists(copy(directory)))) {
            // The names must be durable before the old data goes, and before another copy is begun.
            DurableFiles.syncParent(directory);
            DurableFiles.deleteTree(old(directory));
            DurableFiles.deleteTree(copy(directory));
            DurableFiles.syncParent(directory);
        }
    }

    private static Path copy(Path directory) {
        return directory.resolveSibling(directory.getFileName() + ".new");
    }

    private static Path old(Path directory) {
        return directory.resolveSibling(directory.getFileName() + ".old");
    }

    /**
     * Builds the copy and exchanges the two. After an exception, the call may be repeated.
     *
     * @param moves one for each group
     * @param checkpoint the write of these moves, with all names
     */
    static void run(LogDatabase database, List<LogMove> moves, WriteBatch checkpoint)
            throws IOException, RocksDBException {
        Path directory = database.directory();
        database.finishRebuild();
        try {
            DurableFiles.createDirectories(copy(directory));
            try (LogDatabase target = LogDatabase.open(copy(directory), RocksOptions.defaults(), true)) {
                copyEntries(database, moves, target);
                target.write(checkpoint);
            }
            // It keeps its files open, so it can be read during the renames, and after one has failed.
            database.readFrom(copy(directory));
            DurableFiles.rename(directory, old(directory));
        } catch (IOException | RocksDBException e) {
            database.finishRebuild();
            throw e;
        }
        database.finishRebuild();
        database.rebuilt();
    }

    private static void copyEntries(LogDatabase source, List<LogMove> moves, LogDatabase target)
            throws IOException, RocksDBException {
        try (WriteBatch batch = new WriteBatch()) {
            for (LogMove move : moves) {
                EpochRuns entries = move.entries();
                for (long index = entries.atOrAfter(1); index != 0; index = entries.atOrAfter(index + 1)) {
                    batch.put(Keys.of(move.log().number(), index), read(source, move.log(), index));
                    if (batch.getDataSize() >= BATCH_BYTES) {
                        target.write(batch);
                        batch.clear();
                    }
                }
            }
            target.write(batch);
        }
    }

    private static byte[] read(LogDatabase source, RocksLog log, long index) throws IOException {
        try {
            byte[] stored = source.get(Keys.of(log.number(), index));
            if (stored != null) {
                return stored;
            }
        } catch (IOException e) {
            if (!Diagnosis.isDamage(e)) {
                throw e;
            }
        }
        // Otherwise this checkpoint or a later one writes it.
        if (log.journal().at(index) == null) {
            log.noteDamage(index);
        }
        return new byte[0];
    }
}
