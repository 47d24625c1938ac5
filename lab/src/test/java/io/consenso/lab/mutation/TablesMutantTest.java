// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException;
import io.consenso.Schema;
import io.consenso.examples.Protocol;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableIndex;
import io.consenso.storage.rocksdb.state.TableReader;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.Workload.Request;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Trials with a real RocksDB, or the named scenario, must find each of these bugs of {@link RocksStateMachine}. */
class TablesMutantTest {
    private static final int BUDGET = Integer.getInteger("consenso.mutants.budget", 40);
    private static final long FIRST_SEED = Long.getLong("consenso.mutants.seed", 1);

    private static final List<Mutant> MUTANTS = List.of(
            mutant(
                    "get-misses-pending-writes",
                    "A command reads the writes that wait in the batch.",
                    "IndexedBatch",
                    "row == null ? database.get(null, family, key) : row.value",
                    "database.get(null, family, key)"),
            mutant(
                    "scan-misses-buffered-writes",
                    "A scan sees the writes of earlier commands.",
                    "IndexedBatch",
                    "write(family); Scan.Source stored",
                    "Scan.Source stored"),
            mutant(
                    "small-batch-not-written",
                    "Views and captures contain all earlier entries.",
                    "IndexedBatch",
                    "List.copyOf(saved.keySet()).forEach(this::write);",
                    "if (savedBytes > 1000) { List.copyOf(saved.keySet()).forEach(this::write); }"),
            mutant(
                    "capture-without-flush",
                    "A capture contains the memtables, because there is no write-ahead log.",
                    "StateDatabase",
                    "(true), families.handles()",
                    "(true), List.of(families.findOrCreate(OWN_FAMILY))"),
            mutant(
                    "gap-hides-later-row",
                    "A put takes its key out of the tombstone range that scans jump over.",
                    "FamilyReader",
                    "row.value == null ? List.of() : split(row.key)",
                    "List.of()"),
            ofCache(
                    "cache-misses-put",
                    "A put replaces the cached row.",
                    "cache.update(cached, row.value)",
                    "if (row.value == null || cache.get(cached) == null) cache.update(cached, row.value)"),
            ofCache(
                    "cache-misses-deletion",
                    "A deletion replaces the cached row.",
                    "cache.update(cached, row.value)",
                    "if (row.value != null) cache.update(cached, row.value)"),
            ofCache(
                    "cache-misses-range",
                    "A deleted range takes its rows out of the cache.",
                    "tables.remove(family.getID());",
                    ""),
            ofCache(
                    "cache-survives-migration",
                    "The rows that a migration builds are cached apart from those that they replace.",
                    "return tables.computeIfAbsent(family.getID(), _ -> cache.newTable());",
                    byName("converted")),
            ofCache(
                    "cache-survives-drop",
                    "A dropped table has no cached rows.",
                    "return tables.computeIfAbsent(family.getID(), _ -> cache.newTable());",
                    byName("dropped")),
            ofCache(
                    "cache-survives-restore",
                    "The files of a snapshot begin without cached rows.",
                    "new ConcurrentHashMap<>();",
                    "ALL; private static final Map<Integer, Long> ALL = new ConcurrentHashMap<>();"),
            ofCache(
                    "view-gets-newer-row",
                    "A view gets no cached row that was written after it.",
                    "row != null && isUnchangedSince(cached, sequence)",
                    "row != null"),
            ofCache(
                    "view-adds-older-row",
                    "A view adds no row that was written after it.",
                    "() -> isUnchangedSince(cached, sequence)",
                    "() -> true"),
            ofCache(
                    "view-adds-row-of-range",
                    "A view adds no row of a range that was deleted after it.",
                    "lastWrites.set(stripe, sequence);",
                    ""),
            bypassOfCache(
                    "cache-misses-early-deletion",
                    "The rows that a command deletes before its end leave the cache.",
                    "EarlyDeletions",
                    "delete"),
            bypassOfCache(
                    "cache-misses-rejection",
                    "A rejection puts the rows that were deleted early back into the cache.",
                    "EarlyDeletions",
                    "restore"),
            bypassOfCache("cache-misses-stream", "The rows of a stream replace cached ones.", "OpenTables", "restore"));

    private static Mutant ofCache(String name, String rule, String original, String replacement) {
        return mutant(name, rule, "CachedRows", original, replacement)
                .foundBy("io.consenso.tests.runtime.files.RowCacheModelTest#withALargeCache");
    }

    /** Returns code with which all column families of a table use the cached rows of the first one. */
    private static String byName(String table) {
        return """
            int key = family.getID();
            try {
                if (new String(family.getName(), java.nio.charset.StandardCharsets.UTF_8).startsWith("%s")) {
                    key = tables.computeIfAbsent(-1, first -> (long) family.getID()).intValue();
                }
            } catch (RocksDBException e) {}
            return tables.computeIfAbsent(key, id -> cache.newTable());""".formatted(table);
    }

    /** Returns a bug with which the writes below one method do not reach the cache. */
    private static Mutant bypassOfCache(String name, String rule, String type, String method) {
        String isBelow =
                "StackWalker.getInstance().walk(calls -> calls.anyMatch(call -> call.getClassName().endsWith(\"." + type
                        + "\") && call.getMethodName().equals(\"" + method + "\")))";
        return ofCache(
                name, rule, "long table = tableOf(family);", "long table = " + isBelow + " ? 0 : tableOf(family);");
    }

    private static Mutant mutant(String name, String rule, String file, String original, String replacement) {
        return new Mutant(name, rule, "consensus-storage-rocksdb/" + file + ".java", original, replacement);
    }

