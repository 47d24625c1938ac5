// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.disk;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reserved rows in the heap. A view is valid only until the next write. */
public final class MemoryRows implements ReservedRows {
    private final Map<Family, NavigableMap<byte[], byte[]>> families = new EnumMap<>(Family.class);

    private NavigableMap<byte[], byte[]> of(Family family) {
        return families.computeIfAbsent(family, _ -> new TreeMap<>(Arrays::compareUnsigned));
    }

    @Override
    public byte @Nullable [] get(Family family, byte[] key) {
        return of(family).get(key);
    }

    @Override
    public Stream<Map.Entry<byte[], byte[]>> scan(Family family, byte[] from, byte[] until) {
        return Arrays.compareUnsigned(from, until) > 0
                ? Stream.empty()
                : of(family).subMap(from, until).entrySet().stream();
    }

    @Override
    public void put(Family family, byte[] key, byte @Nullable [] value) {
        if (value == null) {
            of(family).remove(key);
        } else {
            of(family).put(key, value);
        }
    }

    @Override
    public void save() {}

    @Override
    public void append(Family family, byte[] key, byte[] value) {
        put(family, key, value);
    }

    @Override
    public void deleteBelow(Family family, byte[] key) {
        of(family).headMap(key).clear();
    }

    @Override
    public boolean canFree(Family family) {
        return true;
    }

    @Override
    public void freeBelow(Family family, byte[] key) {
        deleteBelow(family, key);
    }

    @Override
    public double compressedFraction(Family family) {
        return 1;
    }

    @Override
    public List<Map.Entry<byte[], byte[]>> readAppended(Family family, byte[] from, int bytes) {
        return List.copyOf(of(family).tailMap(from).entrySet());
    }

    @Override
    public ExpiringKeys idempotencyKeys() {
        throw new AssertionError("timers and events need no keys");
    }

    @Override
    public RowPrefetch prefetch() {
        throw new UnsupportedOperationException("rows in the heap need no prefetching");
    }

    @Override
    public View view() {
        return new View() {
            @Override
            public Stream<Map.Entry<byte[], byte[]>> all(Family family) {
                return of(family).entrySet().stream();
            }

            @Override
            public void release() {}
        };
    }
}
