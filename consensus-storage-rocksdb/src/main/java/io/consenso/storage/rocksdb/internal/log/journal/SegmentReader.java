// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Reads parts of segments. Reads ahead, because many records are small. For one thread. */
public final class SegmentReader {
    /** A longer segment is never read completely. */
    private static final int WHOLE_BYTES_MAX = 16 << 20;

    private static final int AHEAD_BYTES_MAX = 256 << 10;

    private final int aheadBytes;
    private @Nullable Segment segment;
    private long at;
    private int length;
    private byte[] content = new byte[0];

    /** @param aheadBytes at most how much to read if less is requested; short segments are read completely */
    public SegmentReader(int aheadBytes) {
        this.aheadBytes = aheadBytes;
    }

    /** The result is valid until the next call. */
    ByteBuffer read(Segment wanted, long from, int bytes) throws IOException {
        if (wanted != segment || from < at || from + bytes > at + length) {
            segment = null;
            boolean isWhole = wanted.size() <= Math.min(aheadBytes, WHOLE_BYTES_MAX);
            long ahead = isWhole ? wanted.size() : Math.min(aheadBytes, AHEAD_BYTES_MAX);
            at = isWhole ? 0 : from;
            length = (int) Math.max(bytes, Math.min(ahead, wanted.size() - at));
            if (length > content.length) {
                content = new byte[length];
            }
            wanted.read(at, content, length);
            segment = wanted;
        }
        return ByteBuffer.wrap(content, (int) (from - at), bytes).slice();
    }
}
