// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.rows;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Builds a record, such as one of a migration. A number is a varint, and bytes follow their length. Static methods read it. */
public final class Fields {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    /** Adds a number that is not negative. */
    public Fields number(long number) {
        long rest = number;
        for (; rest >= 0x80; rest >>>= 7) {
            out.write((int) rest | 0x80);
        }
        out.write((int) rest);
        return this;
    }

    public Fields bytes(byte[] bytes) {
        return number(bytes.length).raw(bytes);
    }

    public Fields text(String text) {
        return bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Adds bytes without their length. */
    public Fields raw(byte[] bytes) {
        out.writeBytes(bytes);
        return this;
    }

    public int size() {
        return out.size();
    }

    public byte[] toArray() {
        return out.toByteArray();
    }

    public static long readNumber(ByteBuffer in) {
        long number = 0;
        for (int shift = 0; shift < Long.SIZE - 1; shift += 7) {
            if (!in.hasRemaining()) {
                throw new IllegalArgumentException("a record of a migration ends within a number");
            }
            byte next = in.get();
            number |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                return number;
            }
        }
        throw new IllegalArgumentException("a number in a record of a migration is too long");
    }

    public static int readInt(ByteBuffer in) {
        long number = readNumber(in);
        if (number > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("a number in a record of a migration is too large");
        }
        return (int) number;
    }

    public static byte[] readBytes(ByteBuffer in) {
        long length = readNumber(in);
        if (length > in.remaining()) {
            throw new IllegalArgumentException("a record of a migration ends within a field");
        }
        byte[] bytes = new byte[(int) length];
        in.get(bytes);
        return bytes;
    }

    public static String readText(ByteBuffer in) {
        return new String(readBytes(in), StandardCharsets.UTF_8);
    }
}
