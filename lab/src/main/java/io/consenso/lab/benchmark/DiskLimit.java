// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import io.consenso.storage.rocksdb.internal.file.Platform;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Writes all waiting commands to one file with one synced write and answers. It has no other replicas and cannot
 * recover. The file is written with zeros before, and the page cache is not used: the fastest way on most disks.
 */
final class DiskLimit implements BenchSystem {
    private static final int BLOCK = 4096;
    private static final int BATCH_MAX = 4 << 20;
    private static final long FILE_BYTES = 64 << 20;

    private final BlockingQueue<Write> waiting = new LinkedBlockingQueue<>();

    private record Write(ByteBuffer command, CompletableFuture<Long> done) {}

    @Override
    public String settings() {
        return "one process, one synced write (O_DIRECT, O_DSYNC) to a pre-zeroed file for all waiting commands";
    }

    @Override
    public void start(BenchGroup group) throws IOException {
        Path file = group.data().resolve("log");
        Files.write(file, new byte[(int) FILE_BYTES]);
        FileChannel log =
                FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.DSYNC, Platform.directIo());
        Thread writer = new Thread(() -> writeForever(log), "log");
        writer.setDaemon(true);
        writer.start();
    }

    private void writeForever(FileChannel log) {
        ByteBuffer batch = ByteBuffer.allocateDirect(BATCH_MAX + BLOCK).alignedSlice(BLOCK);
        List<Write> writes = new ArrayList<>();
        long position = 0;
        try {
            while (true) {
                writes.add(waiting.take());
                waiting.drainTo(writes);
                batch.clear();
                writes.forEach(write -> batch.put(write.command()));
                batch.position((batch.position() + BLOCK - 1) / BLOCK * BLOCK).flip();
                position = position + batch.limit() > FILE_BYTES ? 0 : position;
                position += log.write(batch, position);
                writes.forEach(write -> write.done().complete(0L));
                writes.clear();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isLeader() {
        return true;
    }

    @Override
    public CompletableFuture<Long> write(byte[] command) {
        CompletableFuture<Long> done = new CompletableFuture<>();
        waiting.add(new Write(ByteBuffer.wrap(command), done));
        return done;
    }

    @Override
    public CompletableFuture<Long> read() {
        return CompletableFuture.completedFuture(0L);
    }
}
