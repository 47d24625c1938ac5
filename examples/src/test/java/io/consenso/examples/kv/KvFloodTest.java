// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import static io.consenso.examples.kv.internal.server.RespClient.bulk;
import static io.consenso.examples.kv.internal.server.RespClient.request;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.examples.LocalCluster;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.kv.internal.server.RespClient;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A node with a small heap, few file descriptors and a full store faces 2,000 clients that ask for too much. */
@Tag("process")
@EnabledOnOs(OS.LINUX)
class KvFloodTest {
    private static final int CLIENTS = 2_000;
    private static final int ROUNDS = Integer.getInteger("consenso.rounds", 60);
    private static final String BIG = "v".repeat(4_000_000);

    private final ByteBuffer sink = ByteBuffer.allocateDirect(1 << 20);

    private record Client(SocketChannel socket, ByteBuffer unsent, boolean reads) {}

    @Test
    @Tag("long")
    void theNodeServesAModestClientThroughout(@TempDir Path directory) throws Exception {
        List<Integer> ports = LocalCluster.freePorts(2);
        LocalProcess node = node(directory, ports.get(0), ports.get(1));
        List<Client> clients = new ArrayList<>();
        node.start();
        try (RespClient modest = awaitLimit(node, ports.get(0))) {
            fill(modest);
            List<byte[]> requests = Stream.of(
                            "GET big\n".repeat(1_000),
                            "SET x 1\nMGET big big big\nMGET" + " big".repeat(100) + "\n",
                            request("SET", "other", BIG).repeat(2),
                            "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$4000000\r\n",
                            request("GETSET", "swap", "v".repeat(100_000)).repeat(50),
                            "KEYS *\nINFO\nCOMMAND\n".repeat(20),
                            "PING\n".repeat(10_000))
                    .map(text -> text.getBytes(ISO_8859_1))
                    .toList();
            for (int round = 1; round <= ROUNDS; round++) {
                while (clients.size() < Math.min(CLIENTS, 50 * round)) {
                    clients.add(connect(ports.get(0), requests.get(clients.size() % requests.size()), round % 2 == 0));
                }
                for (Client client : clients) {
                    step(client);
                }
                assertThat(modest.call("INCR", "n")).isEqualTo(":" + round + "\r\n");
                assertThat(modest.call("GET", "n")).isEqualTo(bulk(Integer.toString(round)));
            }
            for (Client client : clients) {
                client.socket().close();
            }
            assertThat(node.logLines()).anyMatch(line -> line.contains("'maxclients'"));
            assertThat(node.logLines()).noneMatch(line -> line.matches(".*(ERROR|Error|Exception|halted).*"));
        } finally {
            node.kill();
        }
    }

    private static LocalProcess node(Path directory, int port, int peerPort) {
        return new LocalProcess(
                "a",
                List.of(
                        "sh",
                        "-c",
                        "ulimit -n 1024 && exec \"$@\"",
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+UseG1GC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-Djava.io.tmpdir=" + directory,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Kv.class.getName(),
                        "node",
                        "--id=a",
                        "--peers=a=127.0.0.1:" + peerPort,
                        "--resp=127.0.0.1:" + port,
                        "--data=" + directory.resolve("data"),
                        "--no-fsync"),
                directory.resolve("log"));
    }

    private static RespClient awaitLimit(LocalProcess node, int port) throws Exception {
        long deadline = System.nanoTime() + 60_000_000_000L;
        while (node.isRunning() && deadline - System.nanoTime() > 0) {
            try {
                if (RespClient.exchange(port, "INFO memory\n")
                        .contains("maxmemory:" + LeaderTimer.defaultLimit(256 << 20))) {
                    return new RespClient(port);
                }
                Thread.sleep(20);
            } catch (ConnectException _) {
                Thread.sleep(100);
            }
        }
        throw new AssertionError("the node has no default limit: " + node.logLines());
    }

    /** Fills the store, then makes room for the keys of the other clients. */
    private static void fill(RespClient client) throws IOException {
        assertThat(client.call("SET", "big", BIG)).isEqualTo("+OK\r\n");
        String value = "v".repeat(600_000);
        int keys = 0;
        while (client.call("SET", "k" + keys, value).equals("+OK\r\n")) {
            assertThat(++keys).isLessThan(115);
        }
        assertThat(keys).isGreaterThan(104);
        assertThat(client.call("SET", "k", "v")).startsWith("-OOM ");
        assertThat(client.call("DEL", "k0", "k1", "k2", "k3", "k4", "k5")).isEqualTo(":6\r\n");
    }

    private static Client connect(int port, byte[] requests, boolean reads) throws IOException {
        SocketChannel socket = SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.configureBlocking(false);
        return new Client(socket, ByteBuffer.wrap(requests), reads);
    }

    private void step(Client client) throws IOException {
        ByteBuffer unsent = client.unsent();
        try {
            if (client.socket().isOpen() && unsent.hasRemaining()) {
                ByteBuffer piece = unsent.slice(unsent.position(), Math.min(unsent.remaining(), 256 << 10));
                unsent.position(unsent.position() + client.socket().write(piece));
            }
            if (client.socket().isOpen() && client.reads() && client.socket().read(sink.clear()) < 0) {
                client.socket().close();
            }
        } catch (IOException _) {
            client.socket().close();
        }
    }
}
