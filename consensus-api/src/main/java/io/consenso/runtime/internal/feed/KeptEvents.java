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
 */
final class KeptEvents {
    private static final int SEGMENT_BYTES_MAX = 32 << 10;

    private final int segmentBytes;
    private final ArrayDeque<Segment> segments = new ArrayDeque<>(1);
    private long bytes;
    private Place keptFrom = Place.after(0);

    private static final class Segment {
        private byte[] array = {};
        private int length;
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

    KeptEvents(long bytesMax) {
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
        if (last == null || last.length + size > segmentBytes) {
            last = new Segment();
            last.firstMillis = millis;
            segments.add(last);
        }
        if (last.length + size > last.array.length) {
            int capacity = Math.max(last.length + size, Math.min(segmentBytes, 2 * last.array.length));
            bytes += capacity - last.array.length;
            last.array = Arrays.copyOf(last.array, capacity);
        }
        last.length = EventReader.put(last.array, last.length, index, ordinal, event);
        last.lastIndex = index;
        last.lastOrdinal = ordinal;
        last.lastMillis = Math.max(last.lastMillis, millis);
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
        bytes -= oldest.array.length;
        keptFrom = oldest.end();
    }

    /** Returns the segments from the one with the first event after this place on, until they exceed the size. */
    List<Bytes> from(Place place, int size) {
        if (segments.isEmpty() || !place.isBefore(segments.getLast().end())) {
            return List.of();
        }
        List<Bytes> found = new ArrayList<>();
        long total = 0;
        for (Segment segment : segments) {
            if (place.isBefore(segment.end())) {
                found.add(segment.written());
                total += segment.length;
                if (total >= size) {
                    break;
                }
            }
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
