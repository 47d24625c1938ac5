// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the native library of RocksDB. RocksDB unpacks it into a new temporary file and deletes this only at a normal
 * exit, so each killed process would leave 17 MB. This class deletes the file as soon as it is loaded.
 */
final class NativeLibrary {
    private static final Logger LOG = LoggerFactory.getLogger(NativeLibrary.class);

    private NativeLibrary() {}

    static void load() {
        // In this directory, the file has a fixed name, and the next process replaces it.
        if (System.getenv("ROCKSDB_SHAREDLIB_DIR") == null && RocksDB.rocksdbVersion() == null) {
            try {
                loadAndDelete();
            } catch (IOException | RuntimeException | LinkageError e) {
                // For example, Windows cannot delete a loaded library. If it is not loaded, RocksDB tries it below.
                LOG.debug("cannot unpack or delete the native library of RocksDB", e);
            }
        }
        RocksDB.loadLibrary();
    }

    private static void loadAndDelete() throws IOException {
        Path directory = Files.createTempDirectory("consenso-rocksdb");
        try {
            NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
        } finally {
            DurableFiles.deleteTree(directory);
        }
    }
}
