// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.group;

import io.consenso.Bytes;
import io.consenso.spi.Log;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.internal.log.file.Resources;
import io.consenso.storage.rocksdb.internal.log.format.GroupNames;
import io.consenso.storage.rocksdb.internal.log.journal.GroupChange;
import io.consenso.storage.rocksdb.internal.log.snapshot.SnapshotDirectory;
import io.consenso.storage.rocksdb.internal.log.snapshot.SnapshotOwner;
import io.consenso.storage.rocksdb.internal.log.table.LogTable;
import io.consenso.storage.rocksdb.internal.log.table.RocksLog;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget;
import io.consenso.storage.rocksdb.internal.space.StateVolume;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** The groups of an open storage, by name. Thread-safe: each change holds the lock of the {@link LogWriter}. */
public final class GroupRegistry implements LogWriter.Logs {
    private final Path directory;
    private final long storageId;
    private final LogTable table;
    private final LogWriter writer;
    private final Lock writing;
    private final SpaceBudget budget;
    private final Resources resources;
    private final ConcurrentHashMap<String, Group> groups = new ConcurrentHashMap<>();

    /** Held during a removal, until its files are deleted. It is taken before {@link #writing}. */
    private final Lock removing = new ReentrantLock();

    public GroupRegistry(
            Path directory, long storageId, LogTable table, LogWriter writer, SpaceBudget budget, Resources resources) {
        this.directory = directory;
        this.storageId = storageId;
        this.table = table;
        this.writer = writer;
        writing = writer.lock();
        this.budget = budget;
        this.resources = resources;
    }

    /** Registers the groups that the log contains, and deletes the snapshots of removed ones. Call this first. */
    public void load() throws IOException {
        Path snapshots = directory.resolve("snapshots");
        if (Files.isDirectory(snapshots)) {
            // A killed process may have left a group's directory whose name is not durable. One sync serves all groups.
            DurableFiles.syncDirectory(snapshots);
        }
        for (RocksLog log : table.logs()) {
            groups.put(log.group(), newGroup(log));
        }
        for (Map.Entry<Integer, String> removed : table.removed().entrySet()) {
            DurableFiles.deleteTree(snapshotsOf(removed.getValue(), removed.getKey()));
        }
    }

    private Group newGroup(RocksLog log) throws IOException {
        SnapshotOwner owner = new SnapshotOwner(storageId, log.number());
        Path path = snapshotsOf(log.group(), log.number());
        return new Group(log, resources.add(new SnapshotDirectory(path, owner, log, budget)));
    }

    private Path snapshotsOf(String name, int number) {
        return directory.resolve("snapshots").resolve(GroupNames.directory(number, name));
    }

    /** Returns the names of the groups, sorted. */
    public List<String> names() {
        return groups.keySet().stream().sorted().toList();
    }

    /** Returns a view of the groups. */
    public Collection<Group> all() {
        return groups.values();
    }

    /** Returns the group if it exists. */
    public Optional<Group> find(String name) {
        return Optional.ofNullable(groups.get(name));
    }

    @Override
    public RocksLog log(String group) {
        return group(group).log();
    }

    /** Returns the directory for the state of a group. Creates the group if it is new. */
    public Path stateDirectory(String group) {
        return StateVolume.directoryIn(snapshotsOf(group, log(group).number()));
    }

    /** Returns the group. Creates it if it is new, with one synced write. */
    public Group group(String name) {
        Group known = groups.get(name);
        if (known != null) {
            return known;
        }
        byte[] encoded = GroupNames.encode(name);
        writing.lock();
        try {
            Group meanwhile = groups.get(name);
            return meanwhile != null ? meanwhile : register(name, encoded);
        } catch (IOException e) {
            throw new UncheckedIOException("group '" + name + "' could not be added: " + e.getMessage(), e);
        } finally {
            writing.unlock();
        }
    }

    private Group register(String name, byte[] encoded) throws IOException {
        writer.refuseUnlessUsable();
        if (table.isRemoved(name)) {
            throw new IllegalStateException("group '" + name + "' was removed from this storage, " + directory);
        }
        return create(name, encoded, Log.Batch.EMPTY);
    }

    private Group create(String name, byte[] encoded, Log.Batch first) throws IOException {
        int number = table.nextNumber();
        writer.commit(List.of(new GroupChange(number, Bytes.wrap(encoded), first)));
        Group group = newGroup(table.log(number));
        groups.put(name, group);
        return group;
    }

    /** Receives the log of a removed group, before the next write can begin. */
    public interface RemovalListener {
        void removed(RocksLog log) throws IOException;
    }

    /** Deletes the directory of a removed group. */
    public interface Deletion {
        void delete(Path snapshots) throws IOException;
    }

    /**
     * Removes the group durably, if it exists, and then deletes its snapshots while writes continue. A new group of that
     * name has another number, and so another directory. After a crash, {@link #load} completes the deletion.
     */
    public void remove(String name, RemovalListener listener, Deletion deletion) throws IOException {
        removing.lock();
        try {
            Optional<Path> snapshots = unregister(name, listener);
            if (snapshots.isPresent()) {
                deletion.delete(snapshots.get());
            }
        } finally {
            removing.unlock();
        }
    }

    /** Closes the storage after a removal in progress, because another storage may use the directory afterwards. */
    public void close() throws IOException {
        removing.lock();
        try {
            writer.close(resources);
        } finally {
            removing.unlock();
        }
    }

    /** Returns the directory of the group, if it has existed. */
    private Optional<Path> unregister(String name, RemovalListener listener) throws IOException {
        writing.lock();
        try {
            writer.refuseUnlessUsable();
            Group group = groups.get(name);
            if (group == null) {
                return Optional.empty();
            }
            writer.commit(List.of(GroupChange.ofName(group.log().number(), GroupNames.encodeRemoved(name))));
            groups.remove(name);
            resources.close(group.snapshots());
            listener.removed(group.log());
            return Optional.of(snapshotsOf(name, group.log().number()));
        } finally {
            writing.unlock();
        }
    }

    /** Creates a removed group again, with this hard state. Does nothing for any other group. */
    public void reuse(String name, Supplier<Bytes> hardState) throws IOException {
        if (groups.containsKey(name)) {
            return;
        }
        writing.lock();
        try {
            if (!groups.containsKey(name) && table.isRemoved(name)) {
                writer.refuseUnlessUsable();
                Log.Batch first =
                        new Log.Batch(Optional.of(hardState.get()), OptionalLong.empty(), List.of(), Optional.empty());
                create(name, GroupNames.encode(name), first);
            }
        } finally {
            writing.unlock();
        }
    }
}
