// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static io.consenso.storage.rocksdb.state.ScriptedMachine.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.storage.rocksdb.NativeLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.DBOptions;
import org.rocksdb.LRUCache;
import org.rocksdb.Statistics;
import org.rocksdb.TickerType;

/** Deleted rows cost neither time nor space. In place of the time, the tests count the work of RocksDB's iterators. */
@Tag("process") // waits for the disk
class DeletedRowsTest {
    private record Turn(int queue, long number) {}

    private static final Table<Turn, Long> JOBS = Table.of("jobs", Turn.class, Codec.LONG);
    private static final TableIndex<Long, Turn, Long> BY_QUEUE = JOBS.index("by-queue", long.class, queue -> queue);
    private static final int QUEUES = 3;
    private static final int ROUND = 300;

    enum Use {
        TABLE,
        PREFIX,
        INDEX,
        VIEW,
        DESCENDING
    }

    private Builds builds;
    private Statistics statistics;
    private long next;

    @BeforeEach
    void begin(@TempDir Path directory) throws IOException {
        NativeLibrary.require(directory);
        statistics = new Statistics();
        builds = new Builds(directory);
    }

    @AfterEach
    void close() {
        builds.close();
        statistics.close();
    }

    private ScriptedMachine counting() {
        return new ScriptedMachine(List.of(JOBS), List.of(BY_QUEUE)) {
            @Override
            protected void tuneDatabase(DBOptions options) {
                options.setStatistics(statistics);
            }
        };
    }

    @ParameterizedTest
    @EnumSource
    void theFirstRowCostsTheSameAfterManyJobsAndAfterARestart(Use use) throws IOException {
        ScriptedMachine machine = builds.open(counting());
        long first = workOfRound(machine, use);
        for (int round = 0; round < 8; round++) {
            assertThat(workOfRound(machine, use)).isLessThan(first * 3 / 2);
        }

        ScriptedMachine restarted = builds.restart(machine, counting());
        assertThat(workOfRound(restarted, use)).isLessThan(first * 3 / 2);
    }

    /** A start reads the whole index if it is empty, which leaves one tombstone range for all queues. */
    @Test
    void manyPutsIntoOneQueueKeepTheTombstoneRangesOfTheOthers() throws IOException {
        assertThat(workAfterRestart(9_000)).isLessThan(workAfterRestart(900) * 3 / 2);
    }

    private long workAfterRestart(int jobsBefore) throws IOException {
        ScriptedMachine machine = builds.open(counting());
        workOfBurst(machine, jobsBefore);
        return workOfBurst(builds.restart(machine, counting()), 100);
    }

    private long workOfBurst(ScriptedMachine machine, int jobs) {
        long before = work();
        for (int i = 0; i < jobs; i++) {
            var turn = new Turn(i % QUEUES, ++next);
            machine.run(tables -> tables.put(JOBS, turn, (long) turn.queue()));
        }
        for (int i = 0; i < jobs; i++) {
            Range<Turn, Long> queue = BY_QUEUE.where(i % QUEUES);
            machine.run(tables -> tables.delete(JOBS, firstOf(tables, queue)));
        }
        return work() - before;
    }

    /** Adds jobs and takes them, a few at a time. */
    private long workOfRound(ScriptedMachine machine, Use use) {
        long before = work();
        for (int done = 0; done < ROUND; done += 2 * QUEUES) {
            for (int i = 0; i < 2 * QUEUES; i++) {
                var turn = new Turn(i % QUEUES, use == Use.DESCENDING ? --next : ++next);
                machine.run(tables -> tables.put(JOBS, turn, (long) turn.queue()));
            }
            for (int i = 0; i < 2 * QUEUES; i++) {
                Range<Turn, Long> queue = switch (use) {
                    case TABLE -> JOBS.all();
                    case PREFIX, VIEW -> JOBS.where(i % QUEUES);
                    case INDEX -> BY_QUEUE.where(i % QUEUES);
                    case DESCENDING -> JOBS.where(i % QUEUES).descending();
                };
                Turn seen = use == Use.VIEW ? Builds.read(machine, view -> firstOf(view, queue)) : null;
                machine.run(tables -> tables.delete(JOBS, seen == null ? firstOf(tables, queue) : seen));
            }
        }
        return work() - before;
    }

    private static Turn firstOf(TableReader tables, Range<Turn, Long> queue) {
        return tables.scan(queue).findFirst().orElseThrow().getKey();
    }

    /** A new iterator costs about as much as 20 steps. */
    private long work() {
        return statistics.getTickerCount(TickerType.NUMBER_ITER_SKIP)
                + 20 * statistics.getTickerCount(TickerType.NO_ITERATOR_CREATED);
    }

