// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.consenso.EventPosition;
import io.consenso.spring.boot.InMemoryCluster;
import io.consenso.spring.boot.InMemoryConsenso;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@Tag("process")
@Timeout(60)
@InMemoryConsenso
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
class JobServiceTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final BlockingQueue<String> DELIVERED = new LinkedBlockingQueue<>();
    private static HttpServer webhook;

    @LocalServerPort
    private int port;

    /** The webhook first answers with a redirect and an error, which are no deliveries. */
    @DynamicPropertySource
    static void startWebhook(DynamicPropertyRegistry properties) throws IOException {
        AtomicInteger calls = new AtomicInteger();
        webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/hook", exchange -> {
            try (exchange) {
                String job = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                int status = List.of(302, 500, 204).get(Math.min(calls.getAndIncrement(), 2));
                if (status == 204) {
                    DELIVERED.add(job);
                }
                exchange.getResponseHeaders().add("Location", "/login");
                exchange.sendResponseHeaders(status, -1);
            }
        });
        webhook.createContext("/login", exchange -> {
            try (exchange) {
                DELIVERED.add("the redirect was followed");
                exchange.sendResponseHeaders(204, -1);
            }
        });
        webhook.start();
        properties.add(
                "jobs.webhook", () -> "http://127.0.0.1:" + webhook.getAddress().getPort() + "/hook");
    }

    @AfterAll
    static void stopWebhook() {
        webhook.stop(0);
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    }

    private String post(String path, String text, int status) throws Exception {
        var request = request(path).headers("Idempotency-Key", "k", "Content-Type", "text/plain");
        HttpResponse<String> answer =
                HTTP.send(request.POST(BodyPublishers.ofString(text)).build(), BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
        return answer.body();
    }

    private int statusOf(HttpRequest.Builder request) throws Exception {
        return HTTP.send(request.build(), BodyHandlers.discarding()).statusCode();
    }

    @Test
    void refusesMalformedInput() throws Exception {
        var requests = new ArrayList<HttpRequest.Builder>();
        for (String id : List.of("x", "0.0", "1.-1", "x-y-1.0", "99999999999999999999.0")) {
            requests.add(request("/events").header("Last-Event-ID", id));
            requests.add(request("/events").headers("Last-Event-ID", id, "Accept", "text/event-stream"));
        }
        for (String path : List.of(
                "/jobs/x",
                "/jobs",
                "/jobs?state=",
                "/jobs?state=LOST",
                "/jobs?state=DONE&limit=x",
                "/jobs?state=DONE&page=%21",
                "/jobs?state=DONE&page=AAAA",
                "/queues/mail/jobs?page=%21")) {
            requests.add(request(path));
        }
        for (String path : List.of(
                "/queues/mail/jobs?attempts=0",
                "/queues/mail/jobs?attempts=x",
                "/queues/mail/claims",
                "/queues/mail/claims?worker=w&lease=-1",
                "/queues/mail/leases?worker=w&lease=-1",
                "/jobs/1/fail?attempt=",
                "/jobs/99999999999999999999/revive")) {
            requests.add(request(path).header("Idempotency-Key", "bad").POST(BodyPublishers.ofString("text")));
        }
        var softly = new SoftAssertions();
        for (var request : requests) {
            softly.assertThat(statusOf(request)).as("%s", request.build()).isEqualTo(400);
        }
        softly.assertAll();
    }

    @Test
    void refusesAMissingOrEmptyKey() throws Exception {
        for (String path : List.of("/queues/keyless/jobs", "/queues/keyless/leases?worker=w")) {
            var request = request(path).POST(BodyPublishers.ofString("text"));
            assertThat(statusOf(request)).as("%s without a key", path).isEqualTo(400);
            assertThat(statusOf(request.header("Idempotency-Key", "")))
                    .as("%s with an empty key", path)
                    .isEqualTo(400);
        }
    }

    @Test
    void completesAndReportsAJobAlthoughTheLeaderIsLost(@Autowired InMemoryCluster cluster) throws Exception {
        post("/queues/mail/jobs", "hello", 201);
        post("/queues/mail/jobs", "another", 409);
        post("/queues/mail/jobs", "x".repeat(300_000), 413);
        post("/queues/Mail/jobs", "hello", 400);
        assertThat(post("/queues/mail/claims?worker=w", "", 200)).contains("hello");
        post("/queues/mail/claims?worker=w", "", 204);
        post("/queues/mail/leases?worker=w", "", 204);
        cluster.disconnectLeader("jobs");
        post("/queues/mail/leases?worker=w", "", 204);
        post("/queues/mail/leases?worker=another", "", 409);
        post("/jobs/2/complete?attempt=1", "sent", 404);
        String done = post("/jobs/1/complete?attempt=1", "sent", 200);

        assertThat(DELIVERED.take()).isEqualTo(done);
        var events = request("/events").header("Last-Event-ID", EventPosition.FIRST.toString());
        try (var lines = HTTP.send(events.build(), BodyHandlers.ofLines()).body()) {
            assertThat(lines.filter(line -> line.startsWith("data:")).skip(2).findFirst())
                    .contains("data: " + done);
        }
    }
}
