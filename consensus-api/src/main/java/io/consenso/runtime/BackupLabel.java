// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The name of the group in a backup. It is the first field of the {@code SnapshotHeader}, so the checksum of the content
 * covers it, and a build that does not know it still restores the backup.
 */
final class BackupLabel {
    private static final int FIELD = 2047;
    private static final int TAG = (FIELD << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int NAME_BYTES_MAX = 1 << 16;

    /** Three varints precede the name. */
    static final int BYTES_MAX = 30 + NAME_BYTES_MAX;

    private BackupLabel() {}

    /** Returns what replaces the length of a header without a label: the new length, and the label. */
    static byte[] encode(String group, int headerBytes) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.writeUInt32NoTag(headerBytes + CodedOutputStream.computeStringSize(FIELD, group));
        out.writeString(FIELD, group);
        out.flush();
        return bytes.toByteArray();
    }

    /** Returns the name at the beginning of the content, if there is one, and consumes nothing. */
    static Optional<String> peek(PushbackInputStream content) throws IOException {
        byte[] beginning = content.readNBytes(BYTES_MAX);
        content.unread(beginning);
        InputStream in = new ByteArrayInputStream(beginning);
        if (varint(in) == 0 || varint(in) != TAG) {
            return Optional.empty();
        }
        int length = varint(in);
        if (length < 0) {
            throw new IOException(Backup.DAMAGED);
        }
        return Optional.of(new String(in.readNBytes(length), StandardCharsets.UTF_8));
    }

    private static int varint(InputStream in) throws IOException {
        int first = in.read();
        if (first < 0) {
            throw new EOFException(Backup.DAMAGED);
        }
        return CodedInputStream.readRawVarint32(first, in);
    }
}
