// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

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
        try (KvNode _ = KvNode.start(settings);
                Jedis jedis = new Jedis("127.0.0.1", port, SOCKET_TIMEOUT_MILLIS)) {
            assertThat(jedis.set("greeting", "hello")).isEqualTo("OK");
            assertThat(jedis.info("consenso").lines())
                    .contains("engine:" + protocol.word(), "role:leader", "leader:a")
                    .anyMatch(line -> line.matches("epoch:[1-9][0-9]*"));
        }
        try (KvNode _ = KvNode.start(settings);
                Jedis jedis = new Jedis("127.0.0.1", port, SOCKET_TIMEOUT_MILLIS)) {
            assertThat(jedis.get("greeting")).isEqualTo("hello");
        }
    }

    @SuppressWarnings("try") // the test uses the node through its socket
    @Test
    void whatOneEngineWroteIsRefusedByTheOther() throws IOException {
        int peerPort = freePort();
        int port = freePort();
        try (KvNode _ = KvNode.start(settings(Protocol.RAFT, peerPort, port));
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
        return new KvNode.Settings(
                KvNode.network("a", "a=127.0.0.1:" + peerPort).build(),
                InetSocketAddress.createUnresolved("127.0.0.1", port),
                Optional.empty(),
                data,
                protocol.engine(Protocol.ELECTION_TIMEOUT.dividedBy(10)),
                ReadMode.LINEARIZABLE,
                ReplicaOptions.defaults(),
                KvNode.storage().build(),
                List.of(),
                List.of(),
                false,
                false);
    }

    private static int freePort() {
        return LocalCluster.freePorts(1).getFirst();
    }
}
