// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Entry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
final class LongRecordTest {
    @Test
    void aRecordThatIsLongerThanTheDirectBufferSurvivesRestarts(@TempDir Path directory) throws IOException {
        byte[] payload = new byte[(11 << 20) + 1];
        new Random(1).nextBytes(payload);
        List<Entry> entries = List.of(new Entry(1, 1, Entry.Kind.COMMANDS, Bytes.wrap(payload)), Writes.entry(2, 1));
        try (RocksStorage storage = RocksStorage.open(directory, PeerId.of("a"))) {
            Writes.write(storage, Writes.put(entries));
        }
        for (int start = 0; start < 2; start++) {
            try (RocksStorage storage = RocksStorage.open(directory, PeerId.of("a"))) {
                assertThat(storage.log(Writes.GROUP).entries(1, 3, Long.MAX_VALUE))
                        .isEqualTo(entries);
            }
        }
    }

    @Test
    void aLongRecordNeedsNoCopyInTheHeapIfDirectMemoryIsAmple(@TempDir Path root) throws Exception {
        FaultyDisk.Outcome outcome = FaultyDisk.require()
                .withJvmFlags("-Xmx56m")
                .run(
                        root.resolve("unused"),
                        DiskFault.none(1),
                        LongRecordTest.class,
                        root.resolve("data").toString());
        assertThat(outcome.exit()).as("%s", outcome).isZero();
    }

    public static void main(String[] args) throws IOException {
        List<Entry> entries = LongStream.rangeClosed(1, 30)
                .mapToObj(index -> new Entry(index, 1, Entry.Kind.COMMANDS, Bytes.wrap(new byte[1 << 20])))
                .toList();
        try (RocksStorage storage = RocksStorage.open(Path.of(args[0]), PeerId.of("a"))) {
            Writes.write(storage, Writes.put(entries));
        }
    }
}
