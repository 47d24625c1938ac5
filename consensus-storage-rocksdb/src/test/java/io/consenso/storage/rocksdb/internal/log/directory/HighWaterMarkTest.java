// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.storage.rocksdb.CrashImage;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.UnusableStorageException;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class HighWaterMarkTest {
    @TempDir
    Path directory;

    private boolean isMapped() throws IOException {
        return Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1)
                .contains(directory.toRealPath().resolve("MARK").toString());
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void isUnmappedWhenTheStorageClosesOrIsRefused() throws IOException {
        RocksStorage storage = RocksStorage.open(directory, PeerId.of("a"), CrashImage.SMALL);
        try (storage) {
            assertThat(isMapped()).isTrue();
        }
        try {
            assertThat(isMapped()).isFalse();
        } finally {
            Reference.reachabilityFence(storage);
        }
        DurableFiles.deleteTree(directory.resolve("log/journal"));
        assertThatThrownBy(() -> RocksStorage.open(directory, PeerId.of("a"), CrashImage.SMALL))
                .isInstanceOf(UnusableStorageException.class);
        assertThat(isMapped()).isFalse();
    }

    @Test
    void throwsAfterCloseInsteadOfTouchingTheMemory() throws IOException {
        HighWaterMark.create(directory, 7);
        HighWaterMark mark = HighWaterMark.open(directory, 7);
        mark.put(5);
        mark.close();
        mark.close();
        assertThatThrownBy(() -> mark.put(6)).isInstanceOf(IllegalStateException.class);
        assertThat(HighWaterMark.read(directory, 7)).isEqualTo(5);
    }
}
