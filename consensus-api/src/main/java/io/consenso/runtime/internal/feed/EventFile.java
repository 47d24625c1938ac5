// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.internal.memory.DirectMemory;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A temporary file with events. It is deleted when its last chunk is released. Thread-safe, with one writer at a time. */
final class EventFile {
    private static final Logger LOG = ForeignText.logger(Feed.class);

    private final FileChannel channel;
    private final AtomicInteger references = new AtomicInteger(1);
    private final CRC32C checksum = new CRC32C();
    private long length;

    /** Where an {@link EventBlock} is in a file. Its bytes never change. */
    record Chunk(
            EventFile file,
            long offset,
            int length,
            int checksum,
            Place start,
            Place end,
            long firstMillis,
            long lastMillis) {
        EventBlock read() throws IOException {
            ByteBuffer buffer = ByteBuffer.allocate(length);
            file.transfer(buffer, offset, false);
            Bytes events = Bytes.wrap(buffer.array());
            if (events.crc32c() != checksum) {
                throw new IOException("a temporary file with events is damaged");
            }
            return new EventBlock(start, end, events, firstMillis, lastMillis);
        }
    }

    /** The writer holds the first reference. */
    EventFile(FileChannel channel) {
        this.channel = channel;
    }

    long length() {
        return length;
    }

    /**
     * Appends a block, and returns a chunk that holds a reference. A failure changes nothing.
     *
     * @param extended the last chunk, if the result should include and replace it
     */
    Chunk append(EventBlock block, @Nullable Chunk extended) throws IOException {
        ByteBuffer buffer = block.events().asByteBuffer().slice();
        transfer(buffer, length, true);
        Chunk before = extended;
        if (before == null) {
            retain();
            checksum.reset();
            before = new Chunk(
                    this, length, 0, 0, block.start(), block.start(), block.firstMillis(), block.lastMillis());
        }
        checksum.update(buffer.clear());
        length += buffer.capacity();
        return new Chunk(
                this,
                before.offset(),
                before.length() + buffer.capacity(),
                (int) checksum.getValue(),
                before.start(),
                block.end(),
                before.firstMillis(),
                Math.max(before.lastMillis(), block.lastMillis()));
    }

    private void transfer(ByteBuffer buffer, long offset, boolean isWrite) throws IOException {
        // A state machine may have left the flag set, which would close the channel and delete the file.
        boolean wasInterrupted = Thread.interrupted();
        try {
            for (int at = 0; at < buffer.capacity(); at = buffer.position()) {
                buffer.limit(at + DirectMemory.pieceBytes(buffer.capacity() - at));
                if ((isWrite ? channel.write(buffer, offset + at) : channel.read(buffer, offset + at)) < 0) {
                    throw new EOFException("a temporary file with events is too short");
                }
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    void retain() {
        references.incrementAndGet();
    }

    void release() {
        try {
            if (references.decrementAndGet() == 0) {
                channel.close();
            }
        } catch (IOException e) {
            LOG.debug("cannot close a temporary file of a feed", e);
        }
    }
}
