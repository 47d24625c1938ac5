// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.StateDisk;
import io.consenso.spi.Storage;
import io.consenso.spi.StorageFullException;
import io.consenso.storage.rocksdb.internal.file.Refusals;
import io.consenso.storage.rocksdb.internal.log.directory.ClosedDirectory;
import io.consenso.storage.rocksdb.internal.log.directory.Identity;
import io.consenso.storage.rocksdb.internal.log.file.Resources;
import io.consenso.storage.rocksdb.internal.log.group.Group;
import io.consenso.storage.rocksdb.internal.log.group.GroupRegistry;
import io.consenso.storage.rocksdb.internal.log.group.LogWriter;
import io.consenso.storage.rocksdb.internal.log.journal.Journal;
import io.consenso.storage.rocksdb.internal.log.journal.RecoveredJournal;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentPool;
import io.consenso.storage.rocksdb.internal.log.maintenance.CompactionAdvisor;
import io.consenso.storage.rocksdb.internal.log.maintenance.DamageCheck;
import io.consenso.storage.rocksdb.internal.log.maintenance.LogErasure;
import io.consenso.storage.rocksdb.internal.log.maintenance.Reclaimer;
import io.consenso.storage.rocksdb.internal.log.opening.IncarnationStart;
import io.consenso.storage.rocksdb.internal.log.opening.StorageOpener;
import io.consenso.storage.rocksdb.internal.log.table.Checkpoint;
import io.consenso.storage.rocksdb.internal.log.table.LogTable;
import io.consenso.storage.rocksdb.internal.log.table.RocksLog;
import io.consenso.storage.rocksdb.internal.space.OutdatedCopies;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget;
import io.consenso.storage.rocksdb.internal.space.StateVolume;
import io.consenso.storage.rocksdb.internal.space.Volume;
import io.consenso.storage.rocksdb.internal.state.budget.StateBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Storage with a journal and RocksDB. A write is durable when it is in the journal. All groups of a process share it, so
 * one synced write serves all of them. Entries that are needed for longer are moved to RocksDB. Each snapshot is a file.
 *
 * <p>An application passes {@link #at} to its node. The methods that open a storage directly are for tools.
 *
 * <p>The directory contains:
 *
 * <pre>
 * STORAGE                     cluster, peer, storage id and incarnation, as text
 * LOCK, OWNER-&lt;number&gt;        lock and socket that refuse other processes while the storage is open
 * MARK                        sequence number of the last acknowledged write
 * USE-RESERVE                 request of an operator to release half of the reserve, until the storage has seen it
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
    private static final Logger LOG = ForeignText.logger(RocksStorage.class);

    private final Identity identity;
    private final SpaceBudget budget;
    private final StateDisk stateDisk;
    private final LogWriter writer;
    private final GroupRegistry groups;
    private final Reclaimer reclaimer;
    private final LogErasure erasure;
    private final DamageCheck damageCheck;
    private final CompactionAdvisor advisor;

    private volatile Consumer<String> snapshotNeeded = _ -> {};
    private volatile Consumer<CompactionAdvice> compactionAdvised = _ -> {};

    /**
     * How a directory is opened.
     *
     * @param incarnationMin the lowest incarnation that this start may have
     * @param acceptsDamage whether the log may have damaged entries
     */
    private record Start(Volume volume, long incarnationMin, boolean acceptsDamage) {}

    private RocksStorage(Path directory, PeerId self, RocksOptions options, Start start, Resources resources)
            throws IOException {
        budget = new SpaceBudget(self + ": the disk of " + directory, start.volume(), spaceLimits(options));
        if (Files.notExists(directory.resolve("STORAGE"))) {
            budget.requireVolume(directory);
        }
        var outdated = new OutdatedCopies(directory);
        stateDisk = new StateVolume(budget, outdated, options.damageCheckInterval());
        StorageOpener opener = new StorageOpener(directory, self, options);
        StorageOpener.Opened opened = opener.open(resources, RocksStorage::create);
        if (!start.acceptsDamage()) {
            opened.requireIntactEntries(directory);
        }
        Identity found = opened.identity();
        RecoveredJournal recovered = opened.journal();
        LogTable table = opened.table();
        identity = found.withIncarnation(Math.max(start.incarnationMin(), recovered.nextIncarnation(found)));
        SegmentPool pool = resources.add(new SegmentPool(
                opener.journal(),
                options.fsync(),
                budget,
                new Checkpoint(opened.database(), table, found.storageId(), budget),
                "consenso-journal-" + self,
                opened.segments(),
                recovered.segments()));
        Journal journal = resources.add(new Journal(pool, identity, options.fsync(), recovered));
        new IncarnationStart(directory, opened, budget, pool, journal).run(identity);
        if (!options.fsync()) {
            LOG.warn("storage {} does not wait for the disk: a power failure may take acknowledged entries", directory);
        }
        writer = new LogWriter(directory, journal, pool, opened.mark(), table);
        groups = new GroupRegistry(directory, identity.storageId(), table, writer, budget, resources);
        groups.load();
        advisor = new CompactionAdvisor(budget, pool, journal, groups.all());
        resources.add(StateBudget.register(directory, options, budget));
        budget.acceptReleases(directory);
        reclaimer = resources.add(
                new Reclaimer(budget, outdated, pool, opened.database(), new Reclaimed(), "consenso-space-" + self));
        reclaimer.start();
        erasure = new LogErasure(directory, pool, writer, opened.database(), reclaimer);
        damageCheck = resources.add(new DamageCheck(
                directory,
                found.storageId(),
                opened.database(),
                table,
                pool,
                new Checked(),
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
     * <p>For tools only. A node needs {@link #at}, because this method refuses damage that its replicas could repair.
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

    /** Opens the directory of this peer with the default options. For tools only; a node needs {@link #at}. */
    public static RocksStorage open(Path directory, PeerId self) throws IOException {
        return open(directory, self, RocksOptions.defaults());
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

    @Override
    public long storageId() {
        return identity.storageId();
    }

    /** Returns how many times this storage has been opened, including this time. */
    public long incarnation() {
        return identity.incarnation();
    }

    /** Returns the names of the groups, sorted. */
    @Override
    public List<String> groups() {
        return groups.names();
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
        return groups.log(group);
    }

    /** {@inheritDoc} New groups are created as by {@link #log}. */
    @Override
    public SnapshotStore snapshots(String group) {
        return groups.group(group).snapshots();
    }

    /** {@inheritDoc} New groups are created as by {@link #log}. */
    @Override
    public Optional<Path> stateDirectory(String group) {
        return Optional.of(groups.stateDirectory(group));
    }

    @Override
    public StateDisk stateDisk() {
        return stateDisk;
    }

    /** {@inheritDoc} The reserve is the unused part of the journal, whose files are allocated in advance. */
    @Override
    public boolean hasSpace() {
        return !budget.recentState().refusesCommands();
    }

    @Override
    public void onSnapshotNeeded(Consumer<String> listener) {
        snapshotNeeded = listener;
    }

    /** {@inheritDoc} These are the entries in the oldest files of a journal that is three quarters full. */
    @Override
    public void onCompactionAdvised(Consumer<CompactionAdvice> listener) {
        compactionAdvised = listener;
    }

    @Override
    public Optional<Damage> damage(String name) {
        return groups.find(name).flatMap(Group::damage);
    }

    /** Asks the node to replace the log of the group with a snapshot. Any thread. */
    private void askForSnapshot(String group) {
        snapshotNeeded.accept(group);
    }

    @Override
    public void removeGroup(String name) throws IOException {
        removeGroup(name, DurableFiles::deleteTree);
    }

    /** Removes a group with a deletion that may be simulated. */
    void removeGroup(String name, GroupRegistry.Deletion deletion) throws IOException {
        groups.remove(name, reclaimer::removed, deletion);
    }

    /** {@inheritDoc} This rewrites the logs of all groups, because they share their files. */
    @Override
    public void eraseDeleted(String name) throws IOException {
        groups.group(name).snapshots().deleteReplaced();
        erasure.run();
    }

    @Override
    public void reuseGroup(String name, Supplier<Bytes> hardState) throws IOException {
        groups.reuse(name, hardState);
    }

    /**
     * {@inheritDoc}
     *
     * <p>Throws {@link IllegalArgumentException} if the entries of a batch do not ascend, or are not above the floor.
     * Then nothing is written, and the storage remains usable. A {@code compactTo} below the floor is ignored.
     */
    @Override
    public void write(List<GroupBatch> batches) throws IOException {
        writer.write(batches, groups);
        try {
            advisor.next().forEach(compactionAdvised);
        } catch (RuntimeException | OutOfMemoryError e) {
            // The write is durable, so it must not fail.
            LOG.debug("{}: an advice to compact a log is lost", budget, e);
        }
    }

    /** Moves the journal to RocksDB now, see {@link LogWriter#checkpoint}. */
    void checkpoint() throws IOException {
        writer.checkpoint();
    }

    /** Frees space now, as the thread of the {@link Reclaimer} does from time to time. */
    void reclaim() throws IOException {
        reclaimer.runOnce();
    }

    /** Looks for damage and handles it now, as the thread of the {@link DamageCheck} does from time to time. */
    void checkForDamage() throws IOException {
        damageCheck.pass(() -> {});
        damageCheck.repair();
    }

    private final class Checked implements DamageCheck.Groups {
        @Override
        public Collection<Group> all() {
            return groups.all();
        }

        @Override
        public void askForSnapshot(String name) {
            RocksStorage.this.askForSnapshot(name);
        }

        @Override
        public void checkpoint() throws IOException {
            writer.checkpoint();
        }
    }

    private final class Reclaimed implements Reclaimer.Groups {
        @Override
        public List<RocksLog> logs() {
            return groups.all().stream().map(Group::log).toList();
        }

        @Override
        public long snapshotBytes(String name) {
            return groups.find(name).map(Group::snapshotBytes).orElse(0L);
        }

        @Override
        public long largestSnapshotBytes() {
            return groups.all().stream().mapToLong(Group::snapshotBytes).max().orElse(0);
        }

        @Override
        public void askForSnapshot(String name) {
            RocksStorage.this.askForSnapshot(name);
        }

        @Override
        public void tryEndSegment() throws IOException {
            writer.tryEndSegment();
        }
    }

    @Override
    public void close() throws IOException {
        groups.close();
    }
}
