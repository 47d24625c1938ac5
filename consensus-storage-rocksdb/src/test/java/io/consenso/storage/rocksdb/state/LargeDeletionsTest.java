// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Codec;
import io.consenso.ConsensusException;
import io.consenso.Effects;
import io.consenso.MigratingState;
import io.consenso.tests.fixtures.Seeds;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two replicas delete and put again tens of thousands of rows, while a migration adds an index. Each restarts, sweeps and
 * fetches the other's state at its own times. Both must agree with a sorted map, and digest the same writes.
 */
@Tag("long")
class LargeDeletionsTest {
    private static final int KEYS = 24_000;
    private static final int STEPS = 40;

    private static final Table<Long, Long> ROWS = Table.of("rows", long.class, Codec.LONG);
    private static final TableIndex<Long, Long, Long> UNIQUE = ROWS.index("unique", long.class, value -> value)
            .onlyIf(LargeDeletionsTest::isUnique)
            .unique();
    private static final TableIndex<Long, Long, Long> PARITY = ROWS.index("parity", long.class, value -> value & 1);
    private static final TableIndex<Long, Long, Long> ADDED = ROWS.index("added", long.class, value -> -value / 100);

    @TempDir
    Path directory;

    /** The arguments of the digested writes, in their order. */
    private final List<Object> digested = new ArrayList<>();

    private final ScriptedMachine[] replicas = new ScriptedMachine[2];
    private NavigableMap<Long, Long> model = new TreeMap<>();
    private boolean convertsTable;

    /** A range, and the same selection for the model. */
    private record Selection(
            Range<Long, Long> range, Predicate<Map.Entry<Long, Long>> has, Comparator<Map.Entry<Long, Long>> order) {
        List<Map.Entry<Long, Long>> in(Map<Long, Long> rows) {
            return rows.entrySet().stream().filter(has).sorted(order).toList();
        }
    }

    private static boolean isUnique(long value) {
        return value % 5 != 0;
    }

