// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.OwnerFiles;
import io.consenso.storage.rocksdb.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.HexFormat;

/**
 * A new file that will replace another one. It is created exclusively, so no two writers share it: as
 * {@code FILE.partial}, or with a random part if that exists. Unless it is committed, it is deleted when it is closed or a
 * signal ends the process.
 */
final class PartialFile implements Closeable {
    private static final int STEM_BYTES_MAX = 230;

    private final Path target;
    private final Path path;
    private final Thread atExit = new Thread(this::discardAtExit, "consenso-partial-file");

    /** After the rename or the deletion, the name may belong to another writer. Guarded by this. */
    private boolean ownsName = true;

    PartialFile(Path target) throws IOException {
        this.target = target;
        path = create(target);
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    private static Path create(Path target) throws IOException {
        String name = String.valueOf(target.getFileName());
        // The name of the target may leave no room for a suffix.
        String stem = name.getBytes(StandardCharsets.UTF_8).length <= STEM_BYTES_MAX ? name : "backup";
        try {
            return OwnerFiles.createFile(target.resolveSibling(stem + ".partial"));
        } catch (FileAlreadyExistsException _) {
            String random = HexFormat.of().toHexDigits(new SecureRandom().nextLong());
            return OwnerFiles.createFile(target.resolveSibling(stem + "." + random + ".partial"));
        }
    }

    Path path() {
        return path;
    }

    /** Replaces the target, durably. The content must be synced already. */
    synchronized void commit() throws IOException {
        if (!ownsName) {
            throw new IOException(path + " was discarded");
        }
        Files.move(path, target, StandardCopyOption.ATOMIC_MOVE);
        ownsName = false;
        DurableFiles.syncParent(target);
    }

    private synchronized void discard() throws IOException {
        if (ownsName) {
            ownsName = false;
            Files.deleteIfExists(path);
        }
    }

    private void discardAtExit() {
        try {
            discard();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        discard();
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException _) {
            // The process is ending.
        }
    }
}
