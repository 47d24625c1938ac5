// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import io.consenso.Bytes;
import io.consenso.internal.LimitedStream;
import io.consenso.runtime.internal.files.CapturedDirectory.HeaderWriter;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.StoredFeed;
import io.consenso.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;

/**
 * Reads the header of a snapshot without holding its events, because many groups may restore at the same time. The
 * events of a long header reach the feed in a second pass, one segment at a time.
 */
public final class HeaderReader {
    private static final int SHORT_BYTES_MAX = 512 << 10;
    private static final int FEED_TAG = (SnapshotHeader.FEED_FIELD_NUMBER << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int SEGMENT_TAG =
            (StoredFeed.SEGMENTS_FIELD_NUMBER << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private final SnapshotHeader header;
    private int segments;

    /** Keeps the events of a header, which may not fit into the heap. Apply lane only. */
    public interface Events {
        /** Returns a writer that adds the events which the captured header lacks. */
        HeaderWriter captureSpilled();

        /** Adds a segment that the restored header has left out. */
        void restoreSegment(SnapshotHeader header, int number, Bytes events);

        void completeRestore();
    }

    private interface Field {
        void read(CodedInputStream in, int tag) throws IOException;
    }

    /** Reads exactly the header from the content of a snapshot. */
    public HeaderReader(InputStream content, SnapshotStore.Stored snapshot) throws IOException {
        int first = content.read();
        if (first < 0) {
            throw new IOException("snapshot " + snapshot.meta().position() + " is empty");
        }
        int length = CodedInputStream.readRawVarint32(first, content);
        CodedInputStream coded = CodedInputStream.newInstance(new LimitedStream(content, length));
        header = length <= SHORT_BYTES_MAX ? SnapshotHeader.parseFrom(coded) : withoutEvents(coded);
    }

    private SnapshotHeader withoutEvents(CodedInputStream coded) throws IOException {
        SnapshotHeader.Builder rest = SnapshotHeader.newBuilder();
        scan(coded, (in, tag) -> rest.mergeFrom(copy(in, tag)), (in, tag) -> {
            if (tag == SEGMENT_TAG) {
                segments++;
                in.skipField(tag);
            } else {
                rest.getFeedBuilder().mergeFrom(copy(in, tag));
            }
        });
        return rest.build();
    }

    private static ByteString copy(CodedInputStream in, int tag) throws IOException {
        UnknownFieldSet.Builder field = UnknownFieldSet.newBuilder();
        field.mergeFieldFrom(tag, in);
        return field.build().toByteString();
    }

    private static void scan(CodedInputStream in, Field ofHeader, Field ofFeed) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == FEED_TAG) {
                int outer = in.pushLimit(in.readRawVarint32());
                for (int inner = in.readTag(); inner != 0; inner = in.readTag()) {
                    ofFeed.read(in, inner);
                }
                in.popLimit(outer);
            } else {
                ofHeader.read(in, tag);
            }
        }
    }

    /** Returns the header, which may lack its events. */
    public SnapshotHeader header() {
        return header;
    }

    /** Returns whether {@link #complete} reads the content again. */
    boolean needsSecondPass() {
        return segments > 0;
    }

    /** Completes a store that has restored the {@link #header}. Call it when the state machine is restored. */
    void complete(Events store, InputStream secondPass) throws IOException {
        if (needsSecondPass()) {
            segments = 0;
            CodedInputStream coded = CodedInputStream.newInstance(secondPass);
            coded.pushLimit(coded.readRawVarint32());
            scan(coded, CodedInputStream::skipField, (in, tag) -> {
                if (tag == SEGMENT_TAG) {
                    store.restoreSegment(header, segments++, Bytes.wrap(in.readByteArray()));
                } else {
                    in.skipField(tag);
                }
            });
        }
        store.completeRestore();
    }
}
