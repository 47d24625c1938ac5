// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.ConsensusException;
import io.consenso.tests.fixtures.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs random commands against sorted maps, with rejections, old views, restarts, streams and a migration. */
class TablesModelTest {
    private record Slot(String queue, int place) {}

    private record Grade(long rest, int place) {}

    private static final Comparator<Slot> ORDER =
            Comparator.comparing(Slot::queue).thenComparingInt(Slot::place);
    private static final List<String> QUEUES = List.of("", "a", "a\0");
    private static final int PLACES = 150;
    private static final int STEPS = 300;

    private static final Table<Slot, Long> ITEMS = Table.of("items", Slot.class, Codec.LONG);
    private static final TableIndex<Long, Slot, Long> UNIQUE = ITEMS.index("unique", long.class, value -> value)
            .onlyIf(value -> value % 3 != 0)
            .unique();
    private static final TableIndex<Grade, Slot, Long> GRADED =
            ITEMS.index("graded", Grade.class, (slot, value) -> new Grade(value % 3, slot.place()));

    /** It has no index in version 1. */
    private static final Table<Slot, Long> PLAIN = Table.of("plain", Slot.class, Codec.LONG);

    private static final TableIndex<Boolean, Slot, Long> EVEN =
            PLAIN.index("even", boolean.class, value -> value % 2 == 0);

    @TempDir
    Path directory;

    private record Model(NavigableMap<Slot, Long> items, NavigableMap<Slot, Long> plain) {
        Model copy() {
            return new Model(new TreeMap<>(items), new TreeMap<>(plain));
        }

        NavigableMap<Slot, Long> of(Table<Slot, Long> table) {
            return table.equals(ITEMS) ? items : plain;
        }

        Model migrated() {
            var next = new Model(new TreeMap<>(ORDER), new TreeMap<>(ORDER));
            items.forEach((slot, value) -> next.items.put(new Slot(slot.queue(), -slot.place()), value));
            plain.forEach((slot, value) -> next.plain.put(slot, value + 1));
            return next;
        }
    }

    /** A range, and the same selection for the model. */
    private record Selection(
            Range<Slot, Long> range, Predicate<Map.Entry<Slot, Long>> has, Comparator<Map.Entry<Slot, Long>> order) {
        List<Map.Entry<Slot, Long>> in(Model model) {
            return model.of(range.table()).entrySet().stream()
                    .filter(has)
                    .sorted(order)
                    .map(row -> Map.entry(row.getKey(), row.getValue()))
                    .toList();
        }
    }

    private record OldView(TableView view, Model model) {}

    private SplittableRandom random = new SplittableRandom(0);
    private Model model = new Model(new TreeMap<>(ORDER), new TreeMap<>(ORDER));

    private static ScriptedMachine machine() {
        return Builds.machine(
                List.of(ITEMS, PLAIN, ScriptedMachine.B),
                List.of(UNIQUE, GRADED, EVEN),
                MigrationStep.fill(
                        2, ITEMS, ITEMS, (slot, value) -> Map.of(new Slot(slot.queue(), -slot.place()), value)),
                MigrationStep.convert(2, PLAIN, PLAIN, (_, value) -> value + 1),
                MigrationStep.index(2, EVEN));
    }

