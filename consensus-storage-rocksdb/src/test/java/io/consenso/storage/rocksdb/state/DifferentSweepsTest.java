// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static io.consenso.storage.rocksdb.state.Builds.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.Effects;
import io.consenso.tests.fixtures.Seeds;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How far a replica has come with its stale entries must not show, and no sweep may harm an index. */
@Tag("process") // waits for the disk
class DifferentSweepsTest {
    private static final int KEYS = 3_000;
    private static final Table<Long, Long> ROWS = Table.of("rows", long.class, Codec.LONG);

    private final TableIndex<Long, Long, Long> unique =
            ROWS.index("unique", long.class, this::readable).unique();
    private final TableIndex<Long, Long, Long> rest =
            ROWS.index("rest", long.class, value -> readable(value) % 3).onlyIf(value -> value % 7 != 0);

    /** While this is set, the index functions throw for some rows, as those of a faulty build would. */
    private boolean isFaulty;

    /** The replies, rejections and digested writes of the running command. */
    private final List<Object> seen = new ArrayList<>();

    private Builds builds;

    @BeforeEach
    void begin(@TempDir Path directory) {
        builds = new Builds(directory);
    }

    @AfterEach
    void close() {
        builds.close();
    }

    private long readable(long value) {
        if (isFaulty && value % 100 == 0) {
            throw new NumberFormatException("value " + value);
        }
        return value;
    }

