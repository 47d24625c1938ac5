// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.Storage.Damage;
import io.consenso.testkit.engine.MemoryLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/** The damage that one process has found on its disk, and that a snapshot can replace. */
final class KnownDamage {
    private static final long REMINDER_NANOS = Duration.ofSeconds(1).toNanos();

    private final SimulatedProcess process;
    private final SimulatedDisk disk;
    private final Map<String, WatchedLog> logs = new HashMap<>();
    private final Set<String> inLog = new HashSet<>();
    private final Set<String> inSnapshot = new HashSet<>();
    private final Set<String> reminded = new HashSet<>();

    /** The groups whose logs were damaged when the storage was opened, so that the epochs are unknown, too. */
    private final Set<String> withoutEpochs = new HashSet<>();

    private Consumer<String> listener = _ -> {};

    KnownDamage(SimulatedProcess process, SimulatedDisk disk) {
        this.process = process;
        this.disk = disk;
    }

    /** Finds what a storage finds when it opens: it reads all entries, and the description of each snapshot. */
    void findAtStart(String group) {
        findInLog(group);
        if (inLog.contains(group)) {
            withoutEpochs.add(group);
        }
        if (disk.snapshots(group).isDescriptionDamaged(process.simulation.now())) {
            findInSnapshot(group);
        }
    }

    void findInLog(String group) {
        if (!disk.log(group).repairableDamage().isEmpty()) {
            inLog.add(group);
            remind(group);
        }
    }

    void findInSnapshot(String group) {
        if (disk.snapshots(group).isDamaged(process.simulation.now())) {
            inSnapshot.add(group);
            remind(group);
        }
    }

    void onSnapshotNeeded(Consumer<String> told) {
        listener = told;
    }

    /** Calls the listener soon. */
    void askForSnapshot(String group) {
        process.simulation.schedule(process, process.simulation.now(), () -> listener.accept(group));
    }

    private void remind(String group) {
        if (reminded.add(group)) {
            remindAt(group, process.simulation.now());
        }
    }

    private void remindAt(String group, long moment) {
        process.simulation.schedule(process, moment, () -> {
            if (of(group).isPresent()) {
                listener.accept(group);
                remindAt(group, process.simulation.now() + REMINDER_NANOS);
            } else {
                reminded.remove(group);
            }
        });
    }

    Optional<Damage> of(String group) {
        if (inSnapshot.contains(group) && !disk.snapshots(group).isDamaged(process.simulation.now())) {
            inSnapshot.remove(group);
        }
        if (inLog.contains(group)) {
            NavigableSet<Long> entries = disk.log(group).repairableDamage();
            if (!entries.isEmpty()) {
                return Optional.of(damage("entry " + entries.last(), group, entries.last()));
            }
            inLog.remove(group);
            withoutEpochs.remove(group);
        }
        return inSnapshot.contains(group) ? Optional.of(damage("the snapshot", group, 0)) : Optional.empty();
    }

    private Damage damage(String part, String group, long lastEntry) {
        return new Damage("the checksum of " + part + " does not match", inSnapshot.contains(group), lastEntry);
    }

    /** Returns the log of a group as this process reads it. */
    Log log(String group) {
        MemoryLog log = disk.log(group);
        return logs.compute(
                group, (name, known) -> known != null && known.log == log ? known : new WatchedLog(name, log));
    }

    private final class WatchedLog implements Log {
        private final String group;
        private final MemoryLog log;

        WatchedLog(String group, MemoryLog log) {
            this.group = group;
            this.log = log;
        }

        @Override
        public Optional<Bytes> hardState() {
            return log.hardState();
        }

        @Override
        public LogPosition floor() {
            return log.floor();
        }

        @Override
        public long lastIndex() {
            return log.lastIndex();
        }

        @Override
        public long lastIndexToInspect() {
            return log.lastIndexToInspect();
        }

        @Override
        public OptionalLong epochAt(long index) {
            if (withoutEpochs.contains(group) && log.repairableDamage().contains(index)) {
                throw new UncheckedIOException(new IOException("the checksum of entry " + index + " does not match"));
            }
            return log.epochAt(index);
        }

        @Override
        public List<Entry> entries(long from, long toExclusive, long bytesMax) {
            try {
                return log.entries(from, toExclusive, bytesMax);
            } catch (UncheckedIOException e) {
                findInLog(group);
                throw e;
            }
        }

        @Override
        public String toString() {
            return log.toString();
        }
    }
}
