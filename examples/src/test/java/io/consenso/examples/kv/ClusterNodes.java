// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.cli.Arguments;
import io.consenso.examples.AutopilotFlags;
import io.consenso.examples.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;

/** Nodes with partitions in this process, with real sockets and disks. They steer five times as fast as usual. */
final class ClusterNodes implements AutoCloseable {
    static final String HOST = "127.0.0.1";
    static final List<String> IDS = List.of("a", "b", "c");
    static final int TIMEOUT_MILLIS = 30_000;

    private final Path data;
    private final List<String> flags;
    private final List<Integer> ports = LocalCluster.freePorts(3 * IDS.size());
    private final Map<String, KvNode> running = new ConcurrentHashMap<>();
    private final DefaultJedisClientConfig.Builder client =
            DefaultJedisClientConfig.builder().timeoutMillis(TIMEOUT_MILLIS);

    ClusterNodes(Path data, String... flags) {
        this.data = data;
        this.flags = List.of(flags);
    }

    int port(String id) {
        return ports.get(IDS.indexOf(id));
    }

    private String peer(String id) {
        return id + "=" + HOST + ":" + ports.get(IDS.size() + IDS.indexOf(id));
    }

    private int httpPort(String id) {
        return ports.get(2 * IDS.size() + IDS.indexOf(id));
    }

    void want(List<String> ids) throws IOException {
        Path next =
                Files.write(data.resolve("next"), ids.stream().map(this::peer).toList());
        Files.move(next, data.resolve("members"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Starts all nodes, and waits until they are ready and agree on equal shares. */
    void startAll() throws IOException, InterruptedException {
        want(IDS);
        for (String id : IDS) {
            start(id);
        }
        await(
                "equal shares",
                () -> IDS.stream()
                                .allMatch(id -> status(id, "ready") == 200
                                        && call(id, Jedis::clusterInfo).contains("cluster_state:ok"))
                        && IDS.stream()
                                        .map(id -> numbers(id, "leads").size())
                                        .distinct()
                                        .count()
                                == 1
                        && IDS.stream()
                                        .map(id -> call(id, Jedis::clusterNodes).replace("myself,", ""))
                                        .distinct()
                                        .count()
                                == 1);
    }

    void start(String id) throws IOException {
        start(id, flags);
    }

    void start(String id, List<String> further) throws IOException {
        NodeCommand command = new NodeCommand();
        List<String> usual = List.of(
                "--id=" + id,
                "--peers=" + peer(id),
                "--resp=" + HOST + ":" + port(id),
                "--http=" + HOST + ":" + httpPort(id),
                "--data=" + data.resolve(id),
                "--members=file:" + data.resolve("members"),
                "--no-fsync");
        Arguments.configure(new CommandLine(command), TimeUnit.MILLISECONDS)
                .parseArgs(Stream.concat(usual.stream(), further.stream()).toArray(String[]::new));
        running.put(id, KvNode.start(faster(command.settings())));
    }

    private static KvNode.Settings faster(KvNode.Settings usual) {
        return new KvNode.Settings(
                usual.network(),
                usual.resp(),
                usual.passwords(),
                usual.http(),
                usual.data(),
                usual.engine(),
                usual.reads(),
                usual.replica(),
                usual.storage(),
                usual.formWithout(),
                usual.witnesses(),
                usual.join(),
                usual.isSwitched(),
                usual.node(),
                usual.maxMemory(),
                usual.autopilot()
                        .map(pilot -> new AutopilotFlags.Settings(
                                pilot.wanted(), pilot.options().withInterval(Duration.ofMillis(100)))),
                usual.partitions());
    }

    KvNode node(String id) {
        return requireNonNull(running.get(id));
    }

    void stop(String id) {
        requireNonNull(running.remove(id)).close();
    }

    void sendPassword(String password) {
        client.password(password);
    }

    Jedis connect(String id) {
        return new Jedis(HOST, port(id), client.build());
    }

    <T> T call(String id, Function<Jedis, T> command) {
        try (Jedis jedis = connect(id)) {
            return command.apply(jedis);
        }
    }

    String info(String id, String field) {
        return call(id, Jedis::info)
                .lines()
                .filter(line -> line.startsWith(field + ":"))
                .findFirst()
                .orElseThrow()
                .substring(field.length() + 1);
    }

    /** Returns the partitions that the node "holds" or "leads". */
    List<Integer> numbers(String id, String field) {
        return Stream.of(info(id, field).split(","))
                .filter(number -> !number.isEmpty())
                .map(Integer::valueOf)
                .toList();
    }

    /** Returns the status of an HTTP route. */
    int status(String id, String route) {
        try {
            HttpURLConnection http = (HttpURLConnection) URI.create("http://" + HOST + ":" + httpPort(id) + "/" + route)
                    .toURL()
                    .openConnection(Proxy.NO_PROXY);
            try {
                return http.getResponseCode();
            } finally {
                http.disconnect();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void await(String what, BooleanSupplier condition) throws InterruptedException {
        long began = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertThat(Duration.ofNanos(System.nanoTime() - began))
                    .as("the wait for %s", what)
                    .isLessThan(Duration.ofSeconds(60));
            Thread.sleep(50);
        }
    }

    @Override
    public void close() {
        List.copyOf(running.keySet()).forEach(this::stop);
    }
}
