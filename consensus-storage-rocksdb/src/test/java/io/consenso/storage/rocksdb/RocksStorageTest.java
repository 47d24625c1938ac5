// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static io.consenso.storage.rocksdb.Writes.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.consenso.LogPosition;
import io.consenso.PeerId;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.Storage.GroupBatch;
import io.consenso.storage.rocksdb.internal.file.Platform;
import io.consenso.storage.rocksdb.internal.log.file.Blocks;
import io.consenso.tests.fixtures.Seeds;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests reads during writes and during closing, a full disk, a killed process, and how the journal is opened. */
final class RocksStorageTest {
    private static final PeerId SELF = PeerId.of("a");

    @TempDir
    Path root;

    @Tag("long")
    @Test
    void keepsWritesThatAKilledProcessAcknowledged() throws Exception {
        Path directory = root.resolve("killed");
        long acknowledged = 0;
        for (int round = 0; round < 3; round++) {
            Process child = OtherProcess.start("write", directory);
            acknowledged = Math.max(acknowledged, readUntil(child, acknowledged + 700 + 31L * round));
            child.destroyForcibly();
            assertThat(child.waitFor(60, TimeUnit.SECONDS)).isTrue();
            try (RocksStorage storage = RocksStorage.open(directory, SELF)) {
                Log log = storage.log(GROUP);
                assertThat(log.lastIndex()).isGreaterThanOrEqualTo(acknowledged);
                assertThat(log.entries(1, Long.MAX_VALUE, Long.MAX_VALUE))
                        .isEqualTo(Writes.entries(log.firstIndex(), log.lastIndex() + 1, 1));
            }
        }
    }

    private static long readUntil(Process child, long target) throws IOException {
        BufferedReader lines =
                new BufferedReader(new InputStreamReader(child.getInputStream(), StandardCharsets.UTF_8));
        long acknowledged = 0;
        String line = lines.readLine();
        while (line != null && acknowledged < target) {
            if (line.startsWith("acknowledged ")) {
                acknowledged = Long.parseLong(line.substring("acknowledged ".length()));
            }
            line = lines.readLine();
        }
        return acknowledged;
    }

    @Test
    void readsWhileItWrites() throws Exception {
        try (RocksStorage storage = RocksStorage.open(
                root.resolve("busy"), SELF, RocksOptions.builder().fsync(false).build())) {
            Log log = storage.log(GROUP);
            AtomicBoolean done = new AtomicBoolean();
            ExecutorService readers = Executors.newFixedThreadPool(2);
            List<Future<?>> running = new ArrayList<>();
            for (int seed = 0; seed < 2; seed++) {
                Random random = new Random(seed);
                running.add(readers.submit(() -> {
                    while (!done.get()) {
                        readSomething(log, random);
                    }
                }));
            }
            try {
                writeSomething(storage, log);
            } finally {
                done.set(true);
                for (Future<?> reader : running) {
                    reader.get(60, TimeUnit.SECONDS);
                }
                readers.shutdownNow();
            }
        }
    }

    private static void writeSomething(RocksStorage storage, Log log) throws IOException {
        Random random = new Random(7);
        for (int i = 0; i < 4000; i++) {
            long last = log.lastIndex();
            long above = last - log.floor().index();
            if (random.nextInt(5) == 0 && above > 10) {
                long from = last - random.nextInt(8);
                Writes.write(
                        storage,
                        new Log.Batch(
                                Optional.empty(),
                                OptionalLong.of(from),
                                Writes.entries(from, from + 3, 1 + i),
                                Optional.empty()));
            } else {
                Writes.write(storage, Writes.put(Writes.entries(last + 1, last + 5, 1 + i)));
            }
            if (i % 50 == 49) {
                long floor = log.floor().index() + above / 2;
                Writes.write(storage, Writes.compact(floor, log.epochAt(floor).orElseThrow()));
            }
        }
    }

    private static void readSomething(Log log, Random random) {
        long from = Math.max(1, log.lastIndex() - random.nextInt(100));
        long previous = from - 1;
        for (Entry entry : log.entries(from, from + 1 + random.nextInt(60), 5000)) {
            assertThat(entry.index()).isGreaterThan(previous);
            assertThat(entry).isEqualTo(Writes.entry(entry.index(), entry.epoch()));
            previous = entry.index();
        }
    }

