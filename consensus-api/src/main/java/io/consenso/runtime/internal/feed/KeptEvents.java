// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import com.google.protobuf.UnsafeByteOperations;
import io.consenso.Bytes;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.StoredFeed;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The most recent events of a group, in the heap. They lie in segments whose written bytes never change, so readers and
 * snapshots share them without a copy. Not thread-safe.
 *
 * <p>Only a segment has times, and not its events. So a segment also ends after a span of log time. Otherwise each new event
 * would keep the older ones of its segment beyond the retention.
 */
final class KeptEvents {
    private static final int SEGMENT_BYTES_MAX = 32 << 10;

    /**
     * The heap that a segment takes besides its events. It counts towards {@link #bytes} only for a segment that has ended
     * because of its span of time, which may contain a single short event.
     */
    private static final int OVERHEAD_BYTES = 64;

    private final int segmentBytes;
    private final long spanMillis;
    private final ArrayDeque<Segment> segments = new ArrayDeque<>(1);
    private long bytes;
    private Place keptFrom = Place.after(0);

    private static final class Segment {
        private byte[] array = {};
        private int length;
        private int heapBytes;
        private long lastIndex;
        private int lastOrdinal;
        private long firstMillis;
        private long lastMillis = Long.MIN_VALUE;

        Place end() {
            return new Place(lastIndex, lastOrdinal + 1);
        }

        Bytes written() {
            return Bytes.wrap(array, 0, length);
        }
    }

    KeptEvents(long bytesMax, long spanMillis) {
        this.spanMillis = spanMillis;
        segmentBytes = (int) Math.min(SEGMENT_BYTES_MAX, bytesMax / 8);
    }

    /** Returns the first place after which no event is missing. */
    Place keptFrom() {
        return keptFrom;
    }

    /** Returns how much of the heap the events take. */
    long bytes() {
        return bytes;
    }

    /** Returns the log time of the first event, or {@link Long#MAX_VALUE}. */
    long oldestMillis() {
        return segments.isEmpty() ? Long.MAX_VALUE : segments.getFirst().firstMillis;
    }

    boolean exceeds(long bytesMax) {
        return bytes > bytesMax && segments.size() > 1;
    }

    void add(long index, int ordinal, Bytes event, long millis) {
        int size = EventReader.encodedLength(index, ordinal, event);
        Segment last = segments.peekLast();
        // A snapshot can have a segment with a longer span. restoreSegment passes the same time for all its events, so
        // the second condition keeps them in one segment.
        if (last != null && millis > last.lastMillis && millis - last.firstMillis > spanMillis) {
            resize(last, last.length, OVERHEAD_BYTES);
            last = null;
        }
        if (last == null || last.length + size > segmentBytes) {
            last = new Segment();
            last.firstMillis = millis;
            segments.add(last);
        }
        if (last.length + size > last.array.length) {
            resize(last, Math.max(last.length + size, Math.min(segmentBytes, 2 * last.array.length)), 0);
        }
        last.length = EventReader.put(last.array, last.length, index, ordinal, event);
        last.lastIndex = index;
        last.lastOrdinal = ordinal;
        last.lastMillis = Math.max(last.lastMillis, millis);
    }

    private void resize(Segment segment, int capacity, int overheadBytes) {
        bytes += capacity + overheadBytes - segment.heapBytes;
        segment.heapBytes = capacity + overheadBytes;
        segment.array = Arrays.copyOf(segment.array, capacity);
    }

    /** Returns the first segment, or null if there is none. */
    @Nullable
    EventBlock oldest() {
        Segment first = segments.peek();
        return first == null
                ? null
                : new EventBlock(keptFrom, first.end(), first.written(), first.firstMillis, first.lastMillis);
    }

    void removeOldest() {
        Segment oldest = segments.remove();
        bytes -= oldest.heapBytes;
        keptFrom = oldest.end();
    }

    /** Returns the segments from the one with the first event after this place on, until they exceed the size. */
    List<Bytes> from(Place place, int size) {
        // From the end, because most readers keep up, and a quiet feed has many small segments.
        ArrayDeque<Segment> later = new ArrayDeque<>();
        for (var newestFirst = segments.descendingIterator(); newestFirst.hasNext(); ) {
            Segment segment = newestFirst.next();
            if (!place.isBefore(segment.end())) {
                break;
            }
            later.addFirst(segment);
        }
        List<Bytes> found = new ArrayList<>();
        for (long total = 0; !later.isEmpty() && (found.isEmpty() || total < size); total += later.remove().length) {
            found.add(later.getFirst().written());
        }
        return found;
    }

    StoredFeed.Builder capture() {
        StoredFeed.Builder stored = StoredFeed.newBuilder().setKeptFrom(keptFrom.stored());
        segments.forEach(
                segment -> stored.addSegments(UnsafeByteOperations.unsafeWrap(segment.array, 0, segment.length))
                        .addSegmentMillis(segment.firstMillis)
                        .addSegmentMillis(segment.lastMillis));
        return stored;
    }

    /** Replaces all events by those of a snapshot at this index. Events without a time get that of the snapshot. */
    void restore(SnapshotHeader header, long index) {
        segments.clear();
        bytes = 0;
        StoredFeed feed = header.getFeed();
        // An imported state has index 1, and at most a version. No command precedes it, so no event is missing.
        boolean isImported =
                index == 1 && header.toBuilder().clearVersion().build().equals(SnapshotHeader.getDefaultInstance());
        keptFrom = header.hasFeed() ? Place.ofStored(feed.getKeptFrom()) : Place.after(isImported ? 0 : index);
        for (int i = 0; i < feed.getSegmentsCount(); i++) {
            restoreSegment(header, i, Bytes.wrap(feed.getSegments(i).toByteArray()));
        }
    }

    /** Adds the segment with this number in a snapshot. */
    void restoreSegment(SnapshotHeader header, int number, Bytes events) {
        StoredFeed feed = header.getFeed();
        boolean hasTimes = feed.getSegmentMillisCount() > 2 * number + 1;
        long firstMillis = hasTimes ? feed.getSegmentMillis(2 * number) : header.getTimeMillis();
        long lastMillis = hasTimes ? feed.getSegmentMillis(2 * number + 1) : header.getTimeMillis();
        for (var reader = new EventReader(events); reader.hasNext(); ) {
            reader.next();
            add(reader.index(), reader.after().ordinal() - 1, reader.value(), lastMillis);
            Segment last = segments.getLast();
            last.firstMillis = Math.min(last.firstMillis, firstMillis);
        }
    }
}