    private ScriptedMachine digesting() {
        var machine = new ScriptedMachine(List.of(ROWS), List.of(unique, rest));
        machine.attach((Effects) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Effects.class}, (_, _, arguments) -> {
                    seen.add(Arrays.asList(arguments));
                    return null;
                }));
        return machine;
    }

    @Test
    void aReplicaThatSweepsAgreesWithOneThatDoesNot() throws IOException {
        for (int seed = 1; seed <= Seeds.share(Integer.getInteger("consenso.seeds", 4)); seed++) {
            var random = new SplittableRandom(seed);
            ScriptedMachine idle = builds.open(digesting());
            ScriptedMachine busy = builds.open(digesting());
            for (int step = 0; step < 60; step++) {
                long command = random.nextLong();
                TableView earlier = busy.view(1);
                assertThat(apply(busy, command)).as("seed %d", seed).isEqualTo(apply(idle, command));
                earlier.page(range(random), 1 + random.nextInt(200), "");
                earlier.release();
                sweep(busy, random.nextInt(100));
                if (random.nextInt(20) == 0) {
                    busy = random.nextBoolean() ? builds.restart(busy, digesting()) : builds.stream(busy, digesting());
                }
            }
            busy.run(tables -> assertThat(tables.scan(unique.all()).count())
                    .isEqualTo(tables.scan(ROWS.all()).count()));
        }
    }

    private List<Object> apply(ScriptedMachine machine, long command) {
        seen.clear();
        var random = new SplittableRandom(command);
        isFaulty = random.nextInt(3) == 0;
        machine.command = tables -> {
            for (int left = 1 + random.nextInt(4); left > 0; left--) {
                change(tables, random);
            }
            if (random.nextInt(5) == 0) {
                throw new ConsensusException.Rejected("no");
            }
        };
        try {
            machine.apply(new Command(1, 0, 0, 0, Bytes.EMPTY));
        } catch (ConsensusException.Rejected | NumberFormatException e) {
            seen.add(e.getMessage());
        }
        isFaulty = false;
        return List.copyOf(seen);
    }

    private void change(Tables tables, SplittableRandom random) {
        long from = random.nextInt(KEYS / 2);
        long shift = random.nextInt(3);
        switch (random.nextInt(7)) {
            case 0, 1, 2 ->
                LongStream.range(from, from + random.nextInt(KEYS)).forEach(key -> put(tables, key, key + shift));
            case 3 -> tables.deleteRange(ROWS.all().atLeast(from).below(from + KEYS / 2));
            case 4 -> tables.deleteRange(unique.all().atLeast(from).below(from + 200));
            case 5 -> {
                Range<Long, Long> range = range(random);
                RowPage<Long, Long> first = tables.page(range, 20, "");
                seen.add(List.of(first.rows(), first.next(), tables.get(unique, from), tables.get(rest, shift)));
                seen.add(tables.page(range, 500, first.next().orElse("")).rows());
            }
            default ->
                tables.scan(range(random)).limit(50).forEach(row -> {
                    seen.add(row);
                    put(tables, row.getKey() + 100, row.getValue() + 100);
                });
        }
    }

    private void put(Tables tables, long key, long value) {
        try {
            tables.put(ROWS, key, value);
        } catch (ConsensusException.Rejected | NumberFormatException e) {
            seen.add(e.getMessage());
        }
    }

    private Range<Long, Long> range(SplittableRandom random) {
        Range<Long, Long> range =
                random.nextBoolean() ? unique.all().atLeast(random.nextInt(KEYS)) : rest.where(random.nextInt(3));
        return random.nextBoolean() ? range : range.descending();
    }

    private static void sweep(ScriptedMachine machine, int logEntries) {
        for (int i = 0; i < logEntries; i++) {
            machine.entryApplied();
        }
    }

    private static TableIndex<Long, Long, Long> index(Function<Long, Long> keyOfValue) {
        return ROWS.index("index", long.class, keyOfValue);
    }

    private static ScriptedMachine with(TableIndex<?, ?, ?> index) {
        return new ScriptedMachine(List.of(ROWS), List.of(index));
    }

    /** Leaves 100 rows from the key 1000 on, which were put again with other values. The sweep has not begun. */
    private ScriptedMachine putAgain(TableIndex<Long, Long, Long> index) throws IOException {
        ScriptedMachine machine = builds.open(with(index));
        machine.run(tables -> LongStream.range(0, 1_200).forEach(key -> tables.put(ROWS, key, key)));
        machine.run(tables -> {
            tables.deleteRange(ROWS.all().atLeast(0));
            LongStream.range(1_000, 1_100).forEach(key -> tables.put(ROWS, key, key + 5_000));
        });
        return machine;
    }

    private void assertCompleteAfter(ScriptedMachine faulty, TableIndex<Long, Long, Long> index) throws IOException {
        sweep(faulty, 300);
        List<Long> found = read(
                builds.restart(faulty, with(index)),
                view -> view.scan(index.all()).map(Map.Entry::getKey).toList());
        assertThat(found).isEqualTo(LongStream.range(1_000, 1_100).boxed().toList());
    }

    @Test
    void aBuildThatThrowsForARowLeavesItsStaleEntryHidden() throws IOException {
        TableIndex<Long, Long, Long> index = index(value -> value);
        TableIndex<Long, Long, Long> throwing = index(value -> {
            if (value == 6_050) {
                throw new NumberFormatException();
            }
            return value;
        });

        assertCompleteAfter(builds.restart(putAgain(index), with(throwing)), index);
    }

    @Test
    void aRowThatCannotBeDecodedFailsTheSameCallsWithAndWithoutItsStaleEntries() throws IOException {
        Codec<Long> strict = Codec.of(value -> Bytes.ofLong(value).toArray(), bytes -> {
            long value = Bytes.wrap(bytes).toLong();
            if (value == 6_050 || value == 6_051) {
                throw new IOException("unknown constant");
            }
            return value;
        });
        Table<Long, Long> table = Table.of("rows", long.class, strict);
        TableIndex<Long, Long, Long> index = table.index("index", long.class, value -> value)
                .onlyIf(value -> value != 6_051)
                .unique();

        for (int logEntries : List.of(300, 0)) {
            ScriptedMachine former = putAgain(
                    index(value -> value).onlyIf(value -> value != 6_051).unique());
            sweep(former, logEntries);
            builds.restart(former, new ScriptedMachine(List.of(table), List.of(index)))
                    .run(tables -> {
                        assertThat(tables.get(index, 1_050L)).isEmpty();
                        tables.put(table, 1L, 1_050L);
                        assertThat(tables.scan(index.all().below(6_000)).toList())
                                .containsExactly(Map.entry(1L, 1_050L));
                        assertThatThrownBy(() -> tables.get(index, 6_050L)).hasStackTraceContaining("unknown constant");
                    });
        }
    }

    @Test
    void aBuildWithAnotherFunctionSweepsNoLiveEntry() throws IOException {
        TableIndex<Long, Long, Long> index = index(value -> value);

        assertCompleteAfter(builds.restart(putAgain(index), with(index(value -> value == 6_050 ? 0 : value))), index);
    }

    @Test
    void aBuildWithAnotherFunctionHidesNoLiveEntry() throws IOException {
        TableIndex<Long, Long, Long> changed = index(value -> value == 6_050 ? 0 : value);
        ScriptedMachine faulty = builds.restart(putAgain(index(value -> value)), with(changed));

        assertThatThrownBy(() -> faulty.run(tables -> tables.get(changed, 6_050L)))
                .hasMessageContaining("do not fit the functions");
    }
}
