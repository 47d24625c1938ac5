// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.StateDisk;
import io.consenso.spi.Storage;
import io.consenso.spi.StorageFullException;
import io.consenso.storage.rocksdb.internal.directory.ClosedDirectory;
import io.consenso.storage.rocksdb.internal.directory.Identity;
import io.consenso.storage.rocksdb.internal.directory.Mark;
import io.consenso.storage.rocksdb.internal.file.Blocks;
import io.consenso.storage.rocksdb.internal.file.Refusals;
import io.consenso.storage.rocksdb.internal.file.Resources;
import io.consenso.storage.rocksdb.internal.format.GroupNames;
import io.consenso.storage.rocksdb.internal.group.Group;
import io.consenso.storage.rocksdb.internal.journal.GroupChange;
import io.consenso.storage.rocksdb.internal.journal.Journal;
import io.consenso.storage.rocksdb.internal.journal.RecoveredJournal;
import io.consenso.storage.rocksdb.internal.journal.Segment;
import io.consenso.storage.rocksdb.internal.journal.SegmentPool;
import io.consenso.storage.rocksdb.internal.opening.IncarnationStart;
import io.consenso.storage.rocksdb.internal.opening.StorageOpening;
import io.consenso.storage.rocksdb.internal.snapshot.SnapshotDirectory;
import io.consenso.storage.rocksdb.internal.snapshot.SnapshotOwner;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget;
import io.consenso.storage.rocksdb.internal.space.StateVolume;
import io.consenso.storage.rocksdb.internal.space.Volume;
import io.consenso.storage.rocksdb.internal.table.Checkpoint;
import io.consenso.storage.rocksdb.internal.table.LogTable;
import io.consenso.storage.rocksdb.internal.table.RocksLog;
import io.consenso.storage.rocksdb.internal.upkeep.DamageCheck;
import io.consenso.storage.rocksdb.internal.upkeep.Reclaimer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Storage with a journal and RocksDB. A write is durable when it is in the journal. All groups of a process share it, so
 * one synced write serves all of them. Entries that are needed for longer are moved to RocksDB. Each snapshot is a file.
 *
 * <p>The directory contains:
 *
 * <pre>
 * STORAGE                     cluster, peer, storage id and incarnation, as text
 * LOCK, OWNER-&lt;number&gt;        lock and socket that refuse other processes while the storage is open
 * MARK                        sequence number of the last acknowledged write
 * log/journal/                journal
 * log/rocksdb/                RocksDB
 * snapshots/&lt;n&gt;-&lt;group&gt;/      snapshots of one group, and its state if that is in files
 * </pre>
 *
 * <p>Opening reads the whole log and checks every record. It throws {@link UnusableStorageException} if a part of the
 * log is missing. docs/internals/durability.md lists which damage is detected.
 *
 * <p>Thread-safe. Writes run one at a time. After a write has failed, also for lack of memory, every later write throws
 * {@link IOException}. A write that throws {@link StorageFullException} has not begun, and may be repeated.
 */
public final class RocksStorage implements Storage {
    private static final Logger LOG = LoggerFactory.getLogger(RocksStorage.class);

    private final Path directory;
    private final Resources resources;
    private final Identity identity;
    private final Mark mark;
    private final LogTable table;
    private final Journal journal;
    private final SpaceBudget budget;
    private final StateDisk stateDisk;
    private final SegmentPool pool;
    private final Reclaimer reclaimer;
    private final DamageCheck damageCheck;

    /** Held during each write and while a new group gets its number. */
    private final ReentrantLock writing = new ReentrantLock();

    private final ConcurrentHashMap<String, Group> groups = new ConcurrentHashMap<>();

    /** Logs whose latest compaction is not in the journal. The next write adds it. Guarded by {@link #writing}. */
    private final Set<RocksLog> compacted = new HashSet<>();

    private volatile Consumer<String> snapshotNeeded = group -> {};
    private @Nullable Throwable failure;
    private volatile boolean closed;

    /**
     * How a directory is opened.
     *
     * @param incarnationMin the lowest incarnation that this start may have
     * @param acceptsDamage whether the log may have damaged entries
     */
    private record Start(Volume volume, long incarnationMin, boolean acceptsDamage) {}

