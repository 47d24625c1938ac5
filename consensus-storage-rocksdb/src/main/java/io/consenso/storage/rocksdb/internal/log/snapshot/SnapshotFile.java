// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.snapshot;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.SnapshotMeta;
import io.consenso.engine.MembershipCodec;
import io.consenso.spi.SnapshotStore.Stored;
import io.consenso.storage.rocksdb.SnapshotNames;
import io.consenso.storage.rocksdb.internal.file.DamagedRecordException;
import io.consenso.storage.rocksdb.proto.SnapshotHeader;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;

/**
 * A complete snapshot file. It has three parts, and all numbers are big-endian:
 *
 * <ul>
 *   <li>the header: 8 bytes of magic, format version, length, {@code SnapshotHeader}, and the CRC-32C of all these;
 *   <li>the content;
 *   <li>the footer: length and CRC-32C of the content, and the CRC-32C of these two.
 * </ul>
 *
 * @param path the file
 * @param stored the snapshot's metadata, length and checksum
 * @param contentAt the offset of the content in the file
 */
public record SnapshotFile(Path path, Stored stored, long contentAt) {
    public static final int FOOTER = Long.BYTES + 2 * Integer.BYTES;
    private static final byte[] MAGIC = "CONSSNAP".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION = 2;
    private static final int PREFIX = 8 + 2 * Integer.BYTES;
    private static final int HEADER_MAX = 1 << 24;
    private static final long PART_BYTES = 4 << 20;

    /**
     * A decoded header.
     *
     * @param meta the snapshot's metadata
     * @param expected the snapshot to fetch, if the file belongs to a fetch
     * @param length the length of the header in bytes
     */
    public record Header(SnapshotMeta meta, Optional<Stored> expected, long length) {}

    static byte[] encodeHeader(SnapshotOwner owner, SnapshotMeta meta, Optional<Stored> expected) {
        SnapshotHeader.Builder header = SnapshotHeader.newBuilder()
                .setStorageId(owner.storageId())
                .setGroup(owner.group())
                .setIndex(meta.index())
                .setEpoch(meta.epoch())
                .setMembership(MembershipCodec.toByteString(meta.membership()));
        expected.ifPresent(
                stored -> header.getExpectedBuilder().setLength(stored.length()).setChecksum(stored.checksum()));
        byte[] body = header.build().toByteArray();
        ByteBuffer encoded = ByteBuffer.allocate(PREFIX + body.length + Integer.BYTES)
                .put(MAGIC)
                .putInt(VERSION)
                .putInt(body.length)
                .put(body);
        return encoded.putInt(crc(encoded.array(), encoded.position())).array();
    }

    static byte[] encodeFooter(long length, int checksum) {
        ByteBuffer footer = ByteBuffer.allocate(FOOTER).putLong(length).putInt(checksum);
        return footer.putInt(crc(footer.array(), footer.position())).array();
    }

