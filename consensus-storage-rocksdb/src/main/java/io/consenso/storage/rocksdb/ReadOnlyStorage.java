// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static java.util.Objects.requireNonNull;

import io.consenso.PeerId;
import io.consenso.runtime.StoredFiles;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.internal.file.DamagedRecordException;
import io.consenso.storage.rocksdb.internal.file.Diagnosis;
import io.consenso.storage.rocksdb.internal.file.Refusals;
import io.consenso.storage.rocksdb.internal.log.directory.ClosedDirectory;
import io.consenso.storage.rocksdb.internal.log.directory.DirectoryLock;
import io.consenso.storage.rocksdb.internal.log.directory.Identity;
import io.consenso.storage.rocksdb.internal.log.file.Resources;
import io.consenso.storage.rocksdb.internal.log.format.GroupNames;
import io.consenso.storage.rocksdb.internal.log.group.Group;
import io.consenso.storage.rocksdb.internal.log.opening.StorageOpener;
import io.consenso.storage.rocksdb.internal.log.snapshot.SnapshotDirectory;
import io.consenso.storage.rocksdb.internal.log.snapshot.SnapshotOwner;
import io.consenso.storage.rocksdb.internal.log.table.LogTable;
import io.consenso.storage.rocksdb.internal.log.table.RocksLog;
import io.consenso.storage.rocksdb.internal.space.StateVolume;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reads the directory of a {@link RocksStorage} whose node does not run. It creates, changes and syncs no file there, so
 * it works on a read-only copy, and for every user who may read the files. The node cannot start until it is closed.
 *
 * <p>Thread-safe. Every write throws {@link IOException}.
 */
public final class ReadOnlyStorage implements Storage {
    private static final long READ_BYTES = 1 << 20;

    private final Path directory;
    private final Resources resources;
    private final Identity identity;
    private final Map<String, Group> groups = new TreeMap<>();
    private final Map<String, Damage> verified = new ConcurrentHashMap<>();

    private ReadOnlyStorage(Path directory, Resources resources) throws IOException {
        this.directory = directory;
        this.resources = resources;
        ClosedDirectory.requireStorage(directory);
        resources.add(DirectoryLock.acquireForReading(directory));
        identity = ClosedDirectory.identity(directory);
        LogTable table =
                new StorageOpener(directory, identity.self(), RocksOptions.defaults()).read(identity, resources);
        for (RocksLog log : table.logs()) {
            SnapshotOwner owner = new SnapshotOwner(identity.storageId(), log.number());
            groups.put(log.group(), new Group(log, SnapshotDirectory.readOnly(snapshotsOf(log), owner, log)));
        }
    }

    /**
     * Opens the directory of any peer and cluster. Damage that is confined to the entries or the snapshot of a group does
     * not prevent this; {@link #verify} finds it.
     *
     * @throws UnusableStorageException if the directory cannot be read, is in use, or needs a migration
     */
    public static ReadOnlyStorage open(Path directory) throws IOException {
        Resources resources = new Resources();
        try {
            return new ReadOnlyStorage(directory, resources);
        } catch (Throwable t) {
            try {
                resources.close();
            } catch (IOException e) {
                t.addSuppressed(e);
            }
            if (t instanceof IOException failure) {
                throw Refusals.of(directory, failure);
            }
            throw t;
        }
    }

    /** Returns the peer that owns this storage. */
    public PeerId self() {
        return identity.self();
    }

    /** Returns the name of the cluster that this storage belongs to. */
    public String cluster() {
        return identity.clusterId();
    }

    /** Returns the names of the groups, sorted. */
    @Override
    public List<String> groups() {
        return List.copyOf(groups.keySet());
    }

    @Override
    public long storageId() {
        return identity.storageId();
    }

    /** Returns the log of a group. Throws {@link IllegalArgumentException} if the group does not exist. */
    @Override
    public Log log(String group) {
        return group(group).log();
    }

