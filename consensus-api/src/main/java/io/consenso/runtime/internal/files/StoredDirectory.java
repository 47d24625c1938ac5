// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import io.consenso.spi.SnapshotStore;
import io.consenso.spi.SnapshotStore.Stored;
import io.consenso.spi.Storage;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/** Reads a snapshot that is a directory from a storage. Changes nothing. */
public final class StoredDirectory {
    private StoredDirectory() {}

    /** Returns empty for a stream. The head of the result is shorter than the stored snapshot if that is the whole. */
    static Optional<DirectorySnapshot> read(SnapshotStore store, Stored stored) throws IOException {
        try (Counted in = new Counted(store.open(stored))) {
            Optional<FileList> list = DirectoryHeader.readList(in);
            Stored head =
                    new Stored(stored.meta(), in.length, (int) in.getChecksum().getValue());
            return list.map(files -> new DirectorySnapshot(head, files));
        }
    }

    /**
     * Verifies the newest snapshot of a group, with its files if it is a directory. Returns the first damage to a file.
     *
     * @throws IOException if the storage's own part is damaged, or a file cannot be read
     */
    public static Optional<String> damage(Storage storage, String group) throws IOException {
        SnapshotStore store = storage.snapshots(group);
        Optional<Stored> newest = store.latest();
        if (newest.isEmpty()) {
            return Optional.empty();
        }
        Optional<DirectorySnapshot> found = read(store, newest.get()).filter(read -> read.hasHead(newest.get()));
        try {
            for (ListedFile file :
                    found.map(snapshot -> snapshot.list().stored()).orElse(List.of())) {
                Path root = storage.stateDirectory(group).orElseThrow(() -> DamagedFileException.missing(file));
                FileReading.verify(StateFiles.stored(root, file), file, OutputStream.nullOutputStream());
            }
            return Optional.empty();
        } catch (DamagedFileException e) {
            return Optional.ofNullable(e.getMessage());
        }
    }

    /** Counts the bytes that are read, and computes their checksum. */
    private static final class Counted extends CheckedInputStream {
        private long length;

        Counted(InputStream in) {
            super(new BufferedInputStream(in), new CRC32C());
        }

        @Override
        public int read() throws IOException {
            int value = super.read();
            length += value < 0 ? 0 : 1;
            return value;
        }

        @Override
        public int read(byte[] target, int offset, int bytesMax) throws IOException {
            int bytes = super.read(target, offset, bytesMax);
            length += Math.max(0, bytes);
            return bytes;
        }
    }
}