    private RocksStorage(Path directory, PeerId self, RocksOptions options, Start start, Resources resources)
            throws IOException {
        this.directory = directory;
        budget = new SpaceBudget(self + ": the disk of " + directory, start.volume(), spaceLimits(options));
        if (Files.notExists(directory.resolve("STORAGE"))) {
            budget.requireVolume(directory);
        }
        stateDisk = new StateVolume(budget, options.damageCheckInterval());
        this.resources = resources;
        StorageOpening opening = new StorageOpening(directory, self, options);
        StorageOpening.Opened opened = opening.open(resources, RocksStorage::create);
        if (!start.acceptsDamage()) {
            opened.requireIntactEntries(directory);
        }
        Identity found = opened.identity();
        RecoveredJournal recovered = opened.journal();
        mark = opened.mark();
        table = opened.table();
        identity = found.withIncarnation(Math.max(start.incarnationMin(), recovered.nextIncarnation(found)));
        pool = resources.add(new SegmentPool(
                opening.journal(),
                options.fsync(),
                budget,
                new Checkpoint(opened.database(), table, found.storageId(), budget),
                "consenso-journal-" + self,
                opened.segments(),
                recovered.segments()));
        journal = resources.add(new Journal(pool, identity, options.fsync(), recovered));
        new IncarnationStart(directory, opened, budget, pool, journal).run(identity);
        if (!options.fsync()) {
            LOG.warn("storage {} does not wait for the disk: a power failure may take acknowledged entries", directory);
        }
        findSnapshots();
        reclaimer = resources.add(
                new Reclaimer(budget, pool, opened.database(), new Reclaimed(), "consenso-space-" + self));
        reclaimer.start();
        damageCheck = resources.add(new DamageCheck(
                directory,
                new DamageCheck.Parts(found.storageId(), opened.database(), table, pool, new Checked()),
                options.damageCheckInterval(),
                "consenso-check-" + self));
        damageCheck.start();
    }

    static SpaceBudget.Limits spaceLimits(RocksOptions options) {
        return new SpaceBudget.Limits(options.journalBytesMax(), options.freeBytesMin(), options.isFreeBytesMinSet());
    }

    /**
     * Returns a provider that opens this directory, for {@link io.consenso.runtime.Node#start}. Unlike {@link #open(Path,
     * PeerId)}, it accepts damaged entries and reports them as {@link #damage}, so that the replicas can repair them.
     */
    public static Storage.Provider at(Path directory) {
        return at(directory, RocksOptions.defaults());
    }

    /** Returns a provider like {@link #at(Path)}, with these options. */
    public static Storage.Provider at(Path directory, RocksOptions options) {
        return self -> createAndOpen(directory, self, options, new Start(Volume.of(directory), 1, true));
    }

    /**
     * Opens the directory of this peer, and creates it if it does not exist. Migrates a directory of an older format,
     * which needs free space for a copy of its data. Any other existing directory opens on a full disk.
     *
     * @throws UnusableStorageException if the directory belongs to another peer or cluster, is open already, or is
     *     damaged; or if it is new and its volume has less than 96 MiB
     * @throws IOException if the disk fails
     */
    public static RocksStorage open(Path directory, PeerId self, RocksOptions options) throws IOException {
        return open(directory, self, options, Volume.of(directory));
    }

    /** Opens a directory whose volume may be simulated. */
    static RocksStorage open(Path directory, PeerId self, RocksOptions options, Volume volume) throws IOException {
        return createAndOpen(directory, self, options, new Start(volume, 1, false));
    }

    private static RocksStorage createAndOpen(Path directory, PeerId self, RocksOptions options, Start start)
            throws IOException {
        try {
            DurableFiles.createDirectories(directory);
            return open(directory, self, options, start);
        } catch (ClosedByInterruptException e) {
            throw e;
        } catch (IOException e) {
            throw Refusals.of(directory, e);
        }
    }

