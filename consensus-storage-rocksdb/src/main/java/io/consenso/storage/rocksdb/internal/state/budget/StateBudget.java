// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.budget;

import io.consenso.internal.disk.OpenFiles;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget;
import java.io.Closeable;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What the state machines of a node share. A state machine knows only its directory, so it finds the budget of the storage
 * that contains it. Those outside a {@code RocksStorage} share one budget with the default size. Thread-safe.
 *
 * <p>The threads for flushes and compactions are those of RocksDB's default environment, which the whole process shares.
 */
public record StateBudget(SharedMemory memory, SharedFiles files, Optional<SharedSpace> space) {
    private static final Map<Path, StateBudget> OF_STORAGE = new ConcurrentHashMap<>();
    private static final StateBudget OF_OTHERS = of(RocksOptions.defaults(), Optional.empty());

    private static StateBudget of(RocksOptions options, Optional<SharedSpace> space) {
        long bytes = options.stateMemoryBytes();
        return new StateBudget(
                new SharedMemory(bytes, bytes / 7 * 2),
                new SharedFiles(options.stateFilesMax(), OpenFiles.limit()),
                space);
    }

    /** Gives the states below this directory a budget, until the result is closed. */
    public static Closeable register(Path storage, RocksOptions options, SpaceBudget volume) {
        Path key = storage.toAbsolutePath().normalize();
        StateBudget budget = of(options, Optional.of(new SharedSpace(volume)));
        OF_STORAGE.put(key, budget);
        return () -> OF_STORAGE.remove(key, budget);
    }

    /** Returns the budget of the state in this directory. */
    public static StateBudget find(Path state) {
        for (Path above = state.toAbsolutePath().normalize(); above != null; above = above.getParent()) {
            StateBudget found = OF_STORAGE.get(above);
            if (found != null) {
                return found;
            }
        }
        return OF_OTHERS;
    }
}
