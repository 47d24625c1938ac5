// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot.internal.memory;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** A storage on the heap. Only a state machine that keeps its state in files gets a temporary directory. Thread-safe. */
public final class MemoryStorage implements Storage {
    private final long id = ThreadLocalRandom.current().nextLong() | 1;
    private final Map<String, MemoryLog> logs = new ConcurrentHashMap<>();
    private final Map<String, MemorySnapshots> snapshots = new ConcurrentHashMap<>();
    private final Map<String, Path> directories = new ConcurrentHashMap<>();

    @Override
    public long storageId() {
        return id;
    }

    @Override
    public List<String> groups() {
        return Stream.concat(logs.keySet().stream(), snapshots.keySet().stream())
                .distinct()
                .sorted()
                .toList();
    }

    @Override
    public MemoryLog log(String group) {
        return logs.computeIfAbsent(group, _ -> new MemoryLog());
    }

    @Override
    public SnapshotStore snapshots(String group) {
        return snapshots.computeIfAbsent(group, _ -> new MemorySnapshots());
    }

    @Override
    public void write(List<GroupBatch> batches) {
        batches.forEach(each -> log(each.group()).write(each.batch()));
    }

    @Override
    public Optional<Path> stateDirectory(String group) {
        return Optional.of(directories.computeIfAbsent(
                group, _ -> Path.of(System.getProperty("java.io.tmpdir"), "consenso-" + UUID.randomUUID())));
    }

    @Override
    public void close() throws IOException {
        for (Path directory : directories.values()) {
            FileSystemUtils.deleteRecursively(directory);
        }
    }

    static final class MemoryLog implements Log {
        private final NavigableMap<Long, Entry> entries = new TreeMap<>();
        private Optional<Bytes> hardState = Optional.empty();
        private LogPosition floor = LogPosition.ZERO;

        synchronized void write(Batch batch) {
            hardState = batch.hardState().or(() -> hardState);
            batch.truncateFrom().ifPresent(from -> entries.tailMap(from, true).clear());
            batch.entries().forEach(entry -> entries.put(entry.index(), entry));
            floor = batch.compactTo().filter(to -> to.index() > floor.index()).orElse(floor);
            entries.headMap(floor.index(), true).clear();
        }

        @Override
        public synchronized Optional<Bytes> hardState() {
            return hardState;
        }

        @Override
        public synchronized LogPosition floor() {
            return floor;
        }

        @Override
        public synchronized long lastIndex() {
            return entries.isEmpty() ? floor.index() : entries.lastKey();
        }

        @Override
        public synchronized OptionalLong epochAt(long index) {
            Entry entry = entries.get(index);
            if (entry != null) {
                return OptionalLong.of(entry.epoch());
            }
            return index == floor.index() ? OptionalLong.of(floor.epoch()) : OptionalLong.empty();
        }

        @Override
        public synchronized List<Entry> entries(long from, long toExclusive, long bytesMax) {
            List<Entry> taken = new ArrayList<>();
            long bytes = 0;
            for (Entry entry : entries.subMap(from, Math.max(from, toExclusive)).values()) {
                bytes += entry.size();
                if (bytes > bytesMax && !taken.isEmpty()) {
                    break;
                }
                taken.add(entry);
            }
            return taken;
        }
    }
}
