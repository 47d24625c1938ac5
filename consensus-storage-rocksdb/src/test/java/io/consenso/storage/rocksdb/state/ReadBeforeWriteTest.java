// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A write finds its old index entries from the row that the command has read, so that row must be current. */
class ReadBeforeWriteTest {
    private static final Table<String, Long> ROWS = Table.of("rows", Codec.UTF8, Codec.LONG);
    private static final TableIndex<Long, String, Long> BY_VALUE = ROWS.index("value", long.class, value -> value);

    private static final List<Consumer<Tables>> STEPS = List.of(
            tables -> assertThat(tables.get(ROWS, "row")).isNotNull(),
            tables -> tables.put(ROWS, "row", 1L),
            tables -> tables.put(ROWS, "row", 2L),
            tables -> tables.delete(ROWS, "row"),
            tables -> tables.deleteRange(ROWS.all()),
            tables -> tables.deleteRange(BY_VALUE.all()));

    @Test
    void theIndexAgreesWithTheTableAfterAnyFourSteps(@TempDir Path directory) throws IOException {
        try (var builds = new Builds(directory)) {
            ScriptedMachine machine = builds.open(Builds.machine(List.of(ROWS), List.of(BY_VALUE)));
            for (int number = 0; number < Math.pow(STEPS.size(), 4); number++) {
                String digits = Integer.toString(number, STEPS.size());
                String steps = "0".repeat(4 - digits.length()) + digits;
                machine.run(tables -> tables.put(ROWS, "row", 1L));
                machine.run(tables ->
                        steps.chars().forEach(step -> STEPS.get(step - '0').accept(tables)));
                machine.run(tables -> assertThat(tables.scan(BY_VALUE.all()).map(Map.Entry::getValue))
                        .as(steps)
                        .isEqualTo(tables.get(ROWS, "row").stream().toList()));
            }
        }
    }

    @Test
    @Tag("slow")
    void aCommandDoesNotKeepTheLargeRowsThatItHasRead(@TempDir Path directory) throws IOException {
        Table<Integer, Bytes> files = Table.of("files", Integer.class, Codec.BYTES);
        try (var builds = new Builds(directory)) {
            ScriptedMachine machine = builds.open(
                    Builds.machine(List.of(files), List.of(files.index("length", int.class, Bytes::length))));
            for (int key : List.of(0, 1, 2, 3, 4, 5, 6, 7)) {
                machine.run(tables -> tables.put(files, key, Bytes.wrap(new byte[8 << 20])));
            }
            machine.run(tables -> {
                long before = usedHeapBytes();
                for (int key = 0; key < 8; key++) {
                    assertThat(tables.get(files, key)).isPresent();
                }
                assertThat(usedHeapBytes() - before).isLessThan(32 << 20);
            });
        }
    }

    private static long usedHeapBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
