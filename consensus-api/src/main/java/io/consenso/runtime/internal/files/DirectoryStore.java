// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.SnapshotMeta;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Adds {@linkplain DirectorySnapshot snapshots that are directories} to the store of a group. Their files are synced
 * first, so the commit of the head in the storage is the one atomic step. Streams pass through unchanged.
 *
 * <p>To take a snapshot, the runtime lets the state verify its new files ({@code DiskState.isIntact}). It syncs them,
 * names them in {@code files/}, and syncs that directory.
 *
 * <p>Thread-safe. Snapshots are written, and {@link #tidy} is called, on one lane.
 */
public final class DirectoryStore implements SnapshotStore {
    private static final Logger LOG = ForeignText.logger(DirectoryStore.class);

    private final Storage storage;
    private final String group;
    private final SnapshotStore heads;
    private final StateFiles files;
    private final FileDamage damage;

    /** The snapshots that the storage may have after a crash, the newest first. Their files stay. */
    private final List<DirectorySnapshot> kept = new CopyOnWriteArrayList<>();

    /** Whether the last commit has succeeded, also the last one before the start. */
    private boolean isCertain;

    private @Nullable DirectoryFetch fetching;

    /** Writes a header and a list of files. */
    interface Head {
        void writeTo(OutputStream out) throws IOException;
    }

    public DirectoryStore(Storage storage, String group, StateFiles files) {
        this.storage = storage;
        this.group = group;
        this.files = files;
        heads = storage.snapshots(group);
        damage = new FileDamage(files, this::current);
    }

    StateFiles files() {
        return files;
    }

    public FileDamage damage() {
        return damage;
    }

    /** Reads the list of the newest snapshot, and deletes what a crash has left. */
    public void load() throws IOException {
        files.prepare();
        try {
            Optional<Stored> newest = heads.latest();
            if (newest.isPresent()) {
                load(newest.get());
            }
        } catch (IOException | UncheckedIOException e) {
            if (!isHeadDamaged()) {
                throw e;
            }
            // The files stay, because a fetch may need them.
            return;
        }
        isCertain |= Files.notExists(files.uncertainMark());
        damage.verifyIfMarked();
        tidy();
    }

    private void load(Stored stored) throws IOException {
        Optional<DirectorySnapshot> found = StoredDirectory.read(heads, stored);
        if (found.isPresent() && found.get().hasHead(stored)) {
            kept.add(found.get());
        } else if (found.isPresent()) {
            // A restored backup is stored whole.
            try (DirectoryFetch unpacking = fetch(stored, found.get().head().length())) {
                try (InputStream in = heads.open(stored)) {
                    in.transferTo(unpacking.out());
                }
                unpacking.commit();
            }
        }
    }

    private boolean isHeadDamaged() {
        return storage.damage(group).filter(Storage.Damage::isInSnapshot).isPresent();
    }

    /** Returns the newest snapshot if it is a directory whose list is known. */
    public Optional<DirectorySnapshot> current() {
        try {
            return heads.latest().flatMap(this::withHead);
        } catch (UncheckedIOException _) {
            return Optional.empty();
        }
    }

    private Optional<DirectorySnapshot> withHead(Stored head) {
        return kept.stream().filter(snapshot -> snapshot.hasHead(head)).findFirst();
    }

    /** Returns empty for a stream, and for a snapshot that was replaced. */
    public Optional<DirectorySnapshot> find(Stored whole) {
        return current().filter(snapshot -> snapshot.whole().equals(whole));
    }

    /** Returns whether the stored files must be verified before a fetch uses them. */
    boolean needsVerification() {
        return !isCertain || damage.cause().isPresent();
    }

    @Override
    public Optional<Stored> latest() {
        while (true) {
            Optional<Stored> head = heads.latest();
            Optional<Stored> whole = head.flatMap(this::withHead).map(DirectorySnapshot::whole);
            // A directory that was replaced just now would look like a stream.
            if (whole.isPresent() || head.equals(heads.latest())) {
                return whole.or(() -> head);
            }
        }
    }

    /** Of a directory, returns only the head. {@link LiveDirectory} reads the files. */
    @Override
    public InputStream open(Stored snapshot) throws IOException {
        return heads.open(find(snapshot).map(DirectorySnapshot::head).orElse(snapshot));
    }

    @Override
    public Bytes read(Stored snapshot, long offset, int bytesMax) throws IOException {
        DirectorySnapshot directory = find(snapshot).orElse(null);
        if (directory == null) {
            return heads.read(snapshot, offset, bytesMax);
        }
        byte[] piece = new byte[(int) Math.min(bytesMax, snapshot.length() - offset)];
        int done = 0;
        if (offset < directory.head().length()) {
            Bytes ofHead = heads.read(directory.head(), offset, piece.length);
            ofHead.copyTo(piece, 0);
            done = ofHead.length();
        }
        while (done < piece.length) {
            done += readFile(directory, offset + done, piece, done);
        }
        return Bytes.wrap(piece);
    }

    private int readFile(DirectorySnapshot directory, long offset, byte[] target, int at) throws IOException {
        Map.Entry<Long, ListedFile> found = directory.fileAt(offset);
        ListedFile file = found.getValue();
        long inFile = offset - found.getKey();
        int bytes = (int) Math.min(target.length - at, file.length() - inFile);
        if (directory.mustVerify(file, inFile, bytes)) {
            damage.verify(file);
            directory.verified(file);
        }
        try (RandomAccessFile in = new RandomAccessFile(files.stored(file).toFile(), "r")) {
            in.seek(inFile);
            in.readFully(target, at, bytes);
        } catch (FileNotFoundException | EOFException e) {
            damage.verify(file);
            throw e;
        }
        return bytes;
    }

    @Override
    public Writing create(SnapshotMeta meta) throws IOException {
        return new StreamWriting(heads.create(meta), meta);
    }

    @Override
    public Writing fetch(Stored expected) throws IOException {
        return new StreamWriting(heads.fetch(expected), expected.meta());
    }

    /** Starts or continues fetching a directory whose head has this length. */
    public DirectoryFetch fetch(Stored whole, long headBytes) throws IOException {
        fetching = new DirectoryFetch(this, whole, headBytes);
        return fetching;
    }

    /** Makes a directory the newest snapshot. The contents of its files must be stored and synced. */
    Stored commit(SnapshotMeta meta, FileList list, Head head) throws IOException {
        files.disk().sync(files.storedFiles());
        try (Writing writing = heads.create(meta)) {
            CheckedOutputStream checked = new CheckedOutputStream(writing.out(), new CRC32C());
            OutputStream out = new BufferedOutputStream(checked);
            head.writeTo(out);
            out.flush();
            DirectorySnapshot snapshot = new DirectorySnapshot(
                    new Stored(meta, writing.position(), (int)
                            checked.getChecksum().getValue()),
                    list);
            requireReplaces(meta);
            // First, because other threads see the head as soon as it is committed.
            kept.add(0, snapshot);
            commit(writing);
            return snapshot.whole();
        }
    }

    /** The storage does not know that files are damaged, and would keep their head in place of an older snapshot. */
    private void requireReplaces(SnapshotMeta meta) throws IOException {
        long newest = current().map(found -> found.head().meta().index()).orElse(0L);
        if (newest > meta.index() && !isHeadDamaged()) {
            throw new IOException("the snapshot at " + meta.index() + " cannot replace the one at " + newest);
        }
    }

    private Stored commit(Writing writing) throws IOException {
        isCertain = false;
        try {
            Stored stored = writing.commit();
            isCertain = true;
            return stored;
        } catch (IOException | RuntimeException | VirtualMachineError e) {
            markUncertain();
            throw e;
        }
    }

    /** The replica may start again on the open storage. No sync: after a power failure, the storage knows its head. */
    private void markUncertain() {
        try {
            new FileOutputStream(files.uncertainMark().toFile()).close();
        } catch (IOException e) {
            LOG.warn("{} could not be written: {}", files.uncertainMark(), e.toString());
        }
    }

    /** Deletes the files that no snapshot needs, and a fetch that is outdated. */
    public void tidy() {
        if (!isCertain) {
            return;
        }
        try {
            Optional<Stored> newest = heads.latest();
            Optional<DirectorySnapshot> current = newest.flatMap(this::withHead);
            kept.removeIf(snapshot -> !current.equals(Optional.of(snapshot)));
            StateFiles.retain(
                    files.storedFiles(),
                    current.map(found -> found.list().keys()).orElse(Set.of()));
            if (newest.isPresent() && damage.inSnapshot().isEmpty() && (fetching == null || fetching.isDone())) {
                DirectoryFetch.deleteUpTo(files, newest.get().meta().index());
            }
            Files.deleteIfExists(files.uncertainMark());
            damage.unmarkIfRepaired();
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("old files of group {} could not be deleted; the next snapshot tries again", group, e);
        }
    }

    /** Writes a snapshot that is a stream. */
    private final class StreamWriting implements Writing {
        private final Writing writing;
        private final SnapshotMeta meta;

        StreamWriting(Writing writing, SnapshotMeta meta) {
            this.writing = writing;
            this.meta = meta;
        }

        @Override
        public long position() {
            return writing.position();
        }

        @Override
        public OutputStream out() {
            return writing.out();
        }

        @Override
        public Stored commit() throws IOException {
            requireReplaces(meta);
            return DirectoryStore.this.commit(writing);
        }

        @Override
        public void close() throws IOException {
            writing.close();
        }
    }
}
