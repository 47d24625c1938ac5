// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.space;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * The part of the {@link SpaceBudget} that snapshots must leave free for the log.
 *
 * @param bytes how many bytes stay free
 * @param freeBytes returns how many bytes are free now
 */
public record DiskReserve(long bytes, LongSupplier freeBytes) {
    public static DiskReserve of(Path directory, long bytes) {
        return new DiskReserve(bytes, Volume.of(directory).freeBytes());
    }

    /**
     * Throws {@link IOException} if writing the missing bytes of a snapshot would use the reserve. On a nearly full
     * disk, a snapshot may still be written if as many bytes as its own length stay free, because the log can only
     * shrink after a snapshot.
     */
    public void check(Path snapshot, long length, long missing) throws IOException {
        long free = freeBytes.getAsLong();
        if (free - missing < Math.min(bytes, length)) {
            throw new IOException("not enough disk space for snapshot " + snapshot + ": it needs " + missing
                    + " more bytes, " + free + " are free, and " + Math.min(bytes, length)
                    + " of them are reserved for the log");
        }
    }
}
