// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static io.consenso.storage.rocksdb.state.ScriptedMachine.A;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.storage.rocksdb.NativeLibrary;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionStyle;
import org.rocksdb.DBOptions;
import org.rocksdb.DbPath;
import org.rocksdb.Env;
import org.rocksdb.HashLinkedListMemTableConfig;
import org.rocksdb.HashSkipListMemTableConfig;
import org.rocksdb.LRUCache;
import org.rocksdb.PlainTableConfig;
import org.rocksdb.RateLimiter;
import org.rocksdb.RemoveEmptyValueCompactionFilter;
import org.rocksdb.RocksMemEnv;
import org.rocksdb.Statistics;
import org.rocksdb.TimedEnv;
import org.rocksdb.VectorMemTableConfig;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBufferManager;

/** Tests the options that take objects or depend on each other. {@link EveryOptionTest} has the others. */
class TuningTest {
    @TempDir
    Path directory;

    private int uses;

    private static ScriptedMachine tuned(Consumer<DBOptions> database, Consumer<ColumnFamilyOptions> family) {
        return new ScriptedMachine(A) {
            @Override
            protected void tuneDatabase(DBOptions options) {
                database.accept(options);
            }

            @Override
            protected void tuneTable(Table<?, ?> table, ColumnFamilyOptions options) {
                family.accept(options);
            }
        };
    }

    private static ScriptedMachine database(Consumer<DBOptions> tuning) {
        return tuned(tuning, _ -> {});
    }

    private static ScriptedMachine table(Consumer<ColumnFamilyOptions> tuning) {
        return tuned(options -> options.setAllowConcurrentMemtableWrite(false), tuning);
    }

