// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.cache;

import java.lang.foreign.SegmentAllocator;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A hash table with chaining, in segments of native memory. Segment 0 has the buckets. Each other one has rows, one behind the
 * other: a header, the key and the value. An <em>address</em> combines the number of a segment with an offset in it. Not
 * thread-safe.
 *
 * <p>A large cache has thousands of these tables, and a small state spreads its rows over all of them. So the buckets and the
 * first segment with rows begin small, and grow. The memory that they outgrow stays allocated until the cache is closed.
 */
final class RowSegments {
    static final int COUNT = 32;
    private static final int OFFSET_BITS = 18;
    static final int SEGMENT_BYTES_MAX = 1 << OFFSET_BITS;

    /** The address of no row. */
    static final int NONE = 0;

    // The offsets of the fields of a header. A row begins with the address of the next one in its chain.
    // A bucket is only such an address, so the code can treat both as a link.
    private static final int HASH = 4;
    private static final int TABLE = 8;
    private static final int KEY_LENGTH = 16;
    private static final int VALUE_LENGTH = 18;
    private static final int SIZE = 20;
    private static final int SCORE = 22;
    private static final int HEADER_BYTES = 24;

    private static final char NO_VALUE = Character.MAX_VALUE;
    private static final int REMOVED = -1;

    /** Keeps lookups quick even if many keys have the same hash. */
    private static final int CHAIN_ROWS_MAX = 24;

    private static final int FIRST_BUCKETS = 64;

    /** The factor by which a segment grows. All its former sizes together are less than a seventh of the full size. */
    private static final int GROWTH = 8;

    private final SegmentAllocator memory;
    private final int segmentBytes;
    private final @Nullable ByteBuffer[] segments = new ByteBuffer[COUNT];

    /** For each segment, how many of its bytes have rows. */
    private final int[] ends = new int[COUNT];

    private int lastSegment;
    private int buckets;
    private int rowCount;

    /** Creates a table that allocates at most so many bytes. */
    RowSegments(SegmentAllocator memory, int bytes) {
        this.memory = memory;
        // This leaves two sevenths of a segment for the former sizes of the two segments that grow.
        int share = bytes * (GROWTH - 1) / (COUNT * (GROWTH - 1) + 2);
        segmentBytes = share / Long.BYTES * Long.BYTES;
    }

    static int segmentOf(int address) {
        return address >>> OFFSET_BITS;
    }

    private static int offsetOf(int address) {
        return address & (SEGMENT_BYTES_MAX - 1);
    }

    private ByteBuffer bytesAt(int address) {
        return Objects.requireNonNull(segments[segmentOf(address)]);
    }

    /** Returns the bytes that a row would take. The padding lets most values grow by a few digits in their place. */
    static int sizeOf(RowCache.Key key, byte @Nullable [] value) {
        return (HEADER_BYTES + key.bytes.length + (value == null ? 0 : value.length) + 11) & -Long.BYTES;
    }

    /** Returns false if the row is too large, or its chain too long. */
    boolean accepts(RowCache.Key key, byte @Nullable [] value) {
        if ((long) key.bytes.length + (value == null ? 0 : value.length) > segmentBytes / 4 - 2 * HEADER_BYTES) {
            return false;
        }
        int length = 0;
        for (int row = firstInChain(key); row != NONE; row = next(row)) {
            length++;
        }
        return length < CHAIN_ROWS_MAX;
    }

    boolean hasUnusedSegment() {
        return lastSegment < COUNT - 1;
    }

    /** Returns the number of a segment that was not used yet. */
    int takeUnusedSegment() {
        return ++lastSegment;
    }

    /** Drops all rows, even if the table is inconsistent. The memory is used again. */
    void clear() {
        Arrays.fill(ends, 0);
        lastSegment = 0;
        buckets = 0;
        rowCount = 0;
    }

    /** Gives a segment memory for at least so many bytes, and keeps its rows. */
    private void grow(int segment, int bytes) {
        ByteBuffer former = segments[segment];
        if (former == null || former.capacity() < bytes) {
            int size = segmentBytes;
            while (segment <= 1 && size / GROWTH >= bytes) {
                size /= GROWTH;
            }
            ByteBuffer next = memory.allocate(size, Long.BYTES).asByteBuffer().order(ByteOrder.nativeOrder());
            if (former != null) {
                next.put(0, former, 0, ends[segment]);
            }
            segments[segment] = next;
        }
    }

    /** Doubles the buckets, and links all rows anew. */
    private void rehash() {
        buckets = Math.min(segmentBytes / Integer.BYTES, Math.max(FIRST_BUCKETS, 2 * buckets));
        grow(0, buckets * Integer.BYTES);
        bytesAt(0).put(0, new byte[buckets * Integer.BYTES]);
        for (int segment = 1; segment <= lastSegment; segment++) {
            forEachRow(segment, ends[segment], this::link);
        }
    }

