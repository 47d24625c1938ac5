// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.Bytes;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.StateDisk;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The disk as one process has opened it. Writes do nothing once the process is dead. */
final class SimulatedStorage implements Storage {
    private final SimulatedProcess process;
    private final SimulatedDisk disk;
    private final Map<String, SimulatedSnapshots> snapshots = new LinkedHashMap<>();
    private final Optional<String> damage;
    private final KnownDamage known;
    private Consumer<CompactionAdvice> advised = _ -> {};
    private @Nullable IOException failure;
    private boolean closed;

    /** The duration and the result of a write. */
    private record Outcome(long nanos, @Nullable IOException failure) {}

    SimulatedStorage(SimulatedProcess process, SimulatedDisk disk, Optional<String> damage) {
        this.process = process;
        this.disk = disk;
        this.damage = damage;
        known = new KnownDamage(process, disk);
    }

    @Override
    public long storageId() {
        return disk.storageId();
    }

    @Override
    public List<String> groups() {
        requireOpen();
        return disk.groups();
    }

    @Override
    public Log log(String group) {
        requirePresent(group);
        if (damage.isPresent()) {
            throw new UncheckedIOException(new IOException(damage.get()));
        }
        return known.log(group);
    }

    @Override
    public SnapshotStore snapshots(String group) {
        requirePresent(group);
        return snapshots.computeIfAbsent(group, key -> new SimulatedSnapshots(this, disk.snapshots(key), key));
    }

    private void requirePresent(String group) {
        requireOpen();
        if (disk.isRemoved(group)) {
            throw new IllegalStateException("group '" + group + "' was removed from this storage");
        }
    }

    @Override
    public boolean hasSpace() {
        return disk.hasSpace();
    }

    @Override
    public void onSnapshotNeeded(Consumer<String> listener) {
        known.onSnapshotNeeded(listener);
    }

    @Override
    public void onCompactionAdvised(Consumer<CompactionAdvice> listener) {
        advised = listener;
    }

    @Override
    public Optional<Damage> damage(String group) {
        return known.of(group);
    }

    KnownDamage known() {
        return known;
    }

    @Override
    public void removeGroup(String group) {
        requireOpen();
        if (process.mayAct()) {
            disk.remove(group);
            snapshots.remove(group);
        }
    }

    @Override
    public void reuseGroup(String group, Supplier<Bytes> hardState) {
        requireOpen();
        if (disk.isRemoved(group) && process.mayAct()) {
            disk.reuse(
                    group,
                    new Log.Batch(Optional.of(hardState.get()), OptionalLong.empty(), List.of(), Optional.empty()));
        }
    }

    @Override
    public Optional<Path> stateDirectory(String group) {
        return Optional.of(
                process.isAlive() ? disk.stateDirectory(group) : disk.files().ofTheDead());
    }

    /** A sync takes time and fails like the commit of a snapshot. It does not reach the real disk. */
    @Override
    public StateDisk stateDisk() {
        return new StateDisk() {
            @Override
            public void sync(Path path) throws IOException {
                if (!process.mayAct()) {
                    throw new ProcessDied();
                }
                long nanos = commit(0);
                if (nanos > 0) {
                    process.simulation.block(nanos);
                }
            }
        };
    }

    @Override
    public void write(List<GroupBatch> batches) throws IOException {
        batches.forEach(batch -> requirePresent(batch.group()));
        requireOpen();
        if (process.mayAct()) {
            Outcome outcome = begin(batches);
            if (outcome.nanos > 0) {
                process.simulation.block(outcome.nanos);
            }
            if (outcome.failure != null) {
                throw outcome.failure;
            }
            advise(batches);
        }
    }

    private void advise(List<GroupBatch> batches) {
        RandomAdvice source = process.simulation.advice;
        if (source != null && process.isAlive()) {
            for (GroupBatch batch : batches) {
                if (!disk.isRemoved(batch.group())) {
                    source.afterWrite(batch.group(), disk.log(batch.group())).ifPresent(advised);
                }
            }
        }
    }

    private Outcome begin(List<GroupBatch> batches) {
        if (failure != null) {
            return new Outcome(0, new IOException("a write has failed before", failure));
        }
        IOException due = disk.takeWriteFailure();
        if (due != null) {
            return failed(batches, 0, due);
        }
        boolean mustBeDurable = mustBeDurable(batches);
        long nanos = mustBeDurable ? syncNanos(SimulatedDisk.bytes(batches)) : 0;
        IOException inSync = mustBeDurable ? disk.takeSyncFailure() : null;
        return inSync == null ? written(batches, mustBeDurable, nanos) : failed(batches, nanos, inSync);
    }

    /** Returns how long a sync takes. It takes no time outside of events. */
    private long syncNanos(long bytes) {
        return process.simulation.isRunning() ? disk.syncNanos(bytes) : 0;
    }

    private Outcome failed(List<GroupBatch> batches, long nanos, IOException why) {
        failure = why;
        if (disk.hasReachedDisk()) {
            disk.apply(batches);
        }
        trace("failed", Objects.toString(why.getMessage()), 0);
        return new Outcome(nanos, why);
    }

    private Outcome written(List<GroupBatch> batches, boolean mustBeDurable, long nanos) {
        long write = disk.apply(batches);
        trace("write", mustBeDurable ? "sync" : "", write);
        if (!mustBeDurable) {
            disk.safeLater(write);
        } else if (nanos > 0) {
            disk.safeAt(write, SimulatedTime.plus(process.simulation.now(), nanos));
        } else {
            disk.safe(write);
        }
        return new Outcome(nanos, null);
    }

    private static boolean mustBeDurable(List<GroupBatch> batches) {
        for (GroupBatch batch : batches) {
            if (batch.batch().mustBeDurable()) {
                return true;
            }
        }
        return false;
    }

    /** Writes a snapshot and returns how long the sync takes. A failed commit may be retried. */
    long commit(long bytes) throws IOException {
        IOException due = disk.takeWriteFailure();
        if (due != null) {
            trace("failed", Objects.toString(due.getMessage()), 0);
            throw due;
        }
        long nanos = syncNanos(bytes);
        IOException inSync = disk.takeSyncFailure();
        if (inSync != null) {
            trace("failed", Objects.toString(inSync.getMessage()), 0);
            process.simulation.block(nanos);
            throw inSync;
        }
        return nanos;
    }

    @Override
    public void close() {
        if (!closed && process.isAlive()) {
            disk.closed(this);
        }
        closed = true;
    }

    SimulatedProcess process() {
        return process;
    }

    SimulatedDisk disk() {
        return disk;
    }

    boolean isOpen() {
        return !closed;
    }

    private void trace(String what, String detail, long number) {
        process.simulation.trace().event(process.simulation.now(), process.node.name(), what, detail, number);
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException("the storage is closed");
        }
    }
}
