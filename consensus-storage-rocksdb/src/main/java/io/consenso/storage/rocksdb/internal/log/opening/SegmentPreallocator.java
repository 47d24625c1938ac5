// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.opening;

import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.UnusableStorageException;
import io.consenso.storage.rocksdb.internal.file.Diagnosis;
import io.consenso.storage.rocksdb.internal.log.file.Blocks;
import io.consenso.storage.rocksdb.internal.log.journal.JournalScan.Extent;
import io.consenso.storage.rocksdb.internal.log.journal.Segment;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Allocates the holes of a segment. Java cannot tell a hole from zeros, so every block of zeros is written again, unless
 * it belongs to a needed record: a power failure during that write could damage the record.
 *
 * <p>A start spares the needed records and the last 4 MiB of the disk. A file that may still have holes is not reused.
 */
final class SegmentPreallocator {
    /** Stays free for the other files that a start writes. */
    static final long FREE_BYTES_MIN = 4 << 20;

    private static final int PIECE_BYTES = 256 << 10;

    private final Segment segment;
    private final List<Extent> records;
    private final LongSupplier freeBytes;
    private final byte[] piece = new byte[PIECE_BYTES];
    private final byte[] zeros = new byte[PIECE_BYTES];

    /** @param records the needed records in this segment */
    SegmentPreallocator(Segment segment, List<Extent> records, LongSupplier freeBytes) {
        this.segment = segment;
        this.records = records;
        this.freeBytes = freeBytes;
    }

    /** Returns false if holes may be left, because the disk is full or because they are in a record. */
    boolean run() throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment.path().toFile(), "rw")) {
            boolean isComplete = true;
            for (long at = 0; at < segment.size(); at += PIECE_BYTES) {
                isComplete &= fillPiece(file, at);
            }
            DurableFiles.sync(file.getFD(), segment.path());
            return isComplete;
        } catch (IOException e) {
            if (Diagnosis.kind(e) == UnusableStorageException.Kind.FULL) {
                return false;
            }
            throw e;
        }
    }

    private boolean fillPiece(RandomAccessFile file, long at) throws IOException {
        int bytes = (int) Math.min(PIECE_BYTES, segment.size() - at);
        segment.read(at, piece, bytes);
        BitSet empty = new BitSet();
        boolean isComplete = true;
        for (int block = 0; block < bytes; block += Blocks.BYTES) {
            if (Arrays.equals(piece, block, block + Blocks.BYTES, zeros, 0, Blocks.BYTES)) {
                boolean isFree = !isInRecord(at + block);
                empty.set(block / Blocks.BYTES, isFree);
                isComplete &= isFree;
            }
        }
        if (!empty.isEmpty() && freeBytes.getAsLong() < FREE_BYTES_MIN) {
            return false;
        }
        for (int from = empty.nextSetBit(0); from >= 0; ) {
            int to = empty.nextClearBit(from);
            file.seek(at + (long) from * Blocks.BYTES);
            file.write(zeros, 0, (to - from) * Blocks.BYTES);
            from = empty.nextSetBit(to);
        }
        return isComplete;
    }

    private boolean isInRecord(long at) {
        return records.stream()
                .anyMatch(extent ->
                        extent.first().at() <= at && at < extent.last().end());
    }
}
