// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import io.consenso.spi.SnapshotStore.Stored;
import io.consenso.spi.SnapshotStore.Writing;
import io.consenso.spi.StorageFullException;
import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes the stream of a directory into files. A file gets its key as its name when it is verified and synced. Such files
 * are skipped, whichever snapshot they were fetched for, and so are those of this replica's own snapshot. Not thread-safe.
 *
 * <p>A partial file is continued, so a fetch keeps its progress if the peer takes a newer snapshot. Files that two
 * replicas have written themselves never have the same key.
 */
public final class DirectoryFetch implements Writing {
    private static final String HEAD = "HEAD";
    private static final String INDEX = "INDEX-";
    private static final String PART = ".part";

    /** One sync of a large file would keep the disk busy for seconds, and writes to the log would wait for it. */
    private static final long SYNC_BYTES = 32 << 20;

    private final DirectoryStore store;
    private final StateFiles files;
    private final Path directory;
    private final Stored whole;
    private final long headBytes;
    private final OutputStream out = new Content();

    /** The parts that are not complete, by their offset in the whole. */
    private final TreeMap<Long, Part> missing = new TreeMap<>();

    private @Nullable FileList list;
    private long position;
    private boolean isDone;

    DirectoryFetch(DirectoryStore store, Stored whole, long headBytes) throws IOException {
        if (headBytes <= 0 || headBytes > whole.length()) {
            throw new IOException("a snapshot of " + whole.length() + " bytes has no head of " + headBytes);
        }
        this.store = store;
        this.whole = whole;
        this.headBytes = headBytes;
        files = store.files();
        directory = files.fetch();
        Files.createDirectories(directory);
        Files.deleteIfExists(directory.resolve(HEAD));
        requireSpace(headBytes);
        missing.put(0L, new Part(0, headBytes, directory.resolve(HEAD), null));
    }

    /** Deletes an unfinished fetch, unless it is of a snapshot after this index. */
    static void deleteUpTo(StateFiles files, long index) throws IOException {
        if (Files.isDirectory(files.fetch())
                && StateFiles.children(files.fetch()).stream()
                        .map(child -> String.valueOf(child.getFileName()))
                        .noneMatch(name -> name.startsWith(INDEX) && name.compareTo(indexName(index)) > 0)) {
            StateFiles.delete(files.fetch());
        }
    }

    private static String indexName(long index) {
        return INDEX + HexFormat.of().toHexDigits(index);
    }

    boolean isDone() {
        return isDone;
    }

    @Override
    public long position() {
        return position;
    }

    /** Returns the offset of the next byte that is needed. Bytes between the position and it are ignored. */
    public long needed() {
        return missing.isEmpty()
                ? whole.length()
                : missing.firstEntry().getValue().needed();
    }

    /** Moves the position to the next byte that is needed. */
    public void skip() {
        position = needed();
    }

    @Override
    public OutputStream out() {
        return out;
    }

    private void write(byte[] source, int offset, int count) throws IOException {
        if (isDone || count > whole.length() - position) {
            throw new IOException("the snapshot is complete or closed");
        }
        for (int done = 0; done < count; ) {
            int bytes;
            if (position < needed()) {
                bytes = (int) Math.min(count - done, needed() - position);
            } else {
                Part part = missing.firstEntry().getValue();
                bytes = (int) Math.min(count - done, part.left());
                part.write(source, offset + done, bytes);
                if (part.left() == 0) {
                    finish(part);
                }
            }
            done += bytes;
            position += bytes;
        }
    }

