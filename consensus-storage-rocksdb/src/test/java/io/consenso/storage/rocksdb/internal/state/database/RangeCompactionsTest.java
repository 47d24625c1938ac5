// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.internal.metrics.Metric;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ReadOptions;

@Tag("process")
class RangeCompactionsTest {
    private static final int MIB = 1 << 20;
    private static final String A = "a";
    private static final String B = "b";

    private static List<Row> twoMebibytes() {
        var random = new SplittableRandom(1);
        List<Row> rows = new ArrayList<>();
        for (int i = 0; i < 256; i++) {
            byte[] value = new byte[MIB / 128];
            random.nextBytes(value);
            rows.add(new Row(Bytes.ofLong(i).toArray(), value));
        }
        return rows;
    }

    private static List<Path> tables(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".sst")).toList();
        }
    }

    @Test
    void smallFilesAreMergedWithoutRewritingALargerNeighbour(@TempDir Path directory) throws IOException {
        Path live = directory.resolve("live");
        StateDatabase database = StateDatabase.open(live, new Untuned(Set.of(A, B)));
        try {
            database.write(A, twoMebibytes());
            database.capture(directory.resolve("first"), false);
            List<Path> large = tables(live);
            List<byte[]> keys = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                keys.add(Bytes.ofLong(1_000 + i).toArray());
                database.write(A, List.of(new Row(keys.get(i), keys.get(i))));
                database.capture(directory.resolve("captured-" + i), false);
            }
            // A merge that meets a compaction is left to the next capture.
            for (int i = 0; i < 100 && tables(live).size() > 14; i++) {
                database.capture(directory.resolve("again-" + i), false);
                LockSupport.parkNanos(20_000_000);
            }
            assertThat(tables(live)).hasSizeLessThanOrEqualTo(14).containsAll(large);
            keys.forEach(key -> assertThat(database.get(null, A, key)).isEqualTo(key));
        } finally {
            database.close();
        }
    }

    @Test
    void aDroppedTableDoesNotEndTheCompactionsOfOthers(@TempDir Path directory) throws IOException {
        StateDatabase database = StateDatabase.open(directory.resolve("live"), new Untuned(Set.of(A, B)));
        try {
            database.write(A, twoMebibytes());
            database.write(B, twoMebibytes());
            database.capture(directory.resolve("captured"), false);
            ReadOptions delaying = database.takeSnapshot();
            database.deleteRange(A, KeyRange.ALL);
            database.deleteRange(B, KeyRange.ALL);
            database.replaceTables(List.of(), List.of(A));
            database.release(delaying);

            for (int i = 0; i < 3_000 && database.metrics().read(Metric.STATE_BYTES) > MIB; i++) {
                LockSupport.parkNanos(20_000_000);
            }
            assertThat(database.metrics().read(Metric.STATE_BYTES)).isLessThan(MIB);
        } finally {
            database.close();
        }
    }
}
