// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.examples.LocalProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs a launcher in its own JVM, with nodes that only wait. */
@Tag("process")
@Timeout(120)
@DisabledOnOs(OS.WINDOWS)
class LauncherTest {
    @TempDir
    Path data;

    private LocalProcess up;

    @AfterEach
    void stopAll() throws InterruptedException {
        up.stop();
    }

    @Test
    void reportsAKilledNodeOnceAndStopsTheOthersSilently() throws Exception {
        start("good");
        awaitOutput("running");
        ProcessHandle other = node("b");

        node("a").destroyForcibly();
        awaitOutput("start it again");
        assertThat(up.stop()).isTrue();

        assertThat(other.isAlive()).isFalse();
        assertThat(up.logLines().stream().dropWhile(line -> !line.equals("running")))
                .containsExactly(
                        "running",
                        "test: node a was killed by signal 9; its log is " + data.resolve("a.log"),
                        "    start it again: test good");
    }

    @Test
    void aPausedNodeDoesNotDelayTheEnd() throws Exception {
        start("good");
        awaitOutput("running");
        ProcessHandle paused = node("a");
        assertThat(new ProcessBuilder("/bin/sh", "-c", "kill -STOP " + paused.pid())
                        .start()
                        .waitFor())
                .isZero();

        up.terminate();

        assertThat(up.process().waitFor(1, TimeUnit.MINUTES)).isTrue();
        // A node that is killed after the timeout runs no shutdown hook.
        assertThat(data.resolve("a.log")).content().contains("ending");
        assertThat(paused.isAlive()).isFalse();
    }

    @Test
    void aNodeThatFailsAtItsStartStopsTheOthers() throws Exception {
        start("bad");

        assertThat(up.process().waitFor()).isEqualTo(1);
        assertThat(up.log()).content().contains("the cluster did not start: node b ended with exit code 3: no disk");
        assertThat(ProcessHandle.of(pid("a"))).isEmpty();
    }

    @Test
    void namesTheVariablesThatItIgnoresAndKeepsThemFromTheNodes() throws Exception {
        start("good", Map.of("CONSENSO_MEMBERS", "a=one:1", "CONSENSO_AT", "one:1"));
        awaitOutput("running");

        assertThat(up.log()).content().contains("ignores CONSENSO_MEMBERS").doesNotContain("CONSENSO_AT");
        assertThat(data.resolve("a.log")).content().contains("ready with [CONSENSO_PARENT]");
    }

    private void start(String secondNode) throws IOException {
        start(secondNode, Map.of());
    }

    private void start(String secondNode, Map<String, String> environment) throws IOException {
        up = new LocalProcess(
                "up", LocalProcess.java(Up.class, List.of(data.toString(), secondNode)), data.resolve("up.log"));
        up.start(environment);
    }

    private void awaitOutput(String text) throws IOException, InterruptedException {
        while (!Files.readString(up.log()).contains(text)) {
            assertThat(up.isRunning()).as(Files.readString(up.log())).isTrue();
            Thread.sleep(20);
        }
    }

    private ProcessHandle node(String id) throws IOException {
        return ProcessHandle.of(pid(id)).orElseThrow();
    }

    private long pid(String id) throws IOException {
        return Long.parseLong(Files.readString(up.log()).replaceAll("(?s).*node " + id + ", pid (\\d+).*", "$1"));
    }

    static final class Up {
        private Up() {}

        public static void main(String[] args) throws IOException, InterruptedException {
            Path data = Path.of(args[0]);
            Launcher<LaunchedNode> launcher = Launcher.in(data);
            launcher.start(new LaunchedNode("test", Node.class, "a", List.of("good"), data, "--launched"));
            launcher.start(new LaunchedNode("test", Node.class, "b", List.of(args[1]), data));
            launcher.nodes().forEach(node -> System.out.println(node.describe()));
            for (String id : List.of("a", "b")) {
                launcher.await(
                        "mark",
                        Duration.ofMinutes(1),
                        () -> Optional.of(data.resolve(id + ".log")).filter(Up::isReady));
            }
            System.out.println("running");
            launcher.watch();
        }

        private static boolean isReady(Path log) {
            try {
                return Files.readString(log).contains("ready");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    static final class Node {
        private Node() {}

        public static void main(String[] args) throws InterruptedException {
            LocalProcess.exitWithParent();
            if (args[0].equals("bad")) {
                System.out.println("test: no disk");
                System.exit(3);
            }
            Runtime.getRuntime().addShutdownHook(new Thread(() -> System.out.println("ending")));
            System.out.println("ready with "
                    + System.getenv().keySet().stream()
                            .filter(name -> name.startsWith("CONSENSO_"))
                            .toList());
            Thread.sleep(Long.MAX_VALUE);
        }
    }
}
