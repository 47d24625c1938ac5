// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.CommandContext;
import io.consenso.ConsensusException;
import io.consenso.MigratingState;
import io.consenso.Schema;
import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.MetricSource;
import io.consenso.storage.rocksdb.state.MigrationStep;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableIndex;
import io.consenso.storage.rocksdb.state.TableReader;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.tests.fixtures.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Changes rows in every way, with no row cache, a tiny one and a large one. After each change, commands and old views
 * read single rows, which must be those of a model. The planted bugs of the cache use this test.
 */
@Tag("slow")
class RowCacheModelTest {
    private static final int KEYS = 1_500;
    private static final int STEPS = 150;

    private static final Table<Integer, String> INDEXED = Table.of("indexed", Integer.class, Codec.UTF8);
    private static final TableIndex<Integer, Integer, String> BY_LENGTH =
            INDEXED.index("length", int.class, String::length);
    private static final Table<Integer, String> CONVERTED = Table.of("converted", Integer.class, Codec.UTF8);
    private static final Table<Integer, String> DROPPED = Table.of("dropped", Integer.class, Codec.UTF8);
    private static final List<Table<Integer, String>> TABLES = List.of(INDEXED, CONVERTED, DROPPED);

    private final List<Path> directories = new ArrayList<>();
    private final List<OldView> views = new ArrayList<>();
    private SplittableRandom random = new SplittableRandom(0);

    /** The rows of each table. */
    private List<NavigableMap<Integer, String>> model = List.of();

    private record OldView(TableView view, List<NavigableMap<Integer, String>> rows) {}

    /** A capture and a stream of the same state. */
    private record Saved(Path files, Bytes stream, List<NavigableMap<Integer, String>> rows) {}

    /** It shares the default memory. */
    private static class Scripted extends RocksStateMachine<Bytes, Bytes, Bytes, Bytes> implements AutoCloseable {
        private Consumer<Tables> script = _ -> {};

        Scripted() {
            super(Schema.of(Codec.BYTES, Codec.BYTES), TABLES, List.of(BY_LENGTH));
        }

        @Override
        protected Bytes apply(Bytes command, Tables tables, CommandContext<Bytes, Bytes> context) {
            script.accept(tables);
            return command;
        }

        @Override
        protected List<MigrationStep> migrationSteps() {
            return List.of(
                    MigrationStep.convert(2, CONVERTED, CONVERTED, (_, value) -> value + "!"),
                    MigrationStep.drop(2, DROPPED));
        }

        void run(Consumer<Tables> code) {
            script = code;
            apply(new Command(1, 0, 0, 0, Bytes.EMPTY));
            entryApplied();
        }

        double read(Metric metric) {
            return feature(MetricSource.class).orElseThrow().read(metric);
        }
    }

    private static Scripted withMemory(long bytes) {
        return new Scripted() {
            @Override
            protected long memoryBytes() {
                return bytes;
            }
        };
    }

    @Test
    void withoutACache() throws IOException {
        assertThat(hitShare(withMemory(1 << 20))).isZero();
    }

    @Test
    void withATinyCache() throws IOException {
        assertThat(hitShare(withMemory(2 << 20))).isPositive();
    }

    @Test
    void withALargeCache() throws IOException {
        // This one keeps the shared cache alive while the other opens new files.
        try (var neighbor = new Scripted()) {
            neighbor.open(newDirectory());
            assertThat(hitShare(new Scripted())).isPositive();
        }
    }

    @Test
    void memoryWithoutALimitIsAccepted() throws IOException {
        try (Scripted machine = withMemory(Long.MAX_VALUE)) {
            machine.open(newDirectory());
            machine.run(tables -> tables.put(DROPPED, 1, "one"));
            machine.run(tables -> assertThat(tables.get(DROPPED, 1)).contains("one"));
        }
    }

    /** Runs all seeds, and returns the share of the reads since the last start that hit the cache. */
    private double hitShare(Scripted machine) throws IOException {
        try (machine) {
            for (int seed = 1; seed <= Seeds.share(Integer.getInteger("consenso.seeds", 10)); seed++) {
                try {
                    run(machine, seed);
                } catch (AssertionError | RuntimeException e) {
                    throw new AssertionError("seed " + seed + ": " + e, e);
                }
            }
            double hits = machine.read(Metric.ROW_CACHE_HITS);
            return hits / (hits + machine.read(Metric.ROW_CACHE_MISSES));
        }
    }

