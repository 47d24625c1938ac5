// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import io.consenso.DiskState;
import io.consenso.ForeignText;
import io.consenso.ReplicatedState;
import io.consenso.Version;
import io.consenso.runtime.internal.files.ListedFile.Kind;
import io.consenso.runtime.internal.node.StateReaders;
import io.consenso.spi.SnapshotStore.Stored;
import java.io.FileOutputStream;
import java.io.IOError;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Opens, captures and closes a {@link DiskState}. Each opening gets a directory that is built anew. Apply lane only. */
public final class LiveDirectory {
    private static final Logger LOG = ForeignText.logger(LiveDirectory.class);

    /** Linked files are verified up to this total, so that the time of a start does not grow with the state. */
    private static final long VERIFIED_BYTES_MAX = 4 << 20;

    private final String name;
    private final DiskState state;
    private final DirectoryStore store;

    /** The snapshots that are streams. Each may read the files until it is released. */
    private final StateReaders streams = new StateReaders();

    private @Nullable LiveLinks open;
    private boolean hasWarned;

    public LiveDirectory(String name, DiskState state, DirectoryStore store) {
        this.name = name;
        this.state = state;
        this.store = store;
    }

    /** Opens an empty state, unless one is open. */
    public void ensureOpen() throws IOException {
        if (open == null) {
            openEmpty();
        }
    }

    /** Replaces the state by an empty one. */
    public void openEmpty() throws IOException {
        open(new LiveLinks(Files.createDirectory(store.files().newLive()), Set.of()));
    }

    /** Restores what the runtime keeps beside the state. This may call the state. */
    public interface HeaderRestore {
        void run() throws IOException;
    }

    /**
     * Replaces the state by a snapshot that is a directory.
     *
     * @throws DamagedSnapshotException if a file is damaged. Nothing has changed, or else this is the start, and
     *     the state {@linkplain FileDamage#inState counts as damaged}
     */
    public void restore(Stored snapshot, HeaderRestore header) throws IOException {
        boolean isStart = open == null;
        LiveLinks built = build(store.find(snapshot)
                .orElseThrow(() -> new IOException("the files of snapshot "
                        + snapshot.meta().position() + " are not unpacked; start the replica again")));
        try {
            header.run();
        } catch (Throwable t) {
            StateFiles.deleteQuietly(built.directory());
            throw t;
        }
        try {
            open(built);
        } catch (IOException | RuntimeException | IOError e) {
            Optional<DamagedFileException> damage = isStart ? store.damage().verifyAll() : Optional.empty();
            if (damage.isEmpty()) {
                throw e;
            }
            // The header is restored, so the log cannot be applied from its beginning.
            openEmpty();
            Objects.requireNonNull(open).damaged(String.valueOf(damage.get().getMessage()));
            throw new DamagedSnapshotException(damage.get());
        }
    }

    private LiveLinks build(DirectorySnapshot snapshot) throws IOException {
        if (snapshot.damage().isPresent()) {
            throw new DamagedSnapshotException(new IOException(snapshot.damage().get()));
        }
        Path directory = Files.createDirectory(store.files().newLive());
        Set<String> linked = new HashSet<>();
        long unverified = VERIFIED_BYTES_MAX;
        try {
            for (ListedFile file : snapshot.list().files()) {
                boolean isLinked = file.length() > 0 && file.kind() == Kind.IMMUTABLE && state.isImmutable(file.name());
                boolean isVerified = isLinked && file.length() <= unverified;
                add(directory, file, isLinked, isVerified);
                unverified -= isVerified ? file.length() : 0;
                if (isLinked) {
                    linked.add(file.key());
                }
            }
        } catch (Throwable t) {
            StateFiles.deleteQuietly(directory);
            throw t;
        }
        return new LiveLinks(directory, linked);
    }

    private void add(Path directory, ListedFile file, boolean isLinked, boolean isVerified) throws IOException {
        Path target = directory.resolve(file.name());
        // A name may mean more on this platform, such as a drive on Windows.
        if (!target.normalize().startsWith(directory.normalize())) {
            throw new IOException("the file " + file.name() + " of the snapshot would be outside its directory");
        }
        Files.createDirectories(
                file.kind() == Kind.EMPTY_DIRECTORY ? target : Objects.requireNonNull(target.getParent()));
        Path stored = store.files().stored(file);
        try {
            if (isLinked) {
                FileReading.requireLength(stored, file);
                if (isVerified) {
                    FileReading.verify(stored, file, OutputStream.nullOutputStream());
                }
                Files.createLink(target, stored);
            } else if (file.kind() != Kind.EMPTY_DIRECTORY) {
                copy(file, stored, Files.createFile(target));
            }
        } catch (DamagedFileException e) {
            store.damage().report(file, e);
            throw new DamagedSnapshotException(e);
        }
    }

    private static void copy(ListedFile file, Path stored, Path target) throws IOException {
        if (file.length() > 0) {
            try (OutputStream out = new FileOutputStream(target.toFile())) {
                FileReading.verify(stored, file, out);
            }
        }
    }

    private void open(LiveLinks next) throws IOException {
        try {
            closeState();
            state.open(next.directory());
        } catch (Throwable t) {
            StateLoading.explain("open", t);
            StateFiles.deleteQuietly(next.directory());
            throw t;
        }
        open = next;
        store.damage().opened(next);
    }

    /** Captures the state as a directory, or as a stream if the group is below {@link DiskState#directoriesFrom}. */
    public ReplicatedState.Snapshot capture(Version group, ReplicatedState machine) throws IOException {
        LiveLinks live = Objects.requireNonNull(open);
        live.requireIntact();
        if (group.application() < state.directoriesFrom()) {
            return stream(machine.snapshot());
        }
        CapturedDirectory captured = new CapturedDirectory(store, live);
        try {
            List<String> copied = captured.capture(state);
            if (!copied.isEmpty() && !hasWarned) {
                hasWarned = true;
                LOG.warn("{}: copies {}, which capture() has linked although isImmutable() is false", name, copied);
            }
            return captured;
        } catch (Throwable t) {
            captured.release();
            throw t;
        }
    }

    /** Returns whether the state has begun work that makes a later {@link #capture} quicker. */
    public boolean prepareCapture(Version group) {
        try {
            return group.application() >= state.directoriesFrom() && state.prepareCapture();
        } catch (Throwable t) {
            LOG.warn("{}: the state's prepareCapture() threw", name, t);
            return false;
        }
    }

    private ReplicatedState.Snapshot stream(ReplicatedState.Snapshot snapshot) {
        streams.opened();
        return new ReplicatedState.Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                snapshot.writeTo(out);
            }

            @Override
            public void release() {
                try {
                    snapshot.release();
                } finally {
                    streams.closed();
                }
            }
        };
    }

    /** Returns whether a stream may still read the files. If so, the thread that releases it runs the task. */
    public boolean deferWhileStreaming(Runnable task) {
        return streams.deferWhileOpen(task);
    }

    /** Closes the state if it is open, and deletes its directory, as soon as no stream reads it. Logs a failure. */
    public void close() {
        streams.afterLast(this::closeNow);
    }

    private void closeNow() {
        try {
            closeState();
        } catch (Throwable t) {
            LOG.warn("{}: closing the state failed", name, t);
        }
    }

    private void closeState() throws IOException {
        LiveLinks closing = open;
        open = null;
        if (closing != null) {
            try {
                state.close();
            } finally {
                StateFiles.deleteQuietly(closing.directory());
            }
        }
    }
}
