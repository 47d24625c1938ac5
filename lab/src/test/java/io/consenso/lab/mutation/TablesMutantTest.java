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
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Trials with a real RocksDB must find each of these bugs of {@link RocksStateMachine}. */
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
                    "List.of()"));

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
                    Optional<String> finding = firstFinding(loader.load(mutant), BUDGET);
                    System.out.printf(Locale.ROOT, "%-32s %s%n", mutant.name(), finding.orElse("not caught"));
                    assertThat(finding).as(mutant.rule()).isPresent();
                }));
    }

    @Tag("long")
    @Test
    void theCodeAsItIsPassesTheSameSeeds() {
        assertThat(firstFinding(new MutantLoader().loadUnchanged(), 8)).isEmpty();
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
            try {
                Trial.of(protocol.engine(Protocol.ELECTION_TIMEOUT), Sums::new)
                        .replicas(3)
                        .clients(3)
                        .faultyFor(Duration.ofSeconds(5))
                        .workload((random, client) -> random.nextBoolean()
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

        Sums() {
            super(SCHEMA, List.of(COUNTS, MARKS), List.of(BY_COUNT));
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
