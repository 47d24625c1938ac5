// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Streams a stored snapshot as a backup has it: the head of a directory is followed by its files. Changes nothing. */
public final class WholeSnapshot extends InputStream {
    private final Optional<Path> root;
    private final Iterator<ListedFile> files;
    private InputStream part;

    private WholeSnapshot(InputStream head, Optional<Path> root, List<ListedFile> files) {
        part = head;
        this.root = root;
        this.files = files.iterator();
    }

    /** Opens a snapshot in a storage that no node uses. Each file is verified before its first byte is returned. */
    public static InputStream open(Storage storage, String group, SnapshotStore.Stored stored) throws IOException {
        SnapshotStore store = storage.snapshots(group);
        List<ListedFile> files = StoredDirectory.read(store, stored)
                .filter(directory -> directory.hasHead(stored))
                .map(directory -> directory.list().stored())
                .orElse(List.of());
        InputStream head = store.open(stored);
        return files.isEmpty() ? head : new WholeSnapshot(head, storage.stateDirectory(group), files);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] target, int offset, int bytesMax) throws IOException {
        int bytes = bytesMax == 0 ? 0 : part.read(target, offset, bytesMax);
        while (bytes < 0 && files.hasNext()) {
            part.close();
            ListedFile file = files.next();
            Path path = StateFiles.stored(root.orElseThrow(() -> DamagedFileException.missing(file)), file);
            FileReading.verify(path, file, OutputStream.nullOutputStream());
            part = Files.newInputStream(path);
            bytes = part.read(target, offset, bytesMax);
        }
        return bytes;
    }

    @Override
    public void close() throws IOException {
        part.close();
    }
}
