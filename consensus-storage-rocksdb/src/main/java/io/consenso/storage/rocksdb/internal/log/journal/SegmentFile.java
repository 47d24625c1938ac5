// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.journal;

import io.consenso.storage.rocksdb.internal.file.Platform;
import io.consenso.storage.rocksdb.internal.log.file.Blocks;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Writes blocks to a segment. Each write returns when it is on disk. If the file system can do this, the page cache is
 * not used, because a write without it is faster.
 */
final class SegmentFile implements Closeable {
    private final Path path;
    private final boolean fsync;
    private final boolean forces;
    private FileChannel channel;

    SegmentFile(Path path, boolean fsync) throws IOException {
        this.path = path;
        this.fsync = fsync;
        forces = fsync && Platform.current().flushesOnlyByForce();
        channel = open();
    }

    private FileChannel open() throws IOException {
        if (!fsync || forces) {
            return FileChannel.open(path, StandardOpenOption.WRITE);
        }
        try {
            if (Files.getFileStore(path).getBlockSize() <= Blocks.BYTES) {
                return FileChannel.open(path, StandardOpenOption.WRITE, StandardOpenOption.DSYNC, Platform.directIo());
            }
        } catch (UnsupportedOperationException | IOException _) {
            // The file system refuses O_DIRECT, like tmpfs before Linux 6.6. After any other error, the next call fails
            // too.
        }
        return FileChannel.open(path, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
    }

    /**
     * Writes the buffer. An interrupt closes the channel, and it is unknown whether the write was complete. So the same
     * blocks are written again. This is correct even if an error was lost with the interrupt, because every page is
     * written again.
     */
    void write(ByteBuffer blocks, long at) throws IOException {
        boolean isInterrupted = false;
        try {
            while (true) {
                isInterrupted |= Thread.interrupted();
                try {
                    writeOnce(blocks.duplicate(), at);
                    return;
                } catch (ClosedByInterruptException _) {
                    isInterrupted |= Thread.interrupted();
                    channel = open();
                }
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void writeOnce(ByteBuffer blocks, long at) throws IOException {
        long next = at;
        while (blocks.hasRemaining()) {
            next += channel.write(blocks, next);
        }
        if (forces) {
            channel.force(false);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
