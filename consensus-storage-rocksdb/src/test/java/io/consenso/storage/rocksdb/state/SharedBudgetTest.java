// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static io.consenso.storage.rocksdb.state.ScriptedMachine.A;
import static io.consenso.storage.rocksdb.state.ScriptedMachine.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.PeerId;
import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.MetricSource;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.internal.state.budget.StateBudget;
import io.consenso.storage.rocksdb.internal.state.database.ColumnFamilies;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionJobInfo;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;

/** Tests state machines in one storage, whose budget allows 1.5 MiB of memtables in all, and 1.1 MiB for one. */
@Tag("process")
class SharedBudgetTest {
    private static final int KIB = 1 << 10;

    @TempDir
    Path directory;

    private final List<ScriptedMachine> opened = new ArrayList<>();
    private final Random rowContent = new Random(1);
    private RocksStorage storage;

    @BeforeEach
    void openStorage() throws IOException {
        RocksOptions.Builder options = RocksOptions.builder().fsync(false).stateFilesMax(30);
        storage = RocksStorage.open(
                directory, PeerId.of("a"), options.stateMemoryBytes(4 << 20).build());
    }

    @AfterEach
    void close() throws IOException {
        opened.forEach(ScriptedMachine::close);
        storage.close();
    }

    private Path live(int number) {
        return storage.stateDirectory("g").orElseThrow().resolve("live-" + number);
    }

    private ScriptedMachine openWithoutCompactions(Table<?, ?>... tables) throws IOException {
        return open(new ScriptedMachine(tables) {
            @Override
            protected void tuneTable(Table<?, ?> table, ColumnFamilyOptions options) {
                options.setDisableAutoCompactions(true);
            }
        });
    }

    private ScriptedMachine open(ScriptedMachine machine) throws IOException {
        machine.open(live(opened.size()));
        opened.add(machine);
        return machine;
    }

    private void write(ScriptedMachine machine, Table<Bytes, Bytes> table, int kibibytes) {
        for (int i = 0; i < kibibytes; i++) {
            byte[] value = new byte[KIB];
            rowContent.nextBytes(value);
            machine.run(tables -> tables.put(table, Bytes.ofLong(rowContent.nextLong()), Bytes.wrap(value)));
        }
        machine.view(1).release();
    }

    private static double read(ScriptedMachine machine, Metric metric) {
        return machine.feature(MetricSource.class).orElseThrow().read(metric);
    }

    /** Returns the size of all memtables as soon as it is at most this one, or after a minute. */
    private double memtableBytesAfterFlushes(double bytesMax) {
        long end = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (true) {
            double bytes = opened.stream()
                    .mapToDouble(machine -> read(machine, Metric.MEMTABLE_BYTES))
                    .sum();
            if (bytes <= bytesMax || System.nanoTime() - end >= 0) {
                return bytes;
            }
            LockSupport.parkNanos(1_000_000);
        }
    }

