// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.cluster;

import io.consenso.examples.LocalCluster;
import io.consenso.examples.LocalProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A process of an executable jar of Spring Boot, with its web server. Any thread may send requests. */
public class BootProcess extends LocalProcess {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Pattern VALUE = Pattern.compile("\"value\":([-\\d.E]+)");

    private final int port;

    /** The status is 0 if there was no answer. */
    public record Answer(int status, String body) {}

    public BootProcess(String id, Path jar, Path log, List<String> properties) {
        this(id, jar, log, properties, LocalCluster.freePorts(1).getFirst());
    }

    private BootProcess(String id, Path jar, Path log, List<String> properties, int port) {
        super(id, command(jar, log, port, properties), log);
        this.port = port;
    }

    private static List<String> command(Path jar, Path log, int port, List<String> properties) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx512m",
                // A killed process leaves its temporary files.
                "-Djava.io.tmpdir="
                        + Objects.requireNonNull(log.toAbsolutePath().getParent()),
                "-jar",
                jar.toString(),
                "--server.address=127.0.0.1",
                "--server.port=" + port));
        command.addAll(properties);
        return command;
    }

    public final CompletableFuture<Answer> send(String method, String path) {
        return send(request(path).method(method, HttpRequest.BodyPublishers.noBody()));
    }

    /** Posts a text with further headers, which are pairs of name and value. */
    public final Answer post(String path, String text, String... headers) {
        HttpRequest.Builder request =
                request(path).header("Content-Type", "text/plain").POST(HttpRequest.BodyPublishers.ofString(text));
        return send(headers.length == 0 ? request : request.headers(headers)).join();
    }

    public final Answer get(String path) {
        return send("GET", path).join();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofSeconds(90));
    }

    private static CompletableFuture<Answer> send(HttpRequest.Builder request) {
        return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> new Answer(response.statusCode(), response.body()))
                .exceptionally(error -> new Answer(0, error.toString()));
    }

    /** Returns the status of the probe {@code liveness} or {@code readiness}. */
    public final int probe(String name) {
        return get("/actuator/health/" + name).status();
    }

    /** Returns a metric of the replica of a group. Throws if there is none. */
    public final double metric(String group, String name) {
        Answer answer = get("/actuator/metrics/consenso." + name + "?tag=group:" + group);
        Matcher value = VALUE.matcher(answer.body());
        if (answer.status() != 200 || !value.find()) {
            throw new IllegalStateException(id() + " has no metric " + name + ": " + answer);
        }
        return Double.parseDouble(value.group(1));
    }
}
