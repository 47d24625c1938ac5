// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.partitions;

import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import io.consenso.partitions.PartitionClient;
import io.consenso.partitions.Placement;
import io.consenso.spi.Transport;
import io.consenso.tests.processes.cluster.ProcessCluster;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/** Nodes of {@code examples/kv} with partitions, in three zones. A file names the wanted ones. */
final class ZonedNodes extends ProcessCluster<LocalProcess> {
    static final int PARTITIONS = 64;

    private final Protocol protocol;
    private final Transport transport;
    private final PartitionClient client;
    private Path launcher;
    private String seen = "";

    ZonedNodes(Path launcher, Protocol protocol, Path data) throws IOException {
        super(data, Duration.ofMinutes(2), Duration.ofMillis(250));
        this.launcher = launcher;
        this.protocol = protocol;
        transport = NettyTransport.bind(
                NettyOptions.client(FOUNDERS.stream().map(this::address).toList())
                        .cluster("kv")
                        .build());
        client = PartitionClient.open(transport, "kv");
    }

    /** The nodes a and d share a zone, as do b and e, and c and f. */
    private static String zone(String id) {
        return "zone" + (id.charAt(0) - 'a') % 3;
    }

    int clientPort(String id) {
        return port(id + "-clients");
    }

    /** Changes the wanted members, and starts those that are new. */
    void want(List<String> ids) throws IOException {
        Files.write(path("next"), ids.stream().map(id -> id + "=" + address(id)).toList());
        Files.move(path("next"), path("members"), StandardCopyOption.ATOMIC_MOVE);
        for (String id : ids) {
            if (processes().stream().noneMatch(node -> node.id().equals(id))) {
                add(new LocalProcess(id, command(id), log(id))).start();
            }
        }
    }

    /** Sets the script that starts nodes from now on. */
    void useBuild(Path script) {
        launcher = script;
    }

    /** Stops a node, starts it again, and waits until it is ready. */
    void restart(String id) throws IOException, InterruptedException {
        stop(List.of(process(id)));
        add(new LocalProcess(id, command(id), log(id))).start();
        awaitInfo(id, "problem:");
    }

    /** Waits until INFO has exactly this line. */
    void awaitInfo(String id, String line) throws InterruptedException {
        await("the line '" + line + "' in INFO of " + id, () -> {
            requireRunning(process(id));
            try (Jedis node = new Jedis(LOOPBACK, clientPort(id))) {
                seen = node.info();
            } catch (JedisException e) {
                seen = e.toString();
            }
            return seen.lines().anyMatch(line::equals);
        });
    }

    private List<String> command(String id) {
        return List.of(
                "env",
                "JAVA_OPTS=" + String.join(" ", JAVA_OPTIONS),
                launcher.toString(),
                "node",
                "--id=" + id,
                "--peers=" + id + "=" + address(id),
                "--members=file:" + path("members"),
                "--resp=" + LOOPBACK + ":" + clientPort(id),
                "--data=" + path(id),
                "--engine=" + protocol.word(),
                "--partitions=" + PARTITIONS,
                "--zone=" + zone(id));
    }

    /** Waits until only these nodes have copies, and nothing moves any more. */
    Placement awaitRest(List<String> ids) throws InterruptedException {
        return find("rest on " + ids, () -> {
            ids.forEach(id -> requireRunning(process(id)));
            return placement()
                    .filter(now -> now.isSettled()
                            && now.nodes().stream()
                                    .map(node -> node.id().value())
                                    .toList()
                                    .equals(ids));
        });
    }

    private Optional<Placement> placement() throws InterruptedException {
        try {
            Placement now = client.placement().get();
            seen = now.toString();
            return Optional.of(now);
        } catch (ExecutionException e) {
            seen = e.toString();
            return Optional.empty();
        }
    }

    @Override
    protected String describe() {
        return "\n" + seen;
    }

    @Override
    public void close() throws IOException {
        client.close();
        transport.close();
        super.close();
    }
}
