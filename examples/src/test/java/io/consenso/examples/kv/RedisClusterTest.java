// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import static io.consenso.examples.kv.ClusterNodes.HOST;
import static io.consenso.examples.kv.ClusterNodes.IDS;
import static io.consenso.examples.kv.ClusterNodes.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.consenso.examples.kv.internal.cluster.Slots;
import io.consenso.examples.kv.internal.server.RespClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.api.sync.RedisAdvancedClusterCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.Response;
import redis.clients.jedis.args.ExpiryOption;
import redis.clients.jedis.commands.ProtocolCommand;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.exceptions.JedisMovedDataException;
import redis.clients.jedis.params.SetParams;
import redis.clients.jedis.resps.ClusterShardInfo;
import redis.clients.jedis.util.JedisClusterCRC16;

/** Runs the clients of Redis Cluster against three nodes, of which two hold each partition. */
@Tag("process")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RedisClusterTest {
    private static final Slots SLOTS = new Slots(6);
    private static final List<String> KEYS =
            IntStream.range(0, 600).mapToObj(number -> "key" + number).toList();

    @TempDir
    static Path data;

    private static ClusterNodes nodes;
    private static RedisClusterClient jedis;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        // The tests send requests to the leader of a key, so a pause of this JVM must not cause an election.
        nodes = new ClusterNodes(data, "--partitions=" + SLOTS.partitions(), "--copies=2", "--election-timeout-ms=5s");
        nodes.startAll();
        jedis = RedisClusterClient.create(new HostAndPort(HOST, nodes.port("a")));
    }

    @AfterAll
    static void stop() {
        nodes.close();
        jedis.close();
    }

    @BeforeEach
    void flush() {
        IDS.forEach(id -> nodes.call(id, Jedis::flushAll));
    }

    static String keyOf(Slots slots, int partition) {
        return KEYS.stream()
                .filter(key -> slots.partitionOf(JedisClusterCRC16.getSlot(key)) == partition)
                .findFirst()
                .orElseThrow();
    }

    private static String keyLedBy(String id) {
        return keyOf(SLOTS, nodes.numbers(id, "leads").getFirst());
    }

    private static void fill() {
        Map<String, Response<String>> replies = new LinkedHashMap<>();
        try (var pipeline = jedis.pipelined()) {
            KEYS.forEach(key -> replies.put(key, pipeline.set(key, key)));
        }
        replies.forEach((key, reply) -> {
            try {
                assertThat(reply.get()).isEqualTo("OK");
            } catch (JedisMovedDataException _) {
                // Unlike a single call, a pipeline does not follow a leader that has changed.
                assertThat(jedis.set(key, key)).isEqualTo("OK");
            }
        });
    }

    @Test
    void aConditionalDeleteGoesToTheMasterOfItsKey() {
        String key = keyLedBy("b");
        ProtocolCommand delex = () -> "DELEX".getBytes(UTF_8);
        ProtocolCommand delifeq = () -> "DELIFEQ".getBytes(UTF_8);
        jedis.set(key, "token");
        assertThatThrownBy(() -> nodes.call("a", a -> a.sendCommand(delifeq, key, "token")))
                .isInstanceOf(JedisMovedDataException.class);
        assertThat(nodes.<Object>call("b", b -> b.sendCommand(delifeq, key, "other")))
                .isEqualTo(0L);
        assertThat(nodes.<Object>call("b", b -> b.sendCommand(delex, key, "IFEQ", "token")))
                .isEqualTo(1L);
        assertThat(jedis.exists(key)).isFalse();
    }

    @Test
    void jedisReachesEveryPartition() throws InterruptedException {
        fill();
        assertThat(KEYS.subList(0, 40))
                .allSatisfy(key -> assertThat(jedis.get(key)).isEqualTo(key));
        assertThat(jedis.mset("{user}a", "1", "{user}b", "2")).isEqualTo("OK");
        assertThat(jedis.mget("{user}a", "{user}b")).containsExactly("1", "2");
        assertThat(jedis.expire("{user}a", 100, ExpiryOption.NX)).isOne();
        jedis.set("brief", "1", SetParams.setParams().px(1));
        await("the expiry without a write", () -> jedis.get("brief") == null);
        List<ClusterShardInfo> shards = nodes.call("b", Jedis::clusterShards);
        assertThat(shards)
                .extracting(shard -> shard.getNodes().getFirst().getId())
                .containsExactlyElementsOf(IDS.stream()
                        .map(id -> nodes.call(id, Jedis::clusterMyId))
                        .toList());
        assertThat(shards.stream()
                        .flatMap(shard -> shard.getSlots().stream())
                        .mapToLong(ends -> ends.get(1) - ends.get(0) + 1)
                        .sum())
                .isEqualTo(Slots.COUNT);
    }

    @Test
    void aTransactionNeedsOneSlot() throws IOException {
        String own = keyLedBy("a");
        String foreign = keyLedBy("b");
        String begin = "MULTI\nINCR " + own + "\n";
        int port = nodes.port("a");
        assertThat(RespClient.exchange(port, begin + "INCR " + foreign + "\nEXEC\n"))
                .contains("-MOVED", "-EXECABORT");
        assertThat(RespClient.exchange(port, begin + "FLUSHALL\nEXEC\n")).contains("not allowed", "-EXECABORT");
        assertThat(RespClient.exchange(port, "ASKING\n" + begin + "INCR " + foreign + "\nEXEC\nGET " + foreign + "\n"))
                .containsSubsequence("+QUEUED\r\n+QUEUED\r\n-CROSSSLOT", "-MOVED");
        assertThat(RespClient.exchange(port, begin + "INCR {" + own + "}2\nEXEC\n"))
                .endsWith("*2\r\n:1\r\n:1\r\n");
        assertThat(jedis.type(foreign)).isEqualTo("none");
    }

    @Test
    void lettuceCombinesTheMasters() {
        var client = io.lettuce.core.cluster.RedisClusterClient.create(RedisURI.create(HOST, nodes.port("b")));
        try (StatefulRedisClusterConnection<String, String> connection = client.connect()) {
            RedisAdvancedClusterCommands<String, String> lettuce = connection.sync();
            assertThat(lettuce.mset(KEYS.stream().collect(Collectors.toMap(key -> key, key -> key))))
                    .isEqualTo("OK");
            assertThat(lettuce.get("key7")).isEqualTo("key7");
            assertThat(lettuce.dbsize()).isEqualTo(KEYS.size());
            assertThat(lettuce.keys("*")).containsExactlyInAnyOrderElementsOf(KEYS);
            assertThat(ScanIterator.scan(lettuce, ScanArgs.Builder.limit(30)).stream())
                    .containsExactlyInAnyOrderElementsOf(KEYS);
            assertThat(lettuce.flushall()).isEqualTo("OK");
            assertThat(lettuce.dbsize()).isZero();
        } finally {
            client.shutdown(Duration.ZERO, Duration.ofSeconds(10));
        }
    }

    @Test
    void theToolsOfRedisWork() throws IOException, InterruptedException {
        String key = keyLedBy("b");
        assertThat(run("redis-cli -c -p " + nodes.port("a") + " set " + key + " hello"))
                .contains("OK");
        assertThat(run("redis-cli -3 -c -p " + nodes.port("c") + " get " + key)).contains("hello");
        assertThat(run("redis-cli --cluster check " + HOST + ":" + nodes.port("a")))
                .contains(
                        "[OK] 1 keys in 3 masters",
                        "[OK] All nodes agree about slots configuration",
                        "[OK] All 16384 slots covered");
        assertThat(run("redis-benchmark --cluster -q -n 300 -c 6 -t ping,set,get,incr,mset -p " + nodes.port("a")))
                .contains("Cluster has 3 master nodes", "MSET (10 keys): ")
                .doesNotContainIgnoringCase("error")
                .doesNotContain("WARN");
    }

    private static String run(String command) throws IOException, InterruptedException {
        Path output = data.resolve("output");
        Process tool;
        try {
            tool = new ProcessBuilder(command.split(" "))
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
        } catch (IOException e) {
            assumeTrue(System.getenv("CI") != null, "needs the tools of Redis; Debian has them in redis-tools");
            throw e;
        }
        try {
            assertThat(tool.waitFor(60, TimeUnit.SECONDS)).as(command).isTrue();
            assertThat(tool.exitValue()).as(Files.readString(output)).isZero();
            return Files.readString(output);
        } finally {
            tool.destroyForcibly();
        }
    }

    @Test
    void aNodeRedirectsUnlessItIsAsked() throws IOException {
        List<Integer> held = nodes.numbers("a", "holds");
        int far = IntStream.range(0, SLOTS.partitions())
                .filter(each -> !held.contains(each))
                .findFirst()
                .orElseThrow();
        String master = nodes.numbers("b", "leads").contains(far) ? "b" : "c";
        String key = keyOf(SLOTS, far);
        int slot = JedisClusterCRC16.getSlot(key);
        String moved = "-MOVED " + slot + " " + HOST + ":" + nodes.port(master) + "\r\n";
        String requests =
                "SET k 1\nASKING\nSET k 2\nGET k\nREADONLY\nGET k\nDEL k\nREADWRITE\nGET k\nCLUSTER KEYSLOT k\n";
        assertThat(RespClient.exchange(nodes.port("a"), requests.replace("k", key)))
                .isEqualTo("M+OK\r\n+OK\r\nM+OK\r\n$1\r\n2\r\nM+OK\r\nM:".replace("M", moved) + slot + "\r\n");
    }

    @Test
    void badRequestsAreRefused() throws IOException {
        Map<String, String> errors = Map.of(
                "MGET a b", "-CROSSSLOT ",
                "MSET {a}1 x {b}1 y", "-CROSSSLOT ",
                "CLUSTER", "-ERR wrong number of arguments for 'cluster'",
                "CLUSTER KEYSLOT", "-ERR wrong number of arguments for 'cluster|keyslot'",
                "CLUSTER MEET host 1", "-ERR the slots move by themselves",
                "CLUSTER WHAT", "-ERR unknown subcommand 'WHAT'",
                "ASKING now", "-ERR wrong number",
                "SCAN -1", "-ERR invalid cursor");
        for (Map.Entry<String, String> error : errors.entrySet()) {
            assertThat(RespClient.exchange(nodes.port("a"), error.getKey() + "\n"))
                    .startsWith(error.getValue());
        }
    }

    @Test
    void commandsWithoutAKeyCoverWhatTheNodeLeads() {
        fill();
        List<Integer> led = nodes.numbers("a", "leads");
        List<String> own = KEYS.stream()
                .filter(key -> led.contains(SLOTS.partitionOf(JedisClusterCRC16.getSlot(key))))
                .toList();
        try (Jedis a = nodes.connect("a")) {
            assertThat(a.keys("*")).containsExactlyInAnyOrderElementsOf(own);
            assertThat(a.dbSize()).isEqualTo(own.size());
            assertThat(a.info("keyspace")).contains("keys=" + own.size() + ",");
            a.flushAll();
            assertThat(a.dbSize()).isZero();
        }
        assertThat(nodes.call("b", Jedis::dbSize) + nodes.call("c", Jedis::dbSize))
                .isEqualTo(KEYS.size() - own.size());
    }

    @Test
    void theMemoryLimitCountsAllCopiesOfANode() throws InterruptedException {
        List<Integer> held = nodes.numbers("a", "holds");
        nodes.call("a", a -> a.configSet("maxmemory", "35000"));
        try {
            held.forEach(partition -> jedis.set(keyOf(SLOTS, partition), "x".repeat(10_000)));
            for (int partition : held) {
                await("a refusal in partition " + partition, () -> isRefused(keyOf(SLOTS, partition)));
            }
            assertThat(IntStream.range(0, SLOTS.partitions()).filter(each -> isRefused(keyOf(SLOTS, each))))
                    .containsExactlyElementsOf(held);
            assertThat(Long.parseLong(nodes.info("a", "used_memory"))).isGreaterThan(40_000);
            assertThat(jedis.del(keyOf(SLOTS, held.getFirst()))).isOne();
            for (int partition : held) {
                await("room in partition " + partition, () -> !isRefused(keyOf(SLOTS, partition)));
            }
        } finally {
            nodes.call("a", a -> a.configSet("maxmemory", "0"));
        }
    }

    private static boolean isRefused(String key) {
        try {
            jedis.append(key, "");
            return false;
        } catch (JedisException e) {
            assertThat(e).hasMessageStartingWith("OOM ");
            return true;
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void anUnwantedNodeDrainsAtItsStopAndNoCommandFails() throws IOException {
        nodes.want(List.of("a", "b"));
        CompletableFuture<Void> stopped = CompletableFuture.runAsync(() -> nodes.stop("c"));
        try (Jedis a = nodes.connect("a")) {
            long round = 0;
            do {
                round++;
                for (int partition = 0; partition < SLOTS.partitions(); partition++) {
                    a.asking();
                    assertThat(a.incr(keyOf(SLOTS, partition))).isEqualTo(round);
                }
            } while (!stopped.isDone());
        }
        stopped.join();
        assertThat(nodes.numbers("a", "holds")).hasSize(SLOTS.partitions());
        assertThat(nodes.numbers("b", "holds")).hasSize(SLOTS.partitions());
    }
}