    private ScriptedMachine machine() {
        MigrationStep step = convertsTable
                ? MigrationStep.convert(2, ROWS, ROWS, (_, value) -> value + 5)
                : MigrationStep.drop(2, ScriptedMachine.A);
        ScriptedMachine machine =
                Builds.machine(List.of(ROWS), List.of(UNIQUE, PARITY, ADDED), step, MigrationStep.index(2, ADDED));
        machine.attach((Effects) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Effects.class}, (_, _, arguments) -> {
                    digested.add(Arrays.asList(arguments));
                    return null;
                }));
        return machine;
    }

    @Test
    void replicasAgreeWithASortedMapAndWithEachOther() throws IOException {
        int first = Integer.getInteger("consenso.seed", 1);
        for (int seed = first; seed < first + Seeds.share(Integer.getInteger("consenso.seeds", 2)); seed++) {
            try (var builds = new Builds(directory.resolve("seed-" + seed))) {
                convertsTable = seed % 2 == 0;
                run(builds, new SplittableRandom(seed));
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }

    private void run(Builds builds, SplittableRandom random) throws IOException {
        model = new TreeMap<>();
        replicas[0] = builds.open(machine());
        replicas[1] = builds.open(machine());
        for (int step = 0; step < STEPS; step++) {
            NavigableMap<Long, Long> before = model;
            TableView earlier = replicas[random.nextInt(2)].view(1);
            runCommand(random.nextLong());
            if (step >= STEPS / 3 && earlier.version() < 2) {
                migrate(random.nextInt(3), step >= 2 * STEPS / 3);
            }
            compare(earlier, before, random);
            earlier.release();
            int chosen = random.nextInt(2);
            disturb(builds, chosen, random);
            TableView later = replicas[chosen].view(1);
            compare(later, model, random);
            later.release();
        }
        assertThat(Builds.read(replicas[0], TableReader::version)).isEqualTo(2);
        assertThat(replicas[0].canonical()).isEqualTo(replicas[1].canonical());
    }

    private void disturb(Builds builds, int chosen, SplittableRandom random) throws IOException {
        ScriptedMachine former = replicas[chosen];
        switch (random.nextInt(12)) {
            case 0, 1 -> replicas[chosen] = builds.restart(former, machine());
            case 2 -> replicas[chosen] = builds.restart(replicas[1 - chosen], machine());
            case 3 -> replicas[chosen] = builds.stream(replicas[1 - chosen], machine());
            case 4, 5, 6 -> {
                for (int entries = random.nextInt(4_000); entries > 0; entries--) {
                    former.entryApplied();
                }
            }
            default -> {}
        }
        if (!former.equals(replicas[chosen])) {
            former.close();
        }
    }

    private void onBoth(Consumer<ScriptedMachine> entry) {
        digested.clear();
        entry.accept(replicas[0]);
        List<Object> first = List.copyOf(digested);
        digested.clear();
        entry.accept(replicas[1]);
        assertThat(digested.equals(first)).as("equal digests").isTrue();
    }

    private void migrate(int parts, boolean toEnd) {
        for (int i = 0; toEnd || i < parts; i++) {
            MigratingState.Part part = replicas[i % 2].migrating().planPart(2, 4_000);
            onBoth(replica -> replica.migrating().applyPart(2, part.changes()));
            if (part.rowsLeft() == 0) {
                onBoth(replica -> replica.versionRaised(2));
                model = new TreeMap<>(model);
                model.replaceAll((_, value) -> convertsTable ? value + 5 : value);
                return;
            }
        }
    }

    private void runCommand(long seed) {
        NavigableMap<Long, Long> before = model;
        onBoth(replica -> {
            var random = new SplittableRandom(seed);
            model = new TreeMap<>(before);
            if (random.nextInt(5) > 0) {
                replica.run(tables -> change(tables, random));
                return;
            }
            assertThatThrownBy(() -> replica.run(tables -> {
                        change(tables, random);
                        throw new ConsensusException.Rejected("no");
                    }))
                    .hasMessage("no");
            model = before;
        });
    }

    /** Puts many rows at most once, to stay within the size of a command. */
    private void change(Tables tables, SplittableRandom random) {
        if (random.nextBoolean()) {
            delete(tables, select(tables, random));
        }
        if (random.nextBoolean()) {
            compare(tables, model, random);
        }
        long from = random.nextLong(-KEYS / 2, 0);
        put(tables, from, random.nextInt(3) == 0 ? random.nextInt(200) : random.nextInt(KEYS / 2, KEYS), random);
        if (random.nextInt(4) == 0) {
            delete(tables, select(tables, random));
            put(tables, random.nextLong(-KEYS / 2, KEYS / 2), random.nextInt(200), random);
        }
        if (random.nextBoolean()) {
            compare(tables, model, random);
        }
    }

    private void put(Tables tables, long from, int count, SplittableRandom random) {
        Map<Long, Long> owners = new HashMap<>();
        model.forEach((key, value) -> owners.put(value, key));
        long factor = random.nextInt(4) == 0 ? -1 : 1;
        long shift = random.nextInt(3) * random.nextLong(KEYS);
        for (long key = from; key < from + count; key++) {
            long value = factor * key + shift;
            boolean isTaken = isUnique(value) && owners.getOrDefault(value, key) != key;
            try {
                tables.put(ROWS, key, value);
                assertThat(isTaken).isFalse();
                owners.remove(model.put(key, value));
                owners.put(value, key);
            } catch (ConsensusException.Rejected e) {
                assertThat(isTaken).as(e.getMessage()).isTrue();
            }
        }
    }

    private void delete(Tables tables, Selection selection) {
        tables.deleteRange(selection.range());
        model.entrySet().removeIf(selection.has());
    }

    private static Selection select(TableReader tables, SplittableRandom random) {
        return select(random.nextInt(tables.version() < 2 ? 10 : 11), random);
    }

    private static Selection select(int kind, SplittableRandom random) {
        long from = random.nextLong(-KEYS / 2, 0);
        long to = from + random.nextLong(KEYS / 2, KEYS);
        Comparator<Map.Entry<Long, Long>> byKey = Map.Entry.comparingByKey();
        Selection ascending = switch (kind) {
            case 0 -> new Selection(ROWS.all(), _ -> true, byKey);
            case 1, 2 -> new Selection(ROWS.all().below(to), row -> row.getKey() < to, byKey);
            case 3, 4, 5, 6 ->
                new Selection(
                        ROWS.all().atLeast(from).below(to), row -> row.getKey() >= from && row.getKey() < to, byKey);
            case 7 ->
                new Selection(
                        UNIQUE.all().above(from),
                        row -> isUnique(row.getValue()) && row.getValue() > from,
                        Map.Entry.comparingByValue());
            case 8 ->
                new Selection(
                        PARITY.where(from & 1).until(to),
                        row -> (row.getValue() & 1) == (from & 1) && row.getKey() < to,
                        byKey);
            case 9 -> new Selection(PARITY.all(), _ -> true, Comparator.comparingLong(row -> row.getValue() & 1));
            default ->
                new Selection(
                        ADDED.all().atMost(to / 100),
                        row -> -row.getValue() / 100 <= to / 100,
                        Comparator.comparingLong(row -> -row.getValue() / 100));
        };
        Comparator<Map.Entry<Long, Long>> order = ascending.order().thenComparing(byKey);
        return random.nextBoolean()
                ? new Selection(ascending.range(), ascending.has(), order)
                : new Selection(ascending.range().descending(), ascending.has(), Collections.reverseOrder(order));
    }

    private static void compare(TableReader tables, Map<Long, Long> rows, SplittableRandom random) {
        Selection selection = select(random.nextInt(6, tables.version() < 2 ? 10 : 11), random);
        List<Map.Entry<Long, Long>> expected = selection.in(rows);
        int seen = 0;
        String token = "";
        // A scan that ends early leaves stale entries for later steps.
        for (int pages = random.nextBoolean() ? 2 : KEYS; pages > 0; pages--) {
            int size = 1 + random.nextInt(2_000);
            RowPage<Long, Long> page = tables.page(selection.range(), size, token);
            assertThat(page.rows()).isEqualTo(expected.subList(seen, Math.min(seen + size, expected.size())));
            seen += page.rows().size();
            assertThat(page.next().isPresent()).isEqualTo(seen < expected.size());
            if (page.next().isEmpty()) {
                break;
            }
            token = page.next().orElseThrow();
        }
        long value = random.nextLong(-KEYS / 2, KEYS);
        assertThat(tables.get(UNIQUE, value).isPresent()).isEqualTo(isUnique(value) && rows.containsValue(value));
    }
}
