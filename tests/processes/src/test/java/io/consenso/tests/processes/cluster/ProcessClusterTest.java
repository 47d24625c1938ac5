// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.consenso.examples.LocalProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessClusterTest {
    private static final Duration SHORT = Duration.ofMillis(1);

    @TempDir
    Path directory;

    @Test
    void aWaitEndsWithWhatItHasFoundOrSaysWhatIsMissing() throws Exception {
        try (var cluster = new ProcessCluster<>(directory, Duration.ofMinutes(1), SHORT)) {
            Iterator<Optional<String>> looks =
                    List.of(Optional.<String>empty(), Optional.of("b")).iterator();
            assertThat(cluster.find("a leader", looks::next)).isEqualTo("b");
        }
        try (var cluster = new ProcessCluster<>(directory, SHORT, SHORT)) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> cluster.await("a leader", () -> false))
                    .withMessageEndingWith("still waiting for a leader");
        }
    }

    @Test
    void noProcessOutlivesItsCluster() throws Exception {
        LocalProcess process = new LocalProcess("a", List.of("cat"), directory.resolve("a.log"));
        try (var cluster = new ProcessCluster<>(directory, SHORT, SHORT)) {
            cluster.add(process);
            assertThatIllegalStateException().isThrownBy(cluster::requireRunning);
            cluster.start();
            cluster.requireRunning();
            assertThatIllegalStateException().isThrownBy(() -> cluster.add(process));
        }
        assertThat(process.isRunning()).isFalse();
    }

    @Test
    void cutsTheLinksOfOneProcessOrThoseBetweenTwo() throws IOException {
        try (var cluster = new ProcessCluster<>(directory, SHORT, SHORT);
                var c = new ServerSocket(cluster.port("c"), 1, InetAddress.getLoopbackAddress())) {
            Thread greeter = new Thread(() -> greet(c));
            greeter.setDaemon(true);
            greeter.start();
            List<String> peers = List.of(cluster.linkedPeers("a"), cluster.linkedPeers("b"));
            cluster.disconnect("c", "a");
            assertThat(peers).map(ProcessClusterTest::reachesC).containsExactly(false, true);
            cluster.disconnect("c");
            assertThat(peers).map(ProcessClusterTest::reachesC).containsExactly(false, false);
            cluster.reconnect();
            cluster.disconnect("b");
            assertThat(peers).map(ProcessClusterTest::reachesC).containsExactly(true, false);
        }
    }

    private static void greet(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket caller = server.accept()) {
                caller.getOutputStream().write(1);
            } catch (IOException _) {
                // The test has ended.
            }
        }
    }

    private static boolean reachesC(String peers) {
        int port = Integer.parseInt(peers.substring(peers.lastIndexOf(':') + 1));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            return socket.getInputStream().read() == 1;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
