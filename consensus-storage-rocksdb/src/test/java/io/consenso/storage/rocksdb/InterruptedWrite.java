// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import io.consenso.storage.rocksdb.internal.log.file.Blocks;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.zip.CRC32C;

/**
 * The write of one record of the journal, of which any blocks may be on disk.
 *
 * @param file the relative path of the file
 * @param at the offset of the record
 * @param before the content of the file before the write
 * @param after the content of the file after the complete write
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record InterruptedWrite(String file, int at, int blocks, byte[] before, byte[] after) {
    private static final int BLOCK = Blocks.BYTES;

    /** Finds the only record that the second image has in addition. Adds its file to the first one if it is new. */
    public static InterruptedWrite between(DiskImage before, DiskImage after) {
        List<InterruptedWrite> found = new ArrayList<>();
        after.journal().forEach((name, content) -> {
            byte[] old = Arrays.copyOf(before.files().getOrDefault(name, new byte[0]), content.length);
            for (int at = 0; at < content.length; at += BLOCK) {
                int blocks = recordBlocks(content, at);
                int end = at + blocks * BLOCK;
                if (!Arrays.equals(content, at, end, old, at, end)) {
                    found.add(new InterruptedWrite(name, at, blocks, old, content));
                    before.files().put(name, old.clone());
                }
            }
        });
        if (found.size() != 1) {
            throw new AssertionError("expected one new record, found " + found);
        }
        return found.getFirst();
    }

    /** Returns the number of blocks of the valid record at this offset, or 0. Shares no code with the recovery. */
    private static int recordBlocks(byte[] content, int at) {
        ByteBuffer file = ByteBuffer.wrap(content);
        int length = file.getInt(at + 24);
        if (length < 0 || length > content.length - at - 32) {
            return 0;
        }
        CRC32C crc = new CRC32C();
        crc.update(content, at, 28);
        crc.update(content, at + 32, length);
        return (int) crc.getValue() == file.getInt(at + 28) ? (32 + length + BLOCK - 1) / BLOCK : 0;
    }

    /** Puts the selected blocks on the disk. */
    public void keep(DiskImage disk, IntPredicate isSelected) {
        copy(after, disk, isSelected);
    }

    /** Lets all blocks arrive late, unless the place was written meanwhile. A disk keeps the order of such writes. */
    public boolean arrive(DiskImage disk) {
        byte[] now = disk.files().get(file);
        if (now == null || now.length != after.length) {
            return false;
        }
        for (int other = 0; other < at + blocks * BLOCK; other += BLOCK) {
            int otherBlocks = recordBlocks(now, other);
            boolean isNew = !Arrays.equals(now, other, other + 32, before, other, other + 32);
            if (otherBlocks > 0 && isNew && other + otherBlocks * BLOCK > at) {
                return false;
            }
        }
        keep(disk, _ -> true);
        return true;
    }

    /** Removes the selected blocks of a write that was only in the cache, unless the place was written meanwhile. */
    public boolean lose(DiskImage disk, IntPredicate isSelected) {
        byte[] now = disk.files().get(file);
        int end = at + blocks * BLOCK;
        if (now == null || now.length != after.length || !Arrays.equals(now, at, end, after, at, end)) {
            return false;
        }
        copy(before, disk, isSelected);
        return true;
    }

    private void copy(byte[] source, DiskImage disk, IntPredicate isSelected) {
        for (int block = 0; block < blocks; block++) {
            if (isSelected.test(block)) {
                System.arraycopy(source, at + block * BLOCK, disk.files().get(file), at + block * BLOCK, BLOCK);
            }
        }
    }

    @Override
    public String toString() {
        ByteBuffer content = ByteBuffer.wrap(after);
        return "record " + content.getLong(at + 16) + " of incarnation " + content.getLong(at + 8) + ", " + blocks
                + " blocks at block " + at / BLOCK + " of " + file;
    }
}