    private void finish(Part part) throws IOException {
        part.close();
        missing.remove(part.offset);
        if (part.file == null) {
            plan(part.reading.checksum());
            return;
        }
        try {
            if (!part.reading.matches(part.file)) {
                throw new IOException("the fetched file " + part.file.name() + " has a wrong checksum");
            }
            files.disk().sync(part.path);
        } catch (IOException e) {
            // After a failed sync, a second one would not write the data.
            StateFiles.deleteQuietly(part.path);
            throw e;
        }
        Files.move(part.path, directory.resolve(part.file.key()), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Reads the list, deletes the files that are not in it, and finds those that are missing. */
    private void plan(int headChecksum) throws IOException {
        FileList listed = readList(headChecksum);
        String index = indexName(whole.meta().index());
        Set<String> names = new HashSet<>(List.of(HEAD, index));
        listed.keys().forEach(key -> names.addAll(List.of(key, key + PART)));
        new FileOutputStream(directory.resolve(index).toFile()).close();
        StateFiles.retain(directory, names);
        long offset = headBytes;
        for (ListedFile file : listed.stored()) {
            if (!isPresent(file)) {
                Part part = new Part(offset, file.length(), directory.resolve(file.key() + PART), file);
                part.resume();
                missing.put(offset, part);
            }
            offset += file.length();
        }
        requireSpace(missing.values().stream().mapToLong(Part::left).sum());
        list = listed;
    }

    private FileList readList(int headChecksum) throws IOException {
        try (InputStream in = new BufferedInputStream(
                new FileInputStream(directory.resolve(HEAD).toFile()))) {
            FileList listed =
                    DirectoryHeader.readList(in).orElseThrow(() -> new IOException("the snapshot is no directory"));
            if (in.read() >= 0
                    || headBytes + listed.bytes() != whole.length()
                    || listed.checksumAfter(headChecksum) != whole.checksum()) {
                throw new IOException("the list of files does not match the length and checksum of the snapshot");
            }
            return listed;
        }
    }

    /** An own file gets a link, because a snapshot of this replica may delete it during the fetch. */
    private boolean isPresent(ListedFile file) throws IOException {
        Path fetched = directory.resolve(file.key());
        Path own = files.stored(file);
        if (!Files.exists(fetched) && Files.exists(own)) {
            Files.createLink(fetched, own);
        }
        try {
            FileReading.requireLength(fetched, file);
            if (store.needsVerification() && StateFiles.isSameFile(fetched, own)) {
                FileReading.verify(fetched, file, OutputStream.nullOutputStream());
            }
            return true;
        } catch (DamagedFileException _) {
            Files.deleteIfExists(fetched);
            return false;
        }
    }

    private void requireSpace(long bytes) throws IOException {
        long available = files.disk().availableBytesForFetch();
        if (bytes > 0 && bytes > available) {
            throw new StorageFullException("not enough disk space for the snapshot in " + directory + ": it needs "
                    + bytes + " more bytes, and " + Math.max(0, available) + " are available");
        }
    }

    @Override
    public Stored commit() throws IOException {
        FileList listed = list;
        if (isDone || listed == null || !missing.isEmpty()) {
            throw new IOException("the fetched snapshot is incomplete or closed");
        }
        isDone = true;
        for (ListedFile file : listed.stored()) {
            StateFiles.link(directory.resolve(file.key()), files.stored(file));
        }
        return store.commit(whole.meta(), listed, head -> {
            FileReading reading = new FileReading(directory.resolve(HEAD));
            reading.read(headBytes, head);
            if (reading.position() != headBytes || listed.checksumAfter(reading.checksum()) != whole.checksum()) {
                throw new IOException("the head of the fetched snapshot has changed");
            }
        });
    }

    @Override
    public void close() throws IOException {
        isDone = true;
        if (!missing.isEmpty()) {
            missing.firstEntry().getValue().close();
        }
    }

    /** The head, or a file. */
    private final class Part {
        final long offset;
        final long length;
        final Path path;
        final @Nullable ListedFile file;
        final FileReading reading;
        private @Nullable OutputStream appending;

        Part(long offset, long length, Path path, @Nullable ListedFile file) {
            this.offset = offset;
            this.length = length;
            this.path = path;
            this.file = file;
            reading = new FileReading(path);
        }

        /** Keeps what an earlier fetch has written, but not the last byte, whose arrival completes the file. */
        void resume() throws IOException {
            if (Files.exists(path)) {
                try (RandomAccessFile earlier = new RandomAccessFile(path.toFile(), "rw")) {
                    earlier.setLength(Math.min(earlier.length(), length - 1));
                }
                reading.read(length, OutputStream.nullOutputStream());
            }
        }

        long needed() {
            return offset + reading.position();
        }

        long left() {
            return length - reading.position();
        }

        void write(byte[] source, int from, int count) throws IOException {
            if (appending == null) {
                appending = new FileOutputStream(path.toFile(), true);
            }
            boolean mustSync = (reading.position() + count) / SYNC_BYTES > reading.position() / SYNC_BYTES;
            try {
                appending.write(source, from, count);
                if (mustSync) {
                    files.disk().sync(path);
                }
            } catch (IOException e) {
                // It is unknown what is on disk, and the log may need the space. Windows deletes no open file.
                try {
                    close();
                } catch (IOException another) {
                    e.addSuppressed(another);
                }
                StateFiles.deleteQuietly(path);
                throw e;
            }
            reading.add(source, from, count);
        }

        void close() throws IOException {
            if (appending != null) {
                appending.close();
            }
        }
    }

    private final class Content extends OutputStream {
        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] source, int offset, int count) throws IOException {
            DirectoryFetch.this.write(source, offset, count);
        }
    }
}
