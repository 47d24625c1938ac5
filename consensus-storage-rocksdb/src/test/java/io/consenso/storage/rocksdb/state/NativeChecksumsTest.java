// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static io.consenso.storage.rocksdb.state.ScriptedMachine.A;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.storage.rocksdb.internal.state.database.NativeChecksums;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.PlainTableConfig;

class NativeChecksumsTest {
    @TempDir
    Path directory;

    /** Captures one row. The manifest contains its key twice. */
    private List<Path> capture(String name, String key, Consumer<ColumnFamilyOptions> tuning) throws IOException {
        ScriptedMachine machine = new ScriptedMachine(A) {
            @Override
            protected void tuneTable(Table<?, ?> table, ColumnFamilyOptions options) {
                tuning.accept(options);
            }
        };
        machine.open(directory.resolve("live-" + name));
        try {
            machine.run(tables -> tables.put(A, key, "value"));
            machine.capture(directory.resolve(name));
        } finally {
            machine.close();
        }
        try (Stream<Path> files = Files.list(directory.resolve(name))) {
            return files.filter(file -> !file.endsWith("CURRENT") && !file.endsWith("consenso.manifest"))
                    .sorted()
                    .toList();
        }
    }

    private static boolean match(Path file) throws IOException {
        return NativeChecksums.match(file.getFileName().toString(), file);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @EnabledIfSystemProperty(named = "sun.jnu.encoding", matches = "UTF-8")
    void aStateWorksInADirectoryThatRocksDbCannotSpell() throws IOException {
        directory = Files.createDirectory(directory.resolve("\ud842\udfb7"));
        for (Path file : capture("captured", "k", _ -> {})) {
            assertThat(match(file)).isTrue();
        }

        ScriptedMachine machine = new ScriptedMachine(A);
        machine.open(directory.resolve("captured"));
        try {
            machine.run(tables -> assertThat(tables.get(A, "k")).contains("value"));
        } finally {
            machine.close();
        }
    }

    @Test
    void aChangedOrCutTableOrManifestIsFound() throws IOException {
        List<Path> files = capture("long", "k".repeat(40_000), _ -> {});
        assertThat(files).hasSize(2);
        assertThat(Files.size(files.get(1))).as("a manifest of several blocks").isGreaterThan(64 << 10);
        for (Path file : files) {
            byte[] intact = Files.readAllBytes(file);
            assertThat(match(file)).isTrue();
            for (int at : List.of(0, 5, intact.length / 2, intact.length - 1)) {
                byte[] changed = intact.clone();
                changed[at] ^= 1;
                assertThat(match(Files.write(file, changed)))
                        .as("%s at %d", file, at)
                        .isFalse();
            }
            assertThat(match(Files.write(file, Arrays.copyOf(intact, intact.length - 1))))
                    .isFalse();
            assertThat(match(Files.write(file, new byte[3]))).isFalse();
        }
    }

    @Test
    void tablesWithOtherOptionsAreIntact() throws IOException {
        List<Consumer<ColumnFamilyOptions>> tunings = List.of(
                options -> options.setCompressionType(CompressionType.ZSTD_COMPRESSION),
                options -> options.setEnableBlobFiles(true),
                options -> options.useFixedLengthPrefixExtractor(1),
                options -> options.useFixedLengthPrefixExtractor(1).setTableFormatConfig(new PlainTableConfig()));
        for (int i = 0; i < tunings.size(); i++) {
            for (Path file : capture("tuned" + i, "key", tunings.get(i))) {
                assertThat(match(file)).as("%s", file).isTrue();
            }
        }
    }

    @Test
    void aFileThatCannotBeOpenedIsNotCalledDamaged() throws IOException {
        for (Path file : capture("gone", "key", _ -> {})) {
            Files.delete(file);
            assertThatThrownBy(() -> match(file)).isInstanceOf(IOException.class);
        }
    }
}
