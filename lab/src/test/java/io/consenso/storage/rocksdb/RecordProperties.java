// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static io.consenso.testkit.input.AnyInput.checkBytes;
import static io.consenso.testkit.input.AnyInput.checkText;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.examples.DirectoryTree;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterProperty;

/** Gives any bytes to the decoders of the storage, also with the right checksum, as a faulty writer would leave them. */
class RecordProperties {
    private static final long STORAGE_ID = 7;
    private static final PeerId SELF = PeerId.of("x".repeat(253));
    private static final SnapshotOwner OWNER = new SnapshotOwner(STORAGE_ID, 1);
    private static final Bytes VALUE = Bytes.ofUtf8("value");

    private final Path directory = Files.createTempDirectory("records");
    private final Path file = directory.resolve("file");

    RecordProperties() throws IOException {}

    @AfterProperty
    void delete() throws IOException {
        DirectoryTree.delete(directory);
    }

    @Property(tries = 100)
    void recordsOfTheJournal(@ForAll Random random) throws Exception {
        ByteBuffer record = ByteBuffer.allocate(Journal.BLOCK).position(JournalRecord.HEADER);
        record.put(changes());
        int length = record.position();
        JournalRecord.seal(record, STORAGE_ID, 1, 1);
        checkBytes(random, List.of(Arrays.copyOf(record.array(), length)), IOException.class, bytes -> {
            byte[] block = Arrays.copyOf(bytes, Journal.BLOCK);
            Segment segment = new Segment(Files.write(file, block), block.length);
            JournalRecord found = JournalRecord.read(new SegmentReader(0), segment, 0, STORAGE_ID, 1);
            assertThat(found != null && found.isValid())
                    .isEqualTo(Arrays.equals(block, 0, length, record.array(), 0, length));
        });
    }

    @Property(tries = 500)
    void changesInTheJournal(@ForAll Random random) throws Exception {
        checkBytes(
                random,
                List.of(changes()),
                DamagedRecordException.class,
                bytes ->
                        new JournalRecord(new Segment(file, 0), 0, bytes.length, 1, 1).changes(ByteBuffer.wrap(bytes)));
    }

    @Property(tries = 200)
    void recordsInTheDatabase(@ForAll Random random) throws Exception {
        checkBytes(
                random, List.of(Arrays.copyOf(new byte[] {0, 0, 0, 0, 0, 0, 0, 1}, 20)), IOException.class, bytes -> {
                    EntryRecord.decode("g", 1, 1, Sealed.seal(Keys.of(1, 1), bytes));
                });
        byte[] key = Keys.of(1, 0);
        byte[] group = new GroupRecord(new LogPosition(1, 1), 2, 1, VALUE).encode(key);
        checkBytes(random, List.of(group), IOException.class, bytes -> GroupRecord.decode("g", key, bytes));
        checkBytes(
                random,
                List.of(unsealed(group)),
                IOException.class,
                bytes -> GroupRecord.decode("g", key, Sealed.seal(key, bytes)));
        checkBytes(
                random,
                List.of(unsealed(new StorageRecord(STORAGE_ID, 1, 2).encode())),
                IOException.class,
                bytes -> StorageRecord.decode(Sealed.seal(StorageRecord.key(), bytes)));
    }

    @Property(tries = 100)
    void marks(@ForAll Random random) throws Exception {
        byte[] slot = ByteBuffer.allocate(16).putLong(STORAGE_ID).putLong(5).array();
        checkBytes(random, List.of(withChecksum(slot)), IOException.class, bytes -> {
            Files.write(Mark.path(directory), bytes);
            assertThat(Mark.readAny(directory)).isIn(-1L, 5L);
            assertThat(Mark.read(directory, STORAGE_ID)).isEqualTo(5);
        });
    }

    @Property(tries = 100)
    void identities(@ForAll Random random) throws Exception {
        checkText(random, List.of("consenso-storage 2\ncluster c\npeer a\nstorage 7f\nincarnation 3\n"), text -> {
            String checksum = Integer.toHexString(Bytes.ofUtf8(text).crc32c());
            Files.writeString(Identity.path(directory), text + "crc32c " + checksum + "\n", UTF_8);
            try {
                assertThat(Identity.read(directory)).isPresent();
            } catch (UnusableStorageException e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            } catch (IllegalArgumentException e) {
                throw new AssertionError("the error does not name the directory", e);
            }
        });
    }

    @Property(tries = 200)
    void snapshots(@ForAll Random random) throws Exception {
        SnapshotMeta meta = new SnapshotMeta(3, 1, Membership.of(List.of(SELF)));
        byte[] header = SnapshotFile.encodeHeader(OWNER, meta, Optional.empty());
        Bytes rest =
                Bytes.concat(List.of(VALUE, Bytes.wrap(SnapshotFile.encodeFooter(VALUE.length(), VALUE.crc32c()))));
        byte[] whole = Bytes.concat(List.of(Bytes.wrap(header), rest)).toArray();
        checkBytes(random, List.of(whole), IOException.class, bytes -> {
            assertThat(SnapshotFile.read(OWNER, Files.write(file, bytes))
                            .stored()
                            .meta())
                    .isEqualTo(meta);
        });
        checkBytes(random, List.of(Arrays.copyOfRange(header, 16, header.length - 4)), IOException.class, body -> {
            ByteBuffer sealed = ByteBuffer.allocate(16 + body.length).put(header, 0, 12);
            byte[] start = withChecksum(sealed.putInt(body.length).put(body).array());
            SnapshotFile.read(
                    OWNER,
                    Files.write(
                            file, Bytes.concat(List.of(Bytes.wrap(start), rest)).toArray()));
        });
    }

    private byte[] changes() {
        Log.Batch batch = new Log.Batch(
                Optional.of(VALUE),
                OptionalLong.of(3),
                List.of(new Entry(3, 1, Entry.Kind.COMMANDS, VALUE), new Entry(4, 2, Entry.Kind.COMMANDS, VALUE)),
                Optional.of(new LogPosition(1, 1)));
        ByteBuffer content = ByteBuffer.allocate(Journal.BLOCK);
        EntryRecord.Writer entries = new EntryRecord.Writer();
        GroupChange.ofName(1, GroupNames.encode("g")).encode(content, new Segment(file, 0), 0, entries);
        new GroupChange(1, Bytes.EMPTY, batch).encode(content, new Segment(file, 0), 0, entries);
        return Arrays.copyOf(content.array(), content.position());
    }

    private static byte[] unsealed(byte[] record) {
        return Arrays.copyOfRange(record, Integer.BYTES, record.length);
    }

    private static byte[] withChecksum(byte[] bytes) {
        return ByteBuffer.allocate(bytes.length + Integer.BYTES)
                .put(bytes)
                .putInt(Bytes.wrap(bytes).crc32c())
                .array();
    }
}
