// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.MigrationStatus;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.ReplicatedState;
import io.consenso.Schema;
import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.state.MigrationStep;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableIndex;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each test changes a table as the guide says, often after a mistake, and then replaces a disk. */
@Tag("process")
class TableRemediesTest extends ClusterTest<ReplicatedState> {
    private static final Table<Long, Long> FINES = Table.of("fines", Long.class, Codec.LONG);
    private static final Release FIRST = new Release(1, FINES, 1);
    private static final Release SECOND = new Release(2, timesTen(2, FINES), 10);

    /** Cannot convert the fine of 50 euros. */
    private static final Release FAULTY = new Release(
            2,
            FINES.convertedIn(
                    2,
                    Codec.LONG,
                    (_, euros) -> euros == 50 ? Long.parseLong("fifty") : euros * 10,
                    (_, dimes) -> dimes / 10),
            10);

    private final Map<PeerId, Release> releases = new HashMap<>();
    private final List<Fines> created = new ArrayList<>();

    private record Release(
            int version,
            Table<Long, Long> table,
            long unitsPerEuro,
            List<TableIndex<?, ?, ?>> moreIndexes,
            List<MigrationStep> steps) {
        Release(int version, Table<Long, Long> table, long unitsPerEuro) {
            this(version, table, unitsPerEuro, List.of(), List.of());
        }
    }

    private static Table<Long, Long> timesTen(int version, Table<Long, Long> table) {
        return table.convertedIn(version, Codec.LONG, (_, old) -> old * 10, (_, fine) -> fine / 10);
    }

    /** A number as a command adds a euro to that fine. A query returns the sum in euros. */
    private static final class Fines extends RocksStateMachine<String, String, Long, Bytes> {
        private final Table<Long, Long> table;
        private final List<MigrationStep> steps;
        private final long euro;
        private final TableIndex<Long, Long, Long> byEuros;

        Fines(Release release, TableIndex<Long, Long, Long> byEuros) {
            super(
                    Schema.of(Codec.UTF8, Codec.LONG).withQueries(Codec.UTF8),
                    List.of(release.table()),
                    Stream.concat(release.moreIndexes().stream(), Stream.of(byEuros))
                            .toList());
            this.steps = release.steps();
            this.table = release.table();
            this.euro = release.unitsPerEuro();
            this.byEuros = byEuros;
        }

        @Override
        protected List<MigrationStep> migrationSteps() {
            return steps;
        }

        @Override
        protected Long apply(String command, Tables tables, CommandContext<String, Bytes> context) {
            switch (command) {
                case "fill" -> {
                    for (long id = 0; id < 100; id++) {
                        tables.put(table, id, id * euro);
                    }
                }
                case "later" -> context.schedule("overdue", context.timeMillis() + 60_000, "50");
                case "raise" -> {
                    var low = byEuros.all().below(tables.version() < 2 ? 3L : 6L);
                    tables.scan(tables.version() < 2 ? low : low.skipLaterWrites())
                            .forEach(row -> tables.put(table, row.getKey(), row.getValue() + euro));
                }
                default -> {
                    long id = Long.parseLong(command);
                    tables.put(table, id, tables.get(table, id).orElseThrow() + euro);
                }
            }
            return 0L;
        }

        @Override
        protected Long answer(String query, TableView view) {
            return view.scan(byEuros.all()).mapToLong(Map.Entry::getValue).sum() / euro;
        }
    }

    @Override
    public ReplicatedState machine(PeerId peer) {
        Release release = releases.getOrDefault(peer, FIRST);
        var fines = new Fines(
                release, release.table().index("by-euros", Long.class, fine -> fine / release.unitsPerEuro()));
        created.add(fines);
        return fines;
    }

    @Override
    public void forget() {
        releases.clear();
    }

    @AfterEach
    void closeMachines() {
        created.forEach(Fines::close);
    }

    private void begin() {
        prepare(3, 1);
        cluster.options(peer -> options.version(
                                releases.getOrDefault(peer, FIRST).version())
                        .build())
                .start();
        submit("fill");
    }

    private void submit(String command) {
        cluster.await(send(cluster.awaitLeader(SOON), command), SOON);
    }

    private void rollOut(Release release) {
        for (PeerId peer : cluster.peers()) {
            run(500);
            checkpoint(peer);
            deploy(peer, release);
        }
    }

