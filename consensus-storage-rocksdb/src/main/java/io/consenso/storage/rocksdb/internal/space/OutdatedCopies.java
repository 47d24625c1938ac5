// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.space;

import io.consenso.ForeignText;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.internal.file.Logging;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * The copies that a take-over has moved aside, because another node had a more recent one. They stay for the operator,
 * unless a running replica needs their room. Thread-safe.
 */
public final class OutdatedCopies {
    /** The name of such a folder, before the time. */
    public static final String PREFIX = "outdated-";

    private static final Logger LOG = ForeignText.logger(Logging.NAME);

    private final Path directory;
    private final AtomicBoolean isRoomNeeded = new AtomicBoolean();

    OutdatedCopies(Path directory) {
        this.directory = directory;
    }

    void needRoom() {
        isRoomNeeded.set(true);
    }

    /** Deletes all of them, if their room was needed since the last call. */
    void deleteIfNeeded() throws IOException {
        if (isRoomNeeded.getAndSet(false)) {
            try (DirectoryStream<Path> copies = Files.newDirectoryStream(directory, PREFIX + "[0-9]*")) {
                for (Path copy : copies) {
                    LOG.warn(
                            "deletes {}, which a take-over has moved aside, because the new copy needs the room", copy);
                    DurableFiles.deleteTree(copy);
                }
            }
        }
    }
}
