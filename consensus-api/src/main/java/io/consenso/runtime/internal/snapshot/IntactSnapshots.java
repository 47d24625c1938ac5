// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.Bytes;
import io.consenso.DiskState;
import io.consenso.SnapshotMeta;
import io.consenso.runtime.internal.files.DamagedSnapshotException;
import io.consenso.runtime.internal.files.DirectorySnapshot;
import io.consenso.runtime.internal.files.DirectoryStore;
import io.consenso.runtime.internal.files.Leftovers;
import io.consenso.runtime.internal.files.ListedFile;
import io.consenso.runtime.internal.files.LiveDirectory;
import io.consenso.runtime.internal.files.PinnedSnapshot;
import io.consenso.runtime.internal.files.StateFiles;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.Host;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;

/** The snapshots of a group, without one that is known to be damaged. Thread-safe. */
public final class IntactSnapshots implements SnapshotStore {
    private final Storage storage;
    private final String group;
    private final Optional<DirectoryStore> directories;
    private final Optional<LiveDirectory> live;
    private final SnapshotStore store;

    /**
     * Opens the snapshots of a replica.
     *
     * @param state the replica's state if it is in files
     * @throws IllegalArgumentException if the storage has no directory for that state
     */
    public IntactSnapshots(ReplicaContext context, Optional<DiskState> state) throws IOException {
        storage = context.storage();
        group = context.group();
        directories = state.map(_ -> new DirectoryStore(storage, group, stateFiles(context)));
        live = state.map(files -> new LiveDirectory(context.name(), files, directories.orElseThrow()));
        store = directories.isPresent() ? directories.get() : storage.snapshots(group);
        if (directories.isPresent()) {
            directories.get().load();
        }
    }

    private static StateFiles stateFiles(ReplicaContext context) {
        Storage storage = context.storage();
        Path root = storage.stateDirectory(context.group())
                .orElseThrow(() -> new IllegalArgumentException("the state of group '" + context.group()
                        + "' is a DiskState, but " + storage.getClass().getName() + " has no stateDirectory()"));
        return new StateFiles(root, storage.stateDisk(), context.host().random());
    }

    /** Returns what opens and closes the state, if that is in files. */
    public Optional<LiveDirectory> live() {
        return live;
    }

    Optional<DirectoryStore> directories() {
        return directories;
    }

    /** Begins to watch the files that the next snapshot replaces, if the state is in files. */
    public Optional<Leftovers> leftovers() throws IOException {
        return directories.isPresent() ? Optional.of(new Leftovers(directories.get())) : Optional.empty();
    }

    boolean isDamaged() {
        return storage.damage(group).filter(Storage.Damage::isInSnapshot).isPresent()
                || directories.flatMap(known -> known.damage().inSnapshot()).isPresent();
    }

    /** Returns the known damage to the log, the snapshot or the state. */
    public Optional<Storage.Damage> damage() {
        return storage.damage(group)
                .or(() -> directories
                        .flatMap(known -> known.damage().cause())
                        .map(cause -> new Storage.Damage(cause, true, 0)));
    }

    /** Returns whether the state shares a damaged file with a snapshot. */
    public boolean isStateDamaged() {
        return directories.flatMap(known -> known.damage().inState()).isPresent();
    }

    /** Returns the index of the newest snapshot if its files are damaged, else 0. No older one can replace it. */
    public long damagedDirectoryIndex() {
        return directories
                .flatMap(DirectoryStore::current)
                .filter(snapshot -> snapshot.damage().isPresent())
                .map(snapshot -> snapshot.head().meta().index())
                .orElse(0L);
    }

    /** Reports that the state has halted the replica. The next start then verifies all files. */
    public void halted() {
        directories.ifPresent(known -> known.damage().halted());
    }

    /** Returns the total length of the immutable files of a snapshot. */
    public long linkedBytes(Stored snapshot) {
        return directory(snapshot).stream()
                .flatMap(found -> found.list().files().stream())
                .filter(file -> file.kind() == ListedFile.Kind.IMMUTABLE)
                .mapToLong(ListedFile::length)
                .sum();
    }

    /** Returns the length of the header and the list of files of a directory; 0 for a stream. */
    long headBytes(Stored snapshot) {
        return directory(snapshot).map(found -> found.head().length()).orElse(0L);
    }

    private Optional<DirectorySnapshot> directory(Stored snapshot) {
        return directories.flatMap(known -> known.find(snapshot));
    }

    /** Keeps the newest snapshot readable until the result is closed. */
    public PinnedSnapshot pin(Stored snapshot) throws IOException {
        return new PinnedSnapshot(this, directories, snapshot);
    }

    /** Deletes the files of older snapshots in a later task of the lane that writes snapshots. */
    void tidyLater(Host.Lane lane) {
        directories.ifPresent(known -> lane.execute(known::tidy));
    }

    @Override
    public Optional<Stored> latest() {
        return isDamaged() ? Optional.empty() : latestEvenIfDamaged();
    }

    /** Returns the newest snapshot, damaged or not. Throws if its description is damaged. */
    public Optional<Stored> latestOrThrow() {
        return store.latest();
    }

    /** Returns the newest snapshot, unless even its description is damaged. */
    public Optional<Stored> latestEvenIfDamaged() {
        try {
            return store.latest();
        } catch (UncheckedIOException _) {
            // A new snapshot may have replaced the damaged one just now.
            return isDamaged() ? Optional.empty() : store.latest();
        }
    }

    @Override
    public InputStream open(Stored snapshot) throws IOException {
        try {
            return store.open(snapshot);
        } catch (IOException e) {
            throw isDamaged() ? new DamagedSnapshotException(e) : e;
        }
    }

    @Override
    public Bytes read(Stored snapshot, long offset, int bytesMax) throws IOException {
        return store.read(snapshot, offset, bytesMax);
    }

    @Override
    public Writing create(SnapshotMeta meta) throws IOException {
        return store.create(meta);
    }

    @Override
    public Writing fetch(Stored expected) throws IOException {
        return store.fetch(expected);
    }

    /** Fetches a stream, or a directory with this length of {@link #headBytes}. */
    Writing fetch(Stored expected, long headBytes) throws IOException {
        return headBytes != 0 && directories.isPresent()
                ? directories.get().fetch(expected, headBytes)
                : fetch(expected);
    }
}
