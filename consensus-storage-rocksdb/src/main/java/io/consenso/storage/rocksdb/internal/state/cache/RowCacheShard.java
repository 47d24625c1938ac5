// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.cache;

import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.lang.foreign.SegmentAllocator;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A part of the {@link RowCache} with a lock of its own. It decides which rows stay, much like S3-FIFO (Yang et al., SOSP 2023).
 *
 * <p>The segments form two queues. New rows enter the <em>probation</em> queue. To make room, the oldest segment of
 * that queue is emptied: rows that were read again move to the <em>main</em> queue, and the others are dropped. The
 * main queue gives up its oldest segment in the same way, but only while it has nine tenths of the memory. So a scan, a
 * migration or an import, which reads each row once, does not push out the rows in frequent use.
 *
 * <p>The main queue may be full of rows that nothing reads any more, while new rows leave the short probation queue before their
 * second read. So as long as dropped rows come back, the main queue also gives up a segment now and then, until it
 * has only half of the memory.
 */
final class RowCacheShard {
    private static final int PROBATION_SEGMENTS_MIN = RowSegments.COUNT / 10;

    /**
     * A row with this score survives the emptying of its segment. One command can read a row three times: to prefetch it, to
     * get it, and to update its indexes. A row in the newest segment has only just arrived, so a hit there is probably such a
     * repetition, and scores only 1. Any other hit gives the full score.
     */
    private static final int SURVIVING_SCORE = 3;

    private static final int EVICTIONS_PER_AGING = 16;
    private static final int DROPPED_SLOTS = 1_024;

    // All fields are guarded by this.
    private final RowSegments rows;
    private final ArrayDeque<Integer> probation = new ArrayDeque<>(0);
    private final ArrayDeque<Integer> main = new ArrayDeque<>(0);

    /** The hashes of a sample of the dropped rows, about seven times as many as fit. Empty until a row is dropped. */
    private int[] dropped = {};

    // Both refer to the time since the main queue has last given up a segment.
    private long evictions;
    private boolean hasDroppedRowReturned;

    /** Stays set if an error, such as an overflow of the stack, has interrupted a change. The next call drops all rows. */
    private boolean isChanging;

    private boolean isClosed;

    RowCacheShard(SegmentAllocator memory, int bytes) {
        rows = new RowSegments(memory, bytes);
    }

    synchronized @Nullable Row get(RowCache.Key key) {
        int row = find(key);
        if (row == RowSegments.NONE) {
            return null;
        }
        int score = rows.score(row);
        if (score < SURVIVING_SCORE) {
            rows.setScore(row, RowSegments.segmentOf(row) == probation.getLast() ? score + 1 : SURVIVING_SCORE);
        }
        return new Row(key.bytes, rows.value(row));
    }

    synchronized void offer(RowCache.Key key, byte @Nullable [] value, BooleanSupplier isCurrent) {
        if (!isClosed && find(key) == RowSegments.NONE && isCurrent.getAsBoolean()) {
            hasDroppedRowReturned |= hasDropped((int) key.hash);
            isChanging = true;
            add(key, value, 0);
            isChanging = false;
        }
    }

    synchronized void update(RowCache.Key key, byte @Nullable [] value) {
        int row = find(key);
        if (row == RowSegments.NONE) {
            return;
        }
        isChanging = true;
        if (rows.tryOverwrite(row, value)) {
            // A deleted row is rarely read again, but keeps its size.
            rows.setScore(row, value == null ? 0 : rows.score(row));
        } else {
            int score = main.contains(RowSegments.segmentOf(row)) ? SURVIVING_SCORE : rows.score(row);
            rows.remove(row);
            add(key, value, score);
        }
        isChanging = false;
    }

    synchronized boolean hasDropped(int hash) {
        return hash % RowCache.SAMPLING == 0 && dropped.length > 0 && dropped[slotOf(hash)] == hash;
    }

    private static int slotOf(int hash) {
        return Math.floorMod(hash / RowCache.SAMPLING, DROPPED_SLOTS);
    }

    /** Drops all rows and accepts no further ones, so that no later call touches the memory. */
    synchronized void close() {
        clear();
        isClosed = true;
    }

    private void clear() {
        rows.clear();
        probation.clear();
        main.clear();
        isChanging = false;
    }

    private int find(RowCache.Key key) {
        if (isChanging) {
            clear();
        }
        return rows.find(key);
    }

    private void add(RowCache.Key key, byte @Nullable [] value, int score) {
        if (rows.accepts(key, value)) {
            if (probation.isEmpty() || !rows.hasRoom(probation.getLast(), RowSegments.sizeOf(key, value))) {
                probation.add(rows.hasUnusedSegment() ? rows.takeUnusedSegment() : evict());
            }
            rows.setScore(rows.add(probation.getLast(), key, value), score);
        }
    }

    /** Returns an empty segment. That takes at most one pass over all rows, because a row that survives loses its score. */
    private int evict() {
        while (true) {
            int victim = nextVictim();
            rows.drain(victim, row -> {
                if (rows.score(row) < SURVIVING_SCORE) {
                    drop(row);
                    return;
                } else if (main.isEmpty() || !rows.hasRoom(main.getLast(), rows.size(row))) {
                    // The victim counts as empty, so it can take its own remaining survivors.
                    main.add(victim);
                }
                rows.setScore(rows.move(row, main.getLast()), 0);
            });
            if (main.isEmpty() || main.getLast() != victim) {
                return victim;
            }
        }
    }

    private int nextVictim() {
        boolean ages = ++evictions >= EVICTIONS_PER_AGING && hasDroppedRowReturned && main.size() > probation.size();
        if (!ages && probation.size() > PROBATION_SEGMENTS_MIN) {
            return probation.removeFirst();
        }
        evictions = 0;
        hasDroppedRowReturned = false;
        return main.removeFirst();
    }

    private void drop(int row) {
        int hash = rows.hash(row);
        if (hash % RowCache.SAMPLING == 0) {
            dropped = dropped.length > 0 ? dropped : new int[DROPPED_SLOTS];
            dropped[slotOf(hash)] = hash;
        }
        rows.remove(row);
    }
}
