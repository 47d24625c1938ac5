// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.consenso.tests.fixtures.FreePorts;
import io.consenso.tests.runtime.fixture.Protocol;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each {@link SmallNode} with 256 MiB of heap and a small volume, and restarts the first one without a shutdown.
 * {@code -Dconsenso.nodes=3} runs three of them.
 */
@Tag("long")
@Tag("process")
@EnabledOnOs(OS.LINUX)
class SmallNodeTest {
    private static final String MOUNT = "mount -t tmpfs -o size=$1 tmpfs \"$2\" && shift 2";

    @TempDir
    private Path directory;

    private final List<Process> processes = new ArrayList<>();

    @AfterEach
    void stop() throws InterruptedException {
        for (Process process : processes) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void statesInTheHeap() throws Exception {
        run("heap", Protocol.RAFT, "1g");
    }

    @Test
    void statesOnDisk() throws Exception {
        run("disk", Protocol.PAXOS, "2g");
    }

    private void run(String state, Protocol protocol, String size) throws Exception {
        int nodes = Integer.getInteger("consenso.nodes", 1);
        int status = new ProcessBuilder("unshare", "-rm", "sh", "-c", MOUNT, "sh", size, directory.toString())
                .start()
                .waitFor();
        assumeTrue(status == 0, "a small volume needs user namespaces");
        List<String> ports = freePorts(nodes);
        for (int number = 0; number < nodes; number++) {
            String volume =
                    Files.createDirectory(directory.resolve("n" + number)).toString();
            List<String> command = new ArrayList<>(
                    List.of("unshare", "-rm", "sh", "-c", MOUNT + " && \"$@\" && \"$@\"", "sh", size, volume));
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            command.addAll(List.of("-Xmx256m", "-XX:+ExitOnOutOfMemoryError", "-XX:+UseSerialGC"));
            command.addAll(List.of("-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + volume));
            command.addAll(List.of("-cp", System.getProperty("java.class.path"), SmallNode.class.getName(), volume));
            command.addAll(List.of(directory.resolve("restarted").toString(), state, protocol.name(), "" + number));
            command.addAll(ports);
            processes.add(new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(
                            Redirect.appendTo(directory.resolve("output").toFile()))
                    .start());
        }

        processes.getFirst().waitFor(15, TimeUnit.MINUTES);

        List<String> lines = Files.readAllLines(directory.resolve("output"));
        lines.forEach(System.out::println);
        assertThat(lines)
                .filteredOn(line -> line.matches("(stage|failed|Terminating).*"))
                .anyMatch(line -> line.startsWith("stage consumed"));
        assertThat(processes.subList(1, nodes)).allMatch(Process::isAlive);
    }

    private static List<String> freePorts(int count) throws IOException {
        List<String> ports = new ArrayList<>();
        while (ports.size() < count) {
            ports.add(Integer.toString(FreePorts.next()));
        }
        return ports;
    }
}
