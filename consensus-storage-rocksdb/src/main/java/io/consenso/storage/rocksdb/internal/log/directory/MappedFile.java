// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.directory;

import io.consenso.ForeignText;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.internal.file.Logging;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A file that is mapped to memory until it is closed. The JDK alone would leave that to the garbage collector, and until
 * then the volume cannot be unmounted. Thread-safe, because an access after the end of the mapping would crash the JVM.
 */
final class MappedFile implements Closeable {
    private static final Logger LOG = ForeignText.logger(Logging.NAME);

    /** From this version of Java on, a mapping can belong to an arena. Later ones warn about {@code Unsafe}. */
    private static final int ARENA_VERSION = 22;

    private final Path path;
    private final AutoCloseable mapping;
    private @Nullable MappedByteBuffer memory;

    private MappedFile(Path path, MappedByteBuffer memory, AutoCloseable mapping) {
        this.path = path;
        this.memory = memory;
        this.mapping = mapping;
    }

    /** Maps the first bytes of the file for writing. Extends a shorter file with zeros. */
    static MappedFile open(Path path, long bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            if (Runtime.version().feature() >= ARENA_VERSION) {
                return mapInArena(path, channel, bytes);
            }
            MappedByteBuffer memory = channel.map(MapMode.READ_WRITE, 0, bytes);
            return new MappedFile(path, memory, () -> unmap(memory));
        } catch (InvocationTargetException e) {
            // Callers tell an interrupt from a fault of the disk by the type of the exception.
            if (e.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw new IOException(path + " cannot be mapped: " + e.getCause(), e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IOException(path + " cannot be mapped: " + e, e);
        }
    }

    private static MappedFile mapInArena(Path path, FileChannel channel, long bytes)
            throws ReflectiveOperationException {
        Class<?> arenas = Class.forName("java.lang.foreign.Arena");
        Object arena = arenas.getMethod("ofShared").invoke(null);
        Object segment = FileChannel.class
                .getMethod("map", MapMode.class, long.class, long.class, arenas)
                .invoke(channel, MapMode.READ_WRITE, 0L, bytes, arena);
        Object memory = Class.forName("java.lang.foreign.MemorySegment")
                .getMethod("asByteBuffer")
                .invoke(segment);
        return new MappedFile(path, (MappedByteBuffer) memory, (AutoCloseable) arena);
    }

    private static void unmap(ByteBuffer memory) throws ReflectiveOperationException {
        Class<?> unsafe = Class.forName("sun.misc.Unsafe");
        Field instance = unsafe.getDeclaredField("theUnsafe");
        instance.setAccessible(true);
        unsafe.getMethod("invokeCleaner", ByteBuffer.class).invoke(instance.get(null), memory);
    }

    synchronized void put(int at, byte[] bytes) {
        memory().put(at, bytes);
    }

    synchronized void sync() throws IOException {
        try {
            memory().force();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        DurableFiles.flushDrive(path);
    }

    private MappedByteBuffer memory() {
        if (memory == null) {
            throw new IllegalStateException("the file is closed");
        }
        return memory;
    }

    @Override
    public synchronized void close() {
        if (memory == null) {
            return;
        }
        memory = null;
        try {
            mapping.close();
        } catch (Exception e) {
            LOG.warn("a file stays mapped until the garbage collector runs: {}", e.toString());
        }
    }
}
