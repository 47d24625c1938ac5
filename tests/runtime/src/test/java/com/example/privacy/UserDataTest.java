// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package com.example.privacy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.SimpleStateMachine;
import io.consenso.client.Client;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.feed.Consumers;
import io.consenso.spi.Transport;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableIndex;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.tests.fixtures.FreePorts;
import io.consenso.tests.fixtures.RealGroup;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * Plants a marker in the data, causes a failure, and looks for the marker in all that operators and other callers see. The
 * nodes are real, because a simulation shows the values.
 */
@Tag("process")
final class UserDataTest {
    private static final String MARKER = "DE89370400440532013000";
    private static final String MARKER_IN_HEX =
            HexFormat.of().formatHex(MARKER.substring(0, 8).getBytes(StandardCharsets.UTF_8));

    private final Path directory;
    private final Map<PeerId, InetSocketAddress> peers = new LinkedHashMap<>();
    private final List<Node> nodes = new ArrayList<>();
    private final List<Replica> replicas = new ArrayList<>();
    private final Recorder log = new Recorder("io.consenso", Level.DEBUG);
    private final Recorder dataLog = new Recorder("io.consenso.data", Level.TRACE);

    UserDataTest(@TempDir Path directory) {
        this.directory = directory;
    }

    /** Keeps the events of a logger, with their stack traces, from all other appenders. */
    private static final class Recorder extends AppenderBase<ILoggingEvent> {
        private final Logger logger;
        private final Level level;
        private final StringBuilder text = new StringBuilder();

        Recorder(String name, Level level) {
            logger = (Logger) LoggerFactory.getLogger(name);
            this.level = level;
        }

        void attach() {
            start();
            logger.setLevel(level);
            logger.setAdditive(false);
            logger.addAppender(this);
        }

        void detach() {
            logger.detachAppender(this);
            logger.setAdditive(true);
            logger.setLevel(null);
        }

        @Override
        protected synchronized void append(ILoggingEvent event) {
            text.append(event.getFormattedMessage()).append('\n');
            text.append(ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }

        synchronized String text() {
            return text.toString();
        }
    }

    @BeforeEach
    void listen() {
        log.attach();
        dataLog.attach();
    }

    @AfterEach
    void close() throws IOException {
        try {
            stop();
        } finally {
            log.detach();
            dataLog.detach();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "reply, another reply",
        "row, a row of accounts",
        "event, an event",
        "timer, a timer",
        "lease, a lease timer"
    })
    void aBuildThatDiffersFromItsLog(String verb, String difference) throws Exception {
        start(new Accounts(""));
        propose(verb + " " + MARKER).join();
        // The entry of the next command carries the seal.
        propose("nothing else").join();
        Replica other = restartWithoutSnapshot(new Accounts("0"));
        RealGroup.await(() -> !other.health().isLive());

        assertHidden(difference);
        assertThat(other.health().problem().orElseThrow()).containsPattern("entry \\d+");
        assertThat(trace(other.status().fault().orElseThrow())).doesNotContain(MARKER);
    }

    @Test
    void aReplicaThatDiffersFromTheOthers() throws Exception {
        start(new Accounts(""), new Accounts(""), new Accounts("0"));
        var _ = propose("row " + MARKER);
        RealGroup.await(() -> !replicas.getLast().health().isLive());
        assertHidden("differ from the majority");
    }

    @Test
    void aCommandThatThrows() throws Exception {
        start(new Accounts(""));
        assertThatThrownBy(propose("parse " + MARKER)::join).hasMessageContaining(MARKER);
        assertHidden("java.lang.NumberFormatException", Accounts.class.getName() + ".apply");
    }

    @Test
    void aCommandThatCannotBeDecoded() throws Exception {
        start(new Accounts(""));
        assertThatThrownBy(() -> propose(MARKER).join()).hasStackTraceContaining("Rejected");
        assertHidden("cannot be decoded");
    }

    @Test
    void anErrorThatHaltsTheReplica() throws Exception {
        Replica replica = start(new Accounts(""));
        var _ = propose("crash " + MARKER);
        RealGroup.await(() -> log.text().contains("halted"));

        assertHidden("halted: java.lang.AssertionError");
        assertThat(catchThrowable(propose("nothing else")::join))
                .hasCauseInstanceOf(ConsensusException.Halted.class)
                .satisfies(ofOtherCaller -> assertThat(trace(ofOtherCaller)).doesNotContain(MARKER));
        assertThat(replica.status().fault().orElseThrow()).isInstanceOf(AssertionError.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"parse", "reject"})
    void aTimerThatThrows(String verb) throws Exception {
        start(new Accounts(""));
        propose("later " + verb + " " + MARKER).join();
        RealGroup.await(() -> log.text().contains("threw at entry"));
        assertHidden("a timer threw at entry");
    }

    @Test
    void aConsumerThatThrows() throws Exception {
        Replica replica = start(new Accounts(""));
        replica.typed(Accounts.SCHEMA).consume("mail", event -> {
            throw new IOException("cannot send " + event.value());
        });
        propose("event " + MARKER).join();
        RealGroup.await(() -> replica.advice().isPresent() && log.text().contains("attempt"));
        assertHidden("the consumer mail", "java.io.IOException");

        try (Transport transport =
                        NettyTransport.client(replica.node().transport().address());
                Client administrator = Client.open(transport, "bank")) {
            Bytes shown = administrator
                    .admin()
                    .inspect(Consumers.FAILURE, Bytes.ofUtf8("mail"))
                    .join();
            assertThat(shown.toUtf8()).contains("cannot send " + MARKER);
        }
    }

