// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal;

import io.consenso.Bytes;
import io.consenso.spi.MalformedFrameException;

/**
 * Splits a byte sequence into values, each of which follows its length as a varint. The values are slices and are not
 * copied.
 */
public final class LengthPrefixed {
    private final Bytes bytes;
    private int position;

    public LengthPrefixed(Bytes bytes) {
        this.bytes = bytes;
    }

    public boolean hasNext() {
        return position < bytes.length();
    }

    public Bytes next() throws MalformedFrameException {
        int length = nextLength();
        position += length;
        return bytes.slice(position - length, position);
    }

    public void skip() throws MalformedFrameException {
        int length = nextLength();
        position += length;
    }

    /** Returns the bytes after the last returned value. */
    public Bytes rest() {
        return bytes.slice(position);
    }

    private int nextLength() throws MalformedFrameException {
        long length = 0;
        for (int shift = 0; ; shift += 7) {
            if (position >= bytes.length() || shift > 28) {
                throw new MalformedFrameException("the length of a value is incomplete: its varint does not end");
            }
            byte b = bytes.get(position++);
            length |= (b & 0x7fL) << shift;
            if (b >= 0) {
                break;
            }
        }
        if (length > bytes.length() - position) {
            throw new MalformedFrameException("a value of " + length + " bytes is longer than the remaining bytes");
        }
        return (int) length;
    }
}
