// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.space;

import java.io.File;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * The file system of a storage. Both numbers can change at any time.
 *
 * @param totalBytes returns its size
 * @param freeBytes returns how much this process may still use
 */
public record Volume(LongSupplier totalBytes, LongSupplier freeBytes) {
    /** Stands for the size of a file system that does not report it. */
    private static final long UNKNOWN_BYTES = 1L << 60;

    public static Volume of(Path directory) {
        File file = directory.toFile();
        return new Volume(
                () -> {
                    long total = file.getTotalSpace();
                    return total == 0 ? UNKNOWN_BYTES : total;
                },
                () -> {
                    long free = file.getUsableSpace();
                    return free == 0 && file.getTotalSpace() == 0 ? UNKNOWN_BYTES : free;
                });
    }
}
