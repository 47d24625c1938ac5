// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.Bytes;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.Storage.GroupBatch;
import io.consenso.testkit.engine.MemoryLog;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ObjLongConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The disk of a node. A process sees its writes at once, as through a page cache. A write is durable when the call has
 * returned. A power failure before that keeps a prefix of the pending writes; a torn record fails its checksum and
 * counts as not written.
 *
 * <p>Damage is detected as in the storage on RocksDB: opening a storage checks the logs and hard states of all groups.
 * A damaged log, and the disk of another node, make every read of the next process fail. An entry that is damaged while
 * a process runs throws when it is read. With a damaged snapshot, or after {@link #damageEntryRepairably}, the storage
 * opens, and reports the damage once it has read the data.
 */
public final class SimulatedDisk {
    /** The operating system writes within this time if nobody syncs. */
    private static final long WRITE_BACK_NANOS = Duration.ofSeconds(5).toNanos();

    private final Simulation simulation;
    private final String name;
    private final RandomGenerator random;
    private final StateFiles files;
    private final Deque<Write> unsafe = new ArrayDeque<>();
    private Map<String, MemoryLog> logs = new TreeMap<>();
    private long lostIndex;
    private Map<String, MemoryLog> safeLogs = new TreeMap<>();
    private Map<String, DiskSnapshots> snapshots = new TreeMap<>();
    private Set<String> removed = new TreeSet<>();
    private DiskOptions options = DiskOptions.ssd();
    private @Nullable SimulatedStorage opened;
    private @Nullable IOException nextWriteFailure;
    private @Nullable IOException nextSyncFailure;
    private boolean full;
    private boolean isLow;
    private long stalledUntil;
    private String owner;
    private long storageId;
    private long writes;
    private long writesLost;
    private long writesTorn;

    SimulatedDisk(Simulation simulation, String name) {
        this.simulation = simulation;
        this.name = name;
        this.owner = name;
        this.files = new StateFiles(simulation.files());
        this.random = simulation.random("disk/" + name);
        this.storageId = random.nextLong();
    }

    /** Sets the speed. */
    public void options(DiskOptions speed) {
        options = speed;
    }

    /** Returns the speed. */
    public DiskOptions options() {
        return options;
    }

    /**
     * Returns the part of a log that certainly survives a power failure. The view follows the disk until it is wiped,
     * rolled back or swapped. Reading a damaged entry throws {@link UncheckedIOException}.
     */
    public Log durable(String group) {
        return safeLog(group);
    }

    /**
     * Returns the real directory that the storage offers for a {@link io.consenso.DiskState}. It need not exist. Its files
     * survive restarts, even if they were not synced. They are deleted with the disk, and when the simulation is closed.
     * Ask again after each end of a process, before you use the files.
     */
    public Path stateDirectory(String group) {
        return files.ofReplica(group);
    }

    /** Returns an existing directory for the application's own files. They last as in {@link #stateDirectory}. */
    public Path applicationDirectory(String group) {
        return files.ofApplication(group);
    }

    StateFiles files() {
        return files;
    }

    /**
     * Makes the next write of a log, or the next commit of a snapshot, throw this exception. The seed draws whether the
     * data reaches the disk. After a failed write of a log, all later writes of the same process fail; a snapshot may
     * be retried.
     */
    public void failNextWrite(IOException failure) {
        nextWriteFailure = failure;
    }

    /** As {@link #failNextWrite}, but for the next synced write, which throws after it has waited for the disk. */
    public void failNextSync(IOException failure) {
        nextSyncFailure = failure;
    }

    /** Makes all writes fail while the disk is full. A process whose log write has failed must be restarted. */
    public void full(boolean isFull) {
        full = isFull;
    }

    /** Sets whether the storage reports too little free space. Writes succeed, because it has a reserve. */
    public void lowOnSpace(boolean low) {
        isLow = low;
    }

    boolean hasSpace() {
        return !isLow;
    }

    /** Makes all syncs hang until this time has passed. */
    public void stall(Duration duration) {
        stalledUntil = Math.max(stalledUntil, simulation.now() + duration.toNanos());
    }

    /** Damages an entry. Reading it throws from now on, and the next process cannot open the log. */
    public void damageEntry(String group, long index) {
        log(group).damage(index);
        safeLog(group).damage(index);
    }

    /** Damages an entry so that a snapshot can replace it. Reading it throws from now on. */
    public void damageEntryRepairably(String group, long index) {
        log(group).damageRepairably(index);
        safeLog(group).damageRepairably(index);
    }

    /** Lets the running process find all damage that a snapshot can replace, as a check in the background does. */
    public void findDamage() {
        if (opened != null) {
            List.copyOf(logs.keySet()).forEach(opened.known()::findInLog);
            List.copyOf(snapshots.keySet()).forEach(opened.known()::findInSnapshot);
        }
    }

    /** Returns whether an entry or a snapshot is damaged that a snapshot can replace. */
    public boolean hasRepairableDamage() {
        return Stream.concat(logs.values().stream(), safeLogs.values().stream())
                        .anyMatch(log -> !log.repairableDamage().isEmpty())
                || snapshots.values().stream().anyMatch(group -> group.isOrWillBeDamaged(simulation.now()));
    }

    /** Lets the storage of the running process ask once for a snapshot of the group, as it does when space is short. */
    public void askForSnapshot(String group) {
        if (opened != null) {
            opened.known().askForSnapshot(group);
        }
    }

    /** Damages the group's hard state, if there is one. The next process cannot open the log. */
    public void damageHardState(String group) {
        log(group).damageHardState();
        safeLog(group).damageHardState();
    }

    /** Damages the group's newest snapshot. Opening or reading it throws from now on. */
    public void damageSnapshot(String group) {
        snapshots(group).damageLatest();
    }

    /** As {@link #damageSnapshot}, but the position and the members of the snapshot are lost, too. */
    public void damageSnapshotDescription(String group) {
        snapshots(group).damageLatestDescription();
    }

    /** Deletes the snapshots of a group. The node must be down. */
    public void deleteSnapshots(String group) {
        requireUnused();
        snapshots(group).deleteAll();
    }

    /** Flips a bit in the received part of a snapshot. Returns false if there is none. */
    public boolean damageFetch(String group) {
        return snapshots(group).damageFetch(random);
    }

    /** Replaces the disk by an empty one with another storage id. The node must be down. */
    public void wipe() {
        requireUnused();
        lostIndex = everIndex();
        logs = new TreeMap<>();
        safeLogs = new TreeMap<>();
        snapshots = new TreeMap<>();
        removed = new TreeSet<>();
        files.replace(null);
        owner = name;
        storageId = random.nextLong();
    }

    /** Returns a copy of the durable data without incomplete snapshot transfers. */
    public Image image() {
        long now = simulation.now();
        Map<String, DiskSnapshots> safe = new TreeMap<>();
        snapshots.forEach((group, all) -> safe.put(group, all.copy(now)));
        return new Image(owner, storageId, copy(safeLogs), safe, new TreeSet<>(removed), files.copy());
    }

    /** Restores a copy with its storage id, as an operator does with a backup. The node must be down. */
    public void rollBack(Image image) {
        requireUnused();
        long now = simulation.now();
        logs = copy(image.logs);
        safeLogs = copy(image.logs);
        snapshots = new TreeMap<>();
        image.snapshots.forEach((group, all) -> snapshots.put(group, all.copy(now)));
        removed = new TreeSet<>(image.removed);
        files.replace(image.files);
        owner = image.owner;
        storageId = image.storageId;
    }

    /** Exchanges the disks of two nodes, which must be down. Neither can open the storage of the other. */
    public void swapWith(SimulatedDisk other) {
        requireUnused();
        other.requireUnused();
        Image own = image();
        rollBack(other.image());
        other.rollBack(own);
    }

    /** Returns how many writes power failures have lost, including torn ones. */
    public long writesLost() {
        return writesLost;
    }

    /** Returns how many writes power failures have torn. */
    public long writesTorn() {
        return writesTorn;
    }

    /** A copy of a disk. */
    public static final class Image {
        private final String owner;
        private final long storageId;
        private final Map<String, MemoryLog> logs;
        private final Map<String, DiskSnapshots> snapshots;
        private final Set<String> removed;
        private final @Nullable Path files;

        private Image(
                String owner,
                long storageId,
                Map<String, MemoryLog> logs,
                Map<String, DiskSnapshots> snapshots,
                Set<String> removed,
                @Nullable Path files) {
            this.owner = owner;
            this.storageId = storageId;
            this.logs = logs;
            this.snapshots = snapshots;
            this.removed = removed;
            this.files = files;
        }
    }

    /** Ends all faults of space and writes. */
    public void mend() {
        full = false;
        nextWriteFailure = null;
        nextSyncFailure = null;
    }

    /** Damages the entry at this share of the first log that has entries. Returns false if there is none. */
    public boolean damageEntryAt(double share) {
        return atShare(share, this::damageEntry);
    }

    /** As {@link #damageEntryAt}, but a snapshot can replace the entry. */
    public boolean damageEntryRepairablyAt(double share) {
        return atShare(share, this::damageEntryRepairably);
    }

    private boolean atShare(double share, ObjLongConsumer<String> damage) {
        for (Map.Entry<String, MemoryLog> log : logs.entrySet()) {
            List<Entry> entries = log.getValue().all();
            if (!entries.isEmpty()) {
                int position = (int) Math.min(entries.size() - 1, share * entries.size());
                damage.accept(log.getKey(), entries.get(position).index());
                return true;
            }
        }
        return false;
    }

    /** Damages the hard state of every group. Returns false if there is none. */
    public boolean damageHardStates() {
        List.copyOf(logs.keySet()).forEach(this::damageHardState);
        return logs.values().stream().anyMatch(MemoryLog::isHardStateDamaged);
    }

    /** Damages the newest snapshot of every group. Returns false if there is none. */
    public boolean damageSnapshots() {
        boolean isAny = snapshots.values().stream().anyMatch(DiskSnapshots::isAny);
        snapshots.values().forEach(DiskSnapshots::damageLatest);
        return isAny;
    }

    /** As {@link #damageSnapshots}, but the position and the members of each snapshot are lost, too. */
    public boolean damageSnapshotDescriptions() {
        snapshots.values().forEach(DiskSnapshots::damageLatestDescription);
        return damageSnapshots();
    }

    /** Flips a bit in every incomplete transfer of a snapshot. Returns false if there is none. */
    public boolean damageFetches() {
        boolean isAny = false;
        for (DiskSnapshots group : snapshots.values()) {
            isAny |= group.damageFetch(random);
        }
        return isAny;
    }

    /** Returns the last index of the longest log, or 0. */
    public long lastIndex() {
        return logs.values().stream().mapToLong(MemoryLog::lastIndex).max().orElse(0);
    }

    /** As {@link #lastIndex}, but includes logs that were wiped. */
    public long everIndex() {
        return Math.max(lostIndex, lastIndex());
    }

    /** As {@link #lastIndex}, but counts durable entries only. */
    public long safeLastIndex() {
        return safeLogs.values().stream().mapToLong(MemoryLog::lastIndex).max().orElse(0);
    }

    long storageId() {
        return storageId;
    }

    List<String> groups() {
        return Stream.concat(logs.keySet().stream(), snapshots.keySet().stream())
                .filter(group -> !isRemoved(group))
                .distinct()
                .sorted()
                .toList();
    }

    MemoryLog log(String group) {
        return logs.computeIfAbsent(group, _ -> new MemoryLog());
    }

    MemoryLog safeLog(String group) {
        return safeLogs.computeIfAbsent(group, _ -> new MemoryLog());
    }

    DiskSnapshots snapshots(String group) {
        return snapshots.computeIfAbsent(group, _ -> new DiskSnapshots());
    }

    void remove(String group) {
        if (logs.containsKey(group) || snapshots.containsKey(group)) {
            removed.add(group);
        }
        logs.remove(group);
        safeLogs.remove(group);
        snapshots.remove(group);
        files.remove(group);
    }

    void reuse(String group, Log.Batch first) {
        removed.remove(group);
        log(group).apply(first);
        safeLog(group).apply(first);
    }

    boolean isRemoved(String group) {
        return removed.contains(group);
    }

    SimulatedStorage open(SimulatedProcess process) {
        requireUnused();
        SimulatedStorage storage = new SimulatedStorage(process, this, damage());
        opened = storage;
        if (hasRepairableDamage()) {
            List.copyOf(logs.keySet()).forEach(storage.known()::findAtStart);
        }
        return storage;
    }

    private void requireUnused() {
        if (opened != null) {
            throw new IllegalStateException("the disk of " + name + " is in use");
        }
    }

    private Optional<String> damage() {
        if (!owner.equals(name)) {
            return Optional.of("expected the disk of '" + name + "', found that of '" + owner + "'");
        }
        for (Map.Entry<String, MemoryLog> log : logs.entrySet()) {
            Optional<String> damaged = log.getValue().firstDamage();
            if (damaged.isPresent()) {
                return Optional.of(
                        "the checksum of " + damaged.get() + " of group " + log.getKey() + " does not match");
            }
        }
        return Optional.empty();
    }

    /** Returns how long a sync of this many bytes takes, including everything written before. */
    long syncNanos(long bytes) {
        long nanos = options.syncMin().toNanos()
                + SimulatedTime.exponential(random, options.syncMean().toNanos())
                + (long) (bytes * 1e9 / options.bytesPerSecond());
        if (options.stall() > 0 && random.nextDouble() < options.stall()) {
            nanos += SimulatedTime.uniform(random, 0, options.stallMax().toNanos());
        }
        return Math.max(nanos, stalledUntil - simulation.now());
    }

    /** Returns the failure of the next write, if one is due. */
    @Nullable
    IOException takeWriteFailure() {
        if (full) {
            return noSpace();
        }
        IOException due = nextWriteFailure;
        nextWriteFailure = null;
        return due;
    }

    /** Returns the failure of the next sync, if one is due. */
    @Nullable
    IOException takeSyncFailure() {
        IOException due = nextSyncFailure;
        nextSyncFailure = null;
        return due;
    }

    /** Draws whether a failed write reached the disk. A write to a full disk never does. */
    boolean hasReachedDisk() {
        return !full && random.nextBoolean();
    }

    private IOException noSpace() {
        return new IOException("no space left on the disk of " + name);
    }

    /** Applies the batches. They are lost in a power failure before {@link #safe}. */
    long apply(List<GroupBatch> batches) {
        for (GroupBatch batch : batches) {
            log(batch.group()).apply(batch.batch());
        }
        unsafe.add(new Write(++writes, batches));
        return writes;
    }

    /** Makes this write, and all before it, durable at that time. */
    void safeAt(long write, long moment) {
        simulation.schedule(
                new Event(null) {
                    @Override
                    void fire() {
                        simulation.trace().event(moment, name, "durable", "", write);
                        safe(write);
                    }
                },
                moment);
    }

    /** Makes this write, and all before it, durable within {@link #WRITE_BACK_NANOS}. */
    void safeLater(long write) {
        safeAt(write, simulation.now() + SimulatedTime.uniform(random, 1, WRITE_BACK_NANOS));
    }

    void safe(long write) {
        while (!unsafe.isEmpty() && unsafe.getFirst().number <= write) {
            keepFirst();
        }
    }

    private void keepFirst() {
        for (GroupBatch batch : unsafe.removeFirst().batches) {
            if (!isRemoved(batch.group())) {
                safeLog(batch.group()).apply(batch.batch());
            }
        }
    }

    /** Loses a suffix of the pending writes. The process is dead. */
    void powerLost() {
        opened = null;
        int kept = random.nextInt(unsafe.size() + 1);
        if (kept > 0 && random.nextInt(4) == 0) {
            kept--;
            writesTorn++;
            simulation.trace().event(simulation.now(), name, "torn", "write", kept + 1L);
        }
        simulation.trace().event(simulation.now(), name, "lost", "writes", unsafe.size() - kept);
        for (int i = 0; i < kept; i++) {
            keepFirst();
        }
        if (!unsafe.isEmpty()) {
            writesLost += unsafe.size();
            unsafe.clear();
            logs = copy(safeLogs);
        }
        long now = simulation.now();
        snapshots.values().forEach(group -> group.powerLost(now, random));
    }

    /** Makes all pending writes durable. The process is dead, the operating system is not. */
    void flushed() {
        opened = null;
        while (!unsafe.isEmpty()) {
            keepFirst();
        }
        snapshots.values().forEach(DiskSnapshots::flushed);
    }

    /** The process has closed the storage. */
    void closed(SimulatedStorage storage) {
        if (opened == storage) {
            flushed();
        }
    }

    OutputStream whileThereIsRoom(DiskSnapshots.Partial partial) {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                requireRoom();
                partial.write(value);
            }

            @Override
            public void write(byte[] source, int offset, int count) throws IOException {
                requireRoom();
                partial.write(source, offset, count);
            }
        };
    }

    private void requireRoom() throws IOException {
        if (full) {
            throw noSpace();
        }
    }

    private static Map<String, MemoryLog> copy(Map<String, MemoryLog> logs) {
        Map<String, MemoryLog> copies = new TreeMap<>();
        logs.forEach((group, log) -> copies.put(group, log.copy()));
        return copies;
    }

    static long bytes(List<GroupBatch> batches) {
        long bytes = 0;
        for (GroupBatch batch : batches) {
            bytes += Entry.sizeOf(batch.batch().entries());
            bytes += batch.batch().hardState().map(Bytes::length).orElse(0);
        }
        return bytes;
    }

    private record Write(long number, List<GroupBatch> batches) {}
}
