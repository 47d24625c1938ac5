// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static io.consenso.storage.rocksdb.Writes.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.spi.SnapshotStore;
import io.consenso.storage.rocksdb.UnusableStorageException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Damages each file in several ways. An inspection must read all data or call it damage, because a tool repairs nothing
 * else. It must also refuse exactly the directories that a node refuses.
 */
@Tag("long")
final class InspectedDamageTest {
    private static final PeerId SELF = PeerId.of("a");
    private static final int ENTRIES = 200;

    @TempDir
    Path root;

    private interface Fault {
        void apply(Path file) throws IOException;
    }

    @Test
    void everyFaultIsHarmlessOrCalledDamage() throws IOException {
        Path source = root.resolve("source");
        try (RocksStorage storage = RocksStorage.open(source, SELF, CrashImage.SMALL)) {
            for (long index = 1; index <= ENTRIES; index++) {
                Writes.append(storage, index, index + 1);
            }
            SnapshotMeta meta = new SnapshotMeta(10, 1, Membership.of(List.of(SELF)));
            try (SnapshotStore.Writing writing = storage.snapshots(GROUP).create(meta)) {
                writing.out().write(new byte[100]);
                writing.commit();
            }
            Writes.write(storage, Writes.compact(10, 1));
        }
        List<Fault> faults = List.of(
                Files::delete,
                file -> Damage.truncate(file, 0),
                file -> Damage.truncate(file, Files.size(file) / 2),
                file -> Damage.zero(file, 0, (int) Files.size(file)),
                file -> Damage.flipBit(file, 10),
                file -> Damage.flipBit(file, Files.size(file) / 2),
                file -> Damage.flipBit(file, Math.max(0, Files.size(file) - 10)),
                file -> Damage.flipBit(file, Files.size(file) - 1));
        List<String> wrong = new ArrayList<>();
        int damaged = 0;
        for (Path file : files(source)) {
            for (int i = 0; i < faults.size(); i++) {
                Path copy = CrashImage.take(source, root.resolve("copy")).directory();
                faults.get(i).apply(copy.resolve(source.relativize(file)));
                try {
                    damaged += isDamaged(copy) ? 1 : 0;
                } catch (IOException | RuntimeException | AssertionError e) {
                    wrong.add(file.getFileName() + ", fault " + i + ": " + e);
                }
                DurableFiles.deleteTree(copy);
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(damaged).isGreaterThan(5 * faults.size());
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(file -> Files.isRegularFile(file) && file.toFile().length() > 0)
                    .toList();
        }
    }

    private static boolean isDamaged(Path directory) throws IOException {
        assertThat(Remains.read(directory).groups())
                .allMatch(group -> group.name().equals(GROUP));
        boolean isDamaged;
        try (ReadOnlyStorage storage = ReadOnlyStorage.open(directory)) {
            isDamaged = storage.verify(GROUP).isPresent();
            if (!isDamaged) {
                assertThat(storage.log(GROUP).entries(1, Long.MAX_VALUE, Long.MAX_VALUE))
                        .isEqualTo(Writes.entries(11, ENTRIES + 1, 1));
            }
        } catch (UnusableStorageException e) {
            assertThat(e.kind()).as(e.getMessage()).isEqualTo(Kind.DAMAGED);
            assertThatThrownBy(() -> RocksStorage.at(directory, CrashImage.SMALL)
                            .open(SELF)
                            .close())
                    .hasMessageEndingWith(Kind.DAMAGED.advice());
            return true;
        }
        if (isDamaged) {
            GroupRemoval.moveAside(directory, List.of(GROUP), _ -> {});
            try (ReadOnlyStorage storage = ReadOnlyStorage.open(directory)) {
                assertThat(storage.groups()).isEmpty();
            }
        }
        RocksStorage.at(directory, CrashImage.SMALL).open(SELF).close();
        return isDamaged;
    }
}
