// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import io.consenso.Bytes;
import io.consenso.storage.rocksdb.internal.log.file.Blocks;
import io.consenso.storage.rocksdb.internal.log.journal.JournalRecord;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Damages files. */
public final class Damage {
    private Damage() {}

    public static void flipBit(Path file, long position) throws IOException {
        try (RandomAccessFile f = new RandomAccessFile(file.toFile(), "rw")) {
            f.seek(position);
            int b = f.read();
            f.seek(position);
            f.write(b ^ 0x10);
        }
    }

    /** Flips a bit in each copy of these bytes in the log of a storage. */
    public static void flipBitIn(Path directory, Bytes wanted) throws IOException {
        String text = new String(wanted.toArray(), StandardCharsets.ISO_8859_1);
        int flipped = 0;
        for (Path file : new CrashImage(directory.resolve("log")).files()) {
            String content = Files.readString(file, StandardCharsets.ISO_8859_1);
            for (int at = content.indexOf(text); at >= 0; at = content.indexOf(text, at + 1)) {
                flipBit(file, at + text.length() / 2);
                flipped++;
            }
        }
        if (flipped == 0) {
            throw new AssertionError("the log does not contain " + wanted);
        }
    }

    public static void truncate(Path file, long length) throws IOException {
        try (RandomAccessFile f = new RandomAccessFile(file.toFile(), "rw")) {
            f.setLength(length);
        }
    }

    public static void append(Path file, byte[] bytes) throws IOException {
        try (RandomAccessFile f = new RandomAccessFile(file.toFile(), "rw")) {
            f.seek(f.length());
            f.write(bytes);
        }
    }

    public static void write(Path file, long position, byte[] bytes) throws IOException {
        try (RandomAccessFile f = new RandomAccessFile(file.toFile(), "rw")) {
            f.seek(position);
            f.write(bytes);
        }
    }

    /** Writes a copy of the first block of the record. */
    static void writeBlock(Path file, long position, JournalRecord record) throws IOException {
        byte[] block = new byte[Blocks.BYTES];
        record.segment().read(record.at(), block, block.length);
        write(file, position, block);
    }

    static void swap(Path one, Path other) throws IOException {
        Path temporary = Files.move(one, one.resolveSibling("temporary"));
        Files.move(other, one);
        Files.move(temporary, other);
    }

    public static void zero(Path file, long from, int length) throws IOException {
        try (RandomAccessFile f = new RandomAccessFile(file.toFile(), "rw")) {
            f.seek(from);
            f.write(new byte[length]);
        }
    }

    /** Appends the right checksum, as a faulty writer would. */
    public static byte[] withChecksum(byte[] bytes) {
        return ByteBuffer.allocate(bytes.length + Integer.BYTES)
                .put(bytes)
                .putInt(Bytes.wrap(bytes).crc32c())
                .array();
    }
}
