// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.PeerId;
import io.consenso.Schema;
import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.state.MigrationStep;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.tests.runtime.fixture.ClusterTest;
import io.consenso.tests.runtime.fixture.GroupEntries;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a named consumer of a state on disk, while that is migrated. */
@Tag("process")
class ConsumerInMigrationTest extends ClusterTest<ConsumerInMigrationTest.Rows> {
    private static final Table<Long, String> TABLE = Table.of("rows", Codec.LONG, Codec.UTF8);
    private static final int ROWS = 1_000;

    private final List<Rows> created = new ArrayList<>();
    private final List<Long> handled = new ArrayList<>();
    private int version = 1;
    private int conversions;

    /** Each command adds and emits all rows. Converting one takes a millisecond. */
    final class Rows extends RocksStateMachine<String, String, String, Long> {
        private final PeerId peer;

        Rows(PeerId peer) {
            super(Schema.of(Codec.UTF8, Codec.UTF8).withQueries(Codec.UTF8).withEvents(Codec.LONG), TABLE);
            this.peer = peer;
        }

        @Override
        protected List<MigrationStep> migrationSteps() {
            return version == 1 ? List.of() : List.of(MigrationStep.convert(2, TABLE, TABLE, (_, row) -> convert(row)));
        }

        private String convert(String row) {
            conversions++;
            node(peer).takes(Duration.ofMillis(1));
            return row + "!";
        }

        @Override
        protected String apply(String command, Tables tables, CommandContext<String, Long> context) {
            for (long id = 0; id < ROWS; id++) {
                tables.put(TABLE, id, command);
                context.emit(id);
            }
            return "";
        }

        @Override
        protected String answer(String query, TableView view) {
            return "";
        }
    }

    @Override
    public Rows machine(PeerId peer) {
        Rows rows = new Rows(peer);
        created.add(rows);
        return rows;
    }

    @Override
    public void forget() {}

    @AfterEach
    void closeMachines() {
        created.forEach(Rows::close);
    }

    private Replica restartAndConsume(PeerId peer) {
        node(peer).kill();
        cluster.restart(peer);
        Replica replica = cluster.replica(cluster.awaitLeader(SOON)).orElseThrow();
        var group = replica.typed(cluster.machine(peer).schema());
        node(peer).run(() -> group.consume("outbox", event -> handled.add(event.value())));
        return replica;
    }

    @Test
    void theLogShowsTheMigrationOfAnIdleGroupAtItsRealTime() throws IOException {
        PeerId peer = start(1, 1);
        cluster.await(send(peer, "row"), SOON);
        run(2_000);
        long millis = node(peer).host().wallMillis();
        version = 2;
        cluster.options(options.version(2).build());
        Replica replica = restartAndConsume(peer);
        runUntil(() -> replica.status().version().application() == 2);
        var _ = checkpoint(peer);
        List<String> lines = GroupEntries.since(millis, node(peer).storage(), GROUP);
        assertThat(lines.getFirst()).startsWith("version: application 2");
        assertThat(lines.stream()
                        .skip(1)
                        .mapToInt(line ->
                                Integer.parseInt(line.replaceFirst("migration: to version 2, (\\d+) rows.*", "$1")))
                        .sum())
                .isEqualTo(ROWS);
    }

    @Test
    void neitherDelaysNorRepeatsTheOther() {
        PeerId peer = start(1, 1);
        cluster.await(send(peer, "row"), SOON);
        version = 2;
        cluster.options(options.version(2).build());
        Replica replica = restartAndConsume(peer);
        runUntil(() -> handled.size() == ROWS);
        assertThat(replica.migration()).isPresent();
        runUntil(() -> replica.status().version().application() == 2);
        assertThat(conversions).isEqualTo(ROWS);

        run(300);
        var _ = checkpoint(peer);
        restartAndConsume(peer);
        run(300);
        assertThat(handled).isEqualTo(LongStream.range(0, ROWS).boxed().toList());
    }
}
