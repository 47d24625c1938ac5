// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.examples.LocalCluster;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Runs three processes of {@code examples/etcd} and calls them with {@code etcdctl}. The released builds also use it. */
final class EtcdNodes implements AutoCloseable {
    static final String MAIN_CLASS = "io.consenso.examples.etcd.EtcdCommand";
    static final List<String> IDS = List.of("a", "b", "c");

    private final Path sample;
    private final List<Integer> ports = LocalCluster.freePorts(2 * IDS.size());
    private final List<LocalProcess> processes = new ArrayList<>();

    EtcdNodes(Path sample) {
        this.sample = sample;
    }

    /** Starts the members on new ports, and waits until they serve. */
    void start(String classPath, Protocol protocol) throws Exception {
        String peers = IDS.stream()
                .map(id -> id + "=http://127.0.0.1:" + ports.get(IDS.size() + IDS.indexOf(id)))
                .collect(Collectors.joining(","));
        List<LocalProcess> members = new ArrayList<>();
        for (String id : IDS) {
            members.add(launch(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UseSerialGC",
                    "-Djava.io.tmpdir=" + sample.getParent(),
                    "-cp",
                    classPath,
                    MAIN_CLASS,
                    "--name=" + id,
                    "--data-dir=" + sample.resolve(id),
                    "--initial-cluster=" + peers,
                    "--listen-client-urls=" + url(id),
                    "--engine=" + protocol.word())));
        }
        for (LocalProcess member : members) {
            awaitOutput(member, "with its data in");
        }
    }

    /** Returns the output of a command that must succeed, in one line and without the headers of responses. */
    String call(String id, String command) throws Exception {
        return call(id, command, "");
    }

    String call(String id, String command, String input) throws Exception {
        LocalProcess client = etcdctl(id, command);
        try (var writer = client.process().outputWriter()) {
            writer.write(input);
        }
        if (Waiting.get(client.process().onExit()).exitValue() != 0) {
            throw new IOException(command + " has failed: " + output(client));
        }
        return output(client).replaceAll("\"header\":\\{.*?},?|remaining\\(\\d+s\\), ", "");
    }

    /** Returns what a command prints before this text. The command may fail or go on. */
    String callUntil(String id, String command, String text) throws Exception {
        LocalProcess client = etcdctl(id, command);
        awaitOutput(client, text);
        client.kill();
        String output = output(client);
        return output.substring(0, output.indexOf(text));
    }

    /** Returns a number from the header of a response. */
    String header(String id, String field) throws Exception {
        return callUntil(id, "get none -w json", "}").replaceAll(".*\"" + field + "\":(\\d+).*", "$1");
    }

    /** Stops all members in an orderly way, so that they take snapshots. */
    void stop() throws InterruptedException {
        for (LocalProcess process : processes) {
            if (process.isRunning()) {
                process.stop();
            }
        }
    }

    @Override
    public void close() {
        processes.forEach(each -> each.process().destroyForcibly().onExit().join());
    }

    private String url(String id) {
        return "http://127.0.0.1:" + ports.get(IDS.indexOf(id));
    }

    private LocalProcess etcdctl(String id, String command) throws IOException {
        String line =
                "etcdctl --endpoints=%1$s --dial-timeout=%2$ss --command-timeout=%2$ss --keepalive-timeout=%2$ss %3$s"
                        .formatted(url(id), Waiting.LIMIT.toSeconds(), command);
        return launch(List.of(line.split(" ", -1)));
    }

    private LocalProcess launch(List<String> command) throws IOException {
        var process =
                new LocalProcess(command.getFirst(), command, Files.createTempFile(sample.getParent(), "etcd", ".log"));
        process.start();
        processes.add(process);
        return process;
    }

    private static void awaitOutput(LocalProcess process, String text) throws Exception {
        String claim = process.id() + " prints '" + text + "'";
        Waiting.until(claim, () -> !process.isRunning() || output(process).contains(text));
        if (!output(process).contains(text)) {
            throw new IOException("expected that " + claim + ", but it has ended: " + output(process));
        }
    }

    private static String output(LocalProcess process) throws IOException {
        return String.join("|", process.logLines());
    }
}