    /** Returns the snapshots of a group. Throws {@link IllegalArgumentException} if the group does not exist. */
    @Override
    public SnapshotStore snapshots(String group) {
        return group(group).snapshots();
    }

    @Override
    public Optional<Path> stateDirectory(String group) {
        return Optional.of(StateVolume.directoryIn(snapshotsOf(group)));
    }

    /** Returns the directory of the group's snapshots. */
    Path snapshotsOf(String group) {
        return snapshotsOf(group(group).log());
    }

    private Path snapshotsOf(RocksLog log) {
        return directory.resolve("snapshots").resolve(GroupNames.directory(log.number(), log.group()));
    }

    private Group group(String name) {
        Group group = groups.get(name);
        if (group == null) {
            throw new IllegalArgumentException(directory + " has the groups " + groups() + ", not '" + name + "'");
        }
        return group;
    }

    @Override
    public Optional<Damage> damage(String group) {
        return Optional.ofNullable(verified.get(group))
                .or(() -> Optional.ofNullable(groups.get(group)).flatMap(Group::damage));
    }

    /**
     * Reads the snapshot and all entries of a group. Returns the damage, if there is any.
     *
     * @throws UnusableStorageException if they cannot be read for another reason than damage
     */
    public Optional<Damage> verify(String group) throws IOException {
        Group stored = group(group);
        Optional<String> inSnapshot = damageIn(() -> readSnapshot(stored));
        Optional<String> inLog = damageIn(() -> readEntries(stored.log()));
        if (inSnapshot.isPresent() || inLog.isPresent()) {
            String cause = inSnapshot
                    .map(first -> first + inLog.map(second -> "; " + second).orElse(""))
                    .orElseGet(inLog::orElseThrow);
            long lastEntry = inLog.isPresent() ? lastDamagedEntry(stored.log()) : 0;
            verified.put(group, new Damage(cause, inSnapshot.isPresent(), lastEntry));
        }
        return damage(group);
    }

    private void readSnapshot(Group group) throws IOException {
        Optional<SnapshotStore.Stored> snapshot = group.snapshots().latest();
        Optional<String> inFiles = StoredFiles.damage(this, group.log().group());
        if (inFiles.isPresent()) {
            throw new DamagedRecordException(inFiles.get());
        }
        long floor = group.log().floor().index();
        if (floor > snapshot.map(stored -> stored.meta().index()).orElse(0L)) {
            throw new DamagedRecordException("no snapshot contains the entries up to " + floor);
        }
    }

    private static void readEntries(Log log) {
        List<Entry> entries = log.entries(log.firstIndex(), log.lastIndex() + 1, READ_BYTES);
        while (!entries.isEmpty()) {
            entries = log.entries(entries.getLast().index() + 1, log.lastIndex() + 1, READ_BYTES);
        }
    }

    private long lastDamagedEntry(Log log) throws IOException {
        for (long index = log.lastIndex(); index > log.firstIndex(); index--) {
            long from = index;
            if (damageIn(() -> log.entries(from, from + 1, 1)).isPresent()) {
                return index;
            }
        }
        return log.firstIndex();
    }

    private interface Reading {
        void run() throws IOException;
    }

    private Optional<String> damageIn(Reading reading) throws IOException {
        IOException failure;
        try {
            reading.run();
            return Optional.empty();
        } catch (IOException e) {
            failure = e;
        } catch (UncheckedIOException e) {
            failure = requireNonNull(e.getCause());
        }
        if (!Diagnosis.isDamage(failure)) {
            throw Refusals.of(directory, failure);
        }
        return Optional.of(Diagnosis.describe(failure));
    }

    @Override
    public void write(List<GroupBatch> batches) throws IOException {
        throw refusal();
    }

    @Override
    public void removeGroup(String group) throws IOException {
        throw refusal();
    }

    private IOException refusal() {
        return new IOException("storage " + directory + " is open for reading only");
    }

    @Override
    public synchronized void close() throws IOException {
        resources.close();
    }
}
