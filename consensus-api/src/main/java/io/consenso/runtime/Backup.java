// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.Version;
import io.consenso.runtime.internal.history.restore.RestorePoint;
import io.consenso.runtime.internal.history.restore.RestoreTarget;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.runtime.internal.history.store.ReadAheadStore;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.proto.Identity;
import io.consenso.runtime.proto.RuntimeState;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.ArchiveStore;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The header of a backup. The content of a snapshot follows it. {@code Admin.backup} writes backups.
 *
 * @param index the last log entry that the backup contains
 * @param length the length of the content, in bytes
 * @param checksum the CRC-32C of the content
 */
public record Backup(long index, long length, int checksum) {
    static final String DAMAGED = "the backup is damaged or incomplete";

    private static final long MAGIC = Bytes.ofUtf8("CNSOBAK1").toLong();
    private static final int FIELD_BYTES = 3 * Long.BYTES + Integer.BYTES;
    private static final int IDENTITY_TAG =
            (SnapshotHeader.IDENTITY_FIELD_NUMBER << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int IDENTITY_BYTES_MAX = 1 << 10;

    /**
     * What an intact backup contains.
     *
     * @param index the last log entry in it
     * @param group the name of the group. Empty in a backup that 0.2 has written
     * @param identity the ids of the group and of its history. Empty if the group did not have version 3 of the library
     */
    public record Description(long index, Optional<String> group, Optional<GroupIdentity> identity) {
        /** Throws {@link IllegalArgumentException} if the backup names another group. */
        public void requireGroup(String name) {
            if (group.isPresent() && !group.get().equals(name)) {
                throw new IllegalArgumentException("the backup is of group '" + group.get() + "', not '" + name + "'");
            }
        }
    }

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
        if (header.getInt() != backup.fields().crc32c() || backup.index() < 0) {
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
        return identityIn(new Content(in));
    }

    /**
     * Reads the beginning of a backup, at most 128 KiB, and returns the name of its group. Returns empty for a backup
     * that 0.2 has written. Only {@link #verify} notices a damaged name.
     *
     * @throws IOException if this is not a backup, or its beginning is damaged
     */
    public static Optional<String> groupOf(InputStream in) throws IOException {
        read(in);
        return BackupLabel.peek(new PushbackInputStream(in, BackupLabel.BYTES_MAX));
    }

    /**
     * Skips the other fields of the {@link SnapshotHeader}. No checksum has covered their lengths yet, so they could fill
     * the memory. May read past the header.
     */
    private static Optional<GroupIdentity> identityIn(Content content) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(content);
        if (in.isAtEnd()) {
            throw new IOException("the backup is incomplete");
        }
        long end = Integer.toUnsignedLong(in.readRawVarint32()) + in.getTotalBytesRead();
        Optional<GroupIdentity> identity = Optional.empty();
        while (in.getTotalBytesRead() < end) {
            int tag = in.readTag();
            if (tag == IDENTITY_TAG) {
                identity = Optional.of(readIdentity(in));
            } else if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP || !in.skipField(tag)) {
                throw new IOException(DAMAGED);
            }
        }
        if (in.getTotalBytesRead() != end) {
            throw new IOException(DAMAGED);
        }
        return identity;
    }

    private static GroupIdentity readIdentity(CodedInputStream in) throws IOException {
        int bytes = in.readRawVarint32();
        if (bytes < 0 || bytes > IDENTITY_BYTES_MAX) {
            throw new IOException(DAMAGED);
        }
        return IdentityCodec.decode(Identity.parseFrom(in.readRawBytes(bytes)));
    }

    /**
     * Reads a whole backup and checks its length and checksums. Does not close the stream.
     *
     * @throws IOException if this is not a backup, or it is damaged or cannot be read
     */
    public static Description verify(InputStream in) throws IOException {
        Backup backup = read(in);
        return backup.describe(new PushbackInputStream(in, BackupLabel.BYTES_MAX));
    }

    private Description describe(PushbackInputStream content) throws IOException {
        Optional<String> group = BackupLabel.peek(content);
        Content checked = new Content(content);
        Optional<GroupIdentity> identity;
        try {
            identity = identityIn(checked);
        } catch (InvalidProtocolBufferException e) {
            throw new IOException(DAMAGED, e);
        }
        checked.copyRestTo(OutputStream.nullOutputStream(), this);
        return new Description(index, group, identity);
    }

    /**
     * Restores a backup into a storage that no node uses. Then start the replica as the only voter, with either
     * engine, and add the other members. The group keeps its id and begins a new {@linkplain GroupIdentity history}.
     *
     * <p>A backup of another group is restored under the given name, with a warning in the log. To refuse it, first
     * call {@link #verify} and {@link Description#requireGroup}.
     *
     * @throws IllegalStateException if the storage has data of this group
     * @throws IOException if the backup is damaged or cannot be written. You can try again
     */
    public static Backup restore(InputStream in, Storage storage, String group, PeerId self) throws IOException {
        Backup backup = read(in);
        PushbackInputStream content = new PushbackInputStream(in, BackupLabel.BYTES_MAX);
        String source = BackupLabel.peek(content).orElse(group);
        try (SnapshotStore.Writing writing = beginHistory(storage, group, self, backup.index())) {
            new Content(content).copyRestTo(writing.out(), backup);
            writing.commit();
        }
        if (!source.equals(group)) {
            ForeignText.logger(Backup.class)
                    .warn(
                            "the backup of group '{}' is restored as group '{}'",
                            ForeignText.line(source),
                            ForeignText.line(group));
        }
        return backup;
    }

    /**
     * Restores a moment of an archive into a storage that no node uses, and returns its history and last entry. Continue as
     * after {@link #restore}. The replica applies the archived entries at its first start. Does not close the archive.
     *
     * <p>A store that keeps its caller waiting is read by up to 48 further threads. Unlike {@code consenso restore}, this
     * method does not wait for the end of an outage.
     *
     * @param until a log index, a time such as {@code 2027-01-31T14:05:00Z}, or {@code latest}
     * @param history the id of a history, or {@code ""} for the one that the group had at that moment
     * @throws IllegalArgumentException if {@code until} cannot be parsed
     * @throws IllegalStateException if the storage has data of this group
     * @throws IOException if the archive lacks the moment or is damaged, or the storage cannot be written. You can try again
     */
    public static Description restoreArchive(
            ArchiveStore archive, String until, String history, Storage storage, String group, PeerId self)
            throws IOException {
        Moment moment = Moment.parse(until);
        Optional<String> choice = Optional.of(history).filter(id -> !id.isEmpty());
        try (ReadAheadStore reader = new ReadAheadStore(archive)) {
            RestorePoint point = RestorePoint.find(new Archive(reader).history(group, choice, moment), moment);
            point.restoreTo(new RestoreTarget(storage, group, self));
            return new Description(
                    point.last().index(),
                    Optional.of(group),
                    Optional.of(point.history().identity()));
        }
    }

    /**
     * Declares a restore as a take-over, before the first start. The restored group then ends the history that was
     * restored. A member of that history that learns of this, from a member of the new one or from the archive, halts and
     * does not start again. Never call this for a test.
     *
     * @param others further histories of the group to end, such as the running one if the backup is of an earlier one
     * @throws IllegalStateException unless the storage has a complete restore of a group that had an id
     */
    public static void declareTakeOver(Storage storage, String group, GroupIdentity... others) throws IOException {
        RuntimeState state = RuntimeState.parseFrom(
                storage.log(group).hardState().orElse(Bytes.EMPTY).toArray());
        Optional<SnapshotStore.Stored> snapshot = storage.snapshots(group).latest();
        Optional<GroupIdentity> restored = Optional.empty();
        if (state.hasRestoredHistory()) {
            restored = Optional.of(IdentityCodec.decode(state.getRestoredHistory()));
        } else if (state.getRestored() && !state.getRestoreIncomplete() && snapshot.isPresent()) {
            try (InputStream in = storage.snapshots(group).open(snapshot.get())) {
                restored = identityIn(new Content(in));
            }
        }
        GroupIdentity own = restored.orElseThrow(() -> new IllegalStateException(
                "a take-over needs a complete restore of group '" + group + "' that has not started, and has an id"));
        RuntimeState declared = state.toBuilder()
                .clearEndingHistories()
                .addAllEndingHistories(Stream.concat(Stream.of(own), Stream.of(others))
                        .filter(history -> history.groupId() == own.groupId())
                        .map(GroupIdentity::historyId)
                        .distinct()
                        .toList())
                .build();
        writeHardState(storage, group, Bytes.wrap(declared.toByteArray()));
    }

    private static void writeHardState(Storage storage, String group, Bytes state) throws IOException {
        storage.write(List.of(new Storage.GroupBatch(
                group, new Log.Batch(Optional.of(state), OptionalLong.empty(), List.of(), Optional.empty()))));
    }

    /**
     * Creates a new group whose state is read from a stream, in a storage that no node uses. This is the fastest way to load
     * much data, because it does not pass through the log. Continue as after {@link #restore}. Does not close the stream.
     *
     * <p>The stream is stored as the first snapshot. At its start, the replica passes it to {@link
     * io.consenso.ReplicatedState#restore}, or to {@code readSnapshot} of a {@code RocksStateMachine}. The state has
     * version 1 of the application.
     *
     * @throws IllegalStateException if the storage has data of this group
     * @throws IOException if the stream cannot be read or written. You can try again
     */
    public static void importState(InputStream state, Storage storage, String group, PeerId self) throws IOException {
        importState(state, storage, group, self, 1);
    }

    /**
     * Imports a state that has this version of the application; see {@link #importState(InputStream, Storage, String,
     * PeerId)}. Pass the {@linkplain ReplicaOptions.Builder#oldestVersion oldest version} of your build. A build that still
     * declares a migration to this version, or to an earlier one, refuses the state.
     */
    public static void importState(InputStream state, Storage storage, String group, PeerId self, int version)
            throws IOException {
        SnapshotHeader.Builder header = SnapshotHeader.newBuilder();
        if (version < 1) {
            throw new IllegalArgumentException("version must be positive, is " + version);
        } else if (version > 1) {
            header.setVersion(EntryCodec.toProto(new Version(Version.FIRST.library(), version)));
        }
        try (SnapshotStore.Writing writing = beginHistory(storage, group, self, 1)) {
            header.build().writeDelimitedTo(writing.out());
            state.transferTo(writing.out());
            writing.commit();
        }
    }

    /** Marks the group as restored, and begins its snapshot. */
    private static SnapshotStore.Writing beginHistory(Storage storage, String group, PeerId self, long index)
            throws IOException {
        Bytes marker =
                Bytes.wrap(RuntimeState.newBuilder().setRestored(true).build().toByteArray());
        storage.reuseGroup(group, () -> marker);
        SnapshotStore snapshots = storage.snapshots(group);
        if (!storage.log(group).hardState().orElse(marker).equals(marker)
                || snapshots.latest().isPresent()) {
            throw new IllegalStateException("the storage has data of group '" + group + "'; use an empty one");
        }
        // First, so that a replica does not start with an empty state if the rest fails.
        writeHardState(storage, group, marker);
        return snapshots.create(new SnapshotMeta(index, 1, Membership.of(List.of(self))));
    }

    /** Counts the bytes that are read, and computes their checksum. */
    private static final class Content extends InputStream {
        private final InputStream in;
        private final CRC32C crc = new CRC32C();
        private long length;

        Content(InputStream in) {
            this.in = in;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] target, int offset, int bytesMax) throws IOException {
            int bytes = in.read(target, offset, bytesMax);
            if (bytes > 0) {
                crc.update(target, offset, bytes);
                length += bytes;
            }
            return bytes;
        }

        void copyRestTo(OutputStream out, Backup expected) throws IOException {
            transferTo(out);
            if (length != expected.length() || (int) crc.getValue() != expected.checksum()) {
                throw new IOException(DAMAGED);
            }
        }
    }
}
