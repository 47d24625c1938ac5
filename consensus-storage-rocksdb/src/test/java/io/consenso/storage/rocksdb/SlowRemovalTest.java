// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static io.consenso.storage.rocksdb.Writes.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Storage.GroupBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what other threads can do while the files of a removed group are being deleted. */
final class SlowRemovalTest {
    private static final PeerId SELF = PeerId.of("a");

    @TempDir
    Path root;

    private RocksStorage open() throws IOException {
        return RocksStorage.open(root, SELF, CrashImage.SMALL);
    }

    private static Path createFile(RocksStorage storage) throws IOException {
        Path state = Files.createDirectories(storage.stateDirectory(GROUP).orElseThrow());
        return Files.createFile(state.resolve("file"));
    }

    private static <T> T onAnotherThread(Callable<T> call) throws IOException {
        FutureTask<T> task = new FutureTask<>(call);
        new Thread(task).start();
        try {
            return task.get(60, TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    @Test
    void writesContinueAndANewGroupOfThatNameKeepsItsFiles() throws IOException {
        try (RocksStorage storage = open()) {
            Path old = createFile(storage);
            storage.removeGroup(GROUP, snapshots -> {
                Path fresh = onAnotherThread(() -> {
                    storage.write(List.of(new GroupBatch("other", Writes.put(Writes.entries(1, 2, 1)))));
                    storage.reuseGroup(GROUP, () -> Bytes.ofUtf8("new"));
                    return createFile(storage);
                });
                DurableFiles.deleteTree(snapshots);
                assertThat(fresh).exists();
            });
            assertThat(old).doesNotExist();
            assertThat(storage.groups()).containsExactly(GROUP, "other");
        }
    }

    @Test
    void theNextStartCompletesADeletionAndSparesTheNewGroup() throws IOException {
        Path old;
        Path fresh;
        try (RocksStorage storage = open()) {
            old = createFile(storage);
            storage.removeGroup(GROUP, _ -> {});
            storage.reuseGroup(GROUP, () -> Bytes.ofUtf8("new"));
            fresh = createFile(storage);
        }
        assertThat(old).exists();
        open().close();
        assertThat(old).doesNotExist();
        assertThat(fresh).exists();
    }

    /** The next owner of the directory would delete the same files. */
    @Test
    void closeWaitsForTheDeletion() throws Exception {
        RocksStorage storage = open();
        Path old = createFile(storage);
        FutureTask<Boolean> existsAfterClose = new FutureTask<>(() -> {
            storage.close();
            return Files.exists(old);
        });
        Thread closing = new Thread(existsAfterClose);
        storage.removeGroup(GROUP, snapshots -> {
            closing.start();
            while (closing.isAlive() && closing.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
            }
            storage.write(List.of(new GroupBatch("other", Writes.vote("still open"))));
            DurableFiles.deleteTree(snapshots);
        });
        assertThat(existsAfterClose.get()).isFalse();
    }
}
