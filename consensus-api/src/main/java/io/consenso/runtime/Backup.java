// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import io.consenso.Bytes;
import io.consenso.GroupIdentity;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.runtime.proto.RuntimeState;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/**
 * The header of a backup. The content of a snapshot follows it. {@code Admin.backup} writes backups.
 *
 * @param index the last log entry that the backup contains
 * @param length the length of the content, in bytes
 * @param checksum the CRC-32C of the content
 */
public record Backup(long index, long length, int checksum) {
    private static final long MAGIC = Bytes.ofUtf8("CNSOBAK1").toLong();
    private static final int FIELD_BYTES = 3 * Long.BYTES + Integer.BYTES;

    private Bytes fields() {
        return Bytes.wrap(ByteBuffer.allocate(FIELD_BYTES)
                .putLong(MAGIC)
                .putLong(index)
                .putLong(length)
                .putInt(checksum)
                .array());
    }

    /** Writes this header. */
    public void writeTo(OutputStream out) throws IOException {
        fields().writeTo(out);
        new DataOutputStream(out).writeInt(fields().crc32c());
    }

    private static Backup read(InputStream in) throws IOException {
        ByteBuffer header = ByteBuffer.wrap(in.readNBytes(FIELD_BYTES + Integer.BYTES));
        if (header.remaining() < FIELD_BYTES + Integer.BYTES || header.getLong() != MAGIC) {
            throw new IOException("this is not a backup of a group");
        }
        Backup backup = new Backup(header.getLong(), header.getLong(), header.getInt());
        if (header.getInt() != backup.fields().crc32c()) {
            throw new IOException("the header of the backup is damaged");
        }
        return backup;
    }

    /**
     * Reads the beginning of a backup and returns the identity of its group. Returns empty if the group did not have
     * version 3 of the library.
     *
     * @throws IOException if this is not a backup, or its beginning is damaged
     */
    public static Optional<GroupIdentity> identityOf(InputStream in) throws IOException {
        read(in);
        SnapshotHeader header = SnapshotHeader.parseDelimitedFrom(in);
        if (header == null) {
            throw new IOException("the backup is incomplete");
        }
        return header.hasIdentity() ? Optional.of(IdentityCodec.decode(header.getIdentity())) : Optional.empty();
    }

    /**
     * Restores a backup into a storage that no node uses. Then start the replica as the only voter, with either
     * engine, and add the other members. The group keeps its id and begins a new {@linkplain GroupIdentity history}.
     *
     * @throws IllegalStateException if the storage has data of this group
     * @throws IOException if the backup is damaged or cannot be written. You can try again
     */
    public static Backup restore(InputStream in, Storage storage, String group, PeerId self) throws IOException {
        Backup backup = read(in);
        Bytes marker =
                Bytes.wrap(RuntimeState.newBuilder().setRestored(true).build().toByteArray());
        storage.reuseGroup(group, () -> marker);
        SnapshotStore snapshots = storage.snapshots(group);
        if (!storage.log(group).hardState().orElse(marker).equals(marker)
                || snapshots.latest().isPresent()) {
            throw new IllegalStateException("the storage has data of group '" + group + "'; use an empty one");
        }
        // First, so that a replica does not start with an empty state if the rest fails.
        storage.write(List.of(new Storage.GroupBatch(
                group, new Log.Batch(Optional.of(marker), OptionalLong.empty(), List.of(), Optional.empty()))));
        try (SnapshotStore.Writing writing =
                snapshots.create(new SnapshotMeta(backup.index(), 1, Membership.of(List.of(self))))) {
            CRC32C crc = new CRC32C();
            long copied = new CheckedInputStream(in, crc).transferTo(writing.out());
            if (copied != backup.length() || (int) crc.getValue() != backup.checksum()) {
                throw new IOException("the backup is damaged or incomplete");
            }
            writing.commit();
        }
        return backup;
    }
}