    @Test
    void canBeClosedDuringReads() throws Exception {
        for (int round = 0; round < Seeds.share(10); round++) {
            RocksStorage storage = RocksStorage.open(
                    root.resolve("closing"),
                    SELF,
                    RocksOptions.builder().fsync(false).build());
            Log log = storage.log(GROUP);
            Writes.append(storage, log.lastIndex() + 1, log.lastIndex() + 200);
            ExecutorService readers = Executors.newFixedThreadPool(2);
            List<Future<Boolean>> running = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                running.add(readers.submit(() -> readUntilClosed(log)));
            }
            storage.close();
            for (Future<Boolean> reader : running) {
                assertThat(reader.get(60, TimeUnit.SECONDS)).isTrue();
            }
            readers.shutdownNow();
            assertThatThrownBy(() -> storage.log("new")).isInstanceOf(UncheckedIOException.class);
        }
    }

    /** Each group has its own thread. Small files of the journal cause checkpoints at the same time. */
    @Test
    void keepsAllAcknowledgedEntriesWhenItIsClosedDuringWrites() throws Exception {
        Path directory = root.resolve("writing");
        Map<String, Long> acknowledged = new ConcurrentHashMap<>();
        for (int round = 0; round < Seeds.share(8); round++) {
            RocksStorage storage = RocksStorage.open(directory, SELF, CrashImage.SMALL);
            ExecutorService writers = Executors.newFixedThreadPool(3);
            CountDownLatch started = new CountDownLatch(60);
            List<Future<?>> running = new ArrayList<>();
            for (String group : List.of("a", "b", "c")) {
                running.add(writers.submit(() -> writeUntilClosed(storage, group, acknowledged, started)));
            }
            assertThat(started.await(60, TimeUnit.SECONDS)).isTrue();
            storage.close();
            for (Future<?> writer : running) {
                writer.get(60, TimeUnit.SECONDS);
            }
            writers.shutdownNow();
        }
        try (RocksStorage storage = RocksStorage.open(directory, SELF, CrashImage.SMALL)) {
            acknowledged.forEach(
                    (group, last) -> assertThat(storage.log(group).entries(1, Long.MAX_VALUE, Long.MAX_VALUE))
                            .isEqualTo(Writes.entries(1, last + 1, 1)));
        }
    }

    private static void writeUntilClosed(
            RocksStorage storage, String group, Map<String, Long> acknowledged, CountDownLatch started) {
        try {
            while (true) {
                long next = acknowledged.getOrDefault(group, 0L) + 1;
                storage.write(List.of(new GroupBatch(group, Writes.put(Writes.entries(next, next + 1, 1)))));
                acknowledged.put(group, next);
                started.countDown();
            }
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("the storage is closed");
        }
    }

    private static boolean readUntilClosed(Log log) {
        try {
            while (true) {
                assertThat(log.entries(1, Long.MAX_VALUE, 100_000)).isNotEmpty();
            }
        } catch (UncheckedIOException e) {
            return String.valueOf(e.getMessage()).contains("the storage is closed");
        }
    }

    /** The values of the flags depend on the processor, so the test compares them with those of another file. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void opensTheJournalForDirectAndSyncedWrites() throws IOException {
        Path directory = root.toRealPath().resolve("direct");
        String expected = directAndSyncedFlags(Files.createFile(directory.resolveSibling("reference")));
        try (RocksStorage storage = RocksStorage.open(directory, SELF, CrashImage.LARGE)) {
            Writes.write(storage, Writes.vote("vote"));
            assertThat(flagsOfOpenFiles(directory.resolve("log/journal"))).contains(expected);
        }
    }

    private static String directAndSyncedFlags(Path file) throws IOException {
        assumeTrue(Files.getFileStore(file).getBlockSize() <= Blocks.BYTES, "needs small blocks");
        FileChannel channel;
        try {
            channel = FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.DSYNC, Platform.directIo());
        } catch (UnsupportedOperationException | IOException e) {
            return abort("needs a file system with O_DIRECT: " + e);
        }
        try (channel) {
            return flagsOfOpenFiles(file).getFirst();
        }
    }

    /** Returns the flags of each file at or below this path that the process has opened. */
    private static List<String> flagsOfOpenFiles(Path path) throws IOException {
        List<String> flags = new ArrayList<>();
        try (var descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (Path descriptor : descriptors) {
                try {
                    if (Files.readSymbolicLink(descriptor).startsWith(path)) {
                        Files.readAllLines(Path.of("/proc/self/fdinfo").resolve(descriptor.getFileName())).stream()
                                .filter(line -> line.startsWith("flags:"))
                                .forEach(flags::add);
                    }
                } catch (IOException _) {
                    // Another thread has closed the file.
                }
            }
        }
        return flags;
    }

    @Test
    void refusesEverythingWhenClosed() throws IOException {
        RocksStorage storage = RocksStorage.open(root.resolve("closed"), SELF);
        Writes.append(storage, 1, 11);
        Log log = storage.log(GROUP);
        storage.close();
        assertThatThrownBy(() -> Writes.write(storage, Writes.vote("x"))).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> log.entries(1, 2, 100)).isInstanceOf(UncheckedIOException.class);
        assertThatThrownBy(() -> log.entries(1, 10, 10_000)).isInstanceOf(UncheckedIOException.class);
        assertThatThrownBy(() -> storage.log("new")).isInstanceOf(UncheckedIOException.class);
    }

    @Test
    void refusesAnInvalidBatchAndContinues() throws IOException {
        try (RocksStorage storage = RocksStorage.open(root.resolve("strict"), SELF)) {
            Writes.append(storage, 1, 21);
            Writes.write(storage, Writes.compact(10, 1));
            for (List<Entry> wrong : List.of(
                    List.of(Writes.entry(22, 1), Writes.entry(21, 1)),
                    List.of(Writes.entry(21, 1), Writes.entry(21, 1)),
                    List.of(Writes.entry(10, 1)))) {
                assertThatThrownBy(() -> Writes.write(storage, Writes.put(wrong)))
                        .isInstanceOf(IllegalArgumentException.class);
            }
            Writes.write(storage, Writes.compact(5, 1));
            assertThat(storage.log(GROUP).floor()).isEqualTo(new LogPosition(10, 1));
            assertThat(storage.log(GROUP).lastIndex()).isEqualTo(20);
            Writes.append(storage, 21, 31);
            assertThat(storage.log(GROUP).entries(1, 100, Long.MAX_VALUE)).isEqualTo(Writes.entries(11, 31, 1));
        }
    }
}
