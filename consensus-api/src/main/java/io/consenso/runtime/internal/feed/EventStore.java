// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.Bytes;
import io.consenso.ReplicatedState;
import io.consenso.internal.disk.ReservedRows;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.StoredFeed;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which events a replica keeps, and where. The newest are in the heap. Older ones go to the disk of the state, or
 * else are dropped, except during a {@link Burst}. The lock is never held while a disk works. Apply lane only, unless a method
 * says otherwise.
 */
final class EventStore {
    /** With a disk, the heap only serves the readers that keep up. */
    private static final long CACHE_BYTES_MAX = 4 << 20;

    private final String name;
    private final long heapBytesMax;
    private final RetentionBytes retention;
    private final long retentionMillis;
    private final BooleanSupplier hasReaders;
    private final Overflow.FileSource files;
    private final Burst burst;
    private final Backlog backlog;
    private long unpublishedBytes;
    private long publishedIndex;

    // At the last publication.
    private volatile long bytes;
    private volatile long oldestMillis = Long.MAX_VALUE;

    // Changed under the lock. Only the overflow is also changed by other lanes.
    private final KeptEvents kept;
    private @Nullable DiskEvents disk;
    private volatile @Nullable Overflow overflow;

    /**
     * What a reader finds at a place.
     *
     * @param segments the events in the heap, if they begin early enough
     * @param older otherwise, what has the events
     */
    record Found(
            Place keptFrom, List<Bytes> segments, @Nullable OlderEvents older) {}

    /** @param lane ends a burst */
    EventStore(
            String name,
            ReplicaOptions options,
            RetentionBytes retention,
            Host host,
            Host.Lane lane,
            BooleanSupplier hasReaders,
            Overflow.FileSource files) {
        this.name = name;
        heapBytesMax = options.feedBytesMax();
        this.retention = retention;
        retentionMillis = options.feedRetention().map(Duration::toMillis).orElse(Long.MAX_VALUE);
        this.hasReaders = hasReaders;
        this.files = files;
        burst = new Burst(host, lane, heapBytesMax, this::dropUnusedOverflow);
        backlog = new Backlog(name, host, options.consumerBacklogBytesMax());
        kept = new KeptEvents(heapBytesMax);
    }

    /** Returns the length of the events. */
    long add(long index, int firstOrdinal, List<Bytes> events, long millis) {
        long before = kept.bytes();
        long length = 0;
        synchronized (this) {
            for (int i = 0; i < events.size(); i++) {
                Bytes event = events.get(i);
                kept.add(index, firstOrdinal + i, event, millis);
                length += event.length();
            }
        }
        unpublishedBytes += kept.bytes() - before;
        long bytesMax = disk == null ? heapBytesMax : retention.limit(disk.bytes());
        if (unpublishedBytes > bytesMax / 2 && hasReaders.getAsBoolean()) {
            burst.reach(unpublishedBytes);
        }
        evict();
        return length;
    }

    private void evict() {
        while (kept.exceeds(disk == null ? heapBytesMax : Math.min(heapBytesMax, CACHE_BYTES_MAX))) {
            OlderEvents older = disk != null ? disk : overflowIfWanted();
            // First, so that a reader always finds the events in one of the two.
            if (older != null) {
                older.append(Objects.requireNonNull(kept.oldest()));
            }
            removeOldest();
        }
    }

    private synchronized void removeOldest() {
        kept.removeOldest();
    }

    private @Nullable Overflow overflowIfWanted() {
        if (burst.extraBytes() == 0) {
            dropOverflow();
            return null;
        }
        synchronized (this) {
            if (overflow == null) {
                overflow = new Overflow(name, burst::extraBytes, files);
            }
            return overflow;
        }
    }

    /** Any thread. */
    void dropOverflow() {
        dropOverflowIf(() -> true);
    }

    /** Any thread. The next burst may have begun since the last one ended. */
    private void dropUnusedOverflow() {
        dropOverflowIf(() -> burst.extraBytes() == 0);
    }

