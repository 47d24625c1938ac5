// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.SnapshotStore.Stored;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Keeps a snapshot readable after a newer one has replaced it. Its stream stays open, and its files get further hard
 * links. One thread at a time reads, and any thread may close.
 */
public final class PinnedSnapshot implements Closeable {
    private static final Logger LOG = ForeignText.logger(PinnedSnapshot.class);

    private final SnapshotStore store;
    private final Stored whole;
    private final Optional<DirectorySnapshot> directory;
    private final Optional<Path> links;
    private final InputStream stream;
    private long position;

    /** Pins the newest snapshot. Throws if it is replaced meanwhile. */
    public PinnedSnapshot(SnapshotStore store, Optional<DirectoryStore> directories, Stored whole) throws IOException {
        this.store = store;
        this.whole = whole;
        directory = directories.flatMap(known -> known.find(whole));
        // A start deletes such a directory if a crash has left it.
        links = directory.map(_ -> directories.orElseThrow().files().newCapture());
        stream = store.open(whole);
        try {
            if (links.isPresent()) {
                Files.createDirectory(links.get());
                for (ListedFile file : files()) {
                    StateFiles.link(directories.orElseThrow().files().stored(file), linkOf(file));
                }
            }
        } catch (Throwable t) {
            close();
            throw t;
        }
    }

    private Path linkOf(ListedFile file) {
        return links.orElseThrow().resolve(file.key());
    }

    /** Returns the part before the files, which is all of a snapshot that is a stream. */
    public Stored head() {
        return directory.map(DirectorySnapshot::head).orElse(whole);
    }

    /** Returns the files whose contents follow the head. */
    public List<ListedFile> files() {
        return directory.map(found -> found.list().stored()).orElse(List.of());
    }

    /** Returns whether the snapshot takes disk space only because of this pin. */
    public boolean isReplaced() {
        return !store.latest().equals(Optional.of(whole));
    }

    /** Reads from the head or from one file. Once the snapshot is replaced, its head can only be read forwards. */
    public Bytes read(long offset, int length) throws IOException {
        if (offset < position) {
            return store.read(whole, offset, length);
        }
        byte[] bytes = new byte[length];
        if (offset < head().length()) {
            stream.skipNBytes(offset - position);
            position = offset + length;
            new DataInputStream(stream).readFully(bytes);
        } else {
            Map.Entry<Long, ListedFile> file = directory.orElseThrow().fileAt(offset);
            try (var in = new RandomAccessFile(linkOf(file.getValue()).toFile(), "r")) {
                in.seek(offset - file.getKey());
                in.readFully(bytes);
            }
        }
        return Bytes.wrap(bytes);
    }

    @Override
    public synchronized void close() {
        links.ifPresent(StateFiles::deleteQuietly);
        try {
            stream.close();
        } catch (IOException e) {
            LOG.debug("closing a snapshot that was only read failed", e);
        }
    }
}
