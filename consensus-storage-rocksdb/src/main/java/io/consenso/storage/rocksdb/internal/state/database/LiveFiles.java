// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.internal.memory.DirectMemory;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Makes a checkpoint of a database. RocksDB's own {@code Checkpoint} syncs each file that it writes, and waits for
 * compactions if there are many new tables. Commands would wait for both.
 */
public final class LiveFiles {
    private LiveFiles() {}

    public static boolean isImmutable(String name) {
        return name.endsWith(".sst") || name.endsWith(".blob");
    }

    /** Creates {@code target} with all that the database has flushed. */
    static void capture(RocksDB db, Path live, Path target) throws RocksDBException, IOException {
        Files.createDirectories(target);
        db.disableFileDeletions();
        try {
            RocksDB.LiveFiles files = db.getLiveFiles(false);
            for (String path : files.files) {
                String name = path.substring(path.lastIndexOf('/') + 1);
                if (isImmutable(name)) {
                    link(live.resolve(name), target.resolve(name));
                } else if (name.startsWith("MANIFEST-")) {
                    // A compaction may append to the manifest, or begin another one.
                    copyStart(live.resolve(name), files.manifestFileSize, target.resolve(name));
                    Files.writeString(target.resolve("CURRENT"), name + "\n");
                }
            }
        } finally {
            db.enableFileDeletions();
        }
    }

    private static void link(Path file, Path link) throws IOException {
        try {
            Files.createLink(link, file);
        } catch (UnsupportedOperationException | FileSystemException _) {
            // Some file systems have no hard links. Any other cause also fails the copy.
            Files.copy(file, link);
        }
    }

    private static void copyStart(Path file, long length, Path copy) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] start = new byte[Math.toIntExact(length)];
            for (int at = 0; at < start.length; ) {
                int count = in.read(start, at, DirectMemory.pieceBytes(start.length - at));
                if (count < 0) {
                    throw new EOFException(file + " is shorter than " + length + " bytes");
                }
                at += count;
            }
            Files.write(copy, start);
        }
    }
}
