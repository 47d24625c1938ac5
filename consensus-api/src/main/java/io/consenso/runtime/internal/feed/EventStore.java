// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.ReplicatedState;
import io.consenso.internal.disk.ReservedRows;
import io.consenso.internal.memory.SharedBytes;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.internal.node.FeedBudget;
import io.consenso.runtime.internal.snapshot.HeaderReader;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.StoredFeed;
import io.consenso.spi.Host;
import java.io.IOError;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides which events a replica keeps, and where. The newest are in the heap. Older ones go to the disk of the state, or
 * else are dropped, except during a {@link Burst}. The lock is never held while a disk works. Apply lane only, unless a method
 * says otherwise.
 *
 * <p>The feeds of a node share its heap. That decides only where events are: those without room go to the disk of the
 * state earlier, or are spilled to an {@link Overflow}.
 */
final class EventStore implements HeaderReader.Events {
    private static final Logger LOG = ForeignText.logger(Feed.class);

    /** With a disk, the heap only serves the readers that keep up. */
    private static final long CACHE_BYTES_MAX = 4 << 20;

    /** A spilled event is in a file and in up to two snapshots, and the file keeps it for a while after it is dropped. */
    private static final int SPILLED_COPIES = 4;

    /** Freeing space costs a compaction and a snapshot, so it waits for this much, and for an eighth of the limit. */
    private static final long FREED_BYTES_MIN = 256 << 10;

    /** Without a retention by time, events are still kept apart by the hour, because a later start may set one. */
    private static final long UNLIMITED_SPAN_MILLIS = Duration.ofHours(1).toMillis();

    private final String name;
    private final long heapBytesMax;
    private final RetentionBytes retention;
    private final long retentionBytes;
    private final long retentionMillis;
    private final Host host;
    private final LongSupplier storedBytes = this::storedBytes;
    private final BooleanSupplier hasReaders;
    private final Overflow.FileSource files;
    private final Burst burst;
    private volatile Runnable onBurstEnd = () -> {};
    private final Backlog backlog;
    private final SharedBytes.Account heap;
    private final long poolBytes;
    private boolean isSpillFailing;
    private long displacedBytes;
    private long unpublishedBytes;
    private long publishedIndex;
    private final Backoff warnings = Backoff.every(Duration.ofMinutes(10));

    // At the last publication.
    private volatile long bytes;
    private volatile long oldestMillis = Long.MAX_VALUE;

    // Changed under the lock. Only the overflow is also changed by other lanes.
    private final KeptEvents kept;
    private @Nullable DiskEvents disk;
    private volatile @Nullable Overflow overflow;

