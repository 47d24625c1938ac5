// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.CommandContext;
import io.consenso.DecidingStateMachine;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.Schema;
import io.consenso.StateMachine;
import io.consenso.StateView;
import io.consenso.ViewableState;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the version of the group selects the encoding of JSON, so that no member differs from one of 0.4. */
class LegacyEncodingTest extends ClusterTest<ReplicatedState> {
    private static final PeerId FIRST = PeerId.of("n1");
    private static final PeerId REMOTE = PeerId.of("remote");
    private static final Codec<Pay> PAY = Jackson2Codec.of(Pay.class);
    private static final Codec<Pay[]> ALL = Jackson2Codec.of(Pay[].class);
    private static final Pay FREE = new Pay(0);

    private Supplier<ReplicatedState> machines = Ledger::new;

    /** Has a default, like a data class of Kotlin. */
    record Pay(long fee) {
        @JsonCreator
        static Pay of(@JsonProperty("fee") @Nullable Long fee) {
            return new Pay(fee == null ? 150 : fee);
        }
    }

    /** Keeps payments in the heap. */
    abstract static class Payments {
        final List<Pay> all = new ArrayList<>();
        String written = "";

        public Bytes query(Bytes query) {
            return query;
        }

        public ReplicatedState.Snapshot snapshot() {
            Pay[] captured = all.toArray(Pay[]::new);
            return out -> {
                Bytes state = ALL.encode(captured);
                written = state.toUtf8();
                state.writeTo(out);
            };
        }

        public void restore(InputStream in) throws IOException {
            all.clear();
            all.addAll(List.of(ALL.decode(Bytes.readFrom(in))));
        }
    }

