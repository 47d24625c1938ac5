// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static io.consenso.storage.rocksdb.state.ScriptedMachine.A;
import static io.consenso.storage.rocksdb.state.ScriptedMachine.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.internal.metrics.Metric;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ReadOptions;

@Tag("process")
class RangeCompactionsTest {
    private static final int MIB = 1 << 20;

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

    @Test
    void aDroppedTableDoesNotEndTheCompactionsOfOthers(@TempDir Path directory) throws IOException {
        StateDatabase database = StateDatabase.open(
                directory.resolve("live"), Map.of(A.name(), A, B.name(), B), new ScriptedMachine(A, B));
        try {
            database.write(A.name(), twoMebibytes());
            database.write(B.name(), twoMebibytes());
            database.capture(directory.resolve("captured"), false);
            ReadOptions delaying = database.takeSnapshot();
            database.deleteRange(A.name(), KeyRange.ALL);
            database.deleteRange(B.name(), KeyRange.ALL);
            database.replaceTables(List.of(), List.of(A.name()));
            database.release(delaying);

            for (int i = 0; i < 500 && database.metrics().read(Metric.STATE_BYTES) > MIB; i++) {
                LockSupport.parkNanos(20_000_000);
            }
            assertThat(database.metrics().read(Metric.STATE_BYTES)).isLessThan(MIB);
        } finally {
            database.close();
        }
    }
}
