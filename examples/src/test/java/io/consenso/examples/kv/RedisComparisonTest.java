// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.consenso.ReadMode;
import io.consenso.examples.LocalCluster;
import io.consenso.examples.Protocol;
import io.consenso.examples.kv.internal.request.RequestReader;
import io.consenso.examples.kv.internal.server.ClientMemory;
import io.consenso.examples.kv.internal.server.OddRequests;
import io.consenso.examples.kv.internal.server.Passwords;
import io.consenso.examples.kv.internal.server.RespClient;
import io.consenso.examples.kv.internal.server.RespServer;
import io.consenso.examples.kv.internal.server.Verb;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.runtime.ReplicaOptions;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends the same bytes to a node and to {@code redis-server} 7.0 or 7.2, and compares the replies. {@code
 * -Dconsenso.seed} and {@code -Dconsenso.seeds} select the requests. Without Redis on the path, the test is skipped, or
 * fails if {@code CI} is set.
 */
@Tag("process")
class RedisComparisonTest {
    private static final long FIRST_SEED = Long.getLong("consenso.seed", 1);
    private static final int SEEDS = Integer.getInteger("consenso.seeds", 100);
    private static final int REQUESTS = 100;

    private static Process redis;
    private static KvNode node;
    private static int redisPort;
    private static int port;
    private static boolean isRedis72;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Optional<Path> program = Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(place -> Path.of(place, "redis-server"))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(program.isPresent() || System.getenv("CI") != null, "needs redis-server");
        assertThat(program).as("redis-server on the path").isPresent();
        List<Integer> ports = LocalCluster.freePorts(3);
        redisPort = ports.get(0);
        port = ports.get(1);
        Path settings = Files.writeString(
                directory.resolve("redis.conf"), "bind 127.0.0.1\nsave \"\"\ndatabases 1\nport " + redisPort + "\n");
        redis = new ProcessBuilder(program.get().toString(), settings.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        assertThat(redis.inputReader().lines().anyMatch(line -> line.contains("Ready to accept")))
                .as("redis-server has started")
                .isTrue();
        isRedis72 = !RespClient.exchange(redisPort, "INFO server\n").contains("redis_version:7.0.");
        node = KvNode.start(new KvNode.Settings(
                KvNode.network("a", "a=127.0.0.1:" + ports.get(2)).build(),
                InetSocketAddress.createUnresolved("127.0.0.1", port),
                Optional.empty(),
                directory.resolve("kv"),
                Protocol.RAFT.engine(Protocol.ELECTION_TIMEOUT),
                ReadMode.LINEARIZABLE,
                ReplicaOptions.builder().version(KvCommand.VERSION).build(),
                KvNode.storage().fsync(false).build(),
                List.of(),
                List.of(),
                false,
                false));
        long deadline = System.nanoTime() + 60_000_000_000L;
        while (!RespClient.exchange(port, "CONFIG SET maxmemory 0\n").equals("+OK\r\n")) {
            assertThat(deadline - System.nanoTime())
                    .as("time for the newest version")
                    .isPositive();
            Thread.sleep(20);
        }
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (redis != null) {
            redis.destroyForcibly().waitFor();
        }
        if (node != null) {
            node.close();
        }
    }

    @BeforeEach
    void reset() throws IOException {
        requireSame("FLUSHALL\nCONFIG SET maxmemory 0\n");
    }

