// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static io.consenso.tests.fixtures.RealGroup.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException.Rejected;
import io.consenso.PeerId;
import io.consenso.Schema;
import io.consenso.jackson3.Jackson3Codec;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.testkit.replay.LogReplay;
import io.consenso.tests.fixtures.FreePorts;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs "Repair the data" of the guide "Fix a bug in production". */
@Tag("process")
class RepairTest {
    private static final PeerId SELF = PeerId.of("a");
    private static final Schema<Deposit, Bytes, Long, Bytes> SCHEMA =
            Schema.of(Jackson3Codec.of(Deposit.class), Codec.LONG);
    private static final Table<String, Long> BALANCES = Table.of("balances", String.class, Codec.LONG);

    private final Path data;
    private final String archive;

    record Deposit(String key, String account, long amount) {}

    private static final class Account extends RocksStateMachine<Deposit, Bytes, Long, Bytes> {
        Account() {
            super(SCHEMA, BALANCES);
        }

        @Override
        protected Optional<String> idempotencyKey(Deposit deposit, int version) {
            return Optional.of(deposit.key());
        }

        @Override
        protected Long apply(Deposit deposit, Tables tables, CommandContext<Deposit, Bytes> context) {
            long fee = tables.version() < 2 ? 10 : 1;
            long balance = tables.get(BALANCES, deposit.account()).orElse(0L) + deposit.amount() - fee;
            tables.put(BALANCES, deposit.account(), balance);
            if (deposit.amount() < fee) { // After the write, so that the replay must not report an undone one.
                throw new Rejected("the amount is below the fee");
            }
            return balance;
        }
    }

    RepairTest(@TempDir Path directory) {
        data = directory.resolve("data");
        archive = directory.resolve("archive").toString();
    }

    @Test
    void countsEachFaultyDepositOnce() throws Exception {
        var first = new Deposit("1", "ann", 100);
        Instant deployed;
        try (Node node = node()) {
            var account = start(node, 1).typed(SCHEMA);
            account.propose(new Deposit("0", "earlier", 100)).get();
            deployed = Instant.now();
            await(() -> System.currentTimeMillis() > deployed.toEpochMilli());
            for (Deposit deposit : List.of(first, first, new Deposit("2", "ann", 100), new Deposit("3", "bob", 50))) {
                account.propose(deposit).get();
            }
            assertThatThrownBy(() -> account.propose(new Deposit("4", "bob", 5)).get())
                    .hasMessageContaining("below the fee");
        }
        try (Node node = node()) {
            Replica replica = start(node, 2);
            var account = replica.typed(SCHEMA);
            await(() -> replica.status().version().application() == 2);
            assertThat(account.propose(first).get()).isEqualTo(90);
            assertThat(account.propose(new Deposit("5", "ann", 100)).get()).isEqualTo(279);
            await(() -> archivedCommands() == 8);
        }

        assertThat(refunds(deployed)).isEqualTo(Map.of("ann", 18L, "bob", 9L));
    }

    private Map<String, Long> refunds(Instant deployed) throws IOException {
        // tag::refunds[]
        Map<String, Long> refunds = new HashMap<>();
        try (var replay = LogReplay.ofArchive(archive, "account").from(deployed).start(SCHEMA, new Account())) {
            replay.steps()
                    .filter(step -> step.version() < 2)
                    .flatMap(step -> step.rows(BALANCES).keySet().stream())
                    .forEach(account -> refunds.merge(account, 9L, Long::sum));
        }
        // end::refunds[]
        return refunds;
    }

    private long archivedCommands() {
        try (var replay = LogReplay.ofArchive(archive, "account").start(SCHEMA, new Account())) {
            return replay.steps().filter(step -> step.command().isPresent()).count();
        } catch (IOException _) {
            return 0; // The first upload has not arrived yet.
        }
    }

    private Node node() throws IOException {
        return Node.start(NettyTransport.bind(SELF, Map.of(SELF, FreePorts.nextAddress())), RocksStorage.at(data));
    }

    private Replica start(Node node, int version) throws Exception {
        Replica replica = node.replica("account")
                .engine(Raft.engine())
                .stateMachine(new Account())
                .options(ReplicaOptions.builder()
                        .version(version)
                        .archive(archive)
                        .archiveInterval(Duration.ofMillis(100))
                        .build())
                .start();
        replica.awaitReady(Duration.ofMinutes(1));
        return replica;
    }
}
