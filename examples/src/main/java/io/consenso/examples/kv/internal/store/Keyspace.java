// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import io.consenso.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the store with their values and times to live, at one log time.
 *
 * <p>A key is gone as soon as the log time reaches its end: no read, count, digest or capture includes it. But it stays
 * in the heap until {@link #removeExpired} comes to it. So a million keys can expire at once without a pause, and
 * replicas agree even if they have removed different numbers of them.
 *
 * <p>Only one thread may use it. Other threads may read a capture and the {@link #gauges}.
 */
public final class Keyspace {
    // These five include the expired keys that are still in the heap.
    private final SnapshotMap map = new SnapshotMap();
    private final Expiries expiries = new Expiries();
    private final ContentDigest digest = new ContentDigest();
    private final LongestValue longest = new LongestValue();
    private long heapBytes;

    private final GrowingValues growing = new GrowingValues();
    private final StoreGauges gauges = new StoreGauges(longest);
    private final SnapshotRoom room;
    private long nowMillis = Long.MIN_VALUE;

    public Keyspace(SnapshotRoom room) {
        this.room = room;
    }

    public long nowMillis() {
        return nowMillis;
    }

    /** Sets the log time. It may go back only while there are no keys. */
    public void setTime(long millis) {
        nowMillis = millis;
    }

    public @Nullable Bytes get(Bytes key) {
        return isExpired(key) ? null : map.get(key);
    }

    public Bytes getOrEmpty(Bytes key) {
        Bytes value = get(key);
        return value == null ? Bytes.EMPTY : value;
    }

    /** Returns the log time at which a key expires; empty if it has no time to live or does not exist. */
    public OptionalLong endOf(Bytes key) {
        return isExpired(key) ? OptionalLong.empty() : expiries.of(key);
    }

    private boolean isExpired(Bytes key) {
        return expiries.nextMillis() <= nowMillis && expiries.of(key).orElse(Long.MAX_VALUE) <= nowMillis;
    }

    /** See {@link SnapshotMap#scan}. Expired keys count towards {@code count}, so the list can stay empty. */
    public long scan(long cursor, long count, List<Bytes> keys) {
        long next = map.scan(cursor, count, keys);
        keys.removeIf(this::isExpired);
        return next;
    }

    public int size() {
        return map.size() - expiries.until(nowMillis).keys();
    }

    /** Returns the number of keys with a time to live. */
    public int expiring() {
        return expiries.size() - expiries.until(nowMillis).keys();
    }

    /** Returns the size of the keys, as {@link MemoryLimit} counts it. */
    public long usedBytes() {
        return heapBytes - expiries.until(nowMillis).bytes();
    }

    /** Returns {@link #usedBytes} plus the size of the expired keys that are still in the heap. */
    public long heapBytes() {
        return heapBytes;
    }

    public long digest() {
        return digest.sum() - expiries.until(nowMillis).digest();
    }

    /** Stores copies of a key and its value, and replaces its time to live. */
    public void put(Bytes key, Bytes value, OptionalLong endMillis) {
        Bytes copy = Bytes.wrap(value.toArray());
        digest.add(key, copy);
        store(key, copy, endMillis);
    }

    /** Extends or creates a value, and returns its length. It keeps its time to live. */
    public int append(Bytes key, Bytes tail) {
        Bytes old = getOrEmpty(key);
        Bytes value = growing.append(old, tail);
        digest.addExtended(key, value, old);
        store(key, value, endOf(key));
        return value.length();
    }

    /** Stores a value that the digest already has. */
    private void store(Bytes key, Bytes value, OptionalLong endMillis) {
        awaitRoom();
        Bytes old = map.put(Bytes.wrap(key.toArray()), value);
        heapBytes += MemoryLimit.ofPair(key, value);
        longest.add(value.length());
        uncount(key, old);
        if (endMillis.isPresent()) {
            setEnd(key, value, endMillis.getAsLong());
        } else {
            removeEnd(key);
        }
    }

    /** Sets the log time at which a key expires. The key must exist. */
    public void expireAt(Bytes key, long endMillis) {
        awaitRoom();
        setEnd(key, getOrEmpty(key), endMillis);
    }

    /** Removes the time to live of a key, and returns whether it had one. */
    public boolean persist(Bytes key) {
        return !isExpired(key) && removeEnd(key);
    }

    private void setEnd(Bytes key, Bytes value, long endMillis) {
        long bytes = MemoryLimit.ofPair(key, value) + MemoryLimit.ofExpiry(key);
        if (!expiries.put(key, endMillis, bytes, digest.partOf(key, value))) {
            heapBytes += MemoryLimit.ofExpiry(key);
        }
    }

    private boolean removeEnd(Bytes key) {
        boolean hadEnd = expiries.remove(key);
        if (hadEnd) {
            heapBytes -= MemoryLimit.ofExpiry(key);
        }
        return hadEnd;
    }

    private void awaitRoom() {
        room.await(heapBytes, keptBytes());
    }

    private long keptBytes() {
        return map.keptBytes() + expiries.keptBytes();
    }

    /** Removes a key and returns its value, or null. */
    public @Nullable Bytes remove(Bytes key) {
        boolean wasExpired = isExpired(key);
        Bytes old = map.remove(key);
        removeEnd(key);
        uncount(key, old);
        return wasExpired ? null : old;
    }

    /** Removes expired keys from the heap, until that has freed so many bytes or none is left. */
    public void removeExpired(long bytes) {
        long before = heapBytes;
        while (expiries.nextMillis() <= nowMillis && before - heapBytes < bytes) {
            remove(expiries.nextKey());
        }
    }

    private void uncount(Bytes key, @Nullable Bytes old) {
        if (old != null) {
            digest.remove(key, old);
            heapBytes -= MemoryLimit.ofPair(key, old);
            longest.remove(old.length());
            growing.remove(old);
        }
    }

    public void clear() {
        map.clear();
        expiries.clear();
        longest.clear();
        growing.clear();
        digest.clear();
        heapBytes = 0;
    }

    /** Any thread. */
    public StoreGauges gauges() {
        return gauges;
    }

    /** Updates the {@link #gauges}. */
    public void publish() {
        gauges.publishSizes(size(), expiring(), heapBytes, keptBytes());
        gauges.publishTimes(nowMillis, expiries.nextMillis());
    }

    /** Returns the present content, in constant time. */
    public Capture capture() {
        return new Capture(
                map.capture(), expiries.capture(), expiries.until(nowMillis).keys(), nowMillis);
    }

    /** The content at one log time, without the keys that had expired. */
    public static final class Capture {
        private final SnapshotMap.Capture values;
        private final SnapshotMap.Capture ends;
        private final int expired;
        private final long atMillis;

        private Capture(SnapshotMap.Capture values, SnapshotMap.Capture ends, int expired, long atMillis) {
            this.values = values;
            this.ends = ends;
            this.expired = expired;
            this.atMillis = atMillis;
        }

        public int size() {
            return values.size() - expired;
        }

        /** Returns the number of keys with a time to live. */
        public int expiring() {
            return ends.size() - expired;
        }

        public void forEachValue(SnapshotMap.Reader reader) throws IOException {
            values.forEach(withoutExpired(reader));
        }

        /** Passes each key that has a time to live, with the log time of its end in eight bytes. */
        public void forEachEnd(SnapshotMap.Reader reader) throws IOException {
            ends.forEach(withoutExpired(reader));
        }

        private SnapshotMap.Reader withoutExpired(SnapshotMap.Reader reader) {
            return (key, value) -> {
                Bytes end = expired == 0 ? null : ends.get(key);
                if (end == null || end.toLong() > atMillis) {
                    reader.entry(key, value);
                }
            };
        }

        void release() {
            values.release();
            ends.release();
        }
    }
}