    /** Returns the address of the row with this key, or {@link #NONE}. */
    int find(RowCache.Key key) {
        int row = firstInChain(key);
        while (row != NONE && !(hash(row) == (int) key.hash && hasKey(row, key))) {
            row = next(row);
        }
        return row;
    }

    private int firstInChain(RowCache.Key key) {
        return buckets == 0 ? NONE : next(bucketOf((int) key.hash));
    }

    private int bucketOf(int hash) {
        return (int) ((Integer.toUnsignedLong(hash) * buckets) >>> Integer.SIZE) * Integer.BYTES;
    }

    private int next(int link) {
        return bytesAt(link).getInt(offsetOf(link));
    }

    private void setNext(int link, int row) {
        bytesAt(link).putInt(offsetOf(link), row);
    }

    /** Returns the lower half of the hash of the key. */
    int hash(int row) {
        return bytesAt(row).getInt(offsetOf(row) + HASH);
    }

    private int field(int row, int field) {
        return bytesAt(row).getChar(offsetOf(row) + field);
    }

    private void setField(int row, int field, int value) {
        bytesAt(row).putChar(offsetOf(row) + field, (char) value);
    }

    private boolean hasKey(int row, RowCache.Key key) {
        ByteBuffer bytes = bytesAt(row);
        int start = offsetOf(row);
        ByteBuffer stored = bytes.slice(start + HEADER_BYTES, bytes.getChar(start + KEY_LENGTH));
        return bytes.getLong(start + TABLE) == key.table && stored.mismatch(ByteBuffer.wrap(key.bytes)) < 0;
    }

    /** Returns a copy of the value, or null if the row says that its key has none. */
    byte @Nullable [] value(int row) {
        if (field(row, VALUE_LENGTH) == NO_VALUE) {
            return null;
        }
        byte[] value = new byte[field(row, VALUE_LENGTH)];
        bytesAt(row).get(offsetOf(row) + HEADER_BYTES + field(row, KEY_LENGTH), value);
        return value;
    }

    /** Replaces the value of a row, if the new one fits into its place. */
    boolean tryOverwrite(int row, byte @Nullable [] value) {
        int start = HEADER_BYTES + field(row, KEY_LENGTH);
        if (value != null) {
            if (value.length > size(row) - start) {
                return false;
            }
            bytesAt(row).put(offsetOf(row) + start, value);
        }
        setField(row, VALUE_LENGTH, value == null ? NO_VALUE : value.length);
        return true;
    }

    int size(int row) {
        return field(row, SIZE);
    }

    /** Returns the small number that the caller keeps with a row. */
    int score(int row) {
        return (short) field(row, SCORE);
    }

    void setScore(int row, int score) {
        setField(row, SCORE, score);
    }

    boolean hasRoom(int segment, int size) {
        return ends[segment] + size <= segmentBytes;
    }

    /** Adds a row whose key is unknown to a segment that has room, and returns its address. The caller sets its score. */
    int add(int segment, RowCache.Key key, byte @Nullable [] value) {
        if (rowCount >= buckets / 2 && buckets < segmentBytes / Integer.BYTES) {
            rehash();
        }
        int row = reserve(segment, sizeOf(key, value));
        bytesAt(row)
                .putInt(offsetOf(row) + HASH, (int) key.hash)
                .putLong(offsetOf(row) + TABLE, key.table)
                .put(offsetOf(row) + HEADER_BYTES, key.bytes);
        setField(row, KEY_LENGTH, key.bytes.length);
        setField(row, SIZE, sizeOf(key, value));
        tryOverwrite(row, value);
        return link(row);
    }

    /** Moves a row to a segment that has room, and returns its new address. The caller sets its score. */
    int move(int row, int segment) {
        int size = size(row);
        remove(row);
        int moved = reserve(segment, size);
        bytesAt(moved).put(offsetOf(moved), bytesAt(row), offsetOf(row), size);
        return link(moved);
    }

    private int reserve(int segment, int size) {
        grow(segment, ends[segment] + size);
        rowCount++;
        int row = (segment << OFFSET_BITS) + ends[segment];
        ends[segment] += size;
        return row;
    }

    private int link(int row) {
        int bucket = bucketOf(hash(row));
        setNext(row, next(bucket));
        setNext(bucket, row);
        return row;
    }

    /** Removes a row. Its bytes stay taken until its segment is drained. */
    void remove(int row) {
        int link = bucketOf(hash(row));
        while (next(link) != row) {
            link = next(link);
        }
        setNext(link, next(row));
        setScore(row, REMOVED);
        rowCount--;
    }

    /** Passes on each row of a segment, which counts as empty from now on. The action must remove or move the row. */
    void drain(int segment, IntConsumer action) {
        int bytes = ends[segment];
        ends[segment] = 0;
        forEachRow(segment, bytes, action);
    }

    private void forEachRow(int segment, int bytes, IntConsumer action) {
        int first = segment << OFFSET_BITS;
        for (int row = first, following; row < first + bytes; row = following) {
            following = row + size(row);
            if (score(row) != REMOVED) {
                action.accept(row);
            }
        }
    }
}