    /** Creates an empty storage with this identity in a new directory. */
    private static RocksStorage create(Path directory, Identity identity, RocksOptions options) throws IOException {
        DurableFiles.createDirectories(directory);
        identity.withIncarnation(0).write(directory);
        return open(
                directory, identity.self(), options, new Start(Volume.of(directory), identity.incarnation(), false));
    }

    private static RocksStorage open(Path directory, PeerId self, RocksOptions options, Start start)
            throws IOException {
        Resources resources = new Resources();
        try {
            return new RocksStorage(directory.toRealPath(), self, options, start, resources);
        } catch (Throwable t) {
            try {
                resources.close();
            } catch (IOException e) {
                t.addSuppressed(e);
            }
            throw t;
        }
    }

    /** Opens the directory of this peer with the default options. */
    public static RocksStorage open(Path directory, PeerId self) throws IOException {
        return open(directory, self, RocksOptions.defaults());
    }

    /**
     * Opens the directory of the peer that was given to {@link RocksOptions#of}.
     *
     * @deprecated Use {@link #open(Path, PeerId, RocksOptions)}.
     */
    @Deprecated
    public static RocksStorage open(Path directory, RocksOptions options) throws IOException {
        PeerId self = options.self();
        return open(directory, self, options);
    }

    /**
     * Opens the directory of any peer and cluster, for tools. Throws {@link IOException} if it is no storage, or if it
     * needs a migration, which cannot be undone.
     */
    public static RocksStorage openExisting(Path directory) throws IOException {
        Identity found = ClosedDirectory.identity(directory);
        return open(
                directory,
                found.self(),
                RocksOptions.builder().cluster(found.clusterId()).build());
    }

    /**
     * Throws {@link IOException} if the directory is in use, has never been a storage, or needs a migration. It may be
     * damaged.
     */
    public static void requireClosed(Path directory) throws IOException {
        ClosedDirectory.require(directory);
    }

    /**
     * Moves all data of a closed storage to a new subdirectory and returns it. The next opening creates an empty
     * storage. After a crash in between, it is refused.
     */
    public static Path moveAside(Path directory) throws IOException {
        return ClosedDirectory.moveAside(directory);
    }

    private void findSnapshots() throws IOException {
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
        SnapshotOwner owner = new SnapshotOwner(identity.storageId(), log.number());
        Path path = snapshotsOf(log.group(), log.number());
        return new Group(log, resources.add(new SnapshotDirectory(path, owner, log, budget.forSnapshots())));
    }

    private Path snapshotsOf(String name, int number) {
        return directory.resolve("snapshots").resolve(GroupNames.directory(number, name));
    }

    @Override
    public long storageId() {
        return identity.storageId();
    }

    /** Returns how many times this storage has been opened, including this time. */
    public long incarnation() {
        return identity.incarnation();
    }

    /** Returns the names of the groups, sorted. */
    public List<String> groups() {
        return groups.keySet().stream().sorted().toList();
    }

    /** Returns the peer that owns this storage. */
    public PeerId self() {
        return identity.self();
    }

    /**
     * {@inheritDoc}
     *
     * <p>A new group needs one synced write. Throws {@link IllegalArgumentException} unless the name has 1 to 128
     * characters, and {@link UncheckedIOException} if that write fails.
     */
    @Override
    public Log log(String group) {
        return group(group).log();
    }

    /** {@inheritDoc} New groups are created as by {@link #log}. */
    @Override
    public SnapshotStore snapshots(String group) {
        return group(group).snapshots();
    }

    /** {@inheritDoc} New groups are created as by {@link #log}. */
    @Override
    public Optional<Path> stateDirectory(String group) {
        return Optional.of(
                StateVolume.directoryIn(snapshotsOf(group, group(group).log().number())));
    }

    @Override
    public StateDisk stateDisk() {
        return stateDisk;
    }

    private Group group(String name) {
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
        refuseUnlessUsable();
        if (table.isRemoved(name)) {
            throw new IllegalStateException("group '" + name + "' was removed from this storage, " + directory);
        }
        return create(name, encoded, Log.Batch.EMPTY);
    }

