// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/** The disk under the {@linkplain Storage#stateDirectory directories} of states in files. Thread-safe. */
public interface StateDisk {
    /** Makes the content of a file durable, or the names in a directory. By default, with {@link FileChannel#force}. */
    default void sync(Path path) throws IOException {
        // Windows syncs only files that are open for writing, and no directories.
        boolean isWindows = path.getFileSystem().getSeparator().equals("\\");
        if (isWindows && Files.isDirectory(path)) {
            return;
        }
        try (FileChannel channel =
                FileChannel.open(path, isWindows ? StandardOpenOption.WRITE : StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Returns how many more bytes files may take, without what the log and compactions need. By default, any number. */
    default long availableBytes() {
        return Long.MAX_VALUE;
    }

    /** Returns how many more bytes fetched files may take. Compactions can wait for a fetch, so this may be more. */
    default long availableBytesForFetch() {
        return availableBytes();
    }

    /**
     * Returns the pause between two passes that read the files of a snapshot to find damage. Zero turns them off. By
     * default, 1 minute.
     */
    default Duration checkInterval() {
        return Duration.ofMinutes(1);
    }
}
