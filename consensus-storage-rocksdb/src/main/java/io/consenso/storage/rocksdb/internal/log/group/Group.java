// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.group;

import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.internal.log.format.DamagedEntries;
import io.consenso.storage.rocksdb.internal.log.snapshot.SnapshotDirectory;
import io.consenso.storage.rocksdb.internal.log.table.RocksLog;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The data of one group in a storage. */
public record Group(RocksLog log, SnapshotDirectory snapshots) {
    /** Returns the damage that opening and reading have found so far. */
    public Optional<Storage.Damage> damage() {
        Optional<String> inSnapshot = snapshots.damage();
        Optional<DamagedEntries> inLog = log.damage();
        if (inSnapshot.isEmpty() && inLog.isEmpty()) {
            return Optional.empty();
        }
        String cause = Stream.concat(inSnapshot.stream(), inLog.stream().map(entries -> entries.describe(log.group())))
                .collect(Collectors.joining("; "));
        return Optional.of(new Storage.Damage(
                cause, inSnapshot.isPresent(), inLog.map(DamagedEntries::last).orElse(0L)));
    }

    /** Returns the length of the newest snapshot, or 0 if there is none that can be read. */
    public long snapshotBytes() {
        try {
            return snapshots.latest().map(SnapshotStore.Stored::length).orElse(0L);
        } catch (UncheckedIOException _) {
            return 0;
        }
    }
}
