// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static io.consenso.storage.rocksdb.state.ScriptedMachine.A;
import static io.consenso.storage.rocksdb.state.ScriptedMachine.B;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.ConsensusException;
import io.consenso.MigratingState;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.rows.Fields;
import io.consenso.tests.fixtures.AnyInput;
import io.consenso.tests.fixtures.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyOptions;

class MigrationStepTest {
    private static final Table<String, Long> LENGTHS = Table.of("a", Codec.UTF8, Codec.LONG);
    private static final Table<String, String> INDEX = Table.of("index", Codec.UTF8, Codec.UTF8);
    private static final Table<String, String> OTHER = Table.of("other", Codec.UTF8, Codec.UTF8);

    /** Each letter of a value points to its row, so rows derive the same keys. */
    private static final List<MigrationStep> STEPS = List.of(
            MigrationStep.fill(2, A, INDEX, MigrationStepTest::letters),
            MigrationStep.convert(2, A, LENGTHS, (_, value) -> (long) value.length()),
            MigrationStep.drop(2, OTHER));

    @TempDir
    Path directory;

    private final List<ScriptedMachine> opened = new ArrayList<>();
    private int directories;
    private Runnable onNewFamily = () -> {};

    @AfterEach
    void close() {
        opened.forEach(ScriptedMachine::close);
    }

    private static Map<String, String> letters(String key, String value) {
        Map<String, String> rows = new TreeMap<>();
        value.chars().forEach(letter -> rows.put(Character.toString(letter), key + ":" + value));
        return rows;
    }

    private Path newDirectory() {
        return directory.resolve("state-" + directories++);
    }

    private ScriptedMachine open(Path live, List<MigrationStep> steps) throws IOException {
        ScriptedMachine machine = new ScriptedMachine(A, B, INDEX, OTHER) {
            @Override
            protected List<MigrationStep> migrationSteps() {
                return steps;
            }

            @Override
            protected void sessionExpired(long session, long timeMillis, Tables tables) {
                command.accept(tables);
            }

            @Override
            protected void historyBegan(long timeMillis, Tables tables) {
                command.accept(tables);
            }

            @Override
            protected void tuneTable(Table<?, ?> table, ColumnFamilyOptions options) {
                onNewFamily.run();
            }

            @Override
            protected void writeSnapshot(TableView view, OutputStream out) throws IOException {
                out.write(0);
                super.writeSnapshot(view, out);
            }

            @Override
            protected void readSnapshot(InputStream in, TableLoader tables) throws IOException {
                assertThat(in.read()).isZero();
                super.readSnapshot(in, tables);
            }
        };
        machine.open(live);
        opened.add(machine);
        return machine;
    }

    private ScriptedMachine open(List<MigrationStep> steps) throws IOException {
        return open(newDirectory(), steps);
    }

    private ScriptedMachine copy(ScriptedMachine machine, boolean asStream, List<MigrationStep> steps)
            throws IOException {
        Path target = newDirectory();
        var stream = new ByteArrayOutputStream();
        if (asStream) {
            var snapshot = machine.snapshot();
            snapshot.writeTo(stream);
            snapshot.release();
        } else {
            machine.capture(target);
        }
        machine.close();
        ScriptedMachine copy = open(target, steps);
        if (asStream) {
            copy.restore(new ByteArrayInputStream(stream.toByteArray()));
        }
        return copy;
    }

    /** Returns whether rows are left. */
    private static boolean advance(ScriptedMachine leader, int rowsMax, ScriptedMachine... followers) {
        MigratingState.Part part = leader.migrating().planPart(2, rowsMax);
        assertThat(part.rows()).isLessThanOrEqualTo(rowsMax);
        Stream.concat(Stream.of(leader), Stream.of(followers)).forEach(machine -> {
            machine.migrating().applyPart(2, part.changes());
            if (part.rowsLeft() == 0) {
                machine.versionRaised(2);
            }
        });
        return part.rowsLeft() > 0;
    }

    private static <V> Map<String, V> rows(ScriptedMachine machine, Table<String, V> table) {
        Map<String, V> rows = new TreeMap<>();
        machine.run(tables -> tables.scan(table.all()).forEach(row -> rows.put(row.getKey(), row.getValue())));
        return rows;
    }

