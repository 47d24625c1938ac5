// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.cluster;

import io.consenso.GroupCalls;
import io.consenso.Role;
import io.consenso.examples.kv.internal.store.ExpiryTicker;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.examples.kv.internal.store.StoreGauges;
import io.consenso.examples.kv.internal.store.Usage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The stores of the partitions on this node: which of them lead, and how much memory they take together. Thread-safe. */
public final class LocalCopies {
    private final Map<Integer, StoreGauges> stores = new ConcurrentHashMap<>();
    private final Map<Integer, ExpiryTicker> tickers = new ConcurrentHashMap<>();
    private final Map<Integer, Long> led = new ConcurrentHashMap<>();
    private final AtomicBoolean hasChanged = new AtomicBoolean();
    private volatile long bytesMax;
    private volatile long usedBytes;
    private volatile long keptBytes;

    /** Creates an empty set with this limit, unsigned; 0 for none. */
    public LocalCopies(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    public void add(int partition, StoreGauges store) {
        stores.put(partition, store);
        tickers.put(partition, new ExpiryTicker(store));
        hasChanged.set(true);
    }

    public void setRole(int partition, Role role, long epoch) {
        if (role == Role.LEADER) {
            led.put(partition, epoch);
        } else {
            led.remove(partition);
        }
        hasChanged.set(true);
    }

    public void remove(int partition) {
        stores.remove(partition);
        tickers.remove(partition);
        hasChanged.set(true);
    }

    public Set<Integer> held() {
        return Set.copyOf(stores.keySet());
    }

    /** Returns the epoch of each partition that this node leads. */
    public Map<Integer, Long> led() {
        return Map.copyOf(led);
    }

    /** Returns whether {@link #held} or {@link #led} has changed since the last call. */
    boolean pollChange() {
        return hasChanged.getAndSet(false);
    }

    /** Polls the {@link ExpiryTicker} of each store. Only one thread may call it. */
    public void expireKeys(IntFunction<GroupCalls> partitions) {
        tickers.forEach((partition, ticker) -> ticker.poll(
                System.nanoTime(),
                System.currentTimeMillis(),
                () -> led.containsKey(partition),
                tick -> partitions.apply(partition).propose(tick)));
    }

    /** Returns a length that no value of the partition exceeds. */
    public long longestValueBytes(int partition) {
        StoreGauges store = stores.get(partition);
        return store == null ? KvCommand.VALUE_BYTES_MAX : store.longestValueBytes();
    }

    /** Adds up the sizes, which would be too slow for each command. */
    synchronized void measure() {
        long used = 0;
        long kept = 0;
        for (StoreGauges store : stores.values()) {
            used += store.usedBytes();
            kept += store.keptBytes();
        }
        usedBytes = used;
        keptBytes = kept;
    }

    /** Returns what the stores and their snapshots took a moment ago. */
    public long heapBytes() {
        return usedBytes + keptBytes;
    }

    Fullness fullness() {
        return Fullness.of(usedBytes, bytesMax);
    }

    public void setBytesMax(long bytes) {
        bytesMax = bytes;
        measure();
    }

    /** Returns the memory of all copies, and the keys of these partitions. */
    public Usage usage(IntStream partitions) {
        measure();
        List<StoreGauges> counted = partitions
                .boxed()
                .flatMap(partition -> Stream.ofNullable(stores.get(partition)))
                .toList();
        return new Usage(
                0,
                0,
                counted.stream().mapToLong(StoreGauges::keys).sum(),
                counted.stream().mapToLong(StoreGauges::expiring).sum(),
                usedBytes,
                bytesMax);
    }

    /** Returns the state of the fullest node that has a copy of the partition. */
    public Fullness fullness(int partition, Topology others) {
        return others.fullness(partition).max(stores.containsKey(partition) ? fullness() : Fullness.ROOM);
    }
}
