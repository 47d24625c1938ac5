// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import com.google.protobuf.ByteString;
import io.consenso.Bytes;
import io.consenso.Internal;
import io.consenso.runtime.internal.files.Checksums;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Writes a backup from the chunks of a snapshot, and adds the name of the group. Not safe for concurrent use.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class BackupWriter {
    private final OutputStream out;
    private final String group;
    private final CRC32C received = new CRC32C();

    /** The bytes so far of the varint with which the snapshot begins. */
    private ByteString headerLength = ByteString.EMPTY;

    private Optional<Backup> written = Optional.empty();

    /** Writes nothing yet, and never closes the stream. */
    public BackupWriter(OutputStream out, String group) {
        this.out = out;
        this.group = group;
    }

    /** Writes the next chunk of this snapshot. */
    public void write(Backup snapshot, ByteBuffer bytes) throws IOException {
        ByteString chunk = ByteString.copyFrom(bytes);
        received.update(chunk.asReadOnlyByteBuffer());
        int at = 0;
        for (; written.isEmpty() && at < chunk.size(); at++) {
            headerLength = headerLength.concat(chunk.substring(at, at + 1));
            if (chunk.byteAt(at) >= 0) {
                written = Optional.of(begin(snapshot));
            }
        }
        chunk.substring(at).writeTo(out);
    }

    /** Returns the header of the backup, or empty if the chunks do not have the checksum of the snapshot. */
    public Optional<Backup> finish(Backup snapshot) {
        return written.filter(_ -> (int) received.getValue() == snapshot.checksum());
    }

    /** The checksum precedes the content. A CRC is linear, so it follows from that of the snapshot and from the change. */
    private Backup begin(Backup snapshot) throws IOException {
        Bytes label = Bytes.wrap(
                BackupLabel.encode(group, headerLength.newCodedInput().readRawVarint32()));
        long rest = snapshot.length() - headerLength.size();
        int change = label.crc32c() ^ Bytes.wrap(headerLength.toByteArray()).crc32c();
        Backup header = new Backup(
                snapshot.index(), label.length() + rest, Checksums.joined(change, snapshot.checksum(), rest));
        header.writeTo(out);
        label.writeTo(out);
        return header;
    }
}