    private Group create(String name, byte[] encoded, Log.Batch first) throws IOException {
        int number = table.nextNumber();
        commit(List.of(new GroupChange(number, Bytes.wrap(encoded), first)));
        Group group = newGroup(table.log(number));
        groups.put(name, group);
        return group;
    }

    /** {@inheritDoc} The reserve is the unused part of the journal, whose files are allocated in advance. */
    @Override
    public boolean hasSpace() {
        return budget.isEnough();
    }

    @Override
    public void onSnapshotNeeded(Consumer<String> listener) {
        snapshotNeeded = listener;
    }

    @Override
    public Optional<Damage> damage(String name) {
        Group group = groups.get(name);
        return group == null ? Optional.empty() : group.damage();
    }

    /** Asks the node to replace the log of the group with a snapshot. Any thread. */
    void askForSnapshot(String group) {
        snapshotNeeded.accept(group);
    }

    @Override
    public void removeGroup(String name) throws IOException {
        writing.lock();
        try {
            refuseUnlessUsable();
            Group group = groups.get(name);
            if (group == null) {
                return;
            }
            commit(List.of(GroupChange.ofName(group.log().number(), GroupNames.encodeRemoved(name))));
            groups.remove(name);
            resources.close(group.snapshots());
            DurableFiles.deleteTree(snapshotsOf(name, group.log().number()));
            reclaimer.removed(group.log());
        } finally {
            writing.unlock();
        }
    }

    @Override
    public void reuseGroup(String name, Supplier<Bytes> hardState) throws IOException {
        if (groups.containsKey(name)) {
            return;
        }
        writing.lock();
        try {
            if (!groups.containsKey(name) && table.isRemoved(name)) {
                refuseUnlessUsable();
                Log.Batch first =
                        new Log.Batch(Optional.of(hardState.get()), OptionalLong.empty(), List.of(), Optional.empty());
                create(name, GroupNames.encode(name), first);
            }
        } finally {
            writing.unlock();
        }
    }

