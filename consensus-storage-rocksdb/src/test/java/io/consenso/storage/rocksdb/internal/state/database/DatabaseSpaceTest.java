// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.internal.disk.SpaceState;
import io.consenso.internal.metrics.Metric;
import io.consenso.storage.rocksdb.NativeLibrary;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget.Use;
import io.consenso.storage.rocksdb.internal.space.Volume;
import io.consenso.storage.rocksdb.internal.state.budget.StateBudget;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RateLimiter;
import org.rocksdb.ReadOptions;

/** Runs a real database on a volume whose free space and speed the test sets. */
@Tag("process")
class DatabaseSpaceTest {
    private static final long MIB = 1 << 20;
    private static final long VOLUME_BYTES = 8L << 30;
    private static final long RESERVE_BYTES = 64 * MIB;
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final long FAST_BYTES_PER_SECOND = 200 * MIB;
    private static final String TABLE = "rows";

    private final AtomicLong free = new AtomicLong(VOLUME_BYTES);
    private final SpaceBudget budget = new SpaceBudget(
            "test",
            new Volume(() -> VOLUME_BYTES, free::get),
            new SpaceBudget.Limits(RocksOptions.defaults().journalBytesMax(), RESERVE_BYTES, true));
    private final SplittableRandom random = new SplittableRandom(1);

    @TempDir
    private Path directory;

    private Closeable registration;
    private RateLimiter disk;
    private StateDatabase database;
    private int captures;

    @BeforeEach
    void open() throws IOException {
        NativeLibrary.load();
        disk = new RateLimiter(FAST_BYTES_PER_SECOND, 1_000);
        registration = StateBudget.register(directory, RocksOptions.defaults(), budget);
        database = StateDatabase.open(
                directory.resolve("live"),
                new Untuned(
                        Set.of(TABLE), options -> options.setRateLimiter(disk).setWritableFileMaxBufferSize(16 << 10)));
    }

    @AfterEach
    void close() throws IOException {
        disk.setBytesPerSecond(FAST_BYTES_PER_SECOND);
        database.close();
        registration.close();
        disk.close();
    }

    /** The twelfth file starts the automatic compaction, which would take three minutes. */
    @Test
    void anAutomaticCompactionIsAbortedWhileAnErasureWaitsForIt() throws Exception {
        for (int file = 0; file < 11; file++) {
            writeFile(randomRows(16_384));
        }
        disk.setBytesPerSecond(64 << 10);
        writeFile(randomRows(100));
        await("the compaction", () -> runningCompactions() == 1);
        var erasure = new FutureTask<>(() -> database.rewrite().tryRewriteAll(VOLUME_BYTES));
        Thread eraser = Thread.ofPlatform().start(erasure);
        await(
                "the erasure",
                () -> Stream.of(eraser.getStackTrace())
                        .anyMatch(frame -> frame.getMethodName().equals("compactRange")));
        await(
                "the claim",
                () -> budget.roomFor(Use.MANUAL_COMPACTION) > budget.roomFor(Use.AUTO_COMPACTION_REST) + MIB);

        // This leaves room for a manual compaction, because that can be stopped sooner.
        free.addAndGet(-budget.roomFor(Use.AUTO_COMPACTION_REST) - MIB / 2);

        assertThatThrownBy(() -> erasure.get(LIMIT.toSeconds(), TimeUnit.SECONDS))
                .hasMessageContaining("space has run out");
        await("the abort", () -> runningCompactions() == 0);
        assertThat(database.failure()).isEmpty();
    }

    @Test
    void rowsThatASweepHasKeptForAViewAreFreedAfterIt() throws Exception {
        List<Row> rows = randomRows(32_768);
        writeFile(rows);
        List<Path> written = files("*.sst");
        ReadOptions view = database.takeSnapshot();
        writeFile(rows.stream().map(row -> new Row(row.key, null)).toList());
        free.set(RESERVE_BYTES * 3 / 2);
        assertThat(budget.measure()).isEqualTo(SpaceState.SCARCE);
        await("the sweep", () -> written.stream().allMatch(Files::notExists));
        assertThat(database.get(view, TABLE, rows.getFirst().key)).isNotNull();

        database.release(view);

        await("the space", () -> storedBytes() < MIB);
    }

    @Test
    void aRangeThatACompactionHasKeptForAViewIsFreedAfterIt() throws Exception {
        writeFile(randomRows(32_768));
        ReadOptions view = database.takeSnapshot();
        database.rewrite().mark();
        database.deleteRange(TABLE, KeyRange.ALL);
        assertThat(database.rewrite().tryRewriteAll(VOLUME_BYTES)).isTrue();
        assertThat(storedBytes()).isGreaterThan(MIB);

        database.release(view);

        await("the space", () -> storedBytes() < MIB);
    }

    @Test
    void aNewTableIsHeldAndReleasedWithTheOthers() throws Exception {
        free.set(0);
        await("the hold", () -> heldFamilies() == 2);

        database.write("new", randomRows(1));
        await("the hold of the new table", () -> heldFamilies() == 3);

        free.set(VOLUME_BYTES);
        await("the release", () -> heldFamilies() == 0);
    }

    /** Each row takes about 64 bytes in a file. */
    private List<Row> randomRows(int count) {
        List<Row> rows = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            byte[] value = new byte[48];
            random.nextBytes(value);
            rows.add(new Row(Bytes.ofLong(random.nextLong()).toArray(), value));
        }
        return rows;
    }

    private void writeFile(List<Row> rows) {
        database.write(TABLE, rows);
        database.capture(directory.resolve("capture-" + captures++), false);
    }

    private double storedBytes() {
        return database.metrics().read(Metric.STATE_BYTES);
    }

    private double runningCompactions() {
        return database.metrics().read(Metric.COMPACTIONS_RUNNING);
    }

    /** Reads the newest file of options. Returns -1 if RocksDB has just replaced it. */
    private long heldFamilies() throws IOException {
        Path newest =
                files("OPTIONS-*[0-9]").stream().max(Comparator.naturalOrder()).orElseThrow();
        try (Stream<String> lines = Files.lines(newest)) {
            return lines.filter(line -> line.contains("disable_auto_compactions=true"))
                    .count();
        } catch (NoSuchFileException _) {
            return -1;
        }
    }

    private List<Path> files(String pattern) throws IOException {
        List<Path> found = new ArrayList<>();
        try (var matching = Files.newDirectoryStream(directory.resolve("live"), pattern)) {
            matching.forEach(found::add);
        }
        return found;
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        for (long began = System.nanoTime(); !condition.call(); Thread.sleep(10)) {
            assertThat(Duration.ofNanos(System.nanoTime() - began)).as(what).isLessThan(LIMIT);
        }
    }
}
