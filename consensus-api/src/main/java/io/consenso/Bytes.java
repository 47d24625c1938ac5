// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * An immutable sequence of bytes, compared by content. Thread-safe.
 *
 * <p>A slice shares the array of the original. The runtime can therefore pass payloads from the network to the log and
 * to the state machine without copying them.
 */
public final class Bytes {
    /** The empty sequence. */
    public static final Bytes EMPTY = new Bytes(new byte[0], 0, 0);

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] array;
    private final int offset;
    private final int length;

    private Bytes(byte[] array, int offset, int length) {
        this.array = array;
        this.offset = offset;
        this.length = length;
    }

    /** Returns a copy of the array. */
    public static Bytes of(byte... bytes) {
        return bytes.length == 0 ? EMPTY : new Bytes(bytes.clone(), 0, bytes.length);
    }

    /** Returns a copy of the remaining bytes of the buffer. Does not change the buffer's position. */
    public static Bytes of(ByteBuffer buffer) {
        byte[] copy = new byte[buffer.remaining()];
        buffer.duplicate().get(copy);
        return wrap(copy);
    }

    /** Wraps the array without copying it. The caller must not write to the array afterwards. */
    public static Bytes wrap(byte[] array) {
        return array.length == 0 ? EMPTY : new Bytes(array, 0, array.length);
    }

    /** Wraps a part of the array without copying it. The caller must not write to the array afterwards. */
    public static Bytes wrap(byte[] array, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, array.length);
        return length == 0 ? EMPTY : new Bytes(array, offset, length);
    }

    /** Returns the text encoded as UTF-8. */
    public static Bytes ofUtf8(String text) {
        return wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the value as eight bytes in big-endian order. {@link #toLong()} decodes them. */
    public static Bytes ofLong(long value) {
        byte[] array = new byte[Long.BYTES];
        LONGS.set(array, 0, value);
        return wrap(array);
    }

    /** Reads the stream to its end. Does not close it. */
    public static Bytes readFrom(InputStream in) throws IOException {
        return wrap(in.readAllBytes());
    }

    /** Returns the concatenation of the parts as a copy. */
    public static Bytes concat(Iterable<Bytes> parts) {
        // An iterable may allow only one pass.
        List<Bytes> all = new ArrayList<>();
        int length = 0;
        for (Bytes part : parts) {
            all.add(part);
            length = Math.addExact(length, part.length);
        }
        ByteBuffer joined = ByteBuffer.allocate(length);
        for (Bytes part : all) {
            part.copyTo(joined);
        }
        return wrap(joined.array());
    }

    /** Returns the number of bytes. */
    public int length() {
        return length;
    }

    /** Returns whether the length is 0. */
    public boolean isEmpty() {
        return length == 0;
    }

    /** Returns the byte at a position, counted from 0. */
    public byte get(int position) {
        Objects.checkIndex(position, length);
        return array[offset + position];
    }

    /** Returns the bytes from a position (inclusive) to the end. The result shares the array. */
    public Bytes slice(int from) {
        return slice(from, length);
    }

    /** Returns the bytes from one position (inclusive) to another (exclusive). The result shares the array. */
    public Bytes slice(int from, int toExclusive) {
        Objects.checkFromToIndex(from, toExclusive, length);
        if (from == 0 && toExclusive == length) {
            return this;
        }
        return from == toExclusive ? EMPTY : new Bytes(array, offset + from, toExclusive - from);
    }

    /**
     * Returns the value that {@link #ofLong(long)} encoded. Throws {@link IllegalStateException} unless the length is
     * 8.
     */
    public long toLong() {
        if (length != Long.BYTES) {
            throw new IllegalStateException("a long has 8 bytes, but the length is " + length);
        }
        return (long) LONGS.get(array, offset);
    }

    /** Returns the bytes decoded as UTF-8. */
    public String toUtf8() {
        return new String(array, offset, length, StandardCharsets.UTF_8);
    }

    /** Returns a copy of the bytes. */
    public byte[] toArray() {
        return Arrays.copyOfRange(array, offset, offset + length);
    }

    /** Returns a read-only buffer that shares the array. */
    public ByteBuffer asByteBuffer() {
        return ByteBuffer.wrap(array, offset, length).slice().asReadOnlyBuffer();
    }

    /**
     * Writes all bytes to the buffer and advances its position. The buffer must have {@link #length()} bytes remaining.
     */
    public void copyTo(ByteBuffer target) {
        target.put(array, offset, length);
    }

    /** Copies all bytes into the target array, starting at {@code targetOffset}. */
    public void copyTo(byte[] target, int targetOffset) {
        System.arraycopy(array, offset, target, targetOffset, length);
    }

    /** Writes all bytes to the stream. Does not close it. */
    public void writeTo(OutputStream out) throws IOException {
        out.write(array, offset, length);
    }

    /** Updates the checksum with all bytes. */
    public void updateChecksum(CRC32C checksum) {
        checksum.update(array, offset, length);
    }

    /** Returns the CRC-32C checksum of the bytes. */
    public int crc32c() {
        CRC32C checksum = new CRC32C();
        updateChecksum(checksum);
        return (int) checksum.getValue();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes that
                && Arrays.equals(array, offset, offset + length, that.array, that.offset, that.offset + that.length);
    }

    @Override
    public int hashCode() {
        int hash = 1;
        for (int i = offset; i < offset + length; i++) {
            hash = 31 * hash + array[i];
        }
        return hash;
    }

    /** Returns the length and the first 16 bytes in hexadecimal. */
    @Override
    public String toString() {
        int shown = Math.min(length, 16);
        String hex = HexFormat.of().formatHex(array, offset, offset + shown);
        return length + ":" + hex + (shown < length ? ".." : "");
    }
}
