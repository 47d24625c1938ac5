// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Codec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The buffer of writes fills many times, so reads, scans and captures meet one that is partly in RocksDB. */
class SmallBufferTest {
    private static final int KEYS = 300;
    private static final List<Table<Integer, String>> TABLES =
            List.of(Table.of("first", Integer.class, Codec.UTF8), Table.of("second", Integer.class, Codec.UTF8));

    private final SplittableRandom random = new SplittableRandom(1);
    private final List<TreeMap<Integer, String>> models = List.of(new TreeMap<>(), new TreeMap<>());

    private static ScriptedMachine machine() {
        return new ScriptedMachine(TABLES.get(0), TABLES.get(1)) {
            @Override
            protected long memoryBytes() {
                return 32 << 20;
            }
        };
    }

    @Test
    @Tag("slow")
    void theLastWriteToEachRowCounts(@TempDir Path directory) throws IOException {
        try (var builds = new Builds(directory)) {
            ScriptedMachine machine = builds.open(machine());
            // A comparison empties the buffer, which then is nearly full after about 250 commands.
            for (int commands = 180; commands < 320; commands++) {
                for (int i = 0; i < commands; i++) {
                    String value = commands + " " + i + "x".repeat(random.nextInt(8_000));
                    machine.run(tables -> change(tables, value));
                }
                machine = random.nextInt(20) == 0 ? builds.restart(machine, machine()) : machine;
                machine.run(this::compare);
            }
        }
    }

    private void change(Tables tables, String value) {
        int table = random.nextInt(TABLES.size());
        int key = random.nextInt(KEYS);
        TreeMap<Integer, String> model = models.get(table);
        assertThat(tables.get(TABLES.get(table), key).orElse(null)).isEqualTo(model.get(key));
        if (random.nextInt(1_000) == 0) {
            tables.deleteRange(TABLES.get(table).all().atLeast(key).below(key + 30));
            model.subMap(key, key + 30).clear();
        } else if (random.nextInt(5) == 0) {
            tables.delete(TABLES.get(table), key);
            model.remove(key);
        } else {
            tables.put(TABLES.get(table), key, value);
            model.put(key, value);
        }
    }

    private void compare(Tables tables) {
        for (int table = 0; table < TABLES.size(); table++) {
            assertThat(tables.scan(TABLES.get(table).all()).map(row -> Map.entry(row.getKey(), row.getValue())))
                    .isEqualTo(List.copyOf(models.get(table).entrySet()));
        }
    }
}
