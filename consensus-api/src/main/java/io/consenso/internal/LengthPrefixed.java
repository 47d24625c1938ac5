// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal;

import io.consenso.Bytes;
import io.consenso.spi.MalformedFrameException;

/** Reads varints, and values that follow their length as a varint. The values are slices and are not copied. */
public final class LengthPrefixed {
    private final Bytes bytes;
    private final String errorPrefix;
    private int position;

    public LengthPrefixed(Bytes bytes) {
        this(bytes, "");
    }

    public LengthPrefixed(Bytes bytes, String errorPrefix) {
        this.bytes = bytes;
        this.errorPrefix = errorPrefix;
    }

    public boolean hasNext() {
        return position < bytes.length();
    }

    public int position() {
        return position;
    }

    public Bytes next() throws MalformedFrameException {
        return take(varint(Integer.SIZE));
    }

    /** Returns a value whose length the caller knows. */
    public Bytes take(long length) throws MalformedFrameException {
        int start = skip(length);
        return bytes.slice(start, position);
    }

    public void skip() throws MalformedFrameException {
        skip(varint(Integer.SIZE));
    }

    /** Returns the position before the skipped bytes. */
    public int skip(long length) throws MalformedFrameException {
        if (length < 0 || length > bytes.length() - position) {
            throw new MalformedFrameException(
                    errorPrefix + "a value of " + length + " bytes is longer than the remaining bytes");
        }
        position += (int) length;
        return position - (int) length;
    }

    /** Returns the bytes after the last returned value. */
    public Bytes rest() {
        return bytes.slice(position);
    }

    /** Reads at most 63 bits, so the result is not negative. */
    public long number() throws MalformedFrameException {
        return varint(Long.SIZE - 1);
    }

    /** Reads at most 64 bits. */
    public long varint() throws MalformedFrameException {
        return varint(Long.SIZE);
    }

    private long varint(int bits) throws MalformedFrameException {
        long value = 0;
        for (int shift = 0; shift < bits && hasNext(); shift += 7) {
            byte next = bytes.get(position++);
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        String what = bits == Integer.SIZE ? "the length of a value" : "a number";
        throw new MalformedFrameException(errorPrefix + what + " is incomplete: its varint does not end");
    }
}