    @Tag("long")
    @TestFactory
    Stream<DynamicTest> everyMutantIsCaught() {
        MutantLoader loader = new MutantLoader();
        return MUTANTS.stream()
                .filter(MutantSelection.CURRENT::includes)
                .map(mutant -> DynamicTest.dynamicTest(mutant.name(), () -> {
                    Optional<String> finding = mutant.scenario().isEmpty()
                            ? firstFinding(loader.load(mutant), BUDGET)
                            : mutant.scenario()
                                    .map(MutantLoader.namesake(loader.load(mutant), ScenarioProbe.class))
                                    .filter(text -> !text.isEmpty());
                    System.out.printf(Locale.ROOT, "%-32s %s%n", mutant.name(), finding.orElse("not caught"));
                    assertThat(finding).as(mutant.rule()).isPresent();
                }));
    }

    @Tag("long")
    @Test
    void theCodeAsItIsPassesTheSameSeeds() {
        ClassLoader unchanged = new MutantLoader().loadUnchanged();
        assertThat(firstFinding(unchanged, 8)).isEmpty();
        assertThat(MUTANTS.stream()
                        .flatMap(mutant -> mutant.scenario().stream())
                        .distinct())
                .map(MutantLoader.namesake(unchanged, ScenarioProbe.class))
                .containsOnly("");
    }

    @Test
    void everyMutantAppliesToTheSource() {
        MutantLoader loader = new MutantLoader();
        assertThat(MUTANTS)
                .allSatisfy(mutant ->
                        assertThatCode(() -> loader.mutatedSource(mutant)).doesNotThrowAnyException());
    }

    private static Optional<String> firstFinding(ClassLoader classes, int seeds) {
        return LongStream.range(FIRST_SEED, FIRST_SEED + seeds)
                .mapToObj(Long::toString)
                .map(MutantLoader.namesake(classes, Probe.class))
                .filter(finding -> !finding.isEmpty())
                .findFirst();
    }

    /** Runs one trial with this seed; the engines alternate. Returns the finding in one line, or an empty text. */
    static final class Probe implements Function<String, String> {
        @Override
        public String apply(String seed) {
            long number = Long.parseLong(seed);
            Protocol protocol = number % 2 == 0 ? Protocol.RAFT : Protocol.PAXOS;
            var starts = new AtomicInteger();
            try {
                Trial.of(protocol.engine(Protocol.ELECTION_TIMEOUT), () -> new Sums(starts.getAndIncrement()))
                        .replicas(3)
                        .clients(3)
                        .faultyFor(Duration.ofSeconds(5))
                        .workload((random, _) -> random.nextBoolean()
                                ? Request.query("", Sums.SCHEMA, Bytes.EMPTY)
                                : Request.command("", Sums.SCHEMA, random.nextLong(10)))
                        .runOnce(number);
                return "";
            } catch (RuntimeException | AssertionError e) {
                return "seed " + seed + ": " + Finding.of(e);
            }
        }
    }

    /**
     * Counts each command in its own row and in a total, and halts if these, an index or a table of marks disagree. Rejects 0
     * halfway.
     */
    private static final class Sums extends RocksStateMachine<Long, Bytes, Long, Bytes> {
        static final Schema<Long, Bytes, Long, Bytes> SCHEMA = Schema.of(Codec.LONG, Codec.LONG);
        static final Table<Long, Long> COUNTS = Table.of("counts", Codec.LONG, Codec.LONG);
        static final TableIndex<Long, Long, Long> BY_COUNT = COUNTS.index("by-count", long.class, count -> count);
        static final Table<Long, Long> MARKS = Table.of("marks", Codec.LONG, Codec.LONG);
        static final long TOTAL = 100;
        static final int MARK_COUNT = 80;

        private final int start;

        Sums(int start) {
            super(SCHEMA, List.of(COUNTS, MARKS), List.of(BY_COUNT));
            this.start = start;
        }

        /** The members have no row cache, a tiny one or a large one. */
        @Override
        protected long memoryBytes() {
            return List.of(1L, 2L, 128L).get(start % 3) << 20;
        }

        @Override
        protected Long apply(Long key, Tables tables, CommandContext<Long, Bytes> context) {
            tables.put(COUNTS, key, tables.get(COUNTS, key).orElse(0L) + 1);
            if (key < 2) {
                tables.deleteRange(MARKS.all());
            }
            if (key == 0) {
                throw new ConsensusException.Rejected("zero");
            }
            tables.put(COUNTS, TOTAL, tables.get(COUNTS, TOTAL).orElse(0L) + 1);
            if (key == 1) {
                LongStream.range(0, MARK_COUNT).forEach(mark -> tables.put(MARKS, mark, mark));
            }
            return total(tables);
        }

        @Override
        protected Long answer(Bytes query, TableView view) {
            return total(view);
        }

        private static long total(TableReader tables) {
            long total = tables.get(COUNTS, TOTAL).orElse(0L);
            long sum = tables.scan(COUNTS.all().until(TOTAL))
                    .mapToLong(Map.Entry::getValue)
                    .sum();
            if (sum != total) {
                throw new AssertionError("the rows add up to " + sum + ", but the total is " + total);
            }
            if (tables.scan(MARKS.all()).count() != (tables.get(COUNTS, 1L).isPresent() ? MARK_COUNT : 0)) {
                throw new AssertionError("marks are missing");
            }
            requireIndexed(tables, sum + total);
            return total;
        }

        private static void requireIndexed(TableReader tables, long sum) {
            try {
                if (tables.scan(BY_COUNT.all()).mapToLong(Map.Entry::getValue).sum() != sum) {
                    throw new AssertionError("the index lacks rows");
                }
            } catch (IllegalStateException e) {
                throw new AssertionError(e);
            }
        }
    }
}
