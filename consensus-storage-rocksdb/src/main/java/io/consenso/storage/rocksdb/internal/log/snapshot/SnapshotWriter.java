// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.snapshot;

import io.consenso.SnapshotMeta;
import io.consenso.spi.SnapshotStore.Stored;
import io.consenso.spi.SnapshotStore.Writing;
import io.consenso.storage.rocksdb.DurableFiles;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Writes a snapshot to a temporary file. The file already has the final format, but {@link #commit} adds the footer.
 * Not thread-safe.
 *
 * <p>The reserve that a snapshot must leave on the disk is at least two files of the journal. If a snapshot does not
 * fit or cannot be written, its file is deleted.
 */
final class SnapshotWriter implements Writing {
    private static final long CHECK_BYTES = 1 << 20;

    /** One sync of a large file would keep the disk busy for seconds, and writes to the log would wait for it. */
    private static final long SYNC_BYTES = 32 << 20;

    private final SnapshotDirectory directory;
    private final Path path;
    private final RandomAccessFile file;
    private final SnapshotMeta meta;
    private final Optional<Stored> expected;
    private final CRC32C crc = new CRC32C();
    private final OutputStream buffered;
    private final OutputStream out = new Content();
    private long position;
    private long checkedAt;

    /** Another thread sets this when it closes the storage. */
    private volatile boolean done;

    private SnapshotWriter(
            SnapshotDirectory directory, Path path, RandomAccessFile file, SnapshotMeta meta, Optional<Stored> expected)
            throws IOException {
        this.directory = directory;
        this.path = path;
        this.file = file;
        this.meta = meta;
        this.expected = expected;
        buffered = new BufferedOutputStream(new FileOutputStream(file.getFD()), 64 << 10);
    }

    static SnapshotWriter create(SnapshotDirectory directory, Path path, SnapshotMeta meta) throws IOException {
        return open(directory, path, meta, Optional.empty());
    }

    static SnapshotWriter fetch(SnapshotDirectory directory, Path path, Stored expected) throws IOException {
        return open(directory, path, expected.meta(), Optional.of(expected));
    }

    private static SnapshotWriter open(
            SnapshotDirectory directory, Path path, SnapshotMeta meta, Optional<Stored> expected) throws IOException {
        RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw");
        try {
            SnapshotWriter writing = new SnapshotWriter(directory, path, file, meta, expected);
            if (expected.isEmpty() || !writing.resume()) {
                file.setLength(0);
                file.write(SnapshotFile.encodeHeader(directory.owner(), meta, expected));
            }
            writing.orDiscard(() -> writing.checkReserve(0));
            return writing;
        } catch (Throwable t) {
            file.close();
            throw t;
        }
    }

    /** Continues an earlier fetch of exactly this snapshot. Returns false if there is none. */
    private boolean resume() throws IOException {
        SnapshotFile.Header header;
        try {
            header = SnapshotFile.readHeader(directory.owner(), path, file);
        } catch (IOException _) {
            // The file is new, or a crash truncated it.
            file.seek(0);
            return false;
        }
        if (!header.expected().equals(expected)) {
            file.seek(0);
            return false;
        }
        // Bytes after the content belong to the footer of an unfinished commit.
        long present = Math.min(file.length() - header.length(), expected.get().length());
        SnapshotFile.checksum(path, file, present, crc);
        file.setLength(header.length() + present);
        position = present;
        return true;
    }

    boolean isDone() {
        return done;
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public OutputStream out() {
        return out;
    }

    @Override
    public Stored commit() throws IOException {
        if (done) {
            throw new IOException("snapshot " + path + " was already committed, closed or replaced by another");
        }
        orDiscard(buffered::flush);
        Stored stored = new Stored(meta, position, (int) crc.getValue());
        if (expected.isPresent() && !expected.get().equals(stored)) {
            discard();
            throw new IOException(
                    "the fetched snapshot was discarded: expected " + expected.get() + ", received " + stored);
        }
        orDiscard(() -> {
            file.write(SnapshotFile.encodeFooter(stored.length(), stored.checksum()));
            DurableFiles.sync(file.getFD(), path);
        });
        done = true;
        file.close();
        directory.install(path, stored);
        return stored;
    }

    /** Checks that there is enough disk space. Call this before writing the next {@code next} bytes. */
    private void checkReserve(int next) throws IOException {
        long length = Math.max(position + next, expected.map(Stored::length).orElse(0L));
        directory.budget().requireSnapshot(path, length, length - position);
        checkedAt = position + next;
    }

    private interface FileAction {
        void run() throws IOException;
    }

    /**
     * Runs the action and deletes the file if it fails. The log may need the space. Also, after a failed sync it is
     * unknown what is on disk, and a second sync would not write it.
     */
    private void orDiscard(FileAction action) throws IOException {
        try {
            action.run();
        } catch (IOException e) {
            try {
                discard();
            } catch (IOException suppressed) {
                e.addSuppressed(suppressed);
            }
            throw e;
        }
    }

    private void discard() throws IOException {
        done = true;
        file.close();
        directory.discard(path);
    }

    @Override
    public void close() throws IOException {
        if (done) {
            return;
        }
        if (expected.isEmpty()) {
            discard();
            return;
        }
        done = true;
        orDiscard(buffered::flush);
        file.close();
        directory.deleteOutdatedFetch();
    }

    private final class Content extends OutputStream {
        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] source, int offset, int length) throws IOException {
            if (done) {
                throw new IOException("snapshot " + path + " is no longer being written");
            }
            orDiscard(() -> {
                if (position + length - checkedAt >= CHECK_BYTES) {
                    checkReserve(length);
                }
                buffered.write(source, offset, length);
                if ((position + length) / SYNC_BYTES > position / SYNC_BYTES) {
                    DurableFiles.sync(file.getFD(), path);
                }
            });
            crc.update(source, offset, length);
            position += length;
        }

        @Override
        public void flush() throws IOException {
            buffered.flush();
        }
    }
}