    private static Consumer<Tables> randomCommand(SplittableRandom random, Map<String, String> model) {
        String key = "k".repeat(random.nextInt(3)) + (random.nextInt(8) == 0 ? "" : random.nextInt(15));
        if (random.nextInt(3) == 0) {
            model.remove(key);
            return tables -> tables.delete(A, key);
        }
        var value = new StringBuilder();
        random.ints(random.nextInt(4), 'a', 'z' + 1).forEach(value::appendCodePoint);
        model.put(key, value.toString());
        return tables -> tables.put(A, key, value.toString());
    }

    /** The follower declares no steps, and is often replaced by a copy. */
    @Test
    void partsBetweenRandomCommandsGiveTheRowsOfTheModel() throws IOException {
        for (int seed = 1; seed <= Seeds.share(12); seed++) {
            var random = new SplittableRandom(seed);
            Map<String, String> model = new TreeMap<>();
            ScriptedMachine leader = open(STEPS);
            ScriptedMachine follower = open(List.of());
            int commands = 60;
            do {
                for (; commands > 0; commands--) {
                    Consumer<Tables> command =
                            randomCommand(random, model).andThen(tables -> tables.put(OTHER, "x", ""));
                    leader.run(command);
                    follower.run(command);
                }
                assertThatThrownBy(() -> leader.run(
                                randomCommand(random, new TreeMap<>()).andThen(_ -> {
                                    throw new ConsensusException.Rejected("no");
                                })))
                        .isInstanceOf(ConsensusException.Rejected.class);
                if (random.nextInt(12) == 0) {
                    follower = copy(follower, random.nextBoolean(), List.of());
                }
                if (random.nextInt(3) == 0) {
                    assertThat(follower.canonical()).isEqualTo(leader.canonical());
                    assertThat(rows(leader, A)).isEqualTo(model);
                    assertThat(rows(leader, INDEX)).isEmpty();
                }
                commands = random.nextInt(6);
            } while (advance(leader, 1 + random.nextInt(12), follower));

            Map<String, String> index = new TreeMap<>();
            Map<String, Long> lengths = new TreeMap<>();
            model.forEach((key, value) -> index.putAll(letters(key, value)));
            model.forEach((key, value) -> lengths.put(key, (long) value.length()));
            assertThat(rows(leader, INDEX)).as("seed %s", seed).isEqualTo(index);
            assertThat(rows(leader, LENGTHS)).isEqualTo(lengths);
            assertThat(rows(leader, OTHER)).isEmpty();
            assertThat(copy(follower, seed % 2 == 0, List.of()).canonical()).isEqualTo(leader.canonical());
            opened.forEach(ScriptedMachine::close);
        }
    }

    @Test
    void aStartCreatesTheFamiliesOfAComingMigrationAndChangesNoRow() throws IOException {
        ScriptedMachine before = open(List.of());
        ScriptedMachine follower = open(List.of());
        for (ScriptedMachine machine : List.of(before, follower)) {
            machine.run(tables -> IntStream.range(0, 50).forEach(i -> tables.put(A, "k" + i, "v" + i)));
        }
        ScriptedMachine returned = copy(copy(before, false, STEPS), false, List.of());
        assertThat(returned.canonical()).isEqualTo(follower.canonical());
        ScriptedMachine leader = copy(returned, false, STEPS);
        assertThat(leader.canonical()).isEqualTo(follower.canonical());
        for (ScriptedMachine machine : List.of(leader, follower)) {
            machine.run(tables -> tables.delete(A, "k0"));
        }

        List<Bytes> parts = new ArrayList<>();
        onNewFamily = () -> {
            throw new AssertionError("commands would wait for a new column family");
        };
        for (long left = 1; left > 0; ) {
            MigratingState.Part part = leader.migrating().planPart(2, 7);
            leader.migrating().applyPart(2, part.changes());
            parts.add(part.changes());
            left = part.rowsLeft();
        }
        onNewFamily = () -> {};
        parts.forEach(part -> follower.migrating().applyPart(2, part));

        assertThat(rows(leader, LENGTHS)).hasSize(49);
        assertThat(leader.canonical()).isEqualTo(follower.canonical());
    }

