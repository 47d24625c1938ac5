// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Entry;
import io.consenso.spi.StorageFullException;
import io.consenso.storage.rocksdb.FaultyDisk.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs storages in a JVM with 10 MiB of direct memory, where the journal writes long records in pieces. */
@Tag("process")
final class ScarceDirectMemoryTest {
    private static final PeerId SELF = PeerId.of("a");
    private static final int STORAGES = 12;
    private static final int THREE_PIECES = (5 << 19) + 1;

    private static FaultyDisk disk;

    private final Path directory;

    ScarceDirectMemoryTest(@TempDir Path root) throws IOException {
        directory = Files.createDirectory(root.toRealPath().resolve("data"));
    }

    @BeforeAll
    static void compile() throws Exception {
        disk = FaultyDisk.require().withJvmFlags("-XX:MaxDirectMemorySize=10M", "-XX:+DisableExplicitGC");
    }

    @Test
    void manyStoragesWriteAtOnceAndStartAgain() throws Exception {
        Outcome outcome = disk.run(directory, DiskFault.none(1), ManyStorages.class, directory + "-sound");
        assertThat(outcome.exit()).as("%s", outcome).isZero();
    }

    /** The long record gets the third file of the journal, so the writes to that file are its pieces. */
    @ParameterizedTest
    @CsvSource({"WRITE, 2, failed", "FSYNC, 3, failed", "NOSPACE, 3, full", "DIRECT, 1, acknowledged"})
    void aFaultAndAPowerFailureLeaveAllOrNothingOfARecord(DiskFault.Kind kind, int call, String result)
            throws Exception {
        DiskFault fault =
                DiskFault.none(1).withPagesReorder().withFailing(kind, call, 1).withFailingOn("/journal/3$");
        Outcome outcome = disk.run(directory, fault, LongWrite.class, directory.toString());
        assertThat(outcome.exit()).as("%s", outcome).isEqualTo(FaultyDisk.POWER_FAILED);
        assertThat(outcome.report()).anyMatch(line -> line.startsWith("fault: "));
        assertThat(outcome.lines()).as("%s", outcome).contains(result);

        List<Entry> expected = new ArrayList<>(Writes.entries(1, 2, 1));
        if (outcome.lines().contains("acknowledged")) {
            expected.add(entry(2, THREE_PIECES));
        }
        for (int start = 0; start < 2; start++) {
            try (RocksStorage storage = open(directory)) {
                assertThat(entries(storage)).isEqualTo(expected);
                Entry next = Writes.entry(expected.size() + 1L, 1);
                Writes.write(storage, Writes.put(List.of(next)));
                expected.add(next);
            }
        }
    }

    private static RocksStorage open(Path directory) throws IOException {
        return RocksStorage.open(directory, SELF, CrashImage.LARGE);
    }

    private static List<Entry> entries(RocksStorage storage) {
        return storage.log(Writes.GROUP).entries(1, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    private static Entry entry(long index, int bytes) {
        byte[] payload = new byte[bytes];
        new Random(bytes).nextBytes(payload);
        return new Entry(index, 1, Entry.Kind.COMMANDS, Bytes.wrap(payload));
    }

    static final class LongWrite {
        private LongWrite() {}

        public static void main(String[] args) throws IOException {
            RocksStorage storage = open(Path.of(args[0]));
            Writes.append(storage, 1, 2);
            if (tryWrite(storage).equals("full")) {
                assertThat(entries(storage)).hasSize(1);
                assertThat(tryWrite(storage)).isEqualTo("acknowledged");
            }
            var _ = Path.of(args[0], "POWER").toFile().delete();
        }

        private static String tryWrite(RocksStorage storage) {
            String result = "acknowledged";
            try {
                Writes.write(storage, Writes.put(List.of(entry(2, THREE_PIECES))));
            } catch (IOException e) {
                result = e instanceof StorageFullException ? "full" : "failed";
            }
            System.out.println(result);
            return result;
        }
    }

    static final class ManyStorages {
        private ManyStorages() {}

        public static void main(String[] args) throws IOException {
            List<RocksStorage> storages = new ArrayList<>();
            CompletableFuture<Void> start = new CompletableFuture<>();
            List<CompletableFuture<Void>> writes = new ArrayList<>();
            for (int i = 0; i < STORAGES; i++) {
                RocksStorage storage = open(Path.of(args[0] + i));
                Entry entry = entryOf(i);
                storages.add(storage);
                writes.add(start.thenRunAsync(() -> write(storage, entry), task -> new Thread(task).start()));
            }
            start.complete(null);
            writes.forEach(CompletableFuture::join);
            for (int i = 0; i < STORAGES; i++) {
                storages.get(i).close();
                try (RocksStorage again = open(Path.of(args[0] + i))) {
                    assertThat(entries(again)).containsExactly(entryOf(i));
                }
            }
        }

        /** The records end just before and just after the end of a piece. */
        private static Entry entryOf(int storage) {
            return entry(1, (1 << 20) - 16 * storage);
        }

        private static void write(RocksStorage storage, Entry entry) {
            try {
                Writes.write(storage, Writes.put(List.of(entry)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
