// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.spring;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.consenso.examples.LocalCluster;
import io.consenso.examples.LocalProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A process of the executable jar, with its log and its web server. */
final class ShopProcess extends LocalProcess {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Pattern VALUE = Pattern.compile("\"value\":([-\\d.E]+)");

    private final int port;

    /** The status is 0 if there was no answer. */
    record Answer(int status, String body) {}

    ShopProcess(String id, Path jar, Path log, List<String> properties) {
        this(id, jar, log, properties, LocalCluster.freePorts(1).get(0));
    }

    private ShopProcess(String id, Path jar, Path log, List<String> properties, int port) {
        super(id, command(jar, port, properties), log);
        this.port = port;
    }

    private static List<String> command(Path jar, int port, List<String> properties) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx512m",
                // A killed process leaves its temporary files.
                "-Djava.io.tmpdir=" + jar.toAbsolutePath().getParent(),
                "-jar",
                jar.toString(),
                "--server.address=127.0.0.1",
                "--server.port=" + port,
                "--logging.pattern.console=" + Run.LOG_PATTERN,
                "--logging.level.net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor=debug"));
        command.addAll(properties);
        return command;
    }

    List<Run> runs(String work) throws IOException {
        String text = Files.readString(log(), ISO_8859_1);
        // The last line may be incomplete.
        return Run.parse(
                id(),
                work,
                text.substring(0, text.lastIndexOf('\n') + 1).lines().toList());
    }

    CompletableFuture<Answer> send(String method, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(Duration.ofSeconds(90))
                .build();
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> new Answer(response.statusCode(), response.body()))
                .exceptionally(error -> new Answer(0, error.toString()));
    }

    Answer get(String path) {
        return send("GET", path).join();
    }

    /** Returns the status of the probe {@code liveness} or {@code readiness}. */
    int probe(String name) {
        return get("/actuator/health/" + name).status();
    }

    /** Returns a metric of the replica of the stock. Throws if there is none. */
    double metric(String name) {
        Answer answer = get("/actuator/metrics/consenso." + name + "?tag=group:stock");
        Matcher value = VALUE.matcher(answer.body());
        if (answer.status() != 200 || !value.find()) {
            throw new IllegalStateException(id() + " has no metric " + name + ": " + answer);
        }
        return Double.parseDouble(value.group(1));
    }
}
