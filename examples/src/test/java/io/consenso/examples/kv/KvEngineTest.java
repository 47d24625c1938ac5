// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.consenso.ReadMode;
import io.consenso.examples.LocalCluster;
import io.consenso.examples.Protocol;
import io.consenso.runtime.ReplicaOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

/** Tests the key-value store with each engine. */
class KvEngineTest {
    private static final int SOCKET_TIMEOUT_MILLIS = 30_000;

    @TempDir
    Path data;

    @SuppressWarnings("try") // the test uses the node through its socket
    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aNodeServesAndRemembersAndNamesItsEngine(Protocol protocol) throws IOException {
        int port = freePort();
        KvNode.Settings settings = settings(protocol, freePort(), port);
        try (KvNode node = KvNode.start(settings);
                Jedis jedis = new Jedis("127.0.0.1", port, SOCKET_TIMEOUT_MILLIS)) {
            assertThat(jedis.set("greeting", "hello")).isEqualTo("OK");
            assertThat(jedis.info("consenso").lines())
                    .contains("engine:" + protocol.word(), "role:leader", "leader:a")
                    .anyMatch(line -> line.matches("epoch:[1-9][0-9]*"));
        }
        try (KvNode node = KvNode.start(settings);
                Jedis jedis = new Jedis("127.0.0.1", port, SOCKET_TIMEOUT_MILLIS)) {
            assertThat(jedis.get("greeting")).isEqualTo("hello");
        }
    }

    @SuppressWarnings("try") // the test uses the node through its socket
    @Test
    void whatOneEngineWroteIsRefusedByTheOther() throws IOException {
        int peerPort = freePort();
        int port = freePort();
        try (KvNode node = KvNode.start(settings(Protocol.RAFT, peerPort, port));
                Jedis jedis = new Jedis("127.0.0.1", port, SOCKET_TIMEOUT_MILLIS)) {
            assertThat(jedis.set("greeting", "hello")).isEqualTo("OK");
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> KvNode.start(settings(Protocol.PAXOS, peerPort, port)))
                .withMessageContaining("the log was written by the engine raft");
    }

    @ParameterizedTest
    @ValueSource(strings = {"up", "node --id a --peers a=127.0.0.1:1 --resp 127.0.0.1:2 --data none"})
    void aWrongEngineIsOneLineThatNamesTheChoices(String command) {
        assertThat(errorsOf(Kv.BAD_USAGE, command + " --engine zab"))
                .containsExactly("kv: --engine is raft or paxos, not 'zab'");
    }

    @SuppressWarnings("try") // the test uses the node through its socket
    @Tag("process")
    @ParameterizedTest
    @EnumSource(Protocol.class)
    void recoverRefusesAnotherNodeOrEngineAndAGroupThatIsNotLost(Protocol protocol) throws IOException {
        int peerPort = freePort();
        int port = freePort();
        try (KvNode node = KvNode.start(settings(protocol, peerPort, port));
                Jedis jedis = new Jedis("127.0.0.1", port, SOCKET_TIMEOUT_MILLIS)) {
            assertThat(jedis.set("greeting", "hello")).isEqualTo("OK");
        }
        String recover = "recover --data=" + data + " --peers=%1$s=127.0.0.1:" + peerPort + " --id=%1$s --engine=%2$s";
        Protocol other = protocol == Protocol.RAFT ? Protocol.PAXOS : Protocol.RAFT;
        assertThat(errorsOf(1, recover.formatted("b", protocol.word()) + " --yes"))
                .containsExactly("kv: " + data + " belongs to a, not to b");
        assertThat(errorsOf(Kv.BAD_USAGE, recover.formatted("a", other.word()) + " --yes"))
                .singleElement(STRING)
                .startsWith("kv: ")
                .contains("written by the engine " + protocol.word());
        // The only voter needs no recovery. The report says so on the standard output.
        assertThat(errorsOf(1, recover.formatted("a", protocol.word()))).isEmpty();
        try (KvNode node = KvNode.start(settings(protocol, peerPort, port));
                Jedis jedis = new Jedis("127.0.0.1", port, SOCKET_TIMEOUT_MILLIS)) {
            assertThat(jedis.get("greeting")).isEqualTo("hello");
        }
    }

    @SuppressWarnings("try") // the test uses the nodes through a socket
    @Tag("long")
    @Test
    void recoverEndsWithTheAdviceForKv() throws IOException {
        List<Integer> ports = LocalCluster.freePorts(4);
        String peers = "a=127.0.0.1:" + ports.get(0) + ",b=127.0.0.1:" + ports.get(1);
        try (KvNode a = KvNode.start(settings(Protocol.RAFT, "a", peers, ports.get(2), data.resolve("a")));
                KvNode b = KvNode.start(settings(Protocol.RAFT, "b", peers, ports.get(3), data.resolve("b")));
                Jedis jedis = new Jedis("127.0.0.1", ports.get(2), SOCKET_TIMEOUT_MILLIS)) {
            assertThat(jedis.set("greeting", "hello")).isEqualTo("OK");
        }
        String recover = "recover --id=a --peers=" + peers + " --data=" + data.resolve("a");
        assertThat(outputOf(recover))
                .filteredOn(line -> line.startsWith("Nothing has changed."))
                .containsExactly("Nothing has changed. To continue with a alone, repeat the command with --yes.");
        assertThat(outputOf(recover + " --yes"))
                .filteredOn(line -> line.startsWith("Done."))
                .containsExactly("Done. Start a as before. It is the only member. Add others with 'consenso add'.");
    }

    private static List<String> outputOf(String command) {
        PrintStream before = System.out;
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        System.setOut(new PrintStream(said, true, StandardCharsets.UTF_8));
        try {
            assertThat(Kv.execute(command.split(" ", -1))).as("%s", said).isZero();
        } finally {
            System.setOut(before);
        }
        return said.toString(StandardCharsets.UTF_8).lines().toList();
    }

    private static List<String> errorsOf(int exitCode, String command) {
        PrintStream before = System.err;
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        System.setErr(new PrintStream(said, true, StandardCharsets.UTF_8));
        try {
            assertThat(Kv.execute(command.split(" ", -1))).as("%s", said).isEqualTo(exitCode);
        } finally {
            System.setErr(before);
        }
        return said.toString(StandardCharsets.UTF_8).lines().toList();
    }

    @Test
    void eachEngineHasADirectoryOfItsOwn() {
        assertThat(UpCommand.defaultData(Protocol.RAFT)).isEqualTo(Path.of("data", "kv"));
        assertThat(UpCommand.defaultData(Protocol.PAXOS)).isEqualTo(Path.of("data", "kv-paxos"));
    }

    private KvNode.Settings settings(Protocol protocol, int peerPort, int port) {
        return settings(protocol, "a", "a=127.0.0.1:" + peerPort, port, data);
    }

    private static KvNode.Settings settings(Protocol protocol, String id, String peers, int port, Path directory) {
        return new KvNode.Settings(
                KvNode.network(id, peers, null).build(),
                InetSocketAddress.createUnresolved("127.0.0.1", port),
                Optional.empty(),
                directory,
                protocol.engine(Protocol.ELECTION_TIMEOUT.dividedBy(10)),
                ReadMode.LINEARIZABLE,
                ReplicaOptions.defaults(),
                KvNode.storage().build(),
                List.of(),
                List.of(),
                false, false);
    }

    private static int freePort() {
        return LocalCluster.freePorts(1).get(0);
    }
}
