// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/** Reads a file from its beginning, in steps, and computes its checksum. Keeps it open only during a step. */
final class FileReading {
    private static final int BUFFER_BYTES = 64 << 10;

    private final Path path;
    private final CRC32C crc = new CRC32C();
    private long position;

    FileReading(Path path) {
        this.path = path;
    }

    /** Throws {@link DamagedFileException} if the file is missing or has another length. */
    static void requireLength(Path path, ListedFile file) throws IOException {
        try {
            if (Files.size(path) != file.length()) {
                throw DamagedFileException.changed(file);
            }
        } catch (NoSuchFileException _) {
            throw DamagedFileException.missing(file);
        }
    }

    /** Passes on the whole file. Throws {@link DamagedFileException} unless it is the listed one. */
    static void verify(Path path, ListedFile file, OutputStream copy) throws IOException {
        requireLength(path, file);
        FileReading reading = new FileReading(path);
        reading.read(file.length(), copy);
        if (!reading.matches(file)) {
            throw DamagedFileException.changed(file);
        }
    }

    /** Passes on this many further bytes, or fewer at the end of the file. */
    void read(long bytes, OutputStream copy) throws IOException {
        byte[] buffer = new byte[(int) Math.min(BUFFER_BYTES, bytes)];
        long end = position + bytes;
        // An interrupt would close a channel.
        try (RandomAccessFile in = new RandomAccessFile(path.toFile(), "r")) {
            in.seek(position);
            while (position < end) {
                int count = in.read(buffer, 0, (int) Math.min(buffer.length, end - position));
                if (count < 0) {
                    return;
                }
                copy.write(buffer, 0, count);
                add(buffer, 0, count);
            }
        }
    }

    /** Counts bytes that follow those that were read. */
    void add(byte[] bytes, int offset, int count) {
        crc.update(bytes, offset, count);
        position += count;
    }

    long position() {
        return position;
    }

    int checksum() {
        return (int) crc.getValue();
    }

    boolean matches(ListedFile file) {
        return position == file.length() && checksum() == file.checksum();
    }
}