    /** Whether the overflow has events within {@code feedBytesMax}, and so must outlast a burst. */
    private volatile boolean isSpilling;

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
            FeedBudget budget,
            Host host,
            Host.Lane lane,
            BooleanSupplier hasReaders,
            Overflow.FileSource files) {
        this.name = name;
        heapBytesMax = options.feedBytesMax();
        this.retention = retention;
        this.host = host;
        retentionBytes = options.feedRetentionBytes();
        retentionMillis = options.feedRetention().map(Duration::toMillis).orElse(Long.MAX_VALUE);
        this.hasReaders = hasReaders;
        this.files = files;
        burst = new Burst(host, lane, () -> {
            dropUnusedOverflow();
            onBurstEnd.run();
        });
        backlog = new Backlog(name, host, options.consumerBacklogBytesMax());
        kept = new KeptEvents(
                heapBytesMax, retentionMillis == Long.MAX_VALUE ? UNLIMITED_SPAN_MILLIS : EventExpiry.PRECISION_MILLIS);
        heap = budget.heap().open();
        // A feed that is alone never spills.
        poolBytes = Math.max(budget.heapBytes(), 2 * heapBytesMax);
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
        long bytesMax = Math.min(disk == null ? heapBytesMax : retentionBytes, fittingBytes());
        if (unpublishedBytes > bytesMax / 2 && hasReaders.getAsBoolean()) {
            burst.reach(unpublishedBytes, Burst.LATER_FACTOR * heapBytesMax);
        }
        // Most events fit into the last segment, and so touch nothing that the feeds share.
        if (kept.bytes() != before) {
            evict();
            dropSpilled(fittingBytes());
        }
        return length;
    }

    /** Moves or drops the events for which the heap has no room. */
    private void evict() {
        long ownMax = disk == null ? heapBytesMax : Math.min(heapBytesMax, CACHE_BYTES_MAX);
        while (kept.exceeds(ownMax)) {
            moveOldest(disk != null ? disk : overflowIfWanted());
        }
        long share = heap.limit(poolBytes);
        displacedBytes = Math.max(0, ownMax - share);
        while (kept.bytes() > share) {
            if (disk != null) {
                moveOldest(disk);
            } else if (!trySpillOldest()) {
                break;
            }
        }
        heap.set(kept.bytes());
    }

    private void moveOldest(@Nullable OlderEvents older) {
        // First, so that a reader always finds the events in one of the two.
        if (older != null) {
            older.append(Objects.requireNonNull(kept.oldest()));
        }
        removeOldest();
    }

    private boolean trySpillOldest() {
        isSpilling = true;
        dropOverflowIf(
                () -> Optional.ofNullable(overflow).filter(Overflow::isClosed).isPresent());
        try {
            openOverflow().spill(Objects.requireNonNull(kept.oldest()), Math.min(heapBytesMax, fittingBytes()));
            removeOldest();
            isSpillFailing = false;
        } catch (IOException e) {
            if (!isSpillFailing) {
                LOG.warn(
                        "{}: events stay in the heap, which may run out, because a temporary file has failed; free some"
                                + " space on the disk of the storage",
                        name,
                        e);
            }
            isSpillFailing = true;
        }
        return !isSpillFailing;
    }

    private @Nullable Overflow spilled() {
        return isSpilling ? overflow : null;
    }

    /** Returns the size of the events outside the heap, without those that only a burst keeps in files. */
    private long olderBytes() {
        Overflow older = spilled();
        return disk != null ? disk.bytes() : older != null ? older.writtenBytes() : 0;
    }

    private long storedBytes() {
        return disk != null ? disk.storedBytes() : SPILLED_COPIES * olderBytes();
    }

    /** Returns for how many of the {@link #olderBytes} the volume has room. */
    private long fittingBytes() {
        return retention.limit(olderBytes(), storedBytes, host);
    }

    /** Drops the spilled events beyond {@code feedBytesMax}, and those beyond this size that no consumer needs. */
    private void dropSpilled(long fittingBytes) {
        Overflow older = spilled();
        if (older != null) {
            long extraBytes = burst.extraBytes();
            older.dropWhile((_, laterBytes) -> laterBytes - extraBytes >= heapBytesMax - kept.bytes());
            long before = older.writtenBytes();
            older.dropWhile((end, laterBytes) ->
                    lacksRoom(laterBytes, fittingBytes) && end.index() <= publishedIndex && !backlog.needs(end));
            if (older.writtenBytes() < before) {
                warnOfSpace();
            }
        }
    }

    private boolean lacksRoom(long laterBytes, long fittingBytes) {
        return laterBytes - burst.extraBytes(fittingBytes) >= fittingBytes;
    }

    private void warnOfSpace() {
        if (warnings.tryNow(host.nanoTime())) {
            LOG.warn(
                    "{}: the feed drops its oldest events and keeps {} KiB, because the volume has little free space."
                            + " Subscribers that are further behind lose events; enlarge the volume, or use a named consumer",
                    name,
                    (kept.bytes() + olderBytes()) >> 10);
        }
    }

    private synchronized void removeOldest() {
        kept.removeOldest();
    }

    /** Call it when the heap has all of {@code feedBytesMax}, so that only a burst needs older events. */
    private @Nullable Overflow overflowIfWanted() {
        isSpilling = false;
        if (burst.extraBytes() == 0) {
            dropOverflow();
            return null;
        }
        return openOverflow();
    }

    private synchronized Overflow openOverflow() {
        if (overflow == null) {
            overflow = new Overflow(name, burst::extraBytes, files);
        }
        return overflow;
    }

    /** Any thread. */
    void close() {
        dropOverflow();
        heap.close();
        retention.close();
    }

    private void dropOverflow() {
        dropOverflowIf(() -> true);
    }

    /** Any thread. The next burst may have begun since the last one ended. */
    private void dropUnusedOverflow() {
        dropOverflowIf(() -> burst.extraBytes() == 0 && !isSpilling);
        Overflow older = spilled();
        if (older != null) {
            older.dropWhile((_, laterBytes) -> laterBytes - burst.extraBytes() >= heapBytesMax);
        }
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
        updateFigures();
    }

    void updateFigures() {
        long keptBytes = kept.bytes() + olderBytes();
        // Most groups have no events, and so write nothing here.
        if (keptBytes != 0 || bytes != 0) {
            bytes = keptBytes;
            OlderEvents first = older();
            oldestMillis = Math.min(kept.oldestMillis(), first == null ? Long.MAX_VALUE : first.oldestMillis());
            heap.set(kept.bytes());
        }
    }

    /** Any thread. */
    Backlog backlog() {
        return backlog;
    }

    /** Keeps the older events in these rows, until a snapshot is restored. */
    void moveTo(ReservedRows rows) {
        if (disk == null) {
            var moved = new DiskEvents(rows, StoredFeed.getDefaultInstance(), retentionMillis);
            try (CapturedEvents events = captureSpilled()) {
                events.appendTo(moved);
            } catch (IOException e) {
                throw new IOError(e);
            }
            synchronized (this) {
                disk = moved;
            }
        }
        dropOverflow();
        evict();
    }

    /** Drops the events that have passed the retention at this log time, and those outside the heap that have no room. */
    void dropExpired(long logMillis) {
        dropOld(logMillis, false);
        DiskEvents older = disk;
        if (older == null) {
            dropSpilled(fittingBytes());
            return;
        }
        dropBeyondSize(older);
        long fitting = fittingBytes();
        long freedMin = Math.max(FREED_BYTES_MIN, fitting / 8);
        if (older.bytes() - freedMin >= fitting
                && older.freeWhile((run, later) -> lacksRoom(later, fitting) && mayDrop(run.end(), later), freedMin)) {
            warnOfSpace();
        }
    }

    /** Returns whether a lack of space could make {@link #dropExpired} drop events. */
    boolean mayFreeSpace() {
        return retention.mayShorten(olderBytes() - FREED_BYTES_MIN);
    }

    private void dropBeyondSize(DiskEvents older) {
        // Events that are on disk only because other feeds have taken the heap do not count.
        if (older.bytes() - displacedBytes > retentionBytes) {
            long extraBytes = burst.extraBytes();
            older.dropWhile(
                    (run, later) -> later - displacedBytes - extraBytes >= retentionBytes && mayDrop(run.end(), later));
        }
    }

    /**
     * Drops the events that have passed {@code feedRetention} at this log time; see {@link OlderEvents#dropBefore}. Returns
     * the later log time at which more will go. That is {@link Long#MAX_VALUE} if a burst or a consumer holds the first ones.
     */
    long dropOld(long logMillis, boolean isExact) {
        if (retentionMillis == Long.MAX_VALUE || isInBurst()) {
            return Long.MAX_VALUE;
        }
        long keptMillis = logMillis - retentionMillis;
        OlderEvents older = older();
        long nextMillis = older == null ? Long.MAX_VALUE : older.dropBefore(keptMillis, isExact, this::mayDrop);
        if (older == null || older.keptFrom() == null) {
            EventBlock oldest = kept.oldest();
            while (oldest != null && oldest.lastMillis() < keptMillis && mayDrop(oldest.end(), 0)) {
                removeOldest();
                oldest = kept.oldest();
            }
            nextMillis = oldest == null ? Long.MAX_VALUE : oldest.lastMillis();
        }
        return nextMillis < keptMillis || nextMillis == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : nextMillis + retentionMillis + 1;
    }

    private @Nullable OlderEvents older() {
        return disk != null ? disk : overflow;
    }

    boolean isInBurst() {
        return burst.extraBytes() > 0;
    }

    /** Sets what runs, on another lane, when a burst no longer holds events. Any thread. */
    void onBurstEnd(Runnable listener) {
        onBurstEnd = listener;
    }

    private boolean mayDrop(Place end, long laterBytes) {
        return end.index() <= publishedIndex && backlog.releases(end, laterBytes);
    }

    /** Any thread. */
    synchronized Found find(Place from, int pageBytes) {
        OlderEvents older = older();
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

    @Override
    public CapturedEvents captureSpilled() {
        Overflow older = spilled();
        return older == null ? CapturedEvents.NONE : older.capture(heapBytesMax - kept.bytes());
    }

    /**
     * Replaces the events. Call {@link #completeRestore} when the state is restored.
     *
     * @param rows given if the feed is on disk
     */
    void restore(SnapshotHeader header, long index, @Nullable ReservedRows rows) {
        Overflow replaced;
        // In one step, or a reader of spilled events would find them lost.
        synchronized (this) {
            kept.restore(header, index);
            disk = rows == null ? null : new DiskEvents(rows, header.getFeed(), retentionMillis);
            replaced = overflow;
            overflow = null;
        }
        if (replaced != null) {
            replaced.close();
        }
    }

    @Override
    public void restoreSegment(SnapshotHeader header, int number, Bytes events) {
        synchronized (this) {
            kept.restoreSegment(header, number, events);
        }
        evict();
        dropSpilled(Long.MAX_VALUE);
    }

    @Override
    public void completeRestore() {
        evict();
        retention.restored(disk == null ? 0 : disk.bytes());
    }
}
