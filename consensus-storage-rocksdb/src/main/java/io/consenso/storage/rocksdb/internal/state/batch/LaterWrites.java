// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.batch;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Numbers the writes of one command, so that each of its scans can skip the rows written after it began. The limit on the
 * writes of a command also bounds this memory.
 */
public final class LaterWrites {
    private final Map<String, NavigableMap<byte[], Long>> lastWrites = new HashMap<>();
    private long writes;

    /** Returns a filter that passes the keys of a table that have not been written since this call. */
    public Predicate<byte[]> unwrittenFromNow(String table) {
        NavigableMap<byte[], Long> ofTable =
                lastWrites.computeIfAbsent(table, _ -> new TreeMap<>(Arrays::compareUnsigned));
        long before = writes;
        return key -> ofTable.getOrDefault(key, 0L) <= before;
    }

    /** Records a write, if a scan watches its table. */
    public void add(String table, byte[] key) {
        NavigableMap<byte[], Long> ofTable = lastWrites.get(table);
        if (ofTable != null) {
            ofTable.put(key, ++writes);
        }
    }
}