    private void run(Scripted machine, long seed) throws IOException {
        random = new SplittableRandom(seed);
        model = List.of(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
        MigratingState migration = machine.feature(MigratingState.class).orElseThrow();
        open(machine, newDirectory());
        machine.versionRaised(1);
        for (int step = 1; step <= STEPS; step += STEPS / 3) {
            steps(machine, STEPS / 6);
            Saved saved = save(machine);
            steps(machine, STEPS / 6);
            model = copy(saved.rows());
            if (step == 1 || random.nextBoolean()) {
                open(machine, saved.files());
            }
            if (step > 1) {
                machine.restore(new ByteArrayInputStream(saved.stream().toArray()));
            }
            compareAll(machine);
        }
        for (MigratingState.Part part = null; part == null || part.rowsLeft() > 0; ) {
            steps(machine, 2);
            part = migration.planPart(2, 300);
            migration.applyPart(2, part.changes());
        }
        machine.versionRaised(2);
        rowsOf(CONVERTED).replaceAll((_, value) -> value + "!");
        rowsOf(DROPPED).clear();
        compareAll(machine);
        steps(machine, STEPS / 6);
    }

    private void open(Scripted machine, Path files) throws IOException {
        views.clear();
        machine.open(files);
    }

    private Saved save(Scripted machine) throws IOException {
        Path files = newDirectory();
        machine.capture(files);
        var stream = new ByteArrayOutputStream();
        TableView view = machine.view(1);
        assertThat(view.writeTo(stream)).isTrue();
        view.release();
        return new Saved(files, Bytes.wrap(stream.toByteArray()), copy(model));
    }

    private void steps(Scripted machine, int count) {
        for (int step = 0; step < count; step++) {
            if (random.nextInt(4) > 0) {
                machine.run(this::change);
            } else {
                List<NavigableMap<Integer, String>> before = copy(model);
                assertThatThrownBy(() -> machine.run(tables -> {
                            change(tables);
                            throw new ConsensusException.Rejected("no");
                        }))
                        .hasMessage("no");
                model = before;
            }
            if (random.nextBoolean()) {
                views.add(new OldView(machine.view(1), copy(model)));
            }
            if (views.size() > 3) {
                views.remove(random.nextInt(views.size())).view().release();
            }
            views.forEach(old -> compareSome(old.view(), old.rows()));
            machine.run(tables -> compareSome(tables, model));
        }
    }

    private void change(Tables tables) {
        Table<Integer, String> table = TABLES.get(random.nextInt(TABLES.size()));
        int from = random.nextInt(KEYS);
        int until = Math.min(KEYS, from + random.nextInt(random.nextBoolean() ? 20 : KEYS));
        switch (random.nextInt(8)) {
            case 0 -> {
                tables.deleteRange(table.all().atLeast(from).below(until));
                rowsOf(table).subMap(from, until).clear();
            }
            case 1 -> {
                // Over a thousand rows leave RocksDB before the command has ended.
                int length = random.nextInt(50);
                tables.deleteRange(BY_LENGTH.all().atLeast(length));
                rowsOf(INDEXED).values().removeIf(value -> value.length() >= length);
            }
            case 2 -> {
                for (int key = from; key < until; key++) {
                    tables.delete(table, key);
                    rowsOf(table).remove(key);
                }
            }
            case 3 -> put(tables, INDEXED, 0, KEYS);
            default -> put(tables, table, from, until);
        }
        compareSome(tables, model);
    }

    private void put(Tables tables, Table<Integer, String> table, int from, int until) {
        for (int key = from; key < until; key++) {
            String value = random.nextInt() + "x".repeat(random.nextInt(500));
            tables.put(table, key, value);
            rowsOf(table).put(key, value);
        }
    }

    private NavigableMap<Integer, String> rowsOf(Table<Integer, String> table) {
        return model.get(TABLES.indexOf(table));
    }

    private static List<NavigableMap<Integer, String>> copy(List<NavigableMap<Integer, String>> rows) {
        return rows.stream().<NavigableMap<Integer, String>>map(TreeMap::new).toList();
    }

    private void compareAll(Scripted machine) {
        machine.run(tables -> compare(tables, model, 0, 1));
    }

    private void compareSome(TableReader tables, List<NavigableMap<Integer, String>> expected) {
        compare(tables, expected, random.nextInt(2), 20);
    }

    private static void compare(
            TableReader tables, List<NavigableMap<Integer, String>> expected, int first, int stride) {
        for (int table = 0; table < TABLES.size(); table++) {
            for (int key = first; key < KEYS; key += stride) {
                assertThat(tables.get(TABLES.get(table), key).orElse(null))
                        .as("row %d of %s", key, TABLES.get(table))
                        .isEqualTo(expected.get(table).get(key));
            }
        }
    }

    private Path newDirectory() throws IOException {
        directories.add(Files.createTempDirectory("consenso-row-cache"));
        return directories.getLast().resolve("state");
    }

    /** The search for planted bugs injects no temporary directory. */
    @AfterEach
    void deleteDirectories() throws IOException {
        for (Path directory : directories) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
