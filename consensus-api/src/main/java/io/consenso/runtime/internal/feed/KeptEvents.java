// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.consenso.Bytes;
import io.consenso.runtime.proto.StoredFeed;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The most recent events of a group, up to a size. They lie in segments whose written bytes never change, so readers and
 * snapshots share them without a copy. Not thread-safe.
 */
final class KeptEvents {
    private static final int SEGMENT_BYTES_MAX = 32 << 10;

    private final long bytesMax;
    private final int segmentBytes;
    private final ArrayDeque<Segment> segments = new ArrayDeque<>(1);
    private long bytes;
    private Place keptFrom = Place.after(0);

    private static final class Segment {
        private byte[] array = {};
        private int length;
        private long lastIndex;
        private int lastOrdinal;

        Place end() {
            return new Place(lastIndex, lastOrdinal + 1);
        }

        Bytes written() {
            return Bytes.wrap(array, 0, length);
        }
    }

    KeptEvents(long bytesMax) {
        this.bytesMax = bytesMax;
        segmentBytes = (int) Math.min(SEGMENT_BYTES_MAX, bytesMax / 8);
    }

    /** Returns the first place after which no event is missing. */
    Place keptFrom() {
        return keptFrom;
    }

    void add(long index, int ordinal, Bytes event) {
        int size = EventReader.encodedLength(index, ordinal, event);
        Segment last = segments.peekLast();
        if (last == null || last.length + size > segmentBytes) {
            last = new Segment();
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
        while (bytes > bytesMax && segments.size() > 1) {
            Segment oldest = segments.remove();
            bytes -= oldest.array.length;
            keptFrom = oldest.end();
        }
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

    StoredFeed capture() {
        StoredFeed.Builder stored = StoredFeed.newBuilder().setKeptFrom(Place.encode(keptFrom.in(Optional.empty())));
        segments.forEach(
                segment -> stored.addSegments(UnsafeByteOperations.unsafeWrap(segment.array, 0, segment.length)));
        return stored.build();
    }

    /** Replaces all events by those of a snapshot at this index. */
    void restore(Optional<StoredFeed> stored, long index) {
        segments.clear();
        bytes = 0;
        keptFrom =
                stored.map(feed -> Place.of(Place.decode(feed.getKeptFrom()))).orElse(Place.after(index));
        for (ByteString segment : stored.map(StoredFeed::getSegmentsList).orElse(List.of())) {
            for (EventReader reader = new EventReader(Bytes.wrap(segment.toByteArray())); reader.hasNext(); ) {
                reader.next();
                add(reader.index(), reader.after().ordinal() - 1, reader.value());
            }
        }
    }
}