    @Test
    void aStepThatThrowsDoesNotPreventAStart() throws IOException {
        ScriptedMachine before = open(List.of());
        before.run(tables -> tables.put(A, "k", "v"));
        MigrationStep broken = MigrationStep.convert(2, A, LENGTHS, (_, _) -> {
            throw new NoClassDefFoundError();
        });

        assertThat(copy(before, false, List.of(broken)).rows()).isEqualTo("k=v");
    }

    @Test
    void onlyACaptureOfManyWritesIsPrepared() throws IOException {
        ScriptedMachine machine = open(List.of());
        machine.run(tables -> tables.put(A, "k", "v"));
        assertThat(machine.prepareCapture()).isFalse();
        machine.run(tables -> tables.put(B, Bytes.ofLong(1), Bytes.wrap(new byte[5 << 20])));
        assertThat(machine.prepareCapture()).isTrue();
        machine.run(tables -> tables.put(A, "l", "w"));
        assertThat(machine.prepareCapture()).isFalse();
        byte[] state = machine.canonical();

        assertThat(copy(machine, false, List.of()).canonical()).isEqualTo(state);
    }

    @Test
    void aTableCanBeReplacedAgainAndAgain() throws IOException {
        List<MigrationStep> steps = Stream.of(2, 3, 4)
                .map(version -> MigrationStep.fill(version, A, A, (key, value) -> Map.of(key + version, value)))
                .toList();
        ScriptedMachine machine = open(steps);
        machine.run(tables -> tables.put(A, "k", "v"));
        for (int version = 2; version <= 4; version++) {
            machine.migrating()
                    .applyPart(
                            version, machine.migrating().planPart(version, 10).changes());
            machine.versionRaised(version);
            machine = copy(machine, false, steps);
        }
        assertThat(machine.rows()).isEqualTo("k234=v");
    }

    @Test
    void aViewKeepsTheOldTablesAndTheirFilesGoAfterIt() throws Exception {
        Path live = newDirectory();
        ScriptedMachine machine = open(live, List.of(STEPS.get(1), MigrationStep.drop(2, B)));
        byte[] large = new byte[1 << 20];
        new SplittableRandom(1).nextBytes(large);
        machine.run(tables -> {
            tables.put(A, "k", "old");
            tables.put(B, Bytes.EMPTY, Bytes.wrap(large));
        });
        machine.capture(newDirectory());
        TableView view = machine.view(1);

        assertThat(advance(machine, 10)).isFalse();
        machine.run(tables -> tables.put(B, Bytes.ofLong(1), Bytes.EMPTY));
        machine.view(2).release();

        assertThat(ScriptedMachine.rows(view)).isEqualTo("k=old");
        assertThat(view.scan(B.all()).map(Map.Entry::getValue)).containsExactly(Bytes.wrap(large));
        assertThat(hasLargeFile(live)).isTrue();
        view.release();
        for (int waits = 0; waits < 6_000 && hasLargeFile(live); waits++) {
            TimeUnit.MILLISECONDS.sleep(10);
        }
        assertThat(hasLargeFile(live)).isFalse();
        assertThat(rows(machine, LENGTHS)).isEqualTo(Map.of("k", 3L));
    }

    private static boolean hasLargeFile(Path live) throws IOException {
        try (Stream<Path> files = Files.list(live)) {
            return files.anyMatch(file -> file.toFile().length() >= 1 << 20);
        }
    }

    private ScriptedMachine withThreeRows(List<MigrationStep> steps) throws IOException {
        ScriptedMachine machine = open(steps);
        machine.run(tables -> List.of("1", "2", "x").forEach(key -> tables.put(A, key, key)));
        return machine;
    }

    @Test
    void aCorrectedFunctionContinuesAndRemovesTheRowsOfTheFormerOne() throws IOException {
        ScriptedMachine faulty = withThreeRows(List.of(
                MigrationStep.fill(2, A, INDEX, (key, value) -> Map.of("n" + Long.parseLong(value), key))));
        advance(faulty, 2);
        faulty.run(tables -> tables.put(A, "1", "7"));
        byte[] before = faulty.canonical();
        assertThatThrownBy(() -> faulty.migrating().planPart(2, 5))
                .hasMessageContaining("fill(2, a, index) threw for the key 1:78 ('x')")
                .hasCauseInstanceOf(NumberFormatException.class);
        assertThat(faulty.canonical()).isEqualTo(before);

        ScriptedMachine corrected =
                copy(faulty, false, List.of(MigrationStep.fill(2, A, INDEX, (key, value) -> Map.of("t" + value, key))));

        assertThat(advance(corrected, 2)).isFalse();
        assertThat(rows(corrected, INDEX)).isEqualTo(Map.of("t7", "1", "n2", "2", "tx", "x"));
    }