    private void assertRefused(String name, ScriptedMachine machine) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> machine.open(directory.resolve("live")))
                .withMessageContaining("calls " + name + ",");
    }

    private void assertWorks(ScriptedMachine machine) throws IOException {
        Path own = directory.resolve("use-" + uses++);
        machine.open(own.resolve("live"));
        try {
            EveryOptionTest.use(machine, own);
        } finally {
            machine.close();
        }
    }

    @Test
    void anOptionThatCannotWorkIsRefusedWithItsName() {
        List<DbPath> elsewhere = List.of(new DbPath(directory.resolve("elsewhere"), 1 << 30));
        assertRefused("setDbPaths", database(options -> options.setDbPaths(elsewhere)));
        assertRefused("setRecycleLogFileNum", database(options -> options.setRecycleLogFileNum(2)));
        assertRefused("setErrorIfExists", database(options -> options.setErrorIfExists(true)));
        assertRefused("setTableCacheNumshardbits", database(options -> options.setTableCacheNumshardbits(20)));
        assertRefused("setEnv", database(options -> options.setEnv(new RocksMemEnv(Env.getDefault()))));
        assertRefused("setCfPaths", table(options -> options.setCfPaths(elsewhere)));
        assertRefused("setNumLevels", table(options -> options.setNumLevels(-1)));
        assertRefused("setInplaceUpdateSupport", table(options -> options.setInplaceUpdateSupport(true)));
        assertRefused("setTableFormatConfig", table(options -> options.setTableFormatConfig(new PlainTableConfig())));
    }

    @Test
    void aClosedObjectIsRefused() {
        assertRefused("close", database(DBOptions::close));
        assertRefused("close", table(ColumnFamilyOptions::close));
        assertRefused("setEnv", database(options -> {
            try (var env = new TimedEnv(Env.getDefault())) {
                options.setEnv(env);
            }
        }));
        assertRefused("setCompactionFilter", table(options -> {
            try (var filter = new RemoveEmptyValueCompactionFilter()) {
                options.setCompactionFilter(filter);
            }
        }));
    }

    /** Which of the two happens depends on the file system. */
    @Test
    void mappedWritesAreRefusedOrIgnored() throws IOException {
        try {
            assertWorks(database(options -> options.setAllowMmapWrites(true)));
        } catch (IllegalArgumentException refused) {
            assertThat(refused).hasMessageContaining("setAllowMmapWrites");
        }
    }

    @Test
    @Tag("long")
    void unusualOptionsThatCanWorkAreAccepted() throws IOException {
        assertWorks(database(options -> options.setAllowMmapWrites(true).setAllowFAllocate(true)));
        assertWorks(database(
                options -> options.setRecycleLogFileNum(2).setWalRecoveryMode(WALRecoveryMode.AbsoluteConsistency)));
        assertWorks(database(options -> {
            try (var cache = new LRUCache(1 << 20);
                    var memtables = new WriteBufferManager(1 << 20, cache);
                    var rate = new RateLimiter(1 << 30);
                    var statistics = new Statistics()) {
                options.setRowCache(cache)
                        .setWriteBufferManager(memtables)
                        .setRateLimiter(rate)
                        .setStatistics(statistics);
            }
        }));
        assertWorks(tuned(
                options -> options.setMaxOpenFiles(-1), options -> options.setCompactionStyle(CompactionStyle.FIFO)));
        assertWorks(tuned(DBOptions::optimizeForSmallDb, ColumnFamilyOptions::optimizeLevelStyleCompaction));
        assertWorks(table(options -> options.setTableFormatConfig(new BlockBasedTableConfig())));
        assertWorks(table(options -> options.setMemTableConfig(new VectorMemTableConfig())));
        assertWorks(table(
                options -> options.useCappedPrefixExtractor(1).setMemTableConfig(new HashSkipListMemTableConfig())));
        assertWorks(table(
                options -> options.useCappedPrefixExtractor(1).setMemTableConfig(new HashLinkedListMemTableConfig())));
    }

    /** A file with rising keys leaves level 0 without being opened again, so it would never release what it has pinned. */
    @Test
    void theCacheCanEvictTheFiltersAndIndexesOfNewFiles() throws IOException {
        NativeLibrary.require(directory);
        try (var cache = new LRUCache(8 << 20);
                var builds = new Builds(directory)) {
            ScriptedMachine machine = builds.open(table(options -> options.setTableFormatConfig(
                    ((BlockBasedTableConfig) options.tableFormatConfig()).setBlockCache(cache))));
            machine.run(tables -> IntStream.range(0, 20_000).forEach(i -> tables.put(A, "k" + i, "v")));
            builds.capture(machine);

            assertThat(cache.getPinnedUsage()).isLessThan(4 << 10);
        }
    }

    /** Returns a machine with 100 rows in a file. */
    private ScriptedMachine filled(Builds builds, Consumer<ColumnFamilyOptions> tuning) throws IOException {
        ScriptedMachine first = builds.open(table(tuning));
        first.run(tables -> IntStream.range(100, 200).forEach(i -> tables.put(A, "k" + i, "v")));
        return builds.restart(first, table(tuning));
    }

    private static void assertUnsupported(ScriptedMachine machine, Consumer<Tables> command) {
        assertThatThrownBy(() -> machine.run(command))
                .isInstanceOf(UnsupportedOperationException.class)
                .hasMessageContaining("setTableFormatConfig");
        assertThat(machine.diskError()).isEmpty();
        machine.run(tables -> assertThat(tables.get(A, "k100")).contains("v"));
    }

    /** A state machine that only gets and puts rows can use one. */
    @Test
    void aPlainTableWithAPrefixExtractorRefusesScans() throws IOException {
        try (var builds = new Builds(directory)) {
            ScriptedMachine machine = filled(
                    builds,
                    options -> options.useCappedPrefixExtractor(1).setTableFormatConfig(new PlainTableConfig()));

            assertUnsupported(machine, ScriptedMachine::rows);
            assertUnsupported(machine, tables -> tables.deleteRange(A.all()));
            assertThatThrownBy(machine::canonical).isInstanceOf(UnsupportedOperationException.class);
        }
    }

    @Test
    void anotherPlainTableIsScannedOnlyInAscendingOrder() throws IOException {
        try (var builds = new Builds(directory)) {
            ScriptedMachine machine = filled(
                    builds, options -> options.setTableFormatConfig(new PlainTableConfig().setHashTableRatio(0)));

            machine.run(tables -> assertThat(tables.scan(A.all())).hasSize(100));
            assertUnsupported(
                    machine,
                    tables -> assertThat(tables.scan(A.all().descending()).toList())
                            .hasSize(100));
            assertUnsupported(machine, tables -> tables.deleteRange(A.all()));
        }
    }
}