    private void deploy(PeerId peer, Release release) {
        releases.put(peer, release);
        if (node(peer).isUp()) {
            node(peer).kill();
        }
        cluster.restart(peer);
        runUntil(() -> cluster.replica(peer)
                .filter(replica -> replica.health().isReady())
                .isPresent());
    }

    private void awaitVersion(int version) {
        runUntil(() -> cluster.peers().stream()
                .allMatch(peer -> cluster.status(peer).version().application() == version));
    }

    private void stopTheMigration() {
        begin();
        rollOut(FAULTY);
        runUntil(() -> cluster.leader()
                .flatMap(cluster::replica)
                .flatMap(Replica::migration)
                .flatMap(MigrationStatus::problem)
                .isPresent());
    }

    private void assertNewDiskGets(int version, long addedEuros, PeerId... refusedEarlier) {
        awaitVersion(version);
        cluster.replaceDisk(others(cluster.awaitLeader(SOON)).getFirst());
        run(6_000);
        assertThat(cluster.halted().keySet()).containsExactly(refusedEarlier);
        for (PeerId peer : cluster.peers()) {
            assertThat(cluster.await(cluster.query(peer, Bytes.EMPTY, ReadMode.LINEARIZABLE), SOON)
                            .toLong())
                    .isEqualTo(4_950 + addedEuros);
        }
    }

    @Test
    void aConversionCanBeTriedWithdrawnRaisedAndDeleted() {
        begin();
        submit("later");
        options.autoRaiseVersion(false);
        for (Release release : List.of(SECOND, FIRST)) {
            rollOut(release);
            submit("7");
        }
        options.autoRaiseVersion(true);
        rollOut(SECOND);
        awaitVersion(2);
        options.oldestVersion(2);
        rollOut(new Release(
                3, FINES.convertedIn(3, Codec.LONG, (_, old) -> old * 100, (_, fine) -> fine / 100), 1_000));
        run(60_000);
        assertNewDiskGets(3, 3);
    }

    /** Without the earlier step, the later one looks as if it had been renumbered. */
    @Test
    void theSameConversionRunsAgainOnlyBesideItsEarlierStep() {
        begin();
        rollOut(SECOND);
        awaitVersion(2);
        PeerId peer = cluster.peer(1);
        run(500);
        checkpoint(peer);
        releases.put(peer, new Release(3, timesTen(3, FINES), 100));
        node(peer).kill();
        cluster.restart(peer);
        runUntil(() -> cluster.isHalted(peer));
        assertThat(cluster.halted().get(peer)).hasMessageContaining("keep the step in its former version");

        Release advised = new Release(3, timesTen(3, SECOND.table()), 100);
        deploy(peer, advised);
        rollOut(advised);
        assertNewDiskGets(3, 0, peer);
    }

    @Test
    void aBuildWithTwoConversionsCanFollowTheFirstRelease() {
        begin();
        rollOut(new Release(3, timesTen(3, SECOND.table()), 100));
        submit("7");
        assertNewDiskGets(3, 1);
    }

    @Test
    void aScanThatRepeatsRowsIsCorrectedInANewVersion() {
        begin();
        submit("raise"); // raises 0, 1 and 2 until they are 3
        rollOut(SECOND);
        awaitVersion(2);
        submit("raise"); // raises six fines once
        assertNewDiskGets(2, 6 + 6);
    }

    @Test
    void aNewIndexGetsItsMissingStep() {
        begin();
        var byParity = FINES.index("by-parity", Long.class, euros -> euros % 2);
        PeerId peer = cluster.awaitLeader(SOON);
        run(500);
        checkpoint(peer);
        releases.put(peer, new Release(2, FINES, 1, List.of(byParity), List.of()));
        node(peer).kill();
        cluster.restart(peer);
        assertThatThrownBy(() -> run(1_000)).hasStackTraceContaining("MigrationStep.index");

        var corrected = new Release(2, FINES, 1, List.of(byParity), List.of(MigrationStep.index(2, byParity)));
        deploy(peer, corrected);
        rollOut(corrected);
        assertNewDiskGets(2, 0);
    }

    @Test
    void aConversionThatThrowsIsCorrected() {
        stopTheMigration();
        submit("7");
        rollOut(SECOND);
        assertNewDiskGets(2, 1);
    }

    @Test
    void aConversionThatHasFailedInACommandIsCorrected() {
        stopTheMigration();
        assertThatThrownBy(() -> submit("50")).hasMessageContaining("fifty");
        rollOut(SECOND);
        assertNewDiskGets(2, 0);
    }
}