    /**
     * {@inheritDoc}
     *
     * <p>Throws {@link IllegalArgumentException} if the entries of a batch do not ascend, or are not above the floor.
     * Then nothing is written, and the storage remains usable. A {@code compactTo} below the floor is ignored.
     */
    @Override
    public void write(List<GroupBatch> batches) throws IOException {
        writing.lock();
        try {
            refuseUnlessUsable();
            boolean isDurable = false;
            List<GroupChange> changes = new ArrayList<>(batches.size());
            Map<RocksLog, Long> floors = new HashMap<>();
            for (GroupBatch each : batches) {
                RocksLog log = group(each.group()).log();
                Log.Batch batch = each.batch();
                if (!batch.isEmpty()) {
                    long floor = Math.max(log.floorIndex(), floors.getOrDefault(log, 0L));
                    requireAscending(log, floor, batch.entries());
                    if (batch.compactTo().isPresent()) {
                        floors.merge(log, batch.compactTo().get().index(), Math::max);
                    }
                    isDurable |= batch.mustBeDurable();
                    changes.add(GroupChange.ofLog(log, batch));
                }
            }
            if (isDurable) {
                commit(changes);
            } else if (!changes.isEmpty()) {
                table.apply(journal.sequence(), changes);
                compacted.addAll(floors.keySet());
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (Error e) {
            // Usually an OutOfMemoryError. The disk may contain more than this object knows.
            throw fail(e);
        } finally {
            writing.unlock();
        }
    }

    private static void requireAscending(RocksLog log, long floor, List<Entry> entries) {
        long previous = floor;
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (entry.index() <= previous) {
                throw new IllegalArgumentException("group '" + log.group() + "': entry " + entry.index()
                        + " must be above " + previous + ", the floor or the previous entry");
            }
            previous = entry.index();
        }
    }

    /** Writes the changes to the journal, then makes them visible. */
    private void commit(List<GroupChange> changes) throws IOException {
        try {
            List<GroupChange> all = compacted.isEmpty() ? changes : afterFloors(changes);
            journal.append(all);
            mark.put(journal.sequence());
            table.apply(journal.sequence(), all);
            compacted.clear();
        } catch (StorageFullException e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) {
            throw fail(e);
        }
    }

    /** Returns the compactions that are not in the journal, followed by the changes. */
    private List<GroupChange> afterFloors(List<GroupChange> changes) {
        List<GroupChange> all = new ArrayList<>(compacted.size() + changes.size());
        for (RocksLog log : compacted) {
            all.add(GroupChange.ofLog(
                    log, new Log.Batch(Optional.empty(), OptionalLong.empty(), List.of(), Optional.of(log.floor()))));
        }
        all.addAll(changes);
        return all;
    }

    /**
     * Makes all later writes fail, because it is unknown what the failed one left on disk. Returns the exception to
     * throw.
     */
    private IOException fail(Throwable cause) {
        failure = cause;
        return new IOException("a write to the log failed, no further one is attempted: " + cause.getMessage(), cause);
    }

    /** Call this with the lock held. */
    private void refuseUnlessUsable() throws IOException {
        if (closed) {
            throw new IOException("the storage is closed");
        }
        if (failure != null) {
            throw new IOException("an earlier write to the log failed: " + failure.getMessage(), failure);
        }
    }

    /**
     * Moves everything that is needed of the journal to RocksDB, and deletes the files, also the one that is being
     * filled. Writes continue meanwhile. After an exception, the logs are unchanged, and the call may be repeated.
     */
    void checkpoint() throws IOException {
        // The storage is closed with the lock held, and waits for the caller then.
        try {
            while (!writing.tryLock(10, TimeUnit.MILLISECONDS)) {
                if (closed) {
                    throw new IOException("the storage is closed");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the checkpoint was interrupted", e);
        }
        try {
            endSegment();
        } finally {
            writing.unlock();
        }
        pool.releaseFull();
    }

    /** Call this with the lock held. */
    private void endSegment() throws IOException {
        refuseUnlessUsable();
        Segment next = pool.take(Blocks.BYTES);
        try {
            journal.use(next);
        } catch (IOException | RuntimeException | Error e) {
            throw fail(e);
        }
        commit(List.of());
    }

    /** Frees space now, as the thread of the {@link Reclaimer} does from time to time. */
    void reclaim() throws IOException {
        reclaimer.look();
    }

    /** Looks for damage and handles it now, as the thread of the {@link DamageCheck} does from time to time. */
    void checkForDamage() throws IOException {
        damageCheck.pass(() -> {});
        damageCheck.repair();
    }

    private final class Checked implements DamageCheck.Groups {
        @Override
        public Collection<Group> all() {
            return groups.values();
        }

        @Override
        public void askForSnapshot(String name) {
            RocksStorage.this.askForSnapshot(name);
        }

        @Override
        public void checkpoint() throws IOException {
            RocksStorage.this.checkpoint();
        }
    }

    private final class Reclaimed implements Reclaimer.Groups {
        @Override
        public List<RocksLog> logs() {
            return groups.values().stream().map(Group::log).toList();
        }

        @Override
        public long snapshotBytes(String name) {
            Group group = groups.get(name);
            try {
                return group == null
                        ? 0
                        : group.snapshots()
                                .latest()
                                .map(SnapshotStore.Stored::length)
                                .orElse(0L);
            } catch (UncheckedIOException damaged) {
                return 0;
            }
        }

        @Override
        public void askForSnapshot(String name) {
            RocksStorage.this.askForSnapshot(name);
        }

        @Override
        public void tryEndSegment() throws IOException {
            // The storage is closed with the lock held, and waits for the caller then.
            if (writing.tryLock()) {
                try {
                    endSegment();
                } finally {
                    writing.unlock();
                }
            }
        }
    }

    private void commitFloors() throws IOException {
        try {
            commit(List.of());
        } catch (StorageFullException e) {
            LOG.debug("storage {} forgets its latest compactions, which is harmless", directory, e);
        }
    }

    @Override
    public void close() throws IOException {
        writing.lock();
        try {
            if (closed) {
                return;
            }
            closed = true;
            try (resources) {
                if (failure == null && !compacted.isEmpty()) {
                    commitFloors();
                }
                // After this, the mark on disk is exact, even after a power failure.
                mark.sync();
            }
        } finally {
            writing.unlock();
        }
    }
}
