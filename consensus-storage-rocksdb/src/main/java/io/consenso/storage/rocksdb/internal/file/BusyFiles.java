// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.file;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Deletes and renames files that another thread, or a virus scanner, may be reading. Windows refuses that until the reader
 * has closed the file, so the call is repeated there for about two seconds. Does not sync.
 */
public final class BusyFiles {
    private static final int ATTEMPTS_MAX = 12;

    private BusyFiles() {}

    interface Change {
        void run() throws IOException;
    }

    public static void delete(Path file) throws IOException {
        retry(() -> Files.delete(file));
    }

    /** Renames the file atomically, and replaces an existing one. */
    public static void move(Path from, Path to) throws IOException {
        retry(() -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING));
    }

    static void retry(Change change) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                change.run();
                return;
            } catch (FileSystemException e) {
                // A sharing violation has no class of its own, and its text is translated.
                boolean mayBeOpen = e instanceof AccessDeniedException || e.getClass() == FileSystemException.class;
                if (Platform.current().movesOpenFiles() || !mayBeOpen || attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
            boolean isInterrupted = Thread.interrupted();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1L << (attempt - 1)));
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
