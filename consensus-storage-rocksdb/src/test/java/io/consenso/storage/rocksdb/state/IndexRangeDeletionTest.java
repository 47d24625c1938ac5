// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static io.consenso.storage.rocksdb.state.Builds.advance;
import static io.consenso.storage.rocksdb.state.Builds.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Codec;
import io.consenso.ConsensusException;
import io.consenso.Effects;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deletes ranges of an index that need several parts. At first, each value equals its key. */
@Tag("process") // waits for the disk
class IndexRangeDeletionTest {
    private static final long COUNT = 5_000;
    private static final Table<Long, Long> ROWS = Table.of("rows", long.class, Codec.LONG);
    private static final TableIndex<Long, Long, Long> PARITY = ROWS.index("parity", long.class, value -> value & 1);
    private static final TableIndex<Long, Long, Long> ADDED =
            ROWS.index("added", long.class, value -> value).unique();
    private static final Range<Long, Long> EVEN = PARITY.where(0L);

    private final TableIndex<Long, Long, Long> unique =
            ROWS.index("unique", long.class, this::checked).unique();
    private long faultyValue = -1;
    private long shiftedValue = -1;
    private Builds builds;
    private ScriptedMachine machine;

    private long checked(long value) {
        if (value == faultyValue) {
            throw new IllegalStateException("a bug");
        }
        return value == shiftedValue ? value + 1 : value;
    }

    private ScriptedMachine newMachine() {
        return Builds.machine(List.of(ROWS), List.of(PARITY, unique, ADDED), MigrationStep.index(2, ADDED));
    }

    @BeforeEach
    void begin(@TempDir Path directory) throws IOException {
        builds = new Builds(directory);
        machine = builds.open(newMachine());
        fill(0);
    }

    @AfterEach
    void close() {
        builds.close();
    }

    private void fill(long from) {
        machine.run(tables -> LongStream.range(from, from + COUNT).forEach(key -> tables.put(ROWS, key, key)));
    }

    private void runAndReject(Consumer<Tables> command) {
        assertThatThrownBy(() -> machine.run(command.andThen(_ -> {
                    throw new ConsensusException.Rejected("no");
                })))
                .hasMessage("no");
    }

    private static List<Long> keys(TableReader tables, Range<Long, Long> range) {
        return tables.scan(range).map(Map.Entry::getKey).sorted().toList();
    }

    private void assertKeys(TableReader tables, LongPredicate exists) {
        List<Long> expected = LongStream.range(0, COUNT).filter(exists).boxed().toList();
        for (Range<Long, Long> range : List.of(ROWS.all(), PARITY.all(), unique.all())) {
            assertThat(keys(tables, range)).isEqualTo(expected);
        }
    }

    private void assertKeysAlsoAfterRestart(LongPredicate exists) throws IOException {
        machine.run(tables -> assertKeys(tables, exists));
        builds.restart(machine, newMachine()).run(tables -> assertKeys(tables, exists));
        KeyRange undoLog = KeyRange.prefix(new byte[] {'u'});
        long parts = read(
                machine,
                view -> ((SnapshotView) view)
                        .rows(StateDatabase.OWN_FAMILY, undoLog)
                        .count());
        assertThat(parts).isZero();
    }

    @Test
    void aRangeMayExceedTheWritesOfACommand() throws IOException {
        LongStream.range(1, 18).forEach(block -> fill(block * COUNT));
        machine.run(tables -> tables.deleteRange(unique.all().atLeast(10L).descending()));
        assertKeysAlsoAfterRestart(key -> key < 10);
    }

    private void deleteBetweenPuts(Tables tables) {
        tables.put(ROWS, 0L, COUNT + 1);
        tables.put(ROWS, 1L, COUNT + 2);
        tables.put(ROWS, 2L, 2L);
        tables.deleteRange(EVEN);
        tables.put(ROWS, 4L, 6L);
        assertKeys(tables, IndexRangeDeletionTest::isLeftAfterPuts);
    }

    private static boolean isLeftAfterPuts(long key) {
        return key == 0 || key == 4 || (key > 1 && key % 2 == 1);
    }

    @Test
    void theOrderOfPutsCountsAndAnEarlierViewKeepsItsRows() throws IOException {
        TableView earlier = machine.view(1);
        machine.run(this::deleteBetweenPuts);
        assertKeys(earlier, _ -> true);
        earlier.release();
        assertKeysAlsoAfterRestart(IndexRangeDeletionTest::isLeftAfterPuts);
    }

    @Test
    void aRejectionPutsAllRowsBack() throws IOException {
        runAndReject(tables -> {
            deleteBetweenPuts(tables);
            tables.deleteRange(unique.all());
            assertKeys(tables, _ -> false);
        });
        assertKeysAlsoAfterRestart(_ -> true);
        machine.run(tables ->
                assertThat(tables.scan(ROWS.all())).allMatch(row -> row.getKey().equals(row.getValue())));
    }

