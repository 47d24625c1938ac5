// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal;

import java.io.IOException;
import java.io.InputStream;

/** The next bytes of a stream, which it never closes. */
public final class LimitedStream extends InputStream {
    private final InputStream in;
    private long leftBytes;

    public LimitedStream(InputStream in, long bytes) {
        this.in = in;
        leftBytes = bytes;
    }

    public long leftBytes() {
        return leftBytes;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] target, int offset, int bytesMax) throws IOException {
        int bytes = leftBytes <= 0 ? -1 : in.read(target, offset, (int) Math.min(bytesMax, leftBytes));
        leftBytes -= Math.max(0, bytes);
        return bytes;
    }
}
