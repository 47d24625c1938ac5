// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.journal;

import static io.consenso.tests.fixtures.AnyInput.checkBytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.internal.file.DamagedRecordException;
import io.consenso.storage.rocksdb.internal.log.file.Blocks;
import io.consenso.storage.rocksdb.internal.log.format.EntryRecord;
import io.consenso.storage.rocksdb.internal.log.format.GroupNames;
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

/** Gives any bytes to the decoders of the journal, also with the right checksum. */
class JournalRecordProperties {
    private static final long STORAGE_ID = 7;
    private static final Bytes VALUE = Bytes.ofUtf8("value");

    private final Path directory = Files.createTempDirectory("records");
    private final Path file = directory.resolve("file");

    JournalRecordProperties() throws IOException {}

    @AfterProperty
    void delete() throws IOException {
        DurableFiles.deleteTree(directory);
    }

    @Property(tries = 100)
    void recordsOfTheJournal(@ForAll Random random) throws Exception {
        ByteBuffer record = ByteBuffer.allocate(Blocks.BYTES).position(JournalRecord.HEADER);
        record.put(changes());
        int length = record.position();
        JournalRecord.seal(record, STORAGE_ID, 1, 1);
        checkBytes(random, List.of(Arrays.copyOf(record.array(), length)), IOException.class, bytes -> {
            byte[] block = Arrays.copyOf(bytes, Blocks.BYTES);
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

    private byte[] changes() {
        Log.Batch batch = new Log.Batch(
                Optional.of(VALUE),
                OptionalLong.of(3),
                List.of(new Entry(3, 1, Entry.Kind.COMMANDS, VALUE), new Entry(4, 2, Entry.Kind.COMMANDS, VALUE)),
                Optional.of(new LogPosition(1, 1)));
        ByteBuffer content = ByteBuffer.allocate(Blocks.BYTES);
        EntryRecord.Writer entries = new EntryRecord.Writer();
        GroupChange.ofName(1, GroupNames.encode("g")).encode(content, new Segment(file, 0), 0, entries);
        new GroupChange(1, Bytes.EMPTY, batch).encode(content, new Segment(file, 0), 0, entries);
        return Arrays.copyOf(content.array(), content.position());
    }
}
