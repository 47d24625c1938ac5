// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal;

import io.consenso.Bytes;
import io.consenso.spi.Frame;
import java.util.List;

/**
 * Writes a Protocol Buffers message without a builder, byte for byte as the generated code does. The caller
 * computes its size first and then writes the fields in ascending order. A nested message or a {@link #header} must have
 * less than 128 bytes, and only the body of a header may have a field number above 15.
 */
public final class FieldWriter {
    static final int VARINT = 0;
    static final int FIXED64 = 1;
    static final int WITH_LENGTH = 2;

    private final byte[] bytes;
    private int position;

    /** Starts a message of exactly this many bytes. */
    public FieldWriter(int size) {
        bytes = new byte[size];
    }

    /**
     * Starts a {@code HeaderedFrame} whose header has the epoch in field 1, and a nested message, the body. The caller
     * writes the fields of the body.
     */
    public static FieldWriter header(long epoch, int bodyField, int bodySize) {
        int size = numberSize(epoch) + Varints.size(tag(bodyField, WITH_LENGTH)) + 1 + bodySize;
        return new FieldWriter(1 + size).varint(size).number(1, epoch).nested(bodyField, bodySize);
    }

    /** Returns a frame whose body has numbers in the fields 1 to 3. Pass 0 for a field that does not exist. */
    public static Frame numbers(long epoch, int bodyField, long first, long second, long third) {
        return header(epoch, bodyField, numberSize(first) + numberSize(second) + numberSize(third))
                .number(1, first)
                .number(2, second)
                .number(3, third)
                .toFrame(Bytes.EMPTY);
    }

    /** Does the same as {@link #numbers}, but field 1 is a {@code fixed64}. */
    public static Frame idAndNumbers(long epoch, int bodyField, long id, long second, long third) {
        return header(epoch, bodyField, fixedSize(id) + numberSize(second) + numberSize(third))
                .fixed(1, id)
                .number(2, second)
                .number(3, third)
                .toFrame(Bytes.EMPTY);
    }

    /** Returns how many bytes {@link #number} writes. */
    public static int numberSize(long value) {
        return value == 0 ? 0 : 1 + Varints.size(value);
    }

    /** Returns how many bytes {@link #fixed} writes. */
    public static int fixedSize(long value) {
        return value == 0 ? 0 : 1 + Long.BYTES;
    }

    /** Returns how many bytes {@link #listOf} writes. */
    public static int listSize(long element) {
        return nestedSize(Varints.size(element));
    }

    /** Returns how many bytes a nested message takes whose fields have this size. */
    public static int nestedSize(int size) {
        return 2 + size;
    }

    static int tag(int field, int type) {
        return (field << 3) | type;
    }

    /** Writes an unsigned number, unless it is 0. */
    public FieldWriter number(int field, long value) {
        if (value != 0) {
            bytes[position] = (byte) tag(field, VARINT);
            position = Varints.put(bytes, position + 1, value);
        }
        return this;
    }

    /** Writes a list of unsigned numbers that has one element. */
    public FieldWriter listOf(int field, long element) {
        return nested(field, Varints.size(element)).varint(element);
    }

    /** Starts a nested message. Its fields are the next {@code size} bytes. */
    public FieldWriter nested(int field, int size) {
        return varint(tag(field, WITH_LENGTH)).varint(size);
    }

    /** Writes a {@code fixed64}, unless it is 0. */
    public FieldWriter fixed(int field, long value) {
        if (value != 0) {
            varint(tag(field, FIXED64));
            for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
                bytes[position++] = (byte) (value >>> shift);
            }
        }
        return this;
    }

    /** Writes bytes without a tag or a length. */
    public FieldWriter raw(Bytes value) {
        value.copyTo(bytes, position);
        position += value.length();
        return this;
    }

    /** Writes a number without a tag. */
    public FieldWriter varint(long value) {
        position = Varints.put(bytes, position, value);
        return this;
    }

    /** Returns the message. Throws {@link IllegalStateException} if it is shorter than its size. */
    public Bytes toBytes() {
        if (position != bytes.length) {
            throw new IllegalStateException("the size of a message is wrong");
        }
        return Bytes.wrap(bytes);
    }

    /** Returns the frame that {@link #header} has started, with this payload after the header. */
    public Frame toFrame(Bytes payload) {
        return new Frame(payload.isEmpty() ? List.of(toBytes()) : List.of(toBytes(), payload));
    }
}
