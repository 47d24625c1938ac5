// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static io.consenso.storage.rocksdb.state.Builds.advance;
import static io.consenso.storage.rocksdb.state.Builds.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Codec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process") // waits for the disk
class KeyMarksTest {
    private enum State {
        READY,
        DONE
    }

    private enum MoreStates {
        READY,
        DONE,
        FAILED
    }

    private enum OtherOrder {
        DONE,
        READY
    }

    private record Key(long owner, long number, State state) {}

    private record Renamed(long user, long number, MoreStates state) {}

    private record Swapped(long number, long owner, State state) {}

    private record Narrower(long owner, int number, State state) {}

    private record Reordered(long owner, long number, OtherOrder state) {}

    private static final Table<Key, Long> FIRST = table(Key.class);
    private static final Table<Long, Long> NUMBERS = table(Long.class);
    private static final MigrationStep STEP =
            MigrationStep.fill(2, FIRST, NUMBERS, (key, value) -> Map.of(key.number(), value));
    private static final String REMEDY = "declare MigrationStep.fill";

    private Builds builds;

    @BeforeEach
    void begin(@TempDir Path directory) {
        builds = new Builds(directory);
    }

    @AfterEach
    void close() {
        builds.close();
    }

    private static <K> Table<K, Long> table(Class<K> keys) {
        return Table.of("t", keys, Codec.LONG);
    }

    private static ScriptedMachine with(Table<?, ?> table, MigrationStep... steps) {
        return Builds.machine(List.of(table), List.of(), steps);
    }

    private ScriptedMachine filled(ScriptedMachine machine) throws IOException {
        builds.open(machine).run(tables -> tables.put(FIRST, new Key(1, 2, State.DONE), 3L));
        return machine;
    }

    @Test
    void otherFieldsAreRefusedButNotOtherNames() throws IOException {
        ScriptedMachine first = filled(with(FIRST));
        for (Class<?> changed : List.of(Swapped.class, Narrower.class, Reordered.class, long.class)) {
            assertThatThrownBy(() -> builds.restart(first, with(table(changed))))
                    .hasMessageContainingAll("(Long owner, Long number, Enum state=READY=DONE)", REMEDY);
        }
        assertThatThrownBy(() -> builds.stream(first, with(NUMBERS))).hasMessageContaining(REMEDY);

        Table<Renamed, Long> renamed = table(Renamed.class);
        ScriptedMachine next = builds.restart(builds.stream(first, with(FIRST)), with(renamed));
        Optional<Long> found = read(next, view -> view.get(renamed, new Renamed(1, 2, MoreStates.DONE)));
        assertThat(found).contains(3L);
    }

    @Test
    void aCodecAndAClassCanBeExchangedOnlyWhileTheTableIsEmpty() throws IOException {
        Table<Long, Long> coded = Table.of("t", Codec.LONG, Codec.LONG);
        for (List<Table<Long, Long>> forms : List.of(List.of(coded, NUMBERS), List.of(NUMBERS, coded))) {
            ScriptedMachine machine = builds.restart(builds.open(with(forms.get(1))), with(forms.get(0)));
            machine.run(tables -> tables.put(forms.get(0), 1L, 1L));

            assertThatThrownBy(() -> builds.restart(machine, with(forms.get(1))))
                    .hasMessageContainingAll("a codec", REMEDY);
        }
    }

    @Test
    void aStepChangesTheKeysWhicheverFormTheConstructorGets() throws IOException {
        for (Table<?, ?> declared : List.of(FIRST, NUMBERS)) {
            ScriptedMachine next = builds.restart(filled(with(FIRST)), with(declared, STEP));
            assertThat(advance(next, 9)).isFalse();

            Optional<Long> found = read(builds.restart(next, with(declared, STEP)), view -> view.get(NUMBERS, 2L));
            assertThat(found).contains(3L);
            assertThatThrownBy(() -> builds.restart(next, with(table(int.class), STEP)))
                    .hasMessageContaining(REMEDY);
        }
    }

    @Test
    void aLoggedMigrationToOtherKeysStopsTheVersion() throws IOException {
        ScriptedMachine leader = filled(with(NUMBERS, STEP));
        Table<Double, Long> other = table(double.class);
        ScriptedMachine next = builds.restart(
                leader, with(other, MigrationStep.fill(2, FIRST, other, (_, value) -> Map.of(1.0, value))));

        next.migrating().applyPart(2, leader.migrating().planPart(2, 9).changes());

        assertThatThrownBy(() -> next.versionRaised(2)).hasMessageContaining(REMEDY);
    }

    @Test
    void aTableThatIsDroppedAndFilledLaterHasTheKeysOfThatStep() throws IOException {
        Table<Long, Long> source = Table.of("source", long.class, Codec.LONG);
        ScriptedMachine machine = filled(Builds.machine(
                List.of(FIRST, source),
                List.of(),
                MigrationStep.drop(2, FIRST),
                MigrationStep.fill(3, source, NUMBERS, Map::of)));
        machine.run(tables -> tables.put(source, 2L, 3L));

        migrateTwice(machine);

        machine.run(tables -> assertThat(tables.get(NUMBERS, 2L)).contains(3L));
    }

    @Test
    void fieldsMayBeRenamedBetweenTwoSteps() throws IOException {
        ScriptedMachine machine = builds.open(with(
                NUMBERS,
                MigrationStep.fill(2, NUMBERS, FIRST, (key, value) -> Map.of(new Key(1, key, State.DONE), value)),
                MigrationStep.fill(3, table(Renamed.class), table(int.class), (_, value) -> Map.of(2, value))));
        machine.run(tables -> tables.put(NUMBERS, 2L, 3L));

        migrateTwice(machine);

        machine.run(tables -> assertThat(tables.get(table(int.class), 2)).contains(3L));
    }

    private static void migrateTwice(ScriptedMachine machine) {
        for (int version = 2; version <= 3; version++) {
            machine.migrating()
                    .applyPart(version, machine.migrating().planPart(version, 9).changes());
            machine.versionRaised(version);
        }
    }

    @Test
    void aTableThatAStreamBringsToABuildWithoutItIsCheckedWhenItReturns() throws IOException {
        ScriptedMachine without = builds.stream(filled(with(FIRST)), with(ScriptedMachine.A));
        assertThatThrownBy(() -> builds.restart(without, with(NUMBERS))).hasMessageContaining(REMEDY);

        ScriptedMachine next = builds.restart(without, with(FIRST));

        next.run(tables ->
                assertThat(tables.get(FIRST, new Key(1, 2, State.DONE))).contains(3L));
        assertThatThrownBy(() -> builds.restart(next, with(table(Swapped.class))))
                .hasMessageContaining(REMEDY);
    }
}
