// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("deprecation")
class DeprecatedOptionsTest {
    private static final PeerId SELF = new PeerId("a");

    @TempDir
    Path directory;

    @Test
    void eachCopyKeepsThePeerAndTheOtherSettings() {
        RocksOptions options = RocksOptions.of(SELF)
                .withClusterId("shop")
                .withoutFsync()
                .withMemtableBytes(2 << 20)
                .withCacheBytes(3 << 20)
                .withWalBytesMax(8 << 20);

        assertThat(options)
                .usingRecursiveComparison()
                .isEqualTo(new RocksOptions("shop", SELF, false, 2 << 20, 6 << 20, 3 << 20, 8 << 20));
        assertThat(options.cluster()).isEqualTo("shop");
        assertThat(options.journalBytesMax()).isEqualTo(8 << 20);
    }

    @Test
    void opensTheDirectoryOfThePeerInTheOptions() throws IOException {
        try (RocksStorage storage =
                RocksStorage.open(directory, RocksOptions.of(SELF).withWalBytesMax(1 << 20))) {
            assertThat(storage.self()).isEqualTo(SELF);
        }
    }

    @Test
    void refusesOptionsWithoutAPeer() {
        assertThatThrownBy(() -> RocksStorage.open(directory, RocksOptions.defaults()))
                .hasMessageContaining("name no peer");
        assertThat(directory).isEmptyDirectory();
    }
}
