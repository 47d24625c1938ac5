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
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.IOError;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that input whose failure looks like that of a disk halts no replica, and that an error of RocksDB does. */
class BadInputTest extends ClusterTest<BadInputTest.Inventory> {
    private static final List<String> EXCEPTIONS = List.of("caused", "unchecked", "checked", "wrapped-error");
    private static final List<String> ERRORS = List.of("deep", "assertion", "io-error", "memory");

    /** Fails to encode a text that names a failure. */
    private static final Codec<String> TEXT = new Codec<>() {
        @Override
        public Bytes encode(String text) {
            return Bytes.ofUtf8(parse(text));
        }

        @Override
        public String decode(Bytes bytes) {
            return bytes.toUtf8();
        }
    };

    private static final Codec<String> PARSER = Codec.of(
            text -> Bytes.ofUtf8(text).toArray(),
            bytes -> parse(Bytes.wrap(bytes).toUtf8()));
    private static final Table<String, String> ROWS = Table.of("rows", TEXT, TEXT);

    private final List<Inventory> created = new ArrayList<>();

    /** A command names where its second word is used. */
    static final class Inventory extends RocksStateMachine<String, String, String, String> {
        Inventory() {
            super(Schema.of(Codec.UTF8, TEXT).withQueries(Codec.UTF8).withEvents(TEXT), ROWS);
        }

        @Override
        protected String apply(String command, Tables tables, CommandContext<String, String> context) {
            String[] words = command.split(" ", 2);
            tables.put(ROWS, "last", command);
            switch (words[0]) {
                case "key" -> tables.put(ROWS, words[1], "");
                case "value" -> tables.put(ROWS, "", words[1]);
                case "event" -> context.emit(words[1]);
                case "parsed" -> tables.put(ROWS, "", PARSER.decode(Bytes.ofUtf8(words[1])));
                case "own" -> tables.put(ROWS, "", parse(words[1]));
                default -> {}
            }
            return words[1];
        }

        @Override
        protected String answer(String key, TableView view) {
            return view.get(ROWS, parse(key)).orElse("none");
        }
    }

    private static String parse(String text) {
        IOException malformed = new IOException("malformed");
        return switch (text) {
            case "caused" -> throw new IllegalArgumentException("too long", malformed);
            case "unchecked" -> throw new UncheckedIOException(malformed);
            case "checked" -> BadInputTest.<RuntimeException>throwUndeclared(malformed);
            case "wrapped-error" -> throw new IllegalStateException(new IOError(malformed));
            case "deep" -> throw new StackOverflowError();
            case "assertion" -> throw new AssertionError("cannot happen");
            case "io-error" -> throw new IOError(malformed);
            case "memory" -> throw new OutOfMemoryError("Requested array size exceeds VM limit");
            default -> text;
        };
    }

    @SuppressWarnings("unchecked") // as other languages of the JVM throw
    private static <E extends Exception> String throwUndeclared(Exception thrown) throws E {
        throw (E) thrown;
    }

    BadInputTest() {
        options.servesClients(true);
    }

    @Override
    public Inventory machine(PeerId peer) {
        Inventory inventory = new Inventory();
        created.add(inventory);
        return inventory;
    }

    @Override
    public void forget() {}

    @AfterEach
    void closeMachines() {
        created.forEach(Inventory::close);
    }

    @Test
    void anExceptionOfACommandIsARejectionAlsoAfterARestart() {
        PeerId leader = startWithRow();
        for (String failure : EXCEPTIONS) {
            List.of("own ", "key ", "value ", "reply ").forEach(use -> assertRejected(leader, use + failure));
        }
        assertUnharmed();

        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(cluster::restart);
        cluster.awaitLeader(SOON);
        assertUnharmed();
    }

    @Test
    void aValueThatIsTooDeepForACodecIsRejected() {
        PeerId leader = startWithRow();
        List.of("key", "value", "reply", "event", "parsed").forEach(use -> assertRejected(leader, use + " deep"));
        assertUnharmed();
    }

    @Test
    void aQueryHaltsNothingWhateverItThrows() {
        PeerId leader = startWithRow();
        SimulatedNode remote = node(PeerId.of("remote"));
        remote.start();
        run(1);
        AtomicReference<Client> client = new AtomicReference<>();
        remote.run(() -> client.set(Client.open(remote.transport(), GROUP, ClientOptions.defaults(), remote.host())));
        for (List<String> failures : List.of(EXCEPTIONS, ERRORS)) {
            for (String failure : failures) {
                CompletableFuture<Bytes> query = ask(leader, failure);
                CompletableFuture<String> read =
                        cluster.call(leader, replica -> replica.read(TableView.class, _ -> parse(failure)));
                CompletableFuture<Bytes> asked =
                        remote.call(() -> client.get().query(Bytes.ofUtf8(failure), ReadMode.LINEARIZABLE));
                assertThatThrownBy(() -> cluster.await(asked, SOON)).isInstanceOf(ConsensusException.Rejected.class);
                runUntil(() -> query.isCompletedExceptionally() && read.isCompletedExceptionally());
            }
        }
        assertUnharmed();
    }

    @Test
    void anIoErrorOfACommandHalts() {
        PeerId only = start(1, 1);
        assertThatThrownBy(() -> cluster.await(send(only, "own io-error"), SOON))
                .isInstanceOf(ConsensusException.OutcomeUnknown.class);
        assertThat(cluster.isHalted(only)).isTrue();
    }

    @Test
    void anErrorThatRocksDbSeesInAQueryHaltsItsReplica() throws IOException {
        PeerId follower = others(startWithRow()).getFirst();
        cluster.awaitConverged(SOON);
        checkpoint(follower);
        for (Path file : RecordingDisk.filesIn(node(follower).disk().stateDirectory(GROUP))) {
            if (file.toString().endsWith(".sst")) {
                try (RandomAccessFile damaged = new RandomAccessFile(file.toFile(), "rw")) {
                    damaged.writeLong(-1);
                }
            }
        }

        assertThatThrownBy(() -> cluster.await(ask(follower, "last"), SOON))
                .isInstanceOf(ConsensusException.Halted.class)
                .hasMessageContaining("checksum");
        run(100);
        assertThat(cluster.halted()).containsOnlyKeys(follower);
    }

    private PeerId startWithRow() {
        PeerId leader = start(3, 1);
        cluster.await(send(leader, "reply good"), SOON);
        return leader;
    }

    private CompletableFuture<Bytes> ask(PeerId peer, String key) {
        return cluster.query(peer, Bytes.ofUtf8(key), ReadMode.LINEARIZABLE);
    }

    private void assertRejected(PeerId peer, String command) {
        assertThatThrownBy(() -> cluster.await(send(peer, command), SOON))
                .as(command)
                .isInstanceOf(ConsensusException.Rejected.class);
    }

    private void assertUnharmed() {
        run(3_000);
        assertThat(cluster.halted()).isEmpty();
        for (PeerId peer : cluster.peers()) {
            assertThat(cluster.await(ask(peer, "last"), SOON).toUtf8()).isEqualTo("reply good");
        }
    }
}
