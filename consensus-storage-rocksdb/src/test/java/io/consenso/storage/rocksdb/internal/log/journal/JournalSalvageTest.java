// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.journal;

import static io.consenso.storage.rocksdb.Writes.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.PeerId;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.CrashImage;
import io.consenso.storage.rocksdb.Damage;
import io.consenso.storage.rocksdb.ReadOnlyStorage;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.UnusableStorageException;
import io.consenso.storage.rocksdb.Writes;
import io.consenso.storage.rocksdb.internal.log.file.Blocks;
import io.consenso.storage.rocksdb.internal.log.format.EntryRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which damaged records of the journal still count. */
final class JournalSalvageTest {
    private static final PeerId SELF = PeerId.of("a");
    private static final RocksOptions OPTIONS = CrashImage.LARGE.toBuilder()
            .fsync(false)
            .damageCheckInterval(Duration.ZERO)
            .build();

    @TempDir
    Path directory;

    private final BitSet inEntries = new BitSet();
    private final BitSet inPayloads = new BitSet();

    @Test
    void aFlippedBitIsConfinedExactlyIfItIsInAnEntry() throws IOException {
        byte[] record = record();
        for (int bit = 0; bit < 8 * record.length; bit++) {
            byte[] damaged = record.clone();
            damaged[bit / 8] ^= (byte) (1 << bit % 8);
            assertThat(JournalSalvage.isConfined(ByteBuffer.wrap(damaged)))
                    .as("bit %d", bit)
                    .isEqualTo(inEntries.get(bit / 8));
        }
    }

    @Test
    void damageInEntriesHidesNoDamageElsewhere() throws IOException {
        byte[] record = record();
        int[] payloads = inPayloads.stream().toArray();
        Random random = new Random(1);
        for (int run = 0; run < 5000; run++) {
            byte[] damaged = record.clone();
            random.ints(1 + random.nextInt(20), 0, payloads.length)
                    .forEach(at -> damaged[payloads[at]] = (byte) ~record[payloads[at]]);
            assertThat(JournalSalvage.isConfined(ByteBuffer.wrap(damaged))).isTrue();

            int elsewhere = inEntries.nextClearBit(random.nextInt(inEntries.previousClearBit(record.length - 1)));
            damaged[elsewhere] ^= (byte) (1 + random.nextInt(255));
            assertThat(JournalSalvage.isConfined(ByteBuffer.wrap(damaged))).isFalse();
        }
    }

    @Test
    void theLastRecordCountsOnlyIfItWasAcknowledged() throws IOException {
        byte[] earlierMark;
        try (Storage storage = open()) {
            Writes.append(storage, 1, 11);
            earlierMark = Files.readAllBytes(directory.resolve("MARK"));
            Writes.append(storage, 11, 21);
        }
        Damage.flipBitIn(directory, Writes.entry(15, 1).payload());
        try (ReadOnlyStorage storage = ReadOnlyStorage.open(directory)) {
            assertThat(storage.log(GROUP).lastIndex()).isEqualTo(20);
            assertThat(storage.damage(GROUP).map(Storage.Damage::lastEntry)).contains(15L);
        }

        Files.write(directory.resolve("MARK"), earlierMark);

        try (Storage storage = open()) {
            assertThat(storage.log(GROUP).lastIndex()).isEqualTo(10);
            assertThat(storage.damage(GROUP)).isEmpty();
        }
    }

    @Test
    void aTornWriteDoesNotReplaceALostRecordWithItsNumber() throws IOException {
        byte[] earlierMark;
        try (Storage storage = open()) {
            Writes.append(storage, 1, 11);
            earlierMark = Files.readAllBytes(directory.resolve("MARK"));
            Writes.append(storage, 11, 21);
        }
        JournalRecord torn = new CrashImage(directory).lastRecord();
        Damage.flipBitIn(directory, Writes.entry(15, 1).payload());
        Files.write(directory.resolve("MARK"), earlierMark);
        byte[] tornBlock = new byte[Blocks.BYTES];
        torn.segment().read(torn.at(), tornBlock, tornBlock.length);
        try (Storage storage = open()) {
            Writes.write(storage, Writes.vote("the vote"));
        }
        JournalRecord vote = new CrashImage(directory).lastRecord();
        assertThat(vote.sequence()).isEqualTo(torn.sequence());

        Damage.write(vote.segment().path(), vote.at(), tornBlock);

        assertThatThrownBy(this::open).isInstanceOf(UnusableStorageException.class);
    }

    private Storage open() throws IOException {
        return RocksStorage.at(directory, OPTIONS).open(SELF);
    }

    /** Returns a record with every part of a change, for two groups. */
    private byte[] record() throws IOException {
        Segment segment = new Segment(directory.resolve("1"), Blocks.BYTES);
        ByteBuffer buffer = ByteBuffer.allocate(Blocks.BYTES).position(JournalRecord.HEADER);
        for (int group = 1; group <= 2; group++) {
            List<Entry> entries = Writes.entries(5, 7, group);
            Log.Batch batch = new Log.Batch(
                    Optional.of(Bytes.ofUtf8("vote")), OptionalLong.of(5), entries, Optional.of(new LogPosition(2, 1)));
            GroupChange written = new GroupChange(group, Bytes.ofUtf8("g" + group), batch);
            written.encode(buffer, segment, 0, new EntryRecord.Writer());
            int end = (int) written.runs().getFirst().at();
            for (Entry entry : entries) {
                int start = end + JournalRun.PREFIX;
                end = start + EntryRecord.HEADER + entry.payload().length();
                inEntries.set(start, end);
                inPayloads.set(start + EntryRecord.HEADER, end);
            }
        }
        byte[] record = new byte[buffer.position()];
        JournalRecord.seal(buffer, 7, 1, 9);
        buffer.get(record);
        return record;
    }
}
