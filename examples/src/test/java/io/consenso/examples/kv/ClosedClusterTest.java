// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import static io.consenso.examples.kv.ClusterNodes.HOST;
import static io.consenso.examples.kv.ClusterNodes.IDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.consenso.examples.ExampleCommand;
import io.consenso.examples.kv.internal.server.RespClient;
import io.consenso.transport.netty.ClusterSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;

/** Runs clients against three nodes with partitions, a secret and a password. */
@Tag("process")
class ClosedClusterTest {
    private static final String PASSWORD = "open sesame";
    private static final List<String> KEYS =
            IntStream.range(0, 20).mapToObj(number -> "key" + number).toList();

    @TempDir
    static Path data;

    private static ClusterNodes nodes;
    private static String passwordFlag;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        ClusterSecret.create(data.resolve("secret"));
        passwordFlag = "--resp-password-file=" + Files.writeString(data.resolve("password"), PASSWORD + "\n");
        nodes = new ClusterNodes(
                data, "--partitions=3", "--copies=2", "--secret-file=" + data.resolve("secret"), passwordFlag);
        nodes.sendPassword(PASSWORD);
        nodes.startAll();
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @Test
    void aClientWithoutThePasswordLearnsNothingAboutTheCluster() throws IOException {
        for (String id : IDS) {
            assertThat(RespClient.exchange(
                            nodes.port(id), "CLUSTER NODES\nASKING\nREADONLY\nGET key0\nFLUSHALL\nINFO\n"))
                    .isEqualTo("-NOAUTH Authentication required.\r\n".repeat(6));
        }
    }

    @Test
    void jedisReachesEveryPartition() {
        try (RedisClusterClient jedis = RedisClusterClient.builder()
                .nodes(Set.of(new HostAndPort(HOST, nodes.port("a"))))
                .clientConfig(
                        DefaultJedisClientConfig.builder().password(PASSWORD).build())
                .build()) {
            KEYS.forEach(key -> jedis.set(key, key));

            assertThat(KEYS).map(jedis::get).isEqualTo(KEYS);
        }
    }

    @Test
    void redisCliFollowsRedirections() throws IOException, InterruptedException {
        assumeTrue(
                System.getenv("CI") != null
                        || new ProcessBuilder("sh", "-c", "command -v redis-cli")
                                        .start()
                                        .waitFor()
                                == 0,
                "needs redis-cli");
        for (String id : IDS) {
            var command =
                    new ProcessBuilder("redis-cli", "-c", "-p", Integer.toString(nodes.port(id)), "incr", "calls");
            command.environment().put("REDISCLI_AUTH", PASSWORD);

            assertThat(new String(
                            command.redirectErrorStream(true)
                                    .start()
                                    .getInputStream()
                                    .readAllBytes(),
                            UTF_8))
                    .isEqualTo(IDS.indexOf(id) + 1 + "\n");
        }
    }

    @Test
    void loadSendsThePassword() throws IOException {
        String text = "--file=" + Files.writeString(data.resolve("text"), "to be or not to be");
        String to = "--to=" + HOST + ":" + nodes.port("b");

        assertThat(ExampleCommand.of(new LoadCommand()).execute(text, to)).isEqualTo(1);
        assertThat(ExampleCommand.of(new LoadCommand()).execute(text, to, passwordFlag))
                .isZero();
    }
}
