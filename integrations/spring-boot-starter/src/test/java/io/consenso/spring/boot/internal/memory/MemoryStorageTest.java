// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot.internal.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.testkit.LogContract;
import io.consenso.testkit.SnapshotStoreContract;
import io.consenso.testkit.StorageContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class MemoryStorageTest {
    private static StorageContract.Home home() {
        MemoryStorage storage = new MemoryStorage();
        return () -> storage;
    }

    @Nested
    class Logs extends LogContract {
        @Override
        protected StorageContract.Home newHome() {
            return home();
        }
    }

    @Nested
    class Snapshots extends SnapshotStoreContract {
        @Override
        protected StorageContract.Home newHome() {
            return home();
        }
    }

    @Test
    void deletesTheFilesOfAStateOnDisk() throws IOException {
        Path directory;
        try (MemoryStorage storage = new MemoryStorage()) {
            directory = storage.stateDirectory("tally").orElseThrow();
            assertThat(directory).doesNotExist();
            Files.writeString(Files.createDirectories(directory).resolve("state"), "1");
        }
        assertThat(directory).doesNotExist();
    }
}