    private void dropOverflowIf(BooleanSupplier condition) {
        Overflow dropped;
        synchronized (this) {
            if (!condition.getAsBoolean()) {
                return;
            }
            dropped = overflow;
            overflow = null;
        }
        if (dropped != null) {
            dropped.close();
        }
    }

    void published(long index) {
        publishedIndex = index;
        unpublishedBytes = 0;
        long keptBytes = kept.bytes() + (disk == null ? 0 : disk.bytes());
        // Most groups have no events, and so write nothing here.
        if (keptBytes != 0 || bytes != 0) {
            bytes = keptBytes;
            oldestMillis = Math.min(kept.oldestMillis(), disk == null ? Long.MAX_VALUE : disk.oldestMillis());
        }
    }

    /** Any thread. */
    Backlog backlog() {
        return backlog;
    }

    /** Keeps the older events in these rows, until a snapshot is restored. */
    void moveTo(ReservedRows rows) {
        dropOverflow();
        synchronized (this) {
            if (disk == null) {
                disk = new DiskEvents(rows, StoredFeed.getDefaultInstance(), retentionMillis);
            }
        }
        evict();
    }

    /** Drops the events of a feed on disk that have passed the retention at this log time. */
    void dropExpired(long logMillis) {
        DiskEvents older = disk;
        if (older == null) {
            return;
        }
        long retentionBytes = retention.limit(older.bytes());
        if (retentionMillis == Long.MAX_VALUE && older.bytes() <= retentionBytes) {
            return;
        }
        long extraBytes = burst.extraBytes();
        long keptMillis = extraBytes > 0 ? Long.MIN_VALUE : logMillis - retentionMillis;
        older.dropWhile(
                run -> (run.lastMillis() < keptMillis || older.bytes() - run.bytes() - extraBytes >= retentionBytes)
                        && mayDrop(run.end(), older.bytes() - run.bytes()));
        while (older.keptFrom() == null) {
            EventBlock oldest = kept.oldest();
            if (oldest == null || oldest.lastMillis() >= keptMillis || !mayDrop(oldest.end(), 0)) {
                break;
            }
            removeOldest();
        }
    }

    private boolean mayDrop(Place end, long laterBytes) {
        return end.index() <= publishedIndex && backlog.releases(end, laterBytes);
    }

    /** Any thread. */
    synchronized Found find(Place from, int pageBytes) {
        OlderEvents older = disk != null ? disk : overflow;
        Place olderFrom = older == null ? null : older.keptFrom();
        Place keptFrom = olderFrom == null ? kept.keptFrom() : olderFrom;
        if (!from.isBefore(kept.keptFrom())) {
            return new Found(keptFrom, kept.from(from, pageBytes), null);
        } else if (!from.isBefore(keptFrom)) {
            burst.prolong();
        }
        return new Found(keptFrom, List.of(), older);
    }

    /** Any thread. */
    long bytes() {
        return bytes;
    }

    /** Returns the log time of the oldest event, or {@link Long#MAX_VALUE}. Any thread. */
    long oldestMillis() {
        return oldestMillis;
    }

    Optional<ReplicatedState.Snapshot> digestible() {
        return Optional.ofNullable(disk).map(DiskEvents::digestible);
    }

    StoredFeed.Builder capture() {
        StoredFeed.Builder stored = kept.capture();
        if (disk != null) {
            disk.capture(stored);
        }
        return stored;
    }

    /** @param rows given if the feed is on disk. The heap then shrinks only in {@link #moveTo} */
    void restore(SnapshotHeader header, long index, @Nullable ReservedRows rows) {
        dropOverflow();
        synchronized (this) {
            kept.restore(header, index);
            disk = rows == null ? null : new DiskEvents(rows, header.getFeed(), retentionMillis);
            retention.restored(disk == null ? 0 : disk.bytesAfterOldestRun() + 1);
            while (rows == null && kept.exceeds(heapBytesMax)) {
                kept.removeOldest();
            }
        }
    }
}