    @Test
    void pipelinesOfOddRequests() throws IOException {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            reset();
            Random random = new Random(seed);
            OddRequests odd = new OddRequests(random, isRedis72);
            List<List<String>> requests = Stream.generate(odd::nextSequence)
                    .limit(REQUESTS)
                    .flatMap(List::stream)
                    .toList();
            try (RespClient theirs = new RespClient(redisPort);
                    RespClient ours = new RespClient(port)) {
                for (List<String> words : requests) {
                    String bytes = random.nextInt(3) == 0 ? odd.inline(words) : RespClient.request(words);
                    theirs.send(bytes);
                    ours.send(bytes);
                }
                compareAll(requests, ours, theirs, seed);
            }
        }
    }

    /** Compares each item of the reply to EXEC by the rules for its command. */
    private static void compareAll(List<List<String>> requests, RespClient ours, RespClient theirs, long seed)
            throws IOException {
        List<List<String>> queued = new ArrayList<>();
        for (List<String> words : requests) {
            boolean isExec = words.getFirst().equalsIgnoreCase("EXEC");
            String expected = isExec ? theirs.line() : theirs.reply();
            compare(words, isExec ? ours.line() : ours.reply(), expected, seed);
            if (expected.equals("+QUEUED\r\n")) {
                queued.add(words);
            } else if (expected.equals("+OK\r\n")) {
                queued.clear();
            } else if (isExec && expected.startsWith("*")) {
                compareAll(queued, ours, theirs, seed);
            }
        }
    }

    @Test
    void timesInThePast() throws IOException {
        requireSame("SET a 1\nSET a 2 NX EXAT 1\nGET a\nSET a 3 GET PXAT 1\nGET a\n");
        requireSame("MULTI\nSET a 5 EXAT 1\nINCR a\nTTL a\nEXEC\n");
    }

    /** Leaves out only what differs between two servers: ids, versions, the order of keys, and the time that passed. */
    private static void compare(List<String> words, String ours, String theirs, long seed) {
        String name = words.getFirst().toUpperCase(Locale.ROOT);
        String what = "-Dconsenso.seed=" + seed + ": " + words;
        if (name.endsWith("TTL") && ours.matches(":\\d+\r\n") && theirs.matches(":\\d+\r\n")) {
            assertThat(Long.parseLong(ours.substring(1).strip()))
                    .as("%s", what)
                    .isCloseTo(Long.parseLong(theirs.substring(1).strip()), within(name.equals("TTL") ? 60L : 60_000L));
        } else {
            assertThat(comparable(name, ours)).as("%s", what).isEqualTo(comparable(name, theirs));
        }
    }

    private static String comparable(String name, String reply) {
        return switch (name) {
            case "KEYS", "SCAN" ->
                Stream.of(reply.split("(?=\\$\\d+\r\n)")).sorted().toList().toString();
            case "HELLO" ->
                reply.replaceFirst("\\$\\d\r\n7\\.[0-9.]+", "version").replaceFirst("id\r\n:\\d+", "id");
            case "CLIENT", "COMMAND" -> reply.replaceFirst("^:\\d+", "number");
            default -> reply;
        };
    }

    @Test
    void bytesThatAreNoRequests() throws IOException {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            OddRequests odd = new OddRequests(new Random(seed), isRedis72);
            for (int i = 0; i < 10; i++) {
                requireSame(odd.noise());
            }
        }
    }

    @Test
    void longLinesAndPatterns() throws IOException {
        for (String start : List.of("", "*", "*1\r\n$")) {
            int rest = RequestReader.LINE_BYTES_MAX + (start.isEmpty() ? 1 : 0);
            requireSame(start + "1".repeat(rest));
        }
        requireSame("SET " + "a".repeat(1_200) + " 1\n");
        for (int stars : List.of(1_000, 1_001)) {
            requireSame("KEYS " + "*a".repeat(stars) + "*\n");
        }
        requireSame("KEYS " + "a*".repeat(50) + "b\nQUIT now\nPING\n");
    }

    /** Within a pipeline, Redis 7.2 omits this error. */
    @Test
    void anUnknownUser() throws IOException {
        requireSame("HELLO 3 AUTH other secret\nGET k\n");
    }

    /** Redis gets a password for this test, and a second server of the store has the same one. */
    @Test
    void passwords() throws IOException {
        int ours = LocalCluster.freePorts(1).getFirst();
        try (FakeReplica replica = new FakeReplica();
                RespServer _ = RespServer.bind(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), ours),
                        replica.backend(),
                        ReadMode.LINEARIZABLE,
                        ClientMemory.ofHeap(10),
                        Passwords.required(List.of("right")))) {
            RespClient.exchange(redisPort, "CONFIG SET requirepass right\n");
            for (String bytes : List.of(
                    "GET k\nPING\nMULTI\nRESET\nHELLO 4\nHELLO 2 NOTHING\nQUIT\n",
                    "AUTH\nAUTH a b c\nAUTH wrong\nAUTH ann right\nGET k\n",
                    "HELLO 3 AUTH default wrong\nGET k\n",
                    "HELLO 3\nAUTH right\nGET k\n",
                    "HELLO 3 AUTH default right\nGET k\nRESET\nGET k\n",
                    "AUTH default right\nAUTH wrong\nMULTI\nSET k v\nRESET\nAUTH right\nGET k\n",
                    "*11\r\n",
                    "*1\r\n$16385\r\n")) {
                assertThat(withoutVersion(RespClient.exchange(ours, bytes)))
                        .as("%s", bytes)
                        .isEqualTo(withoutVersion(RespClient.exchange(redisPort, bytes)));
            }
        } finally {
            RespClient.exchange(redisPort, "AUTH right\nCONFIG SET requirepass ''\n");
        }
    }

    /** Redis 7.2 has added a word to the error for a HELLO without a password. */
    private static String withoutVersion(String replies) {
        return comparable("HELLO", replies).replace("<proto> ", "");
    }

    @Test
    void http() throws IOException {
        requireSame("POST / HTTP/1.1\r\nHost: x\r\n\r\nSET k v\r\n");
        requireSame("GET / HTTP/1.1\r\nhost: x\r\n\r\nSET k v\r\n");
        requireSame("DBSIZE\n");
    }

    @Test
    void aFullStore() throws IOException {
        requireSame("""
                MSET a 1 b 2 c 3
                CONFIG SET maxmemory 1
                SET a 1
                SET a 1 NX
                SET a 1 EX 100
                SETNX a 1
                GETSET a 1
                INCR a
                DECRBY a 1
                APPEND a 1
                MSET a 1
                GET a
                EXPIRE a 100
                PERSIST a
                GETDEL a
                DEL b
                DBSIZE
                FLUSHDB
                CONFIG GET maxmemory
                """);
    }

    @Test
    void aritiesFlagsAndKeysOfCommands() throws IOException {
        String ours = RespClient.exchange(port, "COMMAND\n");
        for (Verb verb : Verb.values()) {
            // Redis has changed the flags of ECHO within version 7, and that version has no conditional deletes.
            if (!List.of(Verb.ECHO, Verb.DELEX, Verb.DELIFEQ).contains(verb)) {
                String theirs = RespClient.exchange(redisPort, "COMMAND INFO " + verb + "\n");
                assertThat(ours).contains(theirs.replaceFirst("(?s)\\*1\r\n\\*10(.*?(:-?\\d+\r\n){3}).*", "*6$1"));
            }
        }
    }

    private static void requireSame(String bytes) throws IOException {
        assertThat(RespClient.exchange(port, bytes))
                .as("%s", bytes.replace("\r", "\\r").replace("\n", "\\n"))
                .isEqualTo(RespClient.exchange(redisPort, bytes));
    }
}
