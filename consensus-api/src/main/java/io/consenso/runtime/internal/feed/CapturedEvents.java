// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.consenso.runtime.internal.feed.EventFile.Chunk;
import io.consenso.runtime.internal.files.CapturedDirectory.HeaderWriter;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.StoredFeed;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/** The spilled events that belong into a snapshot. Keeps their files until it is closed, which must happen once. */
final class CapturedEvents implements HeaderWriter {
    static final CapturedEvents NONE = new CapturedEvents(List.of());

    private final List<Chunk> chunks;

    CapturedEvents(List<Chunk> chunks) {
        this.chunks = chunks;
        chunks.forEach(chunk -> chunk.file().retain());
    }

    void appendTo(OlderEvents target) throws IOException {
        for (Chunk chunk : chunks) {
            target.append(chunk.read());
        }
    }

    /** Writes a delimited header as if its feed began with these events. Reads one chunk at a time. */
    @Override
    public void writeHeader(SnapshotHeader header, OutputStream out) throws IOException {
        if (chunks.isEmpty()) {
            header.writeDelimitedTo(out);
            return;
        }
        SnapshotHeader others = header.toBuilder().clearFeed().build();
        StoredFeed.Builder feed = header.getFeed().toBuilder()
                .setKeptFrom(chunks.getFirst().start().stored())
                .clearSegmentMillis();
        chunks.forEach(chunk -> feed.addSegmentMillis(chunk.firstMillis()).addSegmentMillis(chunk.lastMillis()));
        StoredFeed rest = feed.addAllSegmentMillis(header.getFeed().getSegmentMillisList())
                .build();
        int feedBytes = rest.getSerializedSize()
                + chunks.stream()
                        .mapToInt(chunk -> fieldBytes(StoredFeed.SEGMENTS_FIELD_NUMBER, chunk.length()))
                        .sum();

        CodedOutputStream coded = CodedOutputStream.newInstance(out);
        coded.writeUInt32NoTag(others.getSerializedSize() + fieldBytes(SnapshotHeader.FEED_FIELD_NUMBER, feedBytes));
        others.writeTo(coded);
        coded.writeTag(SnapshotHeader.FEED_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        coded.writeUInt32NoTag(feedBytes);
        for (Chunk chunk : chunks) {
            coded.writeByteBuffer(
                    StoredFeed.SEGMENTS_FIELD_NUMBER,
                    chunk.read().events().asByteBuffer().slice());
        }
        rest.writeTo(coded);
        coded.flush();
    }

    private static int fieldBytes(int field, int length) {
        return CodedOutputStream.computeUInt32Size(field, length) + length;
    }

    @Override
    public void close() {
        chunks.forEach(chunk -> chunk.file().release());
    }
}
