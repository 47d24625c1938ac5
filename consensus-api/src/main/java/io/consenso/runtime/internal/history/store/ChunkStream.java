// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Reads parts one after the other, and holds one chunk at a time. A read that has failed can be repeated. */
final class ChunkStream extends InputStream {
    private final Folder chunks;
    private final Deque<StoredPart> parts;
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private final CRC32C crc = new CRC32C();
    private long offset;

    ChunkStream(Folder chunks, List<StoredPart> parts) {
        this.chunks = chunks;
        this.parts = new ArrayDeque<>(parts);
    }

    @Override
    public int read() throws IOException {
        return fill() ? chunk.get() & 0xFF : -1;
    }

    @Override
    public int read(byte[] target, int at, int bytesMax) throws IOException {
        if (bytesMax > 0 && !fill()) {
            return -1;
        }
        int bytes = Math.min(bytesMax, chunk.remaining());
        chunk.get(target, at, bytes);
        return bytes;
    }

    private static Stream<String> chunksFrom(StoredPart stored, long offset) {
        return Stream.iterate(offset, at -> at == offset || at < stored.part().length(), at -> at + Folder.OBJECT_BYTES)
                .map(stored::chunkAt);
    }

    private boolean fill() throws IOException {
        while (!chunk.hasRemaining() && !parts.isEmpty()) {
            StoredPart stored = parts.element();
            chunks.expect(Stream.concat(
                    chunksFrom(stored, offset), parts.stream().skip(1).flatMap(later -> chunksFrom(later, 0))));
            ByteBuffer next = chunks.get(stored.chunkAt(offset), in -> in);
            crc.update(next.duplicate());
            boolean isLast = offset + next.remaining() == stored.part().length();
            if (next.remaining() != stored.chunkBytesAt(offset)
                    || (isLast && (int) crc.getValue() != stored.part().checksum())) {
                throw chunks.damaged(stored.chunkAt(offset));
            }
            chunk = next;
            offset += next.remaining();
            if (isLast) {
                parts.remove();
                crc.reset();
                offset = 0;
            }
        }
        return chunk.hasRemaining();
    }
}
