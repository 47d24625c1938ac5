// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Entry;
import io.consenso.spi.Storage.GroupBatch;
import io.consenso.spi.StorageFullException;
import io.consenso.storage.rocksdb.internal.log.file.Blocks;
import io.consenso.storage.rocksdb.internal.space.Volume;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a storage with the default sizes on a simulated volume of 128 MiB. */
final class ScarceSpaceTest {
    private static final long VOLUME = 128 << 20;

    @TempDir
    Path root;

    private final AtomicLong usedByOthers = new AtomicLong();

    private RocksStorage open() throws IOException {
        return RocksStorage.open(
                root,
                PeerId.of("a"),
                RocksOptions.builder().fsync(false).build(),
                new Volume(() -> VOLUME, () -> Math.max(0, VOLUME - usedByOthers.get() - size(root.toFile()))));
    }

    private static long size(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Arrays.stream(children).mapToLong(ScarceSpaceTest::size).sum();
    }

    private static GroupBatch next(RocksStorage storage, String group, int bytes) {
        long index = storage.log(group).lastIndex() + 1;
        return new GroupBatch(
                group, Writes.put(List.of(new Entry(index, 1, Entry.Kind.COMMANDS, Bytes.wrap(new byte[bytes])))));
    }

    /** The groups have no state, and each one drops its whole log when it is asked. */
    @Tag("long")
    @Test
    void manySmallGroupsNeverRunOutOfSpace() throws IOException {
        int groups = 150;
        Set<String> asked = ConcurrentHashMap.newKeySet();
        try (RocksStorage storage = open()) {
            storage.onSnapshotNeeded(asked::add);
            int turn = 0;
            for (int mib = 0; mib < 160; mib++) {
                List<GroupBatch> batches = new ArrayList<>();
                for (int i = 0; i < 128; i++) {
                    batches.add(next(storage, "g" + turn++ % groups, 8 << 10));
                }
                storage.write(batches);
                storage.reclaim();
                for (String group : List.copyOf(asked)) {
                    asked.remove(group);
                    storage.write(List.of(new GroupBatch(
                            group, Writes.compact(storage.log(group).lastIndex(), 1))));
                }
                assertThat(storage.hasSpace())
                        .as("accepts commands after %d MiB", mib)
                        .isTrue();
            }
        }
    }

    @Tag("long")
    @Test
    void asksForSnapshotsWhenVeryShortLogsHaveFilledTheVolume() throws IOException {
        Set<String> asked = ConcurrentHashMap.newKeySet();
        try (RocksStorage storage = open()) {
            storage.onSnapshotNeeded(asked::add);
            int turn = 0;
            while (size(root.toFile()) < VOLUME - VOLUME / 8) {
                List<GroupBatch> batches = new ArrayList<>();
                for (int i = 0; i < 128; i++) {
                    batches.add(next(storage, "g" + turn++ % 3000, 4 << 10));
                }
                storage.write(batches);
            }
            storage.reclaim();
            storage.reclaim();

            assertThat(asked).isNotEmpty();
        }
    }

    private static void useUpJournal(RocksStorage storage) {
        assertThatThrownBy(() -> {
                    for (int i = 0; i < VOLUME / Blocks.BYTES; i++) {
                        storage.write(List.of(next(storage, "g", 10)));
                    }
                })
                .isInstanceOf(StorageFullException.class);
    }

    @Test
    void startsOnAFullDiskAfterAWriteHasFoundNoSpace() throws IOException {
        long last;
        try (RocksStorage storage = open()) {
            storage.write(List.of(next(storage, "g", 10)));
            storage.reclaim();
            usedByOthers.set(VOLUME);
            useUpJournal(storage);
            last = storage.log("g").lastIndex();
        }
        try (RocksStorage storage = open()) {
            assertThat(storage.log("g").lastIndex()).isEqualTo(last);
        }
    }
}
