// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.directory;

import io.consenso.storage.rocksdb.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A file that is mapped to memory until it is closed. The mapping is not left to the garbage collector, because the volume
 * could not be unmounted until then. Thread-safe. After the close, each access throws {@link IllegalStateException}.
 */
final class MappedFile implements Closeable {
    private final Path path;
    private final Arena arena;
    private final MemorySegment memory;

    private MappedFile(Path path, Arena arena, MemorySegment memory) {
        this.path = path;
        this.arena = arena;
        this.memory = memory;
    }

    /** Maps the first bytes of the file for writing. Extends a shorter file with zeros. */
    @SuppressWarnings("MustBeClosedChecker") // close() closes the arena
    static MappedFile open(Path path, long bytes) throws IOException {
        Arena arena = Arena.ofShared();
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            return new MappedFile(path, arena, channel.map(MapMode.READ_WRITE, 0, bytes, arena));
        } catch (Throwable t) {
            arena.close();
            throw t;
        }
    }

    synchronized void put(int at, byte[] bytes) {
        MemorySegment.copy(bytes, 0, memory, ValueLayout.JAVA_BYTE, at, bytes.length);
    }

    synchronized void sync() throws IOException {
        try {
            memory.force();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        DurableFiles.flushDrive(path);
    }

    @Override
    public synchronized void close() {
        if (arena.scope().isAlive()) {
            arena.close();
        }
    }
}
