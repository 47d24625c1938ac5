// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.Bytes;
import io.consenso.runtime.internal.core.loop.Inbox;
import io.consenso.spi.MemoryBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Decides which chunks of a snapshot to request, and when to request them again. Only a few requests are in progress at
 * a time. The size of the chunks is adapted to the measured response time. They are large enough to use the available
 * bandwidth, and small enough not to delay other messages.
 *
 * <p>At most four chunks are requested at a time. They grow from 4 KiB to {@code snapshotChunkBytes} while they arrive
 * quickly. If none arrives for four times the duration of recent ones, a request without data follows each of them. A chunk
 * is requested again only if that answer arrives without it, so a slow link does not carry it twice.
 */
public final class FetchWindow {
    static final int CHUNKS_MAX = 4;
    public static final int CHUNK_BYTES_MIN = Inbox.CHUNK_BYTES_MIN;
    private static final long QUEUE_NANOS = Duration.ofMillis(150).toNanos();
    private static final long TIMEOUT_NANOS_MIN = Duration.ofMillis(500).toNanos();
    private static final long TIMEOUT_NANOS_MAX = Duration.ofSeconds(30).toNanos();

    private final long length;
    private final TreeMap<Long, Requested> underWay = new TreeMap<>();
    private final TreeMap<Long, Bytes> early = new TreeMap<>();
    private final List<Chunk> remainders = new ArrayList<>();
    private long position;
    private long nextOffset;
    private int chunkBytesMax;
    private int chunkBytes;
    private long fastestNanos;
    private long slowestNanos;
    private long timeoutNanos;
    private long movedAtNanos;

    /** A chunk of the snapshot. */
    record Chunk(long offset, int bytes) {}

    private record Requested(Chunk chunk, long atNanos, boolean isLate, boolean isProbed) {}

    /**
     * Creates a window that starts at a position.
     *
     * @param length the length of the snapshot, in bytes
     * @param position the number of bytes that are already stored
     * @param chunkBytesMax the maximum size of a chunk
     * @param roundTripNanos how long a request without data took
     */
    FetchWindow(long length, long position, int chunkBytesMax, long roundTripNanos) {
        this.length = length;
        this.position = position;
        this.chunkBytesMax = chunkBytesMax;
        nextOffset = position;
        chunkBytes = Math.min(CHUNK_BYTES_MIN, chunkBytesMax);
        fastestNanos = roundTripNanos;
        slowestNanos = roundTripNanos;
        timeoutNanos = timeout();
    }

    private long timeout() {
        return Math.min(TIMEOUT_NANOS_MAX, Math.max(TIMEOUT_NANOS_MIN, 4 * slowestNanos));
    }

    /** Returns the chunks to request now: new and lost ones, and empty ones as probes if none has arrived for too long. */
    List<Chunk> due(long nowNanos) {
        List<Chunk> due = new ArrayList<>(remainders);
        remainders.clear();
        if (!underWay.isEmpty() && nowNanos - movedAtNanos >= timeoutNanos) {
            underWay.replaceAll((_, late) -> new Requested(late.chunk(), late.atNanos(), true, true));
            underWay.keySet().forEach(offset -> due.add(new Chunk(offset, 0)));
            timeoutNanos = Math.min(TIMEOUT_NANOS_MAX, 2 * timeoutNanos);
            movedAtNanos = nowNanos;
        }
        while (underWay.size() + early.size() < CHUNKS_MAX && nextOffset < length) {
            if (underWay.isEmpty()) {
                movedAtNanos = nowNanos;
            }
            Chunk chunk = new Chunk(nextOffset, (int) Math.min(chunkBytes, length - nextOffset));
            underWay.put(nextOffset, new Requested(chunk, nowNanos, false, false));
            nextOffset += chunk.bytes();
            due.add(chunk);
        }
        return due;
    }

    /** Returns the time until outstanding requests must be probed if nothing arrives. */
    long waitNanos(long nowNanos) {
        return Math.max(0, movedAtNanos + timeoutNanos - nowNanos);
    }

    /**
     * Adds a received chunk. Returns the data that can be written now, in order. Returns an empty list for a chunk that
     * was not requested.
     */
    List<Bytes> arrived(long offset, Bytes data, long nowNanos) {
        Requested requested = underWay.get(offset);
        if (requested != null && requested.isProbed() && data.length() == 0) {
            underWay.put(offset, new Requested(requested.chunk(), nowNanos, true, false));
            remainders.add(requested.chunk());
            movedAtNanos = nowNanos;
            timeoutNanos = timeout();
        }
        if (requested == null
                || data.length() == 0
                || data.length() > requested.chunk().bytes()) {
            return List.of();
        }
        underWay.remove(offset);
        early.put(offset, data);
        movedAtNanos = nowNanos;
        if (!requested.isLate()) {
            adapt(nowNanos - requested.atNanos());
        }
        int missing = requested.chunk().bytes() - data.length();
        if (missing > 0) {
            // The peer has a lower maximum.
            chunkBytesMax = data.length();
            chunkBytes = Math.min(chunkBytes, chunkBytesMax);
            Chunk rest = new Chunk(offset + data.length(), missing);
            underWay.put(rest.offset(), new Requested(rest, nowNanos, false, false));
            remainders.add(rest);
        }
        return takeInOrder();
    }

    /** Continues at a later offset, unless that part is already requested. Returns whether it does. */
    boolean skipTo(long offset) {
        if (offset <= position || offset < nextOffset) {
            return false;
        }
        underWay.clear();
        early.clear();
        remainders.clear();
        position = offset;
        nextOffset = offset;
        return true;
    }

    private void adapt(long tookNanos) {
        fastestNanos = Math.min(fastestNanos, tookNanos);
        slowestNanos = Math.max(tookNanos, slowestNanos - slowestNanos / 8);
        timeoutNanos = timeout();
        chunkBytes = tookNanos <= fastestNanos + QUEUE_NANOS
                ? Math.min(chunkBytesMax, chunkBytes + chunkBytes / 4 + 1)
                : Math.max(Math.min(CHUNK_BYTES_MIN, chunkBytesMax), chunkBytes - chunkBytes / 8);
    }

    private List<Bytes> takeInOrder() {
        List<Bytes> next = new ArrayList<>();
        while (!early.isEmpty() && early.firstKey() == position) {
            Bytes chunk = early.pollFirstEntry().getValue();
            next.add(chunk);
            position += chunk.length();
        }
        return next;
    }

    /** Returns the length up to which all chunks of a fetch find room in the inbox together. */
    static long chunkBytesMax(MemoryBudget budget) {
        return Math.max(CHUNK_BYTES_MIN, budget.bytesMax(MemoryBudget.Use.INBOX) / (2 * CHUNKS_MAX));
    }
}
