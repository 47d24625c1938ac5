// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.spi.Entry;
import io.consenso.storage.rocksdb.Writes;
import io.consenso.storage.rocksdb.internal.file.DamagedRecordException;
import io.consenso.storage.rocksdb.internal.log.format.EntryRecord;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GroupChangeTest {
    private static final Segment SEGMENT = new Segment(Path.of("a"), 0);
    private static final int OVERHEAD = JournalRun.PREFIX + EntryRecord.HEADER;

    private static Entry entry(long index, int storedBytes) {
        return new Entry(index, 1, Entry.Kind.COMMANDS, Bytes.wrap(new byte[storedBytes - OVERHEAD]));
    }

    @Test
    void aRunEndsAtAGapAndAt256KibAfterWritingAsAfterReading() throws DamagedRecordException {
        int full = 256 << 10;
        List<Entry> entries = List.of(
                entry(1, 100), entry(2, 50), entry(4, 100), entry(5, full - 100), entry(6, 30), entry(7, 2 * full));
        GroupChange written = new GroupChange(3, Bytes.EMPTY, Writes.put(entries));
        ByteBuffer record = ByteBuffer.allocate(7 + (int) written.bytesMax()).position(7);

        written.encode(record, SEGMENT, 1000, new EntryRecord.Writer());

        // The number, the flags, the length of the name and the number of entries precede them.
        long at = 1000 + 7 + 13;
        assertThat(written.runs())
                .containsExactly(
                        new JournalRun(1, 2, SEGMENT, at, 150, 0),
                        new JournalRun(4, 5, SEGMENT, at + 150, full, 0),
                        new JournalRun(6, 6, SEGMENT, at + 150 + full, 30, 0),
                        new JournalRun(7, 7, SEGMENT, at + 180 + full, 2 * full, 0));
        assertThat(GroupChange.decode(record.flip().position(7), SEGMENT, 1000).runs())
                .isEqualTo(written.runs());
    }
}
