// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import io.consenso.storage.rocksdb.internal.log.file.Blocks;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.stream.Stream;

/** The files of a small storage directory, in memory, by their relative paths. */
public record DiskImage(NavigableMap<String, byte[]> files) {
    private static final byte[] ZEROS = new byte[Blocks.BYTES];

    /** Reads the directory of an open storage when its journal has no work in the background. */
    public static DiskImage of(Path directory, RocksStorage storage) throws IOException {
        awaitIdle(storage);
        while (true) {
            try {
                // RocksDB may be compacting. Each of its changes replaces this file.
                String current = Files.readString(directory.resolve("log/rocksdb/CURRENT"));
                DiskImage image = of(directory);
                if (current.equals(Files.readString(directory.resolve("log/rocksdb/CURRENT")))) {
                    return image;
                }
            } catch (NoSuchFileException | UncheckedIOException e) {
                if (!Files.exists(directory.resolve("log/rocksdb/CURRENT"))) {
                    throw e;
                }
            }
        }
    }

    /** Reads the directory of a closed storage. */
    public static DiskImage of(Path directory) throws IOException {
        NavigableMap<String, byte[]> files = new TreeMap<>();
        for (Path file : list(directory)) {
            files.put(directory.relativize(file).toString().replace('\\', '/'), Files.readAllBytes(file));
        }
        return new DiskImage(files);
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> found = Files.walk(directory)) {
            return found.filter(Files::isRegularFile)
                    .filter(file -> !file.getFileName().toString().startsWith("LO"))
                    .toList();
        }
    }

    /** Waits until the threads of the storage have done what they were given. */
    public static void awaitIdle(RocksStorage storage) {
        try {
            if (awaitExecutors(storage, Collections.newSetFromMap(new IdentityHashMap<>())) == 0) {
                throw new AssertionError("the storage has no executor");
            }
        } catch (IllegalAccessException | InterruptedException | ExecutionException e) {
            throw new AssertionError(e);
        }
    }

    private static int awaitExecutors(Object part, Set<Object> seen)
            throws IllegalAccessException, InterruptedException, ExecutionException {
        if (part == null || !seen.add(part)) {
            return 0;
        }
        if (part instanceof ExecutorService executor) {
            executor.submit(() -> {}).get();
            return 1;
        }
        int count = 0;
        if (part.getClass().getPackageName().startsWith(RocksStorage.class.getPackageName())) {
            for (Field field : part.getClass().getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
                    count += awaitExecutors(field.get(part), seen);
                }
            }
        }
        return count;
    }

    NavigableMap<String, byte[]> journal() {
        return files.subMap("log/journal/", false, "log/journal0", false);
    }

    /** Gives the directory this content. Does not touch files that have it already. */
    public void restore(Path directory) throws IOException {
        DiskImage found = of(directory);
        for (String name : found.files.keySet()) {
            if (!files.containsKey(name)) {
                Files.delete(directory.resolve(name));
            }
        }
        for (var file : files.entrySet()) {
            if (!Arrays.equals(file.getValue(), found.files.get(file.getKey()))) {
                Files.write(directory.resolve(file.getKey()), file.getValue());
            }
        }
    }

    /** Replaces the directory with new files, as {@code cp} writes them. A sparse copy has holes in place of zeros. */
    public void copyTo(Path directory, boolean isSparse) throws IOException {
        DurableFiles.deleteTree(directory);
        Files.createDirectories(directory);
        for (var file : files.entrySet()) {
            Path path = directory.resolve(file.getKey());
            byte[] content = file.getValue();
            Files.createDirectories(path.getParent());
            try (RandomAccessFile out = new RandomAccessFile(path.toFile(), "rw")) {
                out.setLength(content.length);
                for (int at = 0; at < content.length; at += Blocks.BYTES) {
                    int bytes = Math.min(Blocks.BYTES, content.length - at);
                    if (!isSparse || !Arrays.equals(content, at, at + bytes, ZEROS, 0, bytes)) {
                        out.seek(at);
                        out.write(content, at, bytes);
                    }
                }
            }
        }
    }
}
