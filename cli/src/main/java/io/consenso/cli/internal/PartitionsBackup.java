// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.internal.LimitedStream;
import io.consenso.partitions.internal.base.Layouts;
import io.consenso.runtime.Backup;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.io.SequenceInputStream;
import java.io.UTFDataFormatException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;

/**
 * The header of a backup of all partitions. A whole {@link Backup} of each follows it, by number, and nothing else. Those have
 * their own lengths, checksums, names and identities.
 *
 * <p>The header is {@code CNSOSET1}, whose digit is the version; the name; the count; the name of the hash of the keys; and the
 * CRC-32C of all these. Numbers have four bytes, big-endian. A text follows its length, which has two.
 */
public record PartitionsBackup(String name, int count) {
    /** How many bytes {@link #tryRead} pushes back. */
    public static final int MAGIC_BYTES = 8;

    private static final String KIND = "CNSOSET";
    private static final String MAGIC = KIND + "1";
    private static final String DAMAGED_HEADER = "the header of the backup is damaged";
    private static final int PART_HEADER_BYTES = 32;
    /** What {@link Backup#groupOf} reads at most. */
    private static final int PART_BEGINNING_BYTES = 128 << 10;
    /** A partition that moves ends a transfer at most once for each of its copies. */
    private static final int ATTEMPTS_MAX = 10;
    /** After so many attempts that have received nothing, the partition counts as unreachable. */
    private static final int EMPTY_ATTEMPTS_MAX = 3;

    /** Reads the backup of one partition, or leaves it. */
    public interface Visitor {
        void visit(int number, Backup header, InputStream backup) throws IOException;
    }

    /**
     * Writes this header and a backup of each partition, one after the other. Repeats one that fails, as when its holder has
     * changed.
     *
     * @param transfers each call begins to write the backup of a partition to the stream
     */
    public void write(IntFunction<CompletableFuture<Backup>> transfers, FileOutputStream out) throws IOException {
        Bytes fields = fields(Layouts.HASH);
        fields.writeTo(out);
        new DataOutputStream(out).writeInt(fields.crc32c());
        for (int number = 0; number < count; number++) {
            writePart(number, transfers, out.getChannel());
        }
    }

    private void writePart(int number, IntFunction<CompletableFuture<Backup>> transfers, FileChannel file)
            throws IOException {
        long start = file.position();
        int emptyAttempts = 0;
        for (int attempts = 1; ; attempts++) {
            try {
                transfers.apply(number).join();
                return;
            } catch (CompletionException e) {
                emptyAttempts += file.position() == start ? 1 : 0;
                if (attempts == ATTEMPTS_MAX || emptyAttempts == EMPTY_ATTEMPTS_MAX) {
                    throw new IOException(
                            "cannot back up " + group(number) + ", so no file was written: "
                                    + RemotePartitions.reason(e),
                            e);
                }
                file.truncate(start);
            }
        }
    }

    private Bytes fields(String hash) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeBytes(MAGIC);
        out.writeUTF(name);
        out.writeInt(count);
        out.writeUTF(hash);
        return Bytes.wrap(bytes.toByteArray());
    }

    /** Reads the header. If the stream begins with something else, consumes nothing and returns empty. */
    public static Optional<PartitionsBackup> tryRead(PushbackInputStream in) throws IOException {
        byte[] first = in.readNBytes(MAGIC_BYTES);
        String magic = new String(first, StandardCharsets.ISO_8859_1);
        if (first.length < MAGIC_BYTES || !magic.startsWith(KIND)) {
            in.unread(first);
            return Optional.empty();
        } else if (!magic.equals(MAGIC)) {
            throw new IOException("this backup of partitions has an unknown version; use a newer build");
        }
        try {
            return Optional.of(readFields(new DataInputStream(in)));
        } catch (EOFException | UTFDataFormatException e) {
            throw new IOException(DAMAGED_HEADER, e);
        }
    }

    private static PartitionsBackup readFields(DataInputStream in) throws IOException {
        PartitionsBackup header = new PartitionsBackup(in.readUTF(), in.readInt());
        String hash = in.readUTF();
        if (in.readInt() != header.fields(hash).crc32c()
                || !PartitionName.isNameOfSet(header.name())
                || header.count() < 1
                || header.count() > Layouts.COUNT_MAX) {
            throw new IOException(DAMAGED_HEADER);
        } else if (!hash.equals(Layouts.HASH)) {
            throw new IOException(
                    "this backup divides the keys by " + ForeignText.quoted(hash) + "; use a newer build");
        }
        return header;
    }

    public String group(int number) {
        return new PartitionName(name, number, count).group();
    }

    /** Checks these partitions in the stream after the header. */
    public List<Backup.Description> verify(InputStream in, BitSet numbers) throws IOException {
        List<Backup.Description> parts = new ArrayList<>();
        forEach(in, numbers, (_, _, backup) -> parts.add(Backup.verify(backup)));
        if (parts.size() == count && in.read() >= 0) {
            throw new IOException("the backup is damaged: it has data after its last partition");
        }
        return parts;
    }

    /** Visits these partitions in the stream after the header. Damage in the content of the others does not matter. */
    public void forEach(InputStream in, BitSet numbers, Visitor visitor) throws IOException {
        for (int number = 0; number < numbers.length(); number++) {
            try {
                byte[] bytes = in.readNBytes(PART_HEADER_BYTES);
                Backup header = parseHeader(bytes);
                var content = new LimitedStream(in, header.length());
                if (numbers.get(number)) {
                    visitor.visit(number, header, named(group(number), bytes, content));
                }
                in.skipNBytes(content.leftBytes());
            } catch (IOException e) {
                String reason = e instanceof EOFException ? "the backup is incomplete" : RemotePartitions.reason(e);
                throw new IOException(group(number) + ": " + reason, e);
            }
        }
    }

    private static Backup parseHeader(byte[] bytes) throws IOException {
        if (bytes.length < PART_HEADER_BYTES) {
            throw new IOException("the backup lacks this partition and all later ones");
        }
        ByteBuffer fields = ByteBuffer.wrap(bytes).position(Long.BYTES);
        Backup header = new Backup(fields.getLong(), fields.getLong(), fields.getInt());
        ByteArrayOutputStream expected = new ByteArrayOutputStream();
        header.writeTo(expected);
        if (!Arrays.equals(bytes, expected.toByteArray()) || header.length() < 0) {
            throw new IOException("its header in the backup is damaged");
        }
        return header;
    }

    /** Returns the whole backup of the partition, if it has this name. */
    private static InputStream named(String group, byte[] header, InputStream content) throws IOException {
        ByteArrayOutputStream read = new ByteArrayOutputStream();
        read.writeBytes(header);
        read.writeBytes(content.readNBytes(PART_BEGINNING_BYTES));
        byte[] beginning = read.toByteArray();
        String found = Backup.groupOf(new ByteArrayInputStream(beginning)).orElse("");
        if (!found.equals(group)) {
            throw new IOException(
                    "the backup lacks this partition, and has " + ForeignText.quoted(found) + " in its place");
        }
        return new SequenceInputStream(new ByteArrayInputStream(beginning), content);
    }
}