    @Test
    void stepsForOtherTablesBeginAnew() throws IOException {
        ScriptedMachine first = withThreeRows(STEPS);
        advance(first, 5);

        ScriptedMachine second = copy(first, false, List.of(MigrationStep.convert(2, A, INDEX, (_, _) -> "!")));

        assertThat(advance(second, 3)).isFalse();
        assertThat(second.rows()).isEqualTo("1=1 2=2 x=x");
        assertThat(rows(second, INDEX)).isEqualTo(Map.of("1", "!", "2", "!", "x", "!"));
    }

    @Test
    void rowsThatComeAndGoLeaveNothingBehind() throws IOException {
        ScriptedMachine machine = withThreeRows(STEPS);
        advance(machine, 4);
        int length = machine.canonical().length;

        for (int i = 0; i < 50; i++) {
            String key = "0" + i;
            machine.run(tables -> tables.put(A, key, "job"));
            machine.run(tables -> tables.delete(A, key));
        }

        assertThat(machine.canonical()).hasSize(length);
    }

    @Test
    void rowsThatCallbacksChangeAreConvertedAgain() throws IOException {
        ScriptedMachine machine = withThreeRows(STEPS);
        advance(machine, 5);
        machine.command = tables -> tables.delete(A, "1");
        machine.sessionExpired(1, 0);
        machine.command = tables -> tables.put(A, "2", "xx");
        machine.historyBegan(0);

        assertThat(advance(machine, 100)).isFalse();
        assertThat(rows(machine, LENGTHS)).isEqualTo(Map.of("2", 2L, "x", 1L));
        assertThat(rows(machine, INDEX)).isEqualTo(Map.of("x", "x:x"));
    }

    @Test
    void theEstimateCountsTheFilesOfASnapshotAndNewRows() throws IOException {
        ScriptedMachine machine = open(STEPS);
        machine.run(tables -> IntStream.range(0, 1_000).forEach(i -> tables.put(A, "k" + i, "")));
        ScriptedMachine restarted = copy(machine, false, STEPS);
        restarted.run(tables -> tables.put(A, "new", ""));

        assertThat(restarted.migrating().planPart(2, 2).rowsLeft()).isEqualTo(2_000);
    }

    @Test
    void aPartHasBoundedBytes() throws IOException {
        ScriptedMachine machine =
                withThreeRows(List.of(MigrationStep.convert(2, A, A, (_, value) -> value.repeat(200_000))));

        assertThat(machine.migrating().planPart(2, 100).rows()).isEqualTo(1);
    }

    @Test
    void onlyADroppedTableLosesItsRows() throws IOException {
        ScriptedMachine machine = withThreeRows(STEPS);
        advance(machine, 1);
        machine.run(tables -> tables.put(INDEX, "mine", ""));
        assertThatThrownBy(() -> machine.migrating().planPart(2, 100))
                .hasMessageContaining("the rows that index already has");

        ScriptedMachine dropping = copy(machine, false, List.of(STEPS.getFirst(), MigrationStep.drop(2, INDEX)));

        assertThat(advance(dropping, 100)).isFalse();
        assertThat(rows(dropping, INDEX)).containsOnlyKeys("1", "2", "x");
    }

    @Test
    void aDroppedNameIsUsedAgainWhileAViewReadsTheFormerTables() throws IOException {
        List<MigrationStep> steps = List.of(
                MigrationStep.fill(2, A, INDEX, MigrationStepTest::letters),
                MigrationStep.drop(3, INDEX),
                MigrationStep.convert(4, A, INDEX, (_, _) -> "new"),
                MigrationStep.drop(4, INDEX));
        for (boolean asStream : List.of(false, true)) {
            ScriptedMachine machine = withThreeRows(steps);
            advance(machine, 10);
            TableView view = machine.view(1);
            machine.migrating().applyPart(3, machine.migrating().planPart(3, 10).changes());
            machine.run(tables -> tables.put(INDEX, "between", ""));
            machine.migrating().applyPart(4, machine.migrating().planPart(4, 1).changes());
            assertThat(view.scan(INDEX.all()).map(Map.Entry::getValue)).containsExactly("1:1", "2:2", "x:x");

            machine = copy(machine, asStream, steps);
            assertThat(rows(machine, INDEX)).containsOnlyKeys("between");
            machine.migrating().applyPart(4, machine.migrating().planPart(4, 10).changes());

            assertThat(rows(copy(machine, asStream, steps), INDEX))
                    .isEqualTo(Map.of("1", "new", "2", "new", "x", "new"));
        }
    }

