// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.batch;

import java.util.Arrays;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a scan of an index returns a row again: the Halloween problem. A scan can be larger than the heap, so only
 * those rows are remembered that the command writes before it takes the next one.
 */
public final class RepeatedRows {
    private final NavigableMap<byte[], byte[]> writes;
    private final NavigableSet<byte[]> returnedAndWritten = new TreeSet<>(Arrays::compareUnsigned);
    private byte @Nullable [] previous;

    /** Watches one scan, given the {@link IndexedBatch#unsaved} writes to its table. */
    public RepeatedRows(NavigableMap<byte[], byte[]> writes) {
        this.writes = writes;
    }

    /** Takes the key of the next row, and returns whether the scan is known to have returned it before. */
    public boolean isRepeat(byte[] key) {
        if (previous != null && writes.containsKey(previous)) {
            returnedAndWritten.add(previous);
        }
        previous = key;
        return returnedAndWritten.contains(key);
    }
}
