// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import io.consenso.Internal;
import io.consenso.storage.rocksdb.internal.file.MissingFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * Describes how far a write-ahead log or a manifest of RocksDB can be read. Such a file has blocks of 32 KiB with pieces
 * of records. A piece begins with a masked CRC-32C (4 bytes), a length (2) and a type (1), little-endian, and never
 * crosses the end of a block.
 *
 * @param path the file
 * @param size its length
 * @param goodEnd where the last complete record ends
 * @param isWhole whether only padding follows that record
 * @param lastSequence in a write-ahead log, the last sequence number of the last complete record
 * @param isFollowed whether a record begins at any byte after the unreadable part
 * @param hangsRocksDb whether the unreadable part has the type of a piece of a recycled file. RocksDB then reads it
 *     again for ever, so the file must not be passed to RocksDB
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public record RecordFile(
        Path path,
        long size,
        long goodEnd,
        boolean isWhole,
        OptionalLong lastSequence,
        boolean isFollowed,
        boolean hangsRocksDb) {
    private static final int BLOCK = 32 << 10;
    private static final int HEADER = 7;
    private static final int FULL = 1;
    private static final int FIRST = 2;
    private static final int LAST = 4;
    private static final Set<Integer> RECYCLED = Set.of(5, 6, 7, 8, 11, 131);

    /** Sequence number (8) and count (4). */
    private static final int BATCH_HEADER = 12;

    /** Reads the whole file. */
    public static RecordFile read(Path path) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            return new Reading(path, file).all();
        }
    }

    /** Reads the manifest that the file {@code CURRENT} in this directory names. Returns empty if there is none. */
    public static Optional<RecordFile> manifest(Path directory) throws IOException {
        String current = Files.readString(directory.resolve("CURRENT"), StandardCharsets.ISO_8859_1);
        return current.matches("MANIFEST-[0-9]+\n") && !MissingFiles.isMissing(directory.resolve(current.strip()))
                ? Optional.of(read(directory.resolve(current.strip())))
                : Optional.empty();
    }

    /** Returns whether at least one record can be read. */
    public boolean hasRecords() {
        return goodEnd > 0;
    }

    /** One pass over a file, a block at a time. */
    private static final class Reading {
        private final Path path;
        private final RandomAccessFile file;
        private final ByteBuffer block = ByteBuffer.allocate(BLOCK).order(ByteOrder.LITTLE_ENDIAN);
        private final ByteBuffer batch = ByteBuffer.allocate(BATCH_HEADER).order(ByteOrder.LITTLE_ENDIAN);
        private final CRC32C crc = new CRC32C();
        private long goodEnd;
        private boolean isWhole = true;
        private boolean isInside;
        private boolean hangsRocksDb;
        private OptionalLong lastSequence = OptionalLong.empty();

        Reading(Path path, RandomAccessFile file) {
            this.path = path;
            this.file = file;
        }

        RecordFile all() throws IOException {
            long size = file.length();
            boolean isFollowed = false;
            for (long start = 0; start < size; start += BLOCK) {
                block.clear().limit((int) Math.min(BLOCK, size - start));
                file.seek(start);
                file.readFully(block.array(), 0, block.limit());
                int readable = isWhole ? readInOrder(start) : -1;
                isFollowed = isFollowed || (!isWhole && beginsAfter(readable));
            }
            return new RecordFile(path, size, goodEnd, isWhole && !isInside, lastSequence, isFollowed, hangsRocksDb);
        }

        /** Returns how far the block can be read. */
        private int readInOrder(long start) {
            int at = 0;
            while (BLOCK - at >= HEADER && at < block.limit()) {
                if (!isPiece(at)) {
                    isWhole = false;
                    hangsRocksDb = at + HEADER <= block.limit() && RECYCLED.contains(block.get(at + 6) & 0xFF);
                    return at;
                }
                int length = length(at);
                take(block.get(at + 6), at + HEADER, length, start + at + HEADER + length);
                at += HEADER + length;
            }
            return at;
        }

        private void take(int type, int at, int length, long end) {
            boolean begins = type == FULL || type == FIRST;
            if (begins) {
                batch.clear();
            }
            batch.put(block.array(), at, Math.min(length, batch.remaining()));
            isInside = type == FIRST || (isInside && type != LAST && !begins);
            if (isInside) {
                return;
            }
            goodEnd = end;
            if ((type == FULL || type == LAST) && !batch.hasRemaining()) {
                lastSequence = OptionalLong.of(batch.getLong(0) + Integer.toUnsignedLong(batch.getInt(8)) - 1);
            }
        }

        /** Returns whether the first piece of a record lies in the block after this place. */
        private boolean beginsAfter(int place) {
            for (int at = place + 1; at + HEADER <= block.limit(); at++) {
                int type = block.get(at + 6);
                if ((type == FULL || type == FIRST) && isPiece(at)) {
                    return true;
                }
            }
            return false;
        }

        private boolean isPiece(int at) {
            if (at + HEADER > block.limit() || block.get(at + 6) == 0) {
                return false;
            }
            int length = length(at);
            if (at + HEADER + length > block.limit()) {
                return false;
            }
            crc.reset();
            crc.update(block.array(), at + 6, 1 + length);
            int sum = (int) crc.getValue();
            return block.getInt(at) == Integer.rotateRight(sum, 15) + 0xa282ead8;
        }

        private int length(int at) {
            return Short.toUnsignedInt(block.getShort(at + 4));
        }
    }
}
