// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.journal;

import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.internal.log.file.Blocks;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file of the journal. It is filled once with records, and used again when none of them is needed any more. */
public final class Segment {
    private static final int ZEROS = 1 << 20;

    /** The JDK allocates native memory for each read. More than this would be new memory each time. */
    private static final int READ_BYTES = 64 << 10;

    private final Path path;
    private final long size;
    private volatile long firstSequence;
    private volatile boolean isAllocated = true;

    public Segment(Path path, long length) {
        this.path = path;
        size = length / Blocks.BYTES * Blocks.BYTES;
    }

    /**
     * Creates the file.
     *
     * @param isZeroed whether to write zeros, durably. A synced write to blocks that were written before is faster,
     *     because the file system need not store where they are
     */
    static Segment create(Path path, long size, boolean isZeroed) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            if (isZeroed) {
                byte[] zeros = new byte[ZEROS];
                for (long at = 0; at < size; at += ZEROS) {
                    file.write(zeros, 0, (int) Math.min(ZEROS, size - at));
                }
                DurableFiles.sync(file.getFD(), path);
            } else {
                file.setLength(size);
            }
            DurableFiles.syncParent(path);
        } catch (Throwable t) {
            Files.deleteIfExists(path);
            throw t;
        }
        return new Segment(path, size);
    }

    public Path path() {
        return path;
    }

    /** Returns the length that can be used for records, in bytes. */
    public long size() {
        return size;
    }

    /** Returns false if the file was copied and may still have holes. Then it is no reserve for a full disk. */
    public boolean isAllocated() {
        return isAllocated;
    }

    public void setAllocated(boolean allocated) {
        isAllocated = allocated;
    }

    /** Returns the sequence number of the first needed record. */
    public long firstSequence() {
        return firstSequence;
    }

    public void setFirstSequence(long sequence) {
        firstSequence = sequence;
    }

    /** Opens a file of its own, because an interrupt of the reading thread would close a shared channel. */
    public void read(long at, byte[] target, int bytes) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            file.seek(at);
            for (int done = 0; done < bytes; done += READ_BYTES) {
                file.readFully(target, done, Math.min(READ_BYTES, bytes - done));
            }
        }
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
