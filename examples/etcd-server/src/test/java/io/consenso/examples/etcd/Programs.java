// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.consenso.cli.Consenso;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.etcd.fixture.Members;
import io.consenso.examples.etcd.fixture.Polling;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs the programs that a user would, and kills those that are left. Blanks separate the words of a command. */
final class Programs implements AutoCloseable {
    private final Path directory;
    private final List<LocalProcess> started = new ArrayList<>();
    private List<String> prefix = List.of();

    Programs(Path directory) {
        this.directory = directory;
    }

    /** Starts etcd (which means this server), consenso, or a program on the path. Each start has a new log. */
    LocalProcess start(String line) throws IOException {
        List<String> words = List.of(line.strip().split(" +"));
        List<String> command = new ArrayList<>(Members.ours(Members.SHORT_LIVED));
        if (words.getFirst().equals("consenso")) {
            command.set(command.size() - 1, Consenso.class.getName());
        } else if (!words.getFirst().equals("etcd")) {
            requireInstalled(words.getFirst());
            command = new ArrayList<>(words.subList(0, 1));
        }
        command.addAll(words.subList(1, words.size()));
        command.addAll(0, prefix);
        return start(line, command);
    }

    /** Runs all later programs in a new network namespace, which has only loopback and this address. */
    void isolate(String address) throws Exception {
        requireInstalled("unshare");
        requireInstalled("nsenter");
        // The namespace lasts while cat waits for input.
        String script = "ip link set lo up && ip address add $0/32 dev lo && echo isolated && exec cat";
        LocalProcess holder = start("unshare", List.of("unshare", "-rn", "sh", "-c", script, address));
        Polling.until(() -> !holder.isRunning() || output(holder).contains("isolated"));
        assumeTrue(holder.isRunning() || System.getenv("CI") != null, "needs network namespaces, and the program ip");
        assertThat(output(holder)).contains("isolated");
        prefix = List.of(
                "nsenter",
                "-U",
                "-n",
                "--preserve-credentials",
                "--target=" + holder.process().pid());
    }

    private LocalProcess start(String line, List<String> command) throws IOException {
        LocalProcess process = new LocalProcess(line, command, directory.resolve(started.size() + ".log"));
        started.add(process);
        process.start();
        return process;
    }

    /** Skips the test without this program, or fails it if {@code CI} is set. */
    static void requireInstalled(String program) {
        boolean isInstalled = Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(place -> Files.isExecutable(Path.of(place).resolve(program)));
        assumeTrue(isInstalled || System.getenv("CI") != null, "needs " + program);
        assertThat(isInstalled).as("%s is on the path", program).isTrue();
    }

    /** Returns the output of a command that must succeed. */
    String run(String line) throws Exception {
        return run(line, "");
    }

    String run(String line, String input) throws Exception {
        LocalProcess process = start(line);
        try (var stream = process.process().getOutputStream()) {
            stream.write(input.getBytes(StandardCharsets.UTF_8));
        }
        assertThat(exitCode(process)).as("%s:%n%s", line, output(process)).isZero();
        return output(process);
    }

    /** Returns the output of a command that must fail. */
    String fail(String line) throws Exception {
        LocalProcess process = start(line);
        assertThat(exitCode(process)).as("%s:%n%s", line, output(process)).isNotZero();
        return output(process);
    }

    static int exitCode(LocalProcess process) throws InterruptedException {
        assertThat(process.process().waitFor(Polling.SECONDS_MAX, TimeUnit.SECONDS))
                .as("end of %s", process.id())
                .isTrue();
        return process.process().exitValue();
    }

    static String output(LocalProcess process) throws IOException {
        return new String(Files.readAllBytes(process.log()), StandardCharsets.UTF_8);
    }

    static void awaitOutput(LocalProcess process, String text) throws Exception {
        Polling.until(() -> !process.isRunning() || output(process).contains(text));
        assertThat(output(process)).contains(text);
    }

    static void await(String goal, Polling.Condition<Exception> isReached) throws Exception {
        assertThat(Polling.until(isReached)).as(goal).isTrue();
    }

    /** Returns the response to a request of HTTP/1, with its status line. */
    static String get(int port, String path) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(Polling.SECONDS_MAX * 1000);
            socket.getOutputStream().write(("GET " + path + " HTTP/1.1\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Override
    public void close() {
        for (LocalProcess process :
                started.stream().filter(LocalProcess::isRunning).toList()) {
            process.process().descendants().forEach(ProcessHandle::destroyForcibly);
            process.process().destroyForcibly().onExit().join();
        }
    }
}