    /** A replica goes on after an error in a query, a capture or the plan of a part. Each of them empties the buffer. */
    @Test
    void anErrorWhileTheBufferIsWrittenLosesNoRow() throws IOException {
        ScriptedMachine machine = withThreeRows(List.of(MigrationStep.drop(2, A)));
        advance(machine, 10);
        machine.run(tables -> tables.put(A, "k", "v"));
        onNewFamily = () -> {
            throw new OutOfMemoryError();
        };
        assertThatThrownBy(machine::rows).isInstanceOf(OutOfMemoryError.class);
        onNewFamily = () -> {};

        assertThat(machine.diskError()).isEmpty();
        assertThat(machine.rows()).isEqualTo("k=v");
    }

    /** An inherited type hides a class of the application that has the same name. */
    @Test
    void aSubclassInheritsNoNewType() {
        assertThat(inheritedTypes(RocksStateMachine.class).distinct()).containsExactly("Snapshot");
    }

    private static Stream<String> inheritedTypes(Class<?> type) {
        return Stream.concat(
                Stream.of(type.getDeclaredClasses())
                        .filter(member -> !Modifier.isPrivate(member.getModifiers()))
                        .map(Class::getSimpleName),
                Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                        .flatMap(MigrationStepTest::inheritedTypes));
    }

    @Test
    @Tag("long")
    void anyBytesAreAPartOrAClearError() throws Exception {
        ScriptedMachine leader = withThreeRows(STEPS);
        Bytes first = leader.migrating().planPart(2, 2).changes();
        Bytes whole = leader.migrating().planPart(2, 100).changes();
        leader.migrating().applyPart(2, first);
        leader.run(tables -> tables.put(A, "1", "changed"));
        List<byte[]> samples = Stream.of(
                        whole,
                        leader.migrating().planPart(2, 3).changes(),
                        leader.migrating().planPart(2, 100).changes())
                .map(Bytes::toArray)
                .toList();
        ScriptedMachine follower = open(List.of());
        var random = new Random(1);
        for (int i = 0; i < 8; i++) {
            AnyInput.checkBytes(random, samples, IllegalArgumentException.class, input -> {
                // The command drops what the last input has left unsaved.
                assertThatThrownBy(() -> follower.run(ScriptedMachine.UNENCODABLE, _ -> {}));
                follower.migrating().applyPart(2, first);
                follower.run(tables -> tables.put(A, "1", "changed"));
                follower.migrating().applyPart(2, Bytes.wrap(input));
            });
        }
    }

    @Test
    void aPartNamesOnlyTables() throws IOException {
        ScriptedMachine machine = open(List.of());
        var layout = new MigrationLayout(2, List.of(), List.of(StateDatabase.OWN_FAMILY));
        Fields part = layout.writeTo(new Fields().number(RunningMigration.BEGIN))
                .number(0)
                .number(RunningMigration.FINISH);

        assertThatThrownBy(() -> machine.migrating().applyPart(2, Bytes.wrap(part.toArray())))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void contradictoryStepsAreRefused() throws IOException {
        Table<String, String> unknown = Table.of("unknown", Codec.UTF8, Codec.UTF8);
        assertThatThrownBy(() -> MigrationStep.drop(1, A)).hasMessageContaining("version 2 or higher");
        assertThatThrownBy(() -> open(List.of(STEPS.getFirst(), STEPS.getFirst())))
                .hasMessageContaining("the same table");
        assertThatThrownBy(() -> open(List.of(MigrationStep.convert(2, unknown, A, (_, value) -> value))))
                .hasMessageContaining("not passed to the constructor");
    }
}