    @Test
    void viewsThatFindTombstoneRangesOnOtherThreadsHideNoLaterRow() throws IOException {
        ScriptedMachine machine = builds.open(counting());
        var random = new SplittableRandom(1);
        List<CompletableFuture<Void>> readers = new ArrayList<>();
        for (int queue = 0; queue < 60; queue++) {
            List<Turn> turns = new ArrayList<>();
            for (int i = 0; i < 300; i++) {
                turns.add(new Turn(queue, i));
            }
            Range<Turn, Long> range = JOBS.where(queue);
            machine.run(tables -> turns.forEach(turn -> tables.put(JOBS, turn, 0L)));
            machine.run(tables -> turns.forEach(turn -> tables.delete(JOBS, turn)));
            TableView view = machine.view(1);
            readers.add(CompletableFuture.runAsync(() -> {
                assertThat(view.scan(range)).isEmpty();
                view.release();
            }));
            for (int from = 0; from < turns.size(); from += 10) {
                Turn added = turns.get(from + random.nextInt(10));
                machine.run(tables -> tables.put(JOBS, added, 0L));
                machine.view(2).release();
            }
        }
        readers.forEach(CompletableFuture::join);

        machine.run(tables -> assertThat(tables.scan(JOBS.all())).hasSize(60 * 30));
    }

    @Test
    void aViewKeepsADeletedTableAndItsFilesGoAfterIt() throws Exception {
        Path live = builds.newDirectory();
        ScriptedMachine machine = withLargeTable(live);
        TableView view = machine.view(1);

        machine.run(tables -> tables.deleteRange(B.all()));
        machine.run(tables -> tables.put(B, Bytes.ofLong(7), Bytes.EMPTY));

        assertThat(view.scan(B.all()).count()).isEqualTo(301);
        view.release();
        for (int waits = 0; waits < 3_000 && hasLargeFile(live); waits++) {
            TimeUnit.MILLISECONDS.sleep(10);
        }
        assertThat(hasLargeFile(live)).isFalse();
        machine.run(tables -> {
            assertThat(tables.scan(B.all()).map(Map.Entry::getKey)).containsExactly(Bytes.ofLong(7));
            assertThat(tables.get(B, highKey())).isEmpty();
        });
    }

    @Test
    void aCloseEndsACompactionThatWaitsOrRuns() throws IOException {
        for (boolean waits : List.of(true, false)) {
            ScriptedMachine machine = withLargeTable(builds.newDirectory());
            TableView view = machine.view(1);
            if (!waits) {
                view.release();
            }
            machine.run(tables -> tables.deleteRange(B.all()));
            machine.close();
        }

        assertThat(Thread.getAllStackTraces().values().stream().flatMap(Stream::of))
                .noneMatch(frame -> frame.getMethodName().equals("compactRange"));
    }

    @Test
    void aRangeIsDeletedAlthoughRocksDbRefusesThatWithARowCache() throws IOException {
        try (var cache = new LRUCache(1 << 20)) {
            ScriptedMachine machine = builds.open(new ScriptedMachine(B) {
                @Override
                protected void tuneDatabase(DBOptions options) {
                    options.setRowCache(cache);
                }
            });
            machine.run(tables -> IntStream.range(0, 5_000).forEach(i -> tables.put(B, Bytes.ofLong(i), Bytes.EMPTY)));

            machine.run(
                    tables -> tables.deleteRange(B.all().from(Bytes.ofLong(1)).descending()));

            machine.run(tables -> {
                assertThat(tables.scan(B.all())).hasSize(1);
                assertThat(IntStream.range(0, 5_000)
                                .filter(i -> tables.get(B, Bytes.ofLong(i)).isPresent()))
                        .containsExactly(0);
            });
        }
    }

    private ScriptedMachine withLargeTable(Path live) throws IOException {
        ScriptedMachine machine = builds.open(live, new ScriptedMachine(B));
        byte[] value = new byte[10_000];
        var random = new SplittableRandom(1);
        machine.run(tables -> {
            tables.put(B, highKey(), Bytes.EMPTY);
            IntStream.range(0, 300).forEach(i -> {
                random.nextBytes(value);
                tables.put(B, Bytes.ofLong(i), Bytes.of(value));
            });
        });
        machine.capture(builds.newDirectory());
        return machine;
    }

    private static Bytes highKey() {
        return Bytes.concat(List.of(Bytes.ofLong(-1), Bytes.ofLong(-1), Bytes.ofLong(-1)));
    }

    private static boolean hasLargeFile(Path live) throws IOException {
        try (Stream<Path> files = Files.list(live)) {
            return files.anyMatch(file -> file.toFile().length() >= 1 << 20);
        }
    }
}
