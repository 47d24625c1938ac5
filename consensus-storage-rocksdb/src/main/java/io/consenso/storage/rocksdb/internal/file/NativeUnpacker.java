// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.file;

import io.consenso.ForeignText;
import io.consenso.storage.rocksdb.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;

/**
 * Unpacks and loads the native library of RocksDB in the first directory that allows both. A temporary directory may be
 * read-only or mounted with {@code noexec}, so the directory of the data is the last choice. Deletes the file at once,
 * except on Windows, which cannot delete a loaded library.
 */
public final class NativeUnpacker {
    private static final Logger LOG = ForeignText.logger(Logging.NAME);

    private NativeUnpacker() {}

    /** Loads a library from a directory. */
    interface Loader {
        void load(Path directory) throws IOException;
    }

    /** Never throws. If no directory serves, {@code RocksDB.loadLibrary} tries again and reports its failure. */
    public static synchronized void tryLoad(List<Path> lastChoices) {
        // In this directory, the file has a fixed name, and the next process replaces it.
        if (System.getenv("ROCKSDB_SHAREDLIB_DIR") == null && RocksDB.rocksdbVersion() == null) {
            List<Path> places = new ArrayList<>(TemporaryDirectories.candidates());
            places.addAll(lastChoices);
            loadInFirst(places, directory -> NativeLibraryLoader.getInstance().loadLibrary(directory.toString()));
        }
    }

    static void loadInFirst(List<Path> places, Loader loader) {
        boolean isLoaded = false;
        for (int i = 0; i < places.size() && !isLoaded; i++) {
            try {
                Path directory = Files.createTempDirectory(places.get(i).toAbsolutePath(), "consenso-rocksdb");
                try {
                    loader.load(directory);
                    isLoaded = true;
                } finally {
                    if (!isLoaded || Platform.current().movesOpenFiles()) {
                        DurableFiles.deleteTree(directory);
                    }
                }
            } catch (IOException | RuntimeException | LinkageError e) {
                LOG.debug("cannot unpack, load or delete the native library of RocksDB in {}", places.get(i), e);
            }
        }
    }
}