    private static int crc(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    /**
     * Reads the header and leaves the file at the start of the content. Throws {@link IOException} if the header is
     * damaged or names another owner.
     */
    public static Header readHeader(SnapshotOwner owner, Path path, RandomAccessFile file) throws IOException {
        byte[] prefix = new byte[PREFIX];
        readFully(path, file, prefix);
        ByteBuffer fields = ByteBuffer.wrap(prefix, MAGIC.length, PREFIX - MAGIC.length);
        int version = fields.getInt();
        int length = fields.getInt();
        if (!ByteBuffer.wrap(prefix, 0, MAGIC.length).equals(ByteBuffer.wrap(MAGIC))
                || length < 0
                || length > HEADER_MAX) {
            throw damaged(path, "it does not start with a snapshot header");
        }
        if (length > file.length()) {
            throw damaged(path, "it is too short");
        }
        byte[] rest = new byte[length + Integer.BYTES];
        readFully(path, file, rest);
        CRC32C crc = new CRC32C();
        crc.update(prefix);
        crc.update(rest, 0, length);
        if (ByteBuffer.wrap(rest).getInt(length) != (int) crc.getValue()) {
            throw damaged(path, "checksum mismatch in its header");
        }
        if (version != VERSION) {
            throw new IOException("snapshot " + path + " has format version " + version + ", expected " + VERSION);
        }
        return header(owner, path, ByteBuffer.wrap(rest, 0, length), PREFIX + (long) rest.length);
    }

    private static Header header(SnapshotOwner owner, Path path, ByteBuffer body, long length) throws IOException {
        try {
            SnapshotHeader header = SnapshotHeader.parseFrom(body);
            SnapshotOwner found = new SnapshotOwner(header.getStorageId(), header.getGroup());
            if (!found.equals(owner)) {
                throw new DamagedRecordException("snapshot " + path + " belongs to group " + found.group()
                        + " of storage "
                        + Long.toHexString(found.storageId()) + ", expected group " + owner.group() + " of storage "
                        + Long.toHexString(owner.storageId()));
            }
            SnapshotMeta meta = new SnapshotMeta(
                    header.getIndex(), header.getEpoch(), MembershipCodec.decode(header.getMembership()));
            Optional<Stored> expected = header.hasExpected()
                    ? Optional.of(new Stored(
                            meta,
                            header.getExpected().getLength(),
                            header.getExpected().getChecksum()))
                    : Optional.empty();
            return new Header(meta, expected, length);
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw damaged(path, "it has an invalid header: " + e.getMessage());
        }
    }

    /**
     * Reads the header and the footer, but not the content. Throws {@link IOException} with the file's name if they are
     * damaged.
     */
    static SnapshotFile read(SnapshotOwner owner, Path path) throws IOException {
        try (RandomAccessFile file = SnapshotNames.open(path)) {
            Header header = readHeader(owner, path, file);
            long length = file.length() - header.length() - FOOTER;
            if (length < 0) {
                throw damaged(path, "it is too short");
            }
            byte[] footer = new byte[FOOTER];
            file.seek(header.length() + length);
            readFully(path, file, footer);
            ByteBuffer fields = ByteBuffer.wrap(footer);
            long storedLength = fields.getLong();
            int checksum = fields.getInt();
            if (fields.getInt() != crc(footer, FOOTER - Integer.BYTES) || storedLength != length) {
                throw damaged(path, "its footer is invalid");
            }
            return new SnapshotFile(path, new Stored(header.meta(), length, checksum), header.length());
        }
    }

    /**
     * Checks the content of the open file against its checksum. Throws {@link IOException} with the file's name if they
     * do not match. Asks after each part whether to continue, and returns without a result if not.
     */
    void verify(RandomAccessFile file, BooleanSupplier continues) throws IOException {
        file.seek(contentAt);
        CRC32C crc = new CRC32C();
        for (long left = stored.length(); left > 0; left -= PART_BYTES) {
            checksum(path, file, Math.min(left, PART_BYTES), crc);
            if (!continues.getAsBoolean()) {
                return;
            }
        }
        if ((int) crc.getValue() != stored.checksum()) {
            throw damaged(path, "checksum mismatch");
        }
    }

    /** Adds the next {@code length} bytes of the file to the checksum. */
    static void checksum(Path path, RandomAccessFile file, long length, CRC32C crc) throws IOException {
        byte[] buffer = new byte[64 << 10];
        for (long left = length; left > 0; ) {
            int read = file.read(buffer, 0, (int) Math.min(left, buffer.length));
            if (read < 0) {
                throw damaged(path, "it is too short");
            }
            crc.update(buffer, 0, read);
            left -= read;
        }
    }

    private static void readFully(Path path, RandomAccessFile file, byte[] target) throws IOException {
        try {
            file.readFully(target);
        } catch (EOFException _) {
            throw damaged(path, "it is too short");
        }
    }

    private static DamagedRecordException damaged(Path path, String how) {
        return new DamagedRecordException("snapshot " + path + " is damaged: " + how);
    }
}