    private List<Path> files(int number, String part) throws IOException {
        try (Stream<Path> all = Files.list(live(number))) {
            return all.filter(file -> file.getFileName().toString().contains(part))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void theMemtablesOfAllMachinesStayWithinTheBudget() throws IOException {
        for (int i = 0; i < 12; i++) {
            write(open(new ScriptedMachine(B)), B, 400);
        }
        assertThat(memtableBytesAfterFlushes(1.8 * KIB * KIB)).isBetween(800.0 * KIB, 1.8 * KIB * KIB);
        assertThat(opened).allMatch(machine -> read(machine, Metric.STATE_BYTES) >= 400 * KIB);
    }

    @Test
    void aMachineThatAsksForMemoryHasItsOwn() throws IOException {
        ScriptedMachine own = open(new ScriptedMachine(B) {
            @Override
            protected long memoryBytes() {
                return super.memoryBytes();
            }
        });
        write(own, B, 4_000);
        write(open(new ScriptedMachine(B)), B, 4_000);

        assertThat(read(own, Metric.MEMTABLE_BYTES)).isGreaterThan(4_000.0 * KIB);
        assertThat(files(0, ".sst")).isEmpty();
        assertThat(files(1, ".sst")).isNotEmpty();
    }

    @Test
    void manyTablesWithFewRowsCreateNoFiles() throws IOException {
        List<Table<Bytes, Bytes>> tables = IntStream.range(0, 32)
                .mapToObj(i -> Table.of("t" + i, Codec.BYTES, Codec.BYTES))
                .toList();
        // RocksDB rewrites a file of the last level once, at a time that depends on its version.
        ScriptedMachine machine = openWithoutCompactions(tables.toArray(Table<?, ?>[]::new));
        for (int round = 0; round < 10; round++) {
            tables.forEach(table -> write(machine, table, 2));
        }
        assertThat(read(machine, Metric.WRITTEN_BYTES)).isZero();

        machine.capture(directory.resolve("captured"));
        assertThat(files(0, ".sst")).hasSize(32);
        assertThat(read(machine, Metric.WRITTEN_BYTES)).isBetween(600.0 * KIB, 800.0 * KIB);
    }

    @Test
    void theFilesOfOneMachineLowerTheLimitOfAnother() throws IOException {
        for (int number = 0; number < 2; number++) {
            ScriptedMachine machine = openWithoutCompactions(A);
            assertThat(fileLimit(0)).isEqualTo("max_open_files=512");
            for (int i = 0; i < 16; i++) {
                machine.run(tables -> tables.put(A, "k", "v"));
                machine.capture(directory.resolve("captured-" + number + "-" + i));
            }
        }
        assertThat(List.of(fileLimit(0), fileLimit(1))).containsOnly("max_open_files=20");

        opened.get(1).close();
        assertThat(fileLimit(0)).isEqualTo("max_open_files=512");
    }

    private String fileLimit(int number) throws IOException {
        List<Path> options = files(number, "OPTIONS");
        return Files.readAllLines(options.getLast()).stream()
                .filter(line -> line.contains("max_open_files"))
                .findFirst()
                .orElseThrow()
                .strip();
    }

    @Test
    void machinesOpenAndCloseWhileOthersFlushThem() {
        List<CompletableFuture<Void>> all = IntStream.range(0, 4)
                .mapToObj(number -> onOwnThread(() -> openWriteAndClose(number)))
                .toList();
        all.forEach(CompletableFuture::join);
    }

    private void openWriteAndClose(int number) {
        for (int round = 0; round < 3; round++) {
            ScriptedMachine machine = new ScriptedMachine(B);
            try {
                machine.open(live(10 * number + round));
                write(machine, B, 1_500);
                machine.query = view -> String.valueOf(view.scan(B.all()).count());
                assertThat(machine.query(Bytes.EMPTY).toUtf8()).isEqualTo("1500");
            } catch (IOException e) {
                throw new AssertionError(e);
            } finally {
                machine.close();
            }
        }
    }

    /** Holds compactions. Then RocksDB stalls all writes of a database as soon as its table A has a file. */
    private static final class HeldCompactions extends AbstractEventListener {
        private final CompletableFuture<Boolean> begun = new CompletableFuture<>();
        private final CompletableFuture<Boolean> released = new CompletableFuture<>();

        HeldCompactions() {
            super(EnabledEventCallback.ON_COMPACTION_BEGIN);
        }

        @Override
        public void onCompactionBegin(RocksDB db, CompactionJobInfo job) {
            begun.complete(true);
            released.join();
        }

        ScriptedMachine machine() {
            return new ScriptedMachine(A, B) {
                @Override
                protected void tuneDatabase(DBOptions options) {
                    options.setListeners(List.of(HeldCompactions.this));
                }

                @Override
                protected void tuneTable(Table<?, ?> table, ColumnFamilyOptions options) {
                    options.setDisableAutoCompactions(table.equals(B))
                            .setWriteBufferSize(table.equals(A) ? 64 * KIB : 4 * KIB * KIB)
                            .setLevel0FileNumCompactionTrigger(1)
                            .setLevel0SlowdownWritesTrigger(1)
                            .setLevel0StopWritesTrigger(1);
                }
            };
        }

        void stall(ScriptedMachine machine) {
            for (String value : List.of("x".repeat(100 * KIB), "begins the flush")) {
                machine.run(tables -> tables.put(A, "k", value));
                machine.view(1).release();
            }
            begun.join();
        }
    }

    private void addFiles(ScriptedMachine machine, int count) {
        for (int i = 0; i < count; i++) {
            write(machine, B, 5);
            machine.capture(directory.resolve("captured-" + opened.indexOf(machine) + "-" + i));
        }
    }

    private static CompletableFuture<Void> onOwnThread(Runnable task) {
        return CompletableFuture.runAsync(task, inner -> new Thread(inner).start());
    }

    private static boolean isDeletingRange() {
        return Thread.getAllStackTraces().values().stream()
                .anyMatch(stack -> stack.length > 0
                        && stack[0].isNativeMethod()
                        && stack[0].getMethodName().equals("deleteRange"));
    }

    @Test
    @Tag("long")
    void aStalledDeletionOfARangeStopsNoOtherMachine() throws IOException {
        try (var compactions = new HeldCompactions()) {
            ScriptedMachine stalled = open(compactions.machine());
            ScriptedMachine other = open(compactions.machine());
            addFiles(stalled, 20);
            compactions.stall(stalled);
            CompletableFuture<Void> deletion = onOwnThread(() -> stalled.run(tables -> tables.deleteRange(B.all())));
            try {
                while (!isDeletingRange() && !deletion.isDone()) {
                    LockSupport.parkNanos(1_000_000);
                }
                // This flushes the other machine, and lowers its limit of open files.
                Runnable work = () -> {
                    write(other, B, 1_500);
                    addFiles(other, 12);
                };
                assertThat(onOwnThread(work)).succeedsWithin(Duration.ofSeconds(10));
                assertThat(deletion).isNotDone();
            } finally {
                compactions.released.complete(true);
                deletion.join();
            }
        }
    }

    @Test
    void aStallDoesNotFailTheBeginningOfASnapshot() throws IOException {
        try (var compactions = new HeldCompactions()) {
            ScriptedMachine stalled = open(compactions.machine());
            write(stalled, B, 4_200);
            compactions.stall(stalled);
            try {
                stalled.prepareCapture();
            } finally {
                compactions.released.complete(true);
            }
            stalled.capture(directory.resolve("captured"));
            assertThat(stalled.diskError()).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void tablesAreDroppedAndCompactedWhileOthersFlushAndMeasureThem() {
        var current = new AtomicReferenceArray<MetricSource>(4);
        List<Path> places = IntStream.range(0, 4).mapToObj(this::live).toList();
        CompletableFuture<Void> all = CompletableFuture.allOf(IntStream.range(0, 4)
                .mapToObj(number -> onOwnThread(() -> {
                    for (int round = 0; round < 8; round++) {
                        StateDatabase database = openDatabase(places.get(number).resolve("round-" + round));
                        current.set(number, database.metrics());
                        replaceAndDelete(database, new SplittableRandom(10L * number + round));
                        database.close();
                    }
                }))
                .toArray(CompletableFuture<?>[]::new));
        for (int i = 0; !all.isDone(); i++) {
            MetricSource metrics = current.get(i % 4);
            Stream.of(Metric.values()).filter(_ -> metrics != null).forEach(metric -> metrics.read(metric));
        }
        all.join();
    }

    private static StateDatabase openDatabase(Path live) {
        try {
            return StateDatabase.open(live, new MachineTuning(new ScriptedMachine(B), Map.of(B.name(), B)));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static void replaceAndDelete(StateDatabase database, SplittableRandom random) {
        for (int step = 0; step < 6; step++) {
            List<Row> rows = IntStream.range(0, random.nextInt(100, 2_500))
                    .mapToObj(i -> {
                        byte[] value = new byte[KIB];
                        random.nextBytes(value);
                        return new Row(Bytes.ofLong(i).toArray(), value);
                    })
                    .toList();
            database.write(ColumnFamilies.shadowOf(B.name()), rows);
            database.replaceTables(List.of(B.name()), List.of());
            assertThat(database.get(null, B.name(), rows.getFirst().key)).isEqualTo(rows.getFirst().value);
            database.deleteRange(B.name(), KeyRange.ALL);
            assertThat(database.get(null, B.name(), rows.getFirst().key)).isNull();
        }
    }

    @Test
    void aMachineOutlivesItsStorage() throws IOException {
        ScriptedMachine first = open(new ScriptedMachine(B));
        ScriptedMachine second = open(new ScriptedMachine(B));
        write(first, B, 800);
        storage.close();
        first.close();
        write(second, B, 1_500);

        assertThat(Builds.<Long>read(second, view -> view.scan(B.all()).count()))
                .isEqualTo(1_500);
    }

    @Test
    void aClosedStorageHasNoBudget() throws IOException {
        Path live = live(0);
        assertThat(StateBudget.find(live).memory().bytes()).isEqualTo(4 << 20);
        storage.close();
        assertThat(StateBudget.find(live).memory().bytes()).isEqualTo(112 << 20);
    }
}
