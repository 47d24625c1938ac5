// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import io.consenso.Bytes;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.List;
import java.util.Objects;

/** Encodes a tag byte and a list of byte strings. Each string has its length as a varint before its bytes. */
final class Fields {
    private Fields() {}

    static Bytes encode(int tag, List<Bytes> fields) {
        int length = 1;
        for (Bytes field : fields) {
            length += varintLength(field.length()) + field.length();
        }
        ByteBuffer out = ByteBuffer.allocate(length).put((byte) tag);
        for (Bytes field : fields) {
            putVarint(out, field.length());
            field.copyTo(out);
        }
        return Bytes.wrap(out.array());
    }

    /**
     * Returns the strings after the tag. They share the array, and the list takes only four bytes for each. Throws
     * {@link IndexOutOfBoundsException} if the bytes are invalid.
     */
    static List<Bytes> decode(Bytes bytes) {
        int count = 0;
        for (int at = 1; at < bytes.length(); at = end(bytes, at)) {
            count++;
        }
        int[] starts = new int[count];
        for (int i = 0; i < count; i++) {
            starts[i] = i == 0 ? 1 : end(bytes, starts[i - 1]);
        }
        return new AbstractList<>() {
            @Override
            public Bytes get(int position) {
                int at = starts[position];
                while (bytes.get(at) < 0) {
                    at++;
                }
                return bytes.slice(at + 1, position + 1 < starts.length ? starts[position + 1] : bytes.length());
            }

            @Override
            public int size() {
                return starts.length;
            }
        };
    }

    /** Returns the position after the string whose length begins at {@code start}. */
    private static int end(Bytes bytes, int start) {
        int at = start;
        int length = bytes.get(at) & 0x7F;
        for (int shift = 7; bytes.get(at++) < 0; shift += 7) {
            length |= (bytes.get(at) & 0x7F) << shift;
        }
        return Objects.checkFromIndexSize(at, length, bytes.length()) + length;
    }

    static int varintLength(int value) {
        return (38 - Integer.numberOfLeadingZeros(value | 1)) / 7;
    }

    static void putVarint(ByteBuffer out, int value) {
        int rest = value;
        while (rest > 0x7F) {
            out.put((byte) (rest | 0x80));
            rest >>>= 7;
        }
        out.put((byte) rest);
    }
}
