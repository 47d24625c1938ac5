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
import io.consenso.Schema;
import io.consenso.StateMachine;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.forwarding.ForwardingState;
import io.consenso.runtime.NodeOptions;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableIndex;
import io.consenso.storage.rocksdb.state.TableReader;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a node on which one query may read 4 MiB, and all together 8 MiB. Its table of texts has 6 MB. */
@Tag("process")
class QueryBytesTest extends ClusterTest<StateMachine> {
    private static final long TEXT_COUNT = 6_000;
    private static final long NUMBER_COUNT = 40_000;
    private static final Table<Long, String> TEXTS = Table.of("texts", Long.class, Codec.UTF8);
    private static final TableIndex<Long, Long, String> BY_START = TEXTS.index(
                    "start", Long.class, text -> Long.parseLong(text.strip()))
            .unique();
    private static final Table<Long, Long> NUMBERS = Table.of("numbers", Long.class, Codec.LONG);
    private static final TableIndex<Long, Long, Long> BY_VALUE =
            NUMBERS.index("value", Long.class, value -> value).unique();
    private static final List<Long> KEYS =
            LongStream.range(0, TEXT_COUNT).boxed().toList();

    /** The ways to read all texts. Each returns their number. */
    private static final List<Function<TableReader, Long>> WAYS = List.of(
            tables -> tables.scan(TEXTS.all()).count(),
            tables -> tables.scan(BY_START.all().descending()).count(),
            tables -> (long) tables.page(TEXTS.all(), 10_000, null).rows().size(),
            tables -> (long) tables.getAll(TEXTS, KEYS).size(),
            tables -> KEYS.stream()
                    .flatMap(key -> tables.get(BY_START, key).stream())
                    .count());

    private PeerId only;
    private Function<TableReader, Long> reading = WAYS.getFirst();

    private final class Texts extends RocksStateMachine<String, String, Long, Bytes> {
        Texts() {
            super(
                    Schema.of(Codec.UTF8, Codec.LONG).withQueries(Codec.UTF8),
                    List.of(TEXTS, NUMBERS),
                    List.of(BY_START, BY_VALUE));
        }

        @Override
        protected Long apply(String command, Tables tables, CommandContext<String, Bytes> context) {
            switch (command) {
                case "texts" -> KEYS.forEach(key -> tables.put(TEXTS, key, key + " ".repeat(1_000)));
                case "numbers" -> LongStream.range(0, NUMBER_COUNT).forEach(key -> tables.put(NUMBERS, key, key));
                case "delete numbers" -> tables.deleteRange(NUMBERS.all().until(NUMBER_COUNT - 1));
                default -> {
                    return reading.apply(tables);
                }
            }
            return 0L;
        }

        @Override
        protected Long answer(String query, TableView view) {
            return reading.apply(view);
        }
    }

    @Override
    public StateMachine machine(PeerId peer) {
        return new ForwardingState(new Texts()) {};
    }

    @Override
    public void forget() {}

    @BeforeEach
    void fill() {
        options.servesClients(true);
        prepare(1, 1);
        cluster.nodeOptions(NodeOptions.builder().memoryBytesMax(16 << 20).build());
        cluster.start();
        only = cluster.awaitLeader(SOON);
        command("texts");
    }

    private long command(String command) {
        return cluster.await(send(only, command), SOON).toLong();
    }

    private CompletableFuture<Long> read(Function<? super TableView, Long> function) {
        return cluster.call(only, replica -> replica.read(TableView.class, function));
    }

    private void assertReadsTooMuch(CompletableFuture<?> query) {
        run(1_000);
        assertThatThrownBy(() -> query.getNow(null))
                .cause()
                .isInstanceOfSatisfying(
                        ConsensusException.Rejected.class,
                        rejected -> assertThat(rejected.code()).contains("READS_TOO_LARGE"))
                .hasMessageContainingAll("4 MiB", "streaming()");
    }

    @Test
    void eachWayToReadIsLimitedInAQueryButNotInAStreamingViewOrACommand() {
        for (Function<TableReader, Long> way : WAYS) {
            reading = way;

            assertReadsTooMuch(cluster.call(only, replica -> replica.query(Bytes.EMPTY)));
            assertReadsTooMuch(read(way));
            assertThat(cluster.await(read(view -> way.apply(view.streaming())), SOON))
                    .isEqualTo(TEXT_COUNT);
            assertThat(command("read")).isEqualTo(TEXT_COUNT);
        }
    }

    @Test
    void aRemoteClientGetsTheCode() {
        SimulatedNode remote = node(PeerId.of("remote"));
        remote.start();
        run(1);

        assertReadsTooMuch(
                remote.call(() -> Client.open(remote.transport(), GROUP, ClientOptions.defaults(), remote.host())
                        .query(Bytes.EMPTY)));
    }

    @Test
    void theRowsThatAQueryReadsOnAnotherThreadCountToo() {
        assertReadsTooMuch(read(view -> CompletableFuture.supplyAsync(
                        () -> view.scan(TEXTS.all()).count(),
                        task -> Thread.ofPlatform().start(task))
                .join()));
    }

    @Test
    void aStreamingViewLeavesTheLimitOnTheOriginalOne() {
        assertReadsTooMuch(read(view -> view.streaming().scan(TEXTS.all()).count()
                + view.scan(TEXTS.all()).count()));
    }

    @Test
    void smallRowsCountWithTheirObjects() {
        command("numbers");

        assertReadsTooMuch(read(view -> view.scan(NUMBERS.all()).count()));
    }

    @Test
    void rowsThatOnlyTheLibrarySeesDoNotCount() {
        command("numbers");
        command("delete numbers");

        CompletableFuture<Long> found = read(view -> {
            try {
                view.writeTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return view.scan(BY_VALUE.all()).count();
        });

        assertThat(cluster.await(found, SOON)).isEqualTo(1);
    }

    private CompletableFuture<Long> readAndKeep(long rows) {
        return read(view -> {
            List<?> kept = view.scan(TEXTS.all()).limit(rows).toList();
            node(only).takes(Duration.ofSeconds(1));
            return (long) kept.size();
        });
    }

    @Test
    void concurrentQueriesShareTheLimitAndLeaveRoomForSmallerOnes() {
        List<CompletableFuture<Long>> large =
                Stream.generate(() -> readAndKeep(2_500)).limit(7).toList();
        run(100);
        CompletableFuture<Long> small = readAndKeep(500);
        run(3_000);

        assertThat(small).isCompletedWithValue(500L);
        assertThat(large)
                .filteredOn(CompletableFuture::isCompletedExceptionally)
                .hasSize(5)
                .allSatisfy(failed ->
                        assertThatThrownBy(failed::join).hasCauseInstanceOf(ConsensusException.Overloaded.class));
        // The queries have returned their bytes, whether they have failed or not.
        assertThat(cluster.await(readAndKeep(3_500), SOON)).isEqualTo(3_500);
    }
}
