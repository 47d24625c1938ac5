// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Reads parts of segments. Reads ahead, because many records are small. For one thread. */
final class SegmentReader {
    private final int aheadBytes;
    private @Nullable Segment segment;
    private long at;
    private int length;
    private byte[] content = new byte[0];

    /** @param aheadBytes how much to read at once, if less is requested; segments that are not longer are read completely */
    SegmentReader(int aheadBytes) {
        this.aheadBytes = aheadBytes;
    }

    /** The result is valid until the next call. */
    ByteBuffer read(Segment wanted, long from, int bytes) throws IOException {
        if (wanted != segment || from < at || from + bytes > at + length) {
            segment = null;
            at = aheadBytes >= wanted.size() ? 0 : from;
            length = (int) Math.max(bytes, Math.min(aheadBytes, wanted.size() - at));
            if (length > content.length) {
                content = new byte[length];
            }
            wanted.read(at, content, length);
            segment = wanted;
        }
        return ByteBuffer.wrap(content, (int) (from - at), bytes).slice();
    }
}
