// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.consenso.Version;
import io.consenso.internal.LimitedStream;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.proto.SnapshotHeader;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/**
 * Marks the header of a snapshot that is a directory. The marked header names a version of the library that knows
 * directories, so an older build refuses it. The version of the group is in a field of its own.
 */
public final class DirectoryHeader {
    private static final int LIBRARY_MIN = 3;
    private static final int TAG = (SnapshotHeader.DIRECTORY_FIELD_NUMBER << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private DirectoryHeader() {}

    static SnapshotHeader marked(SnapshotHeader header) {
        Version group = EntryCodec.fromProto(header.getVersion());
        Version needed = new Version(Math.max(LIBRARY_MIN, group.library()), group.application());
        return header.toBuilder()
                .setCompressed(false)
                .setVersion(EntryCodec.toProto(needed))
                .setDirectory(EntryCodec.toProto(group))
                .build();
    }

    /** Returns the header with the version of the group. */
    public static SnapshotHeader unmarked(SnapshotHeader header) {
        return header.hasDirectory()
                ? header.toBuilder().setVersion(header.getDirectory()).build()
                : header;
    }

    /**
     * Reads the content of a snapshot up to the end of its list. Returns empty if it is no directory. Keeps nothing of
     * the header in memory.
     */
    static Optional<FileList> readList(InputStream in) throws IOException {
        try {
            int first = in.read();
            int bytes = first < 0 ? 0 : CodedInputStream.readRawVarint32(first, in);
            if (!isMarked(CodedInputStream.newInstance(new LimitedStream(in, bytes)))) {
                return Optional.empty();
            }
        } catch (InvalidProtocolBufferException _) {
            // Restoring reports this.
            return Optional.empty();
        }
        return Optional.of(FileList.read(in));
    }

    private static boolean isMarked(CodedInputStream header) throws IOException {
        boolean isMarked = false;
        for (int tag = header.readTag(); tag != 0; tag = header.readTag()) {
            if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP || !header.skipField(tag)) {
                return false;
            }
            isMarked |= tag == TAG;
        }
        return isMarked;
    }
}