    @Test
    void aSnapshotThatThrows() throws Exception {
        Replica replica = start(new WithoutSnapshots());
        propose(MARKER).join();
        assertThat(replica.checkpoint()).failsWithin(Duration.ofMinutes(1));
        RealGroup.await(() -> replica.advice().isPresent());
        assertHidden("cannot take a snapshot");
    }

    @Test
    void aMigrationThatThrows() throws Exception {
        // A method reference leaves no frame of the application in the stack trace.
        Function<String, Long> number = Long::valueOf;
        migrate(Accounts.ACCOUNTS.index("number", Long.class, number));
        assertHidden("accounts#number", "java.lang.NumberFormatException");
    }

    @Test
    void aMigrationThatFindsDuplicates() throws Exception {
        migrate(Accounts.ACCOUNTS.index("length", Integer.class, String::length).unique());
        assertHidden("accounts#length", "the same key");
    }

    @Test
    void aCodecThatCannotReadTheStoredRows() throws Exception {
        start(new Accounts(""));
        propose("row " + MARKER).join();
        replicas.getFirst().checkpoint().join();
        stop();

        assertThat(trace(catchThrowable(() -> open(ReplicaOptions.builder().build(), new WithNumbers()))))
                .contains("cannot read the stored values of accounts")
                .doesNotContain(MARKER);
        assertThat(log.text()).doesNotContain(MARKER);
        assertThat(dataLog.text()).contains(MARKER);
    }

    @Test
    void theLevelDebugShowsNoData() throws Exception {
        dataLog.detach();
        start(new Accounts(""));
        assertThatThrownBy(propose("parse " + MARKER)::join).hasMessageContaining(MARKER);
        assertThat(log.text()).contains("NumberFormatException").doesNotContain(MARKER);
    }

    private static final class WithNumbers extends RocksStateMachine<String, String, String, String> {
        private static final Codec<Long> DIGITS = Codec.of(
                number -> number.toString().getBytes(StandardCharsets.UTF_8),
                bytes -> Long.valueOf(new String(bytes, StandardCharsets.UTF_8)));

        WithNumbers() {
            super(Accounts.SCHEMA, Table.of("accounts", String.class, DIGITS));
        }

        @Override
        protected String apply(String command, Tables tables, CommandContext<String, String> context) {
            return "";
        }
    }

    private static final class WithoutSnapshots extends SimpleStateMachine<String, String> {
        private String last = "";

        WithoutSnapshots() {
            super(Codec.UTF8, Codec.UTF8);
        }

        @Override
        protected String apply(String command) {
            last = command;
            return "";
        }

        @Override
        public Snapshot snapshot() {
            return (OutputStream _) -> {
                throw new IOException("cannot write " + last);
            };
        }

        @Override
        public void restore(InputStream in) {}
    }

    private void migrate(TableIndex<?, String, String> index) throws Exception {
        start(new Accounts(""));
        propose("row " + MARKER + "a").join();
        propose("row " + MARKER + "b").join();
        stop();
        Replica replica = open(ReplicaOptions.builder().version(2).build(), new Accounts(index));
        RealGroup.await(() -> replica.migration().flatMap(now -> now.problem()).isPresent());
    }

    /** Requires these texts, and the marker only in the log that an administrator has turned on. */
    private void assertHidden(String... expected) {
        StringBuilder seen = new StringBuilder(log.text());
        for (Replica replica : replicas) {
            seen.append(List.of(
                    replica.health(), replica.advice(), replica.holds(), replica.migration(), replica.divergences()));
            seen.append(replica.admin()
                    .members()
                    .handle((members, failure) -> failure == null ? members.toString() : trace(failure))
                    .join());
        }
        Thread.getAllStackTraces().keySet().forEach(thread -> seen.append(thread.getName()));
        assertThat(seen.toString()).doesNotContain(MARKER, MARKER_IN_HEX).contains(expected);
        assertThat(dataLog.text()).contains(MARKER);
    }

    private static String trace(Throwable thrown) {
        StringWriter text = new StringWriter();
        thrown.printStackTrace(new PrintWriter(text));
        return text.toString();
    }

    private CompletableFuture<Bytes> propose(String command) {
        return replicas.getFirst().propose(Bytes.ofUtf8(command));
    }

    private Replica start(ReplicatedState... machines) throws Exception {
        while (peers.size() < machines.length) {
            peers.put(PeerId.of("n" + peers.size()), FreePorts.nextAddress());
        }
        open(ReplicaOptions.builder().servesClients(true).snapshotOnClose(false).build(), machines);
        for (Replica replica : replicas) {
            replica.awaitReady(Duration.ofMinutes(1));
        }
        return replicas.getFirst();
    }

    private Replica restartWithoutSnapshot(ReplicatedState machine) throws IOException {
        stop();
        return open(ReplicaOptions.builder().build(), machine);
    }

    private Replica open(ReplicaOptions options, ReplicatedState... machines) throws IOException {
        for (PeerId id : peers.keySet()) {
            nodes.add(Node.start(NettyTransport.bind(id, peers), RocksStorage.at(directory.resolve(id.value()))));
        }
        for (Node node : nodes) {
            replicas.add(node.replica("bank")
                    .engine(Raft.engine())
                    .stateMachine(machines[replicas.size()])
                    .options(options)
                    .start());
        }
        return replicas.getFirst();
    }

    private void stop() throws IOException {
        for (Node node : nodes) {
            node.close();
        }
        nodes.clear();
        replicas.clear();
    }
}
