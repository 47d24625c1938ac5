// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException.Rejected;
import io.consenso.PeerId;
import io.consenso.Schema;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.runtime.Backup;
import io.consenso.spi.ArchiveStore;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests idempotency keys in backups, archives and replays. */
@Tag("slow")
class KeyedHistoryTest extends ArchivedGroupTest {
    private static final Schema<String, Bytes, String, Bytes> SCHEMA = Schema.of(Codec.UTF8, Codec.UTF8);
    private static final Table<String, Long> BALANCE = Table.of("balance", String.class, Codec.LONG);
    private static final String[] COMMANDS = {"a -5", "b 7", "c -9", "d 20"};
    private static final List<String> OUTCOMES = List.of("rejected", "7", "rejected", "27");

    private Client client;

    /** A command is a key and an amount. */
    private static final class Till extends RocksStateMachine<String, Bytes, String, Bytes> {
        Till() {
            super(SCHEMA, BALANCE);
        }

        @Override
        protected Optional<String> idempotencyKey(String command, int version) {
            return Optional.of(command.split(" ", -1)[0]);
        }

        @Override
        protected String apply(String command, Tables tables, CommandContext<String, Bytes> context) {
            long balance = tables.get(BALANCE, "").orElse(0L) + Long.parseLong(command.split(" ", -1)[1]);
            if (balance < 0) {
                throw new Rejected("OVERDRAFT", "too little money");
            }
            tables.put(BALANCE, "", balance);
            return String.valueOf(balance);
        }
    }

    private interface Restore {
        void into(Storage storage, String group, PeerId self) throws IOException;
    }

    @BeforeEach
    void sendKeysAroundASnapshot() {
        options.servesClients(true);
        start(Till::new);
        send(COMMANDS[0], COMMANDS[1]);
        snapshot();
        assertThat(send(COMMANDS)).isEqualTo(OUTCOMES);
    }

    private <T> T remotely(Function<Client, CompletableFuture<T>> request) {
        SimulatedNode remote = simulation.node(PeerId.of("remote"));
        if (client == null) {
            remote.run(() ->
                    client = Client.open(remote.transport(), cluster.name(), ClientOptions.defaults(), remote.host()));
            rest();
        }
        return cluster.await(remote.call(() -> request.apply(client)), LIMIT);
    }

    private void assertKeysSurvive(Restore restore) {
        String group = cluster.name();
        simulation.close();
        simulation = new Simulation(2);
        cluster = SimulatedCluster.of(simulation, engine(), 1, Till::new)
                .storage((node, storage) -> {
                    try {
                        restore.into(storage, group, node.peer());
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                    return storage;
                })
                .start();
        rest();
        assertThat(send(COMMANDS)).isEqualTo(OUTCOMES);
        assertThat(send("b 8", "e 1")).containsExactly("rejected", "28");
    }

    @Test
    void aRemoteClientGetsTheFirstOutcomeAndACheckFindsEqualStates() {
        assertThat(remotely(client -> client.propose(Bytes.ofUtf8("b 7"))).toUtf8())
                .isEqualTo("7");
        long index = remotely(client -> client.admin().check());
        rest();
        assertThat(cluster.peers().stream()
                        .map(peer -> remotely(client -> client.admin().checked(peer, index)))
                        .distinct())
                .singleElement()
                .satisfies(digest -> assertThat(digest.value()).isPresent());
    }

    @Test
    void aRestoredBackupKnowsTheKeys() {
        var backup = new ByteArrayOutputStream();
        remotely(client -> client.admin().backup(backup));
        assertKeysSurvive((storage, group, self) ->
                Backup.restore(new ByteArrayInputStream(backup.toByteArray()), storage, group, self));
    }

    @Test
    void aRestoredArchiveKnowsTheKeys() {
        assertKeysSurvive((storage, group, self) -> {
            try (ArchiveStore store = ArchiveStore.open(archive.toString())) {
                Backup.restoreArchive(store, "latest", "", storage, group, self);
            }
        });
    }

    @Test
    void aReplayGivesRetriesTheFirstOutcome() throws IOException {
        try (var replay = archived().start(SCHEMA, new Till())) {
            var steps = replay.steps().toList();
            assertThat(steps).map(step -> step.reply().orElse("rejected")).endsWith("rejected", "7", "rejected", "27");
            assertThat(steps.get(steps.size() - 3).encodedRows()).isEmpty();
            assertThat(steps.getLast().toString()).contains("d 20");
        }
        try (var replay = archived().start(SCHEMA, new Till())) {
            assertThat(replay.compareWithSeals().difference()).isEmpty();
        }
    }
}