    @Test
    @Tag("slow")
    void tablesAndIndexesAgreeWithSortedMaps() throws IOException {
        for (int seed = 1; seed <= Seeds.share(Integer.getInteger("consenso.seeds", 10)); seed++) {
            random = new SplittableRandom(seed);
            model = new Model(new TreeMap<>(ORDER), new TreeMap<>(ORDER));
            try (var builds = new Builds(directory.resolve("seed-" + seed))) {
                run(builds);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }

    private void run(Builds builds) throws IOException {
        ScriptedMachine machine = builds.open(machine());
        List<OldView> views = new ArrayList<>();
        boolean isMigrated = false;
        for (int step = 0, migratedAt = 0; !isMigrated || step < migratedAt + STEPS / 4; step++) {
            runCommand(machine);
            if (!isMigrated && step > STEPS / 2) {
                isMigrated = !Builds.advance(machine, 1 + random.nextInt(step));
                migratedAt = step;
                if (isMigrated) {
                    model = model.migrated();
                    machine.run(this::compareMuch);
                }
            }
            if (random.nextInt(5) == 0) {
                views.add(new OldView(machine.view(1), model.copy()));
            }
            if (views.size() > 3) {
                views.remove(random.nextInt(views.size())).view().release();
            }
            views.forEach(old -> compare(old.view(), old.model(), select(old.view())));
            if (random.nextInt(STEPS / 4) == 0) {
                machine =
                        random.nextInt(3) == 0 ? builds.stream(machine, machine()) : builds.restart(machine, machine());
            }
        }
    }

    private void compareMuch(Tables tables) {
        for (int i = 0; i < 50; i++) {
            compare(tables, model, select(tables));
        }
    }

    private void runCommand(ScriptedMachine machine) {
        if (random.nextInt(6) > 0) {
            machine.run(this::change);
            return;
        }
        Model before = model.copy();
        assertThatThrownBy(() -> machine.run(tables -> {
                    change(tables);
                    throw new ConsensusException.Rejected("no");
                }))
                .hasMessage("no");
        model = before;
    }

    private void change(Tables tables) {
        for (int left = 1 + random.nextInt(4); left > 0; left--) {
            Table<Slot, Long> table = random.nextInt(3) == 0 ? ITEMS : PLAIN;
            Slot slot = slot();
            int count = random.nextInt(3) == 0 ? random.nextInt(PLACES) : 1;
            switch (random.nextInt(10)) {
                case 0, 1, 2, 3 -> {
                    for (int i = 0; i < count; i++) {
                        put(tables, table, new Slot(slot.queue(), slot.place() + i), random.nextLong(-400, 400));
                    }
                }
                case 4, 5 -> {
                    for (int i = 0; i < count; i++) {
                        tables.delete(table, new Slot(slot.queue(), slot.place() + i));
                        model.of(table).remove(new Slot(slot.queue(), slot.place() + i));
                    }
                }
                case 6 -> deleteRange(tables, select(tables));
                case 7 -> deleteDuringScan(tables);
                default -> compare(tables, model, select(tables));
            }
            assertThat(tables.get(table, slot).orElse(null))
                    .isEqualTo(model.of(table).get(slot));
        }
    }

    private void put(Tables tables, Table<Slot, Long> table, Slot slot, Long value) {
        if (table.equals(ITEMS)
                && value % 3 != 0
                && model.items().containsValue(value)
                && !value.equals(model.items().get(slot))) {
            assertThatThrownBy(() -> tables.put(table, slot, value)).hasMessageContaining("DUPLICATE_KEY");
        } else {
            tables.put(table, slot, value);
            model.of(table).put(slot, value);
        }
    }

    private void deleteRange(Tables tables, Selection selection) {
        if (random.nextBoolean()) {
            // After so many bytes, even a small range leaves stale entries.
            tables.put(ScriptedMachine.B, Bytes.EMPTY, Bytes.wrap(new byte[1 << 20]));
            tables.delete(ScriptedMachine.B, Bytes.EMPTY);
        }
        tables.deleteRange(selection.range());
        model.of(selection.range().table()).entrySet().removeIf(selection.has());
    }

    private void deleteDuringScan(Tables tables) {
        Selection scanned = select(tables);
        Iterator<Map.Entry<Slot, Long>> rows = tables.scan(scanned.range()).iterator();
        if (rows.hasNext()) {
            Map.Entry<Slot, Long> first = rows.next();
            deleteRange(tables, select(tables));
            List<Map.Entry<Slot, Long>> expected = new ArrayList<>(scanned.in(model));
            expected.remove(first);
            List<Map.Entry<Slot, Long>> rest = new ArrayList<>();
            rows.forEachRemaining(rest::add);
            assertThat(rest).isEqualTo(expected);
        }
    }

    private Slot slot() {
        return new Slot(QUEUES.get(random.nextInt(QUEUES.size())), random.nextInt(-PLACES, PLACES));
    }

    private Selection select(TableReader tables) {
        Table<Slot, Long> table = random.nextInt(3) == 0 ? ITEMS : PLAIN;
        Slot slot = slot();
        int from = slot.place();
        int to = from + random.nextInt(2 * PLACES);
        long rest = random.nextInt(-2, 3);
        Comparator<Map.Entry<Slot, Long>> byKey = Map.Entry.comparingByKey(ORDER);
        Predicate<Map.Entry<Slot, Long>> inQueue = row -> row.getKey().queue().equals(slot.queue());
        Selection ascending = switch (random.nextInt(tables.version() < 2 ? 7 : 8)) {
            case 0 -> new Selection(table.all(), _ -> true, byKey);
            case 1 -> new Selection(table.where(slot.queue()), inQueue, byKey);
            case 2 ->
                new Selection(
                        table.where(slot.queue()).above(from).atMost(to),
                        inQueue.and(row ->
                                row.getKey().place() > from && row.getKey().place() <= to),
                        byKey);
            case 3 -> new Selection(table.all().from(slot), row -> ORDER.compare(row.getKey(), slot) >= 0, byKey);
            case 4 ->
                new Selection(
                        table.all().startingWith(slot.queue()),
                        row -> row.getKey().queue().startsWith(slot.queue()),
                        byKey);
            case 5 ->
                new Selection(
                        UNIQUE.all().atLeast(from).below(to),
                        row -> row.getValue() % 3 != 0 && row.getValue() >= from && row.getValue() < to,
                        Map.Entry.comparingByValue());
            case 6 ->
                new Selection(
                        GRADED.where(rest).atLeast(from),
                        row -> row.getValue() % 3 == rest && row.getKey().place() >= from,
                        Comparator.<Map.Entry<Slot, Long>>comparingInt(
                                        row -> row.getKey().place())
                                .thenComparing(byKey));
            default ->
                new Selection(
                        EVEN.where(rest > 0).until(slot),
                        row -> (row.getValue() % 2 == 0) == (rest > 0) && ORDER.compare(row.getKey(), slot) < 0,
                        byKey);
        };
        return random.nextBoolean()
                ? ascending
                : new Selection(
                        ascending.range().descending(), ascending.has(), Collections.reverseOrder(ascending.order()));
    }

    private void compare(TableReader tables, Model expected, Selection selection) {
        List<Map.Entry<Slot, Long>> paged = new ArrayList<>();
        String token = "";
        do {
            RowPage<Slot, Long> page = tables.page(selection.range(), 1 + random.nextInt(60), token);
            paged.addAll(page.rows());
            token = page.next().orElse("");
        } while (!token.isEmpty());
        assertThat(paged).isEqualTo(selection.in(expected));
        long value = random.nextLong(-400, 400);
        assertThat(tables.get(UNIQUE, value).isPresent())
                .isEqualTo(value % 3 != 0 && expected.items().containsValue(value));
    }
}
