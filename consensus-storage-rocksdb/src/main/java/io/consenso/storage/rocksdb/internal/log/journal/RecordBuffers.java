// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.journal;

import io.consenso.internal.memory.DirectMemory;
import io.consenso.storage.rocksdb.internal.log.file.Blocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The memory in which a journal builds its records. For one thread at a time.
 *
 * <p>If direct memory is scarce, a long record is built in the heap and written in pieces. All journals share one large
 * buffer for that. A journal that finds it in use writes smaller pieces, so it never waits for another disk.
 */
final class RecordBuffers {
    private static final int FIRST_BYTES = 64 << 10;
    private static final int SHARED_BYTES = 1 << 20;

    /** A larger buffer is used for one write only. */
    private static final int KEPT_BYTES_MAX = 8 << 20;

    /** Holds the shared buffer while no journal uses it. */
    private static final AtomicReference<@Nullable ByteBuffer> SHARED = new AtomicReference<>();

    private static boolean isSharedReserved;

    private ByteBuffer own = allocate(FIRST_BYTES);

    /** Reserves scarce memory now, because the application may have used it up later. */
    RecordBuffers() {
        if (DirectMemory.isScarce()) {
            reserveShared();
        }
    }

    private static synchronized void reserveShared() {
        if (!isSharedReserved) {
            SHARED.set(allocate(SHARED_BYTES));
            isSharedReserved = true;
        }
    }

    private static ByteBuffer allocate(int bytes) {
        return DirectMemory.allocate(bytes + Blocks.BYTES).alignedSlice(Blocks.BYTES);
    }

    /** Returns a buffer with this limit, which must be a multiple of the block size. It is valid until the next call. */
    ByteBuffer take(int bytes) {
        if (bytes > own.capacity()) {
            if (DirectMemory.isScarce()) {
                return ByteBuffer.allocate(bytes);
            }
            if (bytes > KEPT_BYTES_MAX) {
                return allocate(bytes).limit(bytes);
            }
            own = allocate(Integer.highestOneBit(bytes - 1) << 1);
        }
        return own.clear().limit(bytes);
    }

    /** Writes a sealed record. A crash between two pieces leaves a torn record, as it can within one write. */
    void write(ByteBuffer record, SegmentFile file, long position) throws IOException {
        if (record.isDirect()) {
            file.write(record, position);
            return;
        }
        ByteBuffer borrowed = SHARED.getAndSet(null);
        try {
            ByteBuffer direct = borrowed == null ? own : borrowed;
            for (int at = 0; at < record.limit(); at += direct.capacity()) {
                ByteBuffer piece = record.slice(at, Math.min(direct.capacity(), record.limit() - at));
                file.write(direct.clear().put(piece).flip(), position + at);
            }
        } finally {
            if (borrowed != null) {
                SHARED.set(borrowed);
            }
        }
    }
}