    static class Ledger extends Payments implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            all.add(
                    switch (command.payload().toUtf8()) {
                        case "compute" -> FREE;
                        case "encode" -> PAY.decode(PAY.encode(FREE));
                        default -> PAY.decode(command.payload());
                    });
            return Bytes.EMPTY;
        }
    }

    static final class ViewableLedger extends Ledger implements ViewableState {
        @Override
        public StateView view(long index) {
            ReplicatedState.Snapshot captured = snapshot();
            return new StateView() {
                @Override
                public Bytes query(Bytes query) {
                    return query;
                }

                @Override
                public boolean writeTo(OutputStream out) throws IOException {
                    captured.writeTo(out);
                    return true;
                }
            };
        }
    }

    static final class DecidingLedger extends Payments implements DecidingStateMachine {
        @Override
        public Bytes decide(Bytes command) {
            return PAY.encode(FREE);
        }

        @Override
        public Bytes apply(Command command, Bytes decision) {
            all.add(PAY.decode(decision));
            return Bytes.EMPTY;
        }
    }

    /** Counts the commands in the row of {@link #FREE}, and replies with what its ranges contain. */
    static final class Counts extends RocksStateMachine<Bytes, Bytes, String, Bytes> {
        private static final Table<Pay, Long> ROWS = Table.of("rows", PAY, Codec.LONG);

        Counts() {
            super(Schema.of(Codec.BYTES, Codec.UTF8), ROWS);
        }

        @Override
        protected String apply(Bytes command, Tables tables, CommandContext<Bytes, Bytes> context) {
            tables.put(ROWS, FREE, tables.get(ROWS, FREE).orElse(0L) + 1);
            return Stream.of(ROWS.all().until(FREE), ROWS.all().from(FREE))
                    .map(range -> tables.scan(range).map(Map.Entry::getValue).toList())
                    .toList()
                    .toString();
        }
    }

    @BeforeEach
    void serveClients() {
        options.servesClients(true);
    }

    @Override
    public ReplicatedState machine(PeerId peer) {
        return machines.get();
    }

    @Override
    public void forget() {}

    @Test
    void theEncodingChangesAtOneEntryAlsoInAReplay() {
        startAtVersion4();
        assertFeesAfter(send(FIRST, "encode"), 150L);

        upgrade();
        assertFeesAfter(send(FIRST, "encode"), 150L, 0L);
        checkpoint(FIRST);

        restartAll();
        assertFeesAfter(send(FIRST, "encode"), 150L, 0L, 0L);
    }

    @Test
    void aMemberSendsTheEncodingOfItsGroupAlsoBeforeItHasReplayedItsLog() {
        startAtVersion4();
        assertFeesAfter(cluster.propose(FIRST, PAY.encode(FREE)), 150L);

        upgrade();
        cluster.crash(FIRST);
        cluster.restart(FIRST);
        runUntil(() -> cluster.replica(FIRST).isPresent());
        assertFeesAfter(cluster.propose(FIRST, PAY.encode(FREE)), 150L, 0L);
    }

    @Test
    void aClientChangesItsEncodingWhenTheOperatorRaisesTheVersion() {
        startAtVersion4();
        options.autoRaiseVersion(false);
        upgrade();
        Client client = openClient();
        assertFeesAfter(node(REMOTE).call(() -> client.propose(PAY.encode(FREE))), 150L);

        cluster.await(node(REMOTE).call(() -> client.admin().raiseVersion()), SOON);
        assertFeesAfter(node(REMOTE).call(() -> client.propose(PAY.encode(FREE))), 150L, 0L);
    }

    @Test
    void aLeaderDecidesInTheEncodingOfItsGroup() {
        machines = DecidingLedger::new;
        startAtVersion4();
        assertFeesAfter(send(FIRST, "any"), 150L);
    }

    @Test
    void aSnapshotKeepsTheHeapAsItIsAtAnyVersion() {
        startAtVersion4();
        assertFeesAfter(send(FIRST, "compute"), 0L);
        checkpoint(FIRST);

        restartAll();
        assertFeesAfter(send(FIRST, "compute"), 0L, 0L);
    }

    @Test
    void aCheckDigestsSnapshotsAndViewsInTheEncodingOfTheGroup() {
        Stream.<Supplier<ReplicatedState>>of(Ledger::new, ViewableLedger::new).forEach(kind -> {
            machines = kind;
            startAtVersion4();
            assertFeesAfter(send(FIRST, "compute"), 0L);
            Client client = openClient();
            assertThat(checkedState(client)).isEqualTo("[{}]");

            upgrade();
            assertThat(checkedState(client)).isEqualTo("[{\"fee\":0}]");
        });
    }

    @Test
    @Tag("slow")
    void theFirstCommandsOfANewGroupLoseNothing() {
        for (int seed = 0; seed < 12; seed++) {
            prepare(seed == 0 ? 1 : 3, seed);
            delayMessages(1, 10L * seed);
            cluster.start();
            runUntil(() -> cluster.replica(FIRST).isPresent());
            Client client = openClient();
            assertFeesAfter(
                    CompletableFuture.allOf(
                            cluster.propose(FIRST, PAY.encode(FREE)),
                            send(FIRST, "encode"),
                            node(REMOTE).call(() -> client.propose(PAY.encode(FREE)))),
                    0L,
                    0L,
                    0L);
        }
    }

    @Test
    @Tag("slow")
    void aRowKeepsItsLegacyKeyAndPassesTheManifest() {
        machines = Counts::new;
        startAtVersion4();
        assertThat(cluster.await(send(FIRST, "count"), SOON).toUtf8()).isEqualTo("[[], [1]]");
        checkpoint(FIRST);

        upgrade();
        assertThat(cluster.await(send(FIRST, "count"), SOON).toUtf8()).isEqualTo("[[], [2]]");
        checkpoint(FIRST);

        restartAll();
        assertThat(cluster.await(send(FIRST, "count"), SOON).toUtf8()).isEqualTo("[[], [3]]");
        assertThat(cluster.halted()).isEmpty();
    }

    private void startAtVersion4() {
        prepare(3, 1);
        cluster.options(
                peer -> options.libraryVersion(peer.equals(FIRST) ? 5 : 4).build());
        cluster.start();
        cluster.awaitLeader(SOON);
        run(1_000);
    }

    private void upgrade() {
        cluster.options(peer -> options.libraryVersion(5).build());
        restartAll();
    }

    private void restartAll() {
        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(cluster::restart);
        run(10_000);
    }

    private Client openClient() {
        SimulatedNode process = node(REMOTE);
        process.start();
        run(1);
        return cluster.await(
                process.call(() -> CompletableFuture.completedFuture(
                        Client.open(process.transport(), GROUP, ClientOptions.defaults(), process.host()))),
                SOON);
    }

    private String checkedState(Client client) {
        cluster.await(node(REMOTE).call(() -> client.admin().check()), SOON);
        run(1_000);
        return ((Payments) cluster.machine(FIRST)).written;
    }

    private void assertFeesAfter(CompletableFuture<?> command, Long... expected) {
        cluster.await(command, SOON);
        cluster.awaitConverged(SOON);
        for (PeerId peer : cluster.peers()) {
            assertThat(((Payments) cluster.machine(peer)).all)
                    .extracting(Pay::fee)
                    .containsExactly(expected);
        }
    }
}
