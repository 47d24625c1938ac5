// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.runtime.internal.files.StateFiles;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * Creates the files of an {@link Overflow} in the storage, because the temporary directory may be read-only, small or in
 * memory. Uses that directory only if the storage has no place or too little space.
 */
record OverflowFiles(Storage storage, String group) implements Overflow.FileSource {
    private static final String PREFIX = "consenso-events-";

    @Override
    public FileChannel create(long bytes) throws IOException {
        Optional<Path> root = storage.stateDirectory(group);
        if (root.isEmpty() || storage.stateDisk().availableBytes() < bytes) {
            return open(Files.createTempFile(PREFIX, ".tmp"));
        }
        // A parent may also be the directory of the snapshots, which must be durable.
        StateFiles.create(root.get().toAbsolutePath(), storage.stateDisk());
        return open(Files.createTempFile(root.get(), PREFIX, ".tmp"));
    }

    /** The system deletes the file, also if the process is killed. */
    static FileChannel open(Path file) throws IOException {
        return FileChannel.open(
                file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
    }
}