    @Test
    void entriesThatARejectionPutsBackAreNotTakenForStale() throws IOException {
        machine.run(tables -> tables.deleteRange(ROWS.all().below(2_000L)));
        runAndReject(tables -> {
            tables.deleteRange(PARITY.all());
            assertKeys(tables, _ -> false);
        });
        assertKeysAlsoAfterRestart(key -> key >= 2_000);
    }

    @Test
    void anOpenScanSkipsTheDeletedRows() {
        for (Range<Long, Long> range : List.of(ROWS.all(), unique.all(), PARITY.all())) {
            runAndReject(tables -> {
                var scan = tables.scan(range).iterator();
                assertThat(scan.next().getKey()).isZero();
                tables.deleteRange(EVEN);
                List<Long> rest = new ArrayList<>();
                scan.forEachRemaining(row -> rest.add(row.getKey()));
                assertThat(rest).isEqualTo(keys(tables, PARITY.where(1L)));
            });
        }
    }

    @Test
    void theIndexesMatchTheTableIfACommandCatchesAFailureHalfway() throws IOException {
        faultyValue = 3_000;
        machine.run(tables -> assertThatThrownBy(() -> tables.deleteRange(EVEN)).hasMessageContaining("a bug"));
        faultyValue = -1;
        assertKeysAlsoAfterRestart(key -> key > 2_000 || key % 2 == 1);
    }

    @Test
    void theDigestShowsHowFarAFailedDeletionCame() throws IOException {
        assertThat(digestOfFailureAt(3_000)).isEqualTo(digestOfFailureAt(3_000)).isNotEqualTo(digestOfFailureAt(4_500));
    }

    private List<Object> digestOfFailureAt(long value) throws IOException {
        return digestOnCopy(tables -> {
            faultyValue = value;
            assertThatThrownBy(() -> tables.deleteRange(EVEN)).hasMessageContaining("a bug");
            faultyValue = -1;
        });
    }

    @Test
    void theDigestShowsThatAReplicaDeletesTheEntryOfAnotherRow() throws IOException {
        assertThat(digestOnCopy(tables -> tables.deleteRange(EVEN))).isNotEqualTo(digestOnCopy(tables -> {
            shiftedValue = 3_000;
            tables.deleteRange(EVEN);
            assertThat(tables.get(unique, 3_001L)).isEmpty();
        }));
    }

    @Test
    void theDigestShowsFromWhichIndexAnEntryWasDeleted() throws IOException {
        long[] flip = {0};
        var first = ROWS.index("first", long.class, value -> value ^ flip[0]).unique();
        var second =
                ROWS.index("second", long.class, value -> value ^ flip[0] ^ 1).unique();
        Supplier<ScriptedMachine> build = () -> Builds.machine(List.of(ROWS), List.of(PARITY, first, second));
        machine = builds.open(build.get());
        fill(0);
        assertThat(digestOnCopy(build.get(), tables -> tables.deleteRange(EVEN)))
                .isNotEqualTo(digestOnCopy(build.get(), tables -> {
                    flip[0] = 1;
                    tables.deleteRange(EVEN);
                }));
    }

    @Test
    void theDigestIgnoresTheOrderOfIndexes() throws IOException {
        var reordered = Builds.machine(List.of(ROWS), List.of(unique, PARITY));
        Consumer<Tables> command = tables -> tables.deleteRange(EVEN);
        assertThat(digestOnCopy(reordered, command)).isEqualTo(digestOnCopy(command));
    }

    private List<Object> digestOnCopy(Consumer<Tables> command) throws IOException {
        return digestOnCopy(newMachine(), command);
    }

    private List<Object> digestOnCopy(ScriptedMachine copy, Consumer<Tables> command) throws IOException {
        List<Object> digested = new ArrayList<>();
        copy.attach((Effects) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Effects.class},
                (_, _, arguments) -> digested.add(Arrays.asList(arguments))));
        builds.restart(machine, copy).run(command);
        return digested;
    }

    @Test
    void aMigrationFollowsOnlyADeletionThatIsKept() throws IOException {
        assertThat(advance(machine, 3_000)).isTrue();
        runAndReject(tables -> tables.deleteRange(PARITY.all()));
        machine.run(tables -> {
            deleteBetweenPuts(tables);
            tables.put(ROWS, 3L, 2_500L);
        });
        machine = builds.restart(machine, newMachine());
        for (int parts = 0; advance(machine, 100); parts++) {
            assertThat(parts).isLessThan(100);
        }
        machine.run(tables -> assertThat(keys(tables, ADDED.all())).isEqualTo(keys(tables, ROWS.all())));
        assertKeysAlsoAfterRestart(IndexRangeDeletionTest::isLeftAfterPuts);
    }
}
