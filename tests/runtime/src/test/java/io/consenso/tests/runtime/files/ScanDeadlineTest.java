// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Schema;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests scans that take 30 s, while the default deadline is 10 s and only one query runs at a time. */
@Tag("process")
class ScanDeadlineTest extends ClusterTest<ScanDeadlineTest.Slow> {
    private static final Table<Long, Long> ROWS = Table.of("rows", Codec.LONG, Codec.LONG);
    private static final Bytes SCAN = Bytes.ofUtf8("scan");
    private static final PeerId REMOTE = PeerId.of("remote");
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration SHORT = Duration.ofMillis(2_500);

    private PeerId only;
    private int scanned;

    final class Slow extends RocksStateMachine<String, String, Long, Bytes> {
        Slow() {
            super(Schema.of(Codec.UTF8, Codec.LONG).withQueries(Codec.UTF8), ROWS);
        }

        @Override
        protected Long apply(String command, Tables tables, CommandContext<String, Bytes> context) {
            for (long key = 0; key < 30; key++) {
                tables.put(ROWS, key, key);
            }
            return 0L;
        }

        @Override
        protected Long answer(String query, TableView view) {
            return query.isEmpty() ? 0 : scan(view);
        }
    }

    private long scan(TableView view) {
        view.scan(ROWS.all()).forEach(_ -> {
            scanned++;
            node(only)
                    .host()
                    .await(new CompletableFuture<>(), Duration.ofSeconds(1).toNanos());
        });
        return scanned;
    }

    @Override
    public Slow machine(PeerId peer) {
        return new Slow();
    }

    @Override
    public void forget() {}

    private Replica start() {
        options.servesClients(true).parallelQueriesMax(1);
        only = start(1, 1);
        cluster.await(send(only, "fill"), SOON);
        return cluster.replica(only).orElseThrow();
    }

    private void assertStopsAfter(int rows, CompletableFuture<?> scan) {
        run(rows * 1_000L + 200);
        assertThatThrownBy(() -> scan.getNow(null)).hasCauseInstanceOf(ConsensusException.class);
        assertIsFree(rows);
    }

    private void assertIsFree(int rows) {
        Replica replica = cluster.replica(only).orElseThrow();
        cluster.await(node(only).call(() -> replica.query(Bytes.EMPTY)), Duration.ofSeconds(1));
        run(40_000);
        assertThat(scanned).isEqualTo(rows);
    }

    @Test
    void aLongerDeadlineLetsAScanEndAndLeavesThatOfOthers() {
        Replica replica = start();
        ReadMode mode = ReadMode.LINEARIZABLE.withTimeout(MINUTE);
        CompletableFuture<Long> scan = node(only).call(() -> replica.read(TableView.class, mode, this::scan));
        run(100);
        CompletableFuture<Bytes> behind = node(only).call(() -> replica.query(Bytes.EMPTY, ReadMode.LOCAL));
        run(10_100);

        assertThat(behind).isCompletedExceptionally();
        assertThat(cluster.await(scan, MINUTE)).isEqualTo(30);
    }

    @Test
    void aShorterDeadlineStopsAFunction() {
        Replica replica = start();
        ReadMode mode = ReadMode.atLeast(replica.position()).withTimeout(SHORT);
        assertStopsAfter(3, node(only).call(() -> replica.read(TableView.class, mode, this::scan)));
    }

    @Test
    void theDefaultDeadlineStopsAQuery() {
        options.requestTimeout(SHORT);
        Replica replica = start();
        assertStopsAfter(3, node(only).call(() -> replica.query(SCAN)));
    }

    @Test
    void aFunctionWithoutItsOwnDeadlineKeepsItsView() {
        Replica replica = start();
        CompletableFuture<Long> scan = node(only).call(() -> replica.read(TableView.class, this::scan));
        run(40_000);

        assertThat(scan).isCompletedExceptionally();
        assertThat(scanned).isEqualTo(30);
    }

    private CompletableFuture<Bytes> scanRemotely(Duration timeout) {
        SimulatedNode remote = node(REMOTE);
        remote.start();
        run(1);
        return remote.call(() -> Client.open(remote.transport(), GROUP, ClientOptions.defaults(), remote.host())
                .query(SCAN, ReadMode.LINEARIZABLE.withTimeout(timeout)));
    }

    @Test
    void aClientWaitsForALongerDeadline() {
        start();
        assertThat(cluster.await(scanRemotely(MINUTE), MINUTE).toLong()).isEqualTo(30);
    }

    @Test
    void theLongestAndTheShortestTimeoutWork() {
        Replica replica = start();
        ReadMode shortest = ReadMode.atLeast(Long.MAX_VALUE).withTimeout(Duration.ofNanos(1));
        CompletableFuture<Bytes> late = node(only).call(() -> replica.query(SCAN, shortest));
        run(200);
        assertThatThrownBy(() -> late.getNow(null)).hasCauseInstanceOf(ConsensusException.Overloaded.class);

        assertThat(cluster.await(scanRemotely(Duration.ofSeconds(Long.MAX_VALUE)), MINUTE)
                        .toLong())
                .isEqualTo(30);
    }

    @Test
    void theShorterDeadlineOfAClientStopsTheScan() {
        start();
        assertStopsAfter(3, scanRemotely(SHORT));
    }

    @Test
    void aScanStopsWhenItsClientLeaves() {
        start();
        CompletableFuture<Bytes> scan = scanRemotely(Duration.ofDays(1));
        run(2_500);
        assertThat(scan).isNotDone();
        simulation.network().disconnectHints(1);
        node(REMOTE).kill();
        run(700);
        assertIsFree(3);
    }
}
