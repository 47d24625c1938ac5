// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.jobs;

import static io.consenso.tests.processes.cluster.Checks.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.consenso.testkit.history.Operation.Kind;
import io.consenso.tests.processes.cluster.BootProcess;
import io.consenso.tests.processes.cluster.BootProcess.Answer;
import io.consenso.tests.processes.cluster.Seed;
import io.consenso.tests.processes.load.Audit;
import io.consenso.tests.processes.load.Load;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** Producers, unreliable workers and an unreliable webhook. Each request goes to a random node until one answers. */
final class QueueLoad extends Load {
    private static final int PRODUCERS = 2;
    private static final int WORKERS = 6;
    private static final int OPEN_JOBS_MAX = 200;
    private static final int LEASE_MILLIS = 1_500;
    private static final Set<Integer> UNANSWERED = Set.of(0, 429, 503, 504);

    private final List<BootProcess> nodes;
    private final JobOutcomes outcomes;
    private final RandomGenerator routing = new Random(Seed.random().nextLong());
    private final Map<SeenJob, Long> acknowledged = new ConcurrentHashMap<>();
    private volatile boolean usesVersion2;
    private volatile boolean isSlow;

    QueueLoad(QueueNodes nodes, Audit audit, JobOutcomes outcomes) {
        super(nodes::await, audit);
        this.nodes = nodes.processes();
        this.outcomes = outcomes;
    }

    /** Starts the server to which the outbox delivers. */
    static HttpServer startWebhook(JobOutcomes outcomes) throws IOException {
        RandomGenerator refusals = Seed.random();
        HttpServer webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", exchange -> receive(exchange, outcomes, refusals));
        webhook.start();
        return webhook;
    }

    /** Receives a job from the outbox, or sometimes refuses it. */
    private static void receive(HttpExchange exchange, JobOutcomes outcomes, RandomGenerator random)
            throws IOException {
        try (exchange) {
            SeenJob job = SeenJob.parse(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            boolean isAccepted = random.nextInt(200) > 0;
            if (isAccepted) {
                outcomes.delivered(
                        Objects.requireNonNull(exchange.getRequestHeaders().getFirst("Idempotency-Key")), job);
            }
            exchange.sendResponseHeaders(isAccepted ? 204 : 500, -1);
        }
    }

    /** Starts workers and producers, and returns the producers. */
    Clients start() {
        start(WORKERS, Duration.ZERO, _ -> this::work);
        return start(PRODUCERS, Duration.ZERO, client -> random -> produce(client, random));
    }

    /** A slow load leaves the CPU to the nodes that start. */
    void setSlow(boolean slow) {
        isSlow = slow;
    }

    /** Returns the jobs as they were enqueued and as they were completed, with the {@code nanoTime} of each answer. */
    Map<SeenJob, Long> acknowledged() {
        return Map.copyOf(acknowledged);
    }

    void useVersion2() {
        usesVersion2 = true;
    }

    private void produce(int client, RandomGenerator random) throws IOException, InterruptedException {
        pause();
        if (outcomes.openJobs() >= OPEN_JOBS_MAX) {
            Thread.sleep(20);
        } else if (usesVersion2 && random.nextInt(10) == 0) {
            cancel(enqueue(client, "/queues/held/jobs?owner=ann"));
        } else {
            enqueue(client, "/queues/mail/jobs?attempts=1000");
        }
    }

    private SeenJob enqueue(int client, String path) throws IOException, InterruptedException {
        long id = audit().begin(client, JobOutcomes.KEY, Kind.COMMAND);
        String key = UUID.randomUUID().toString();
        SeenJob job = SeenJob.parse(send(node -> node.post(path, Long.toString(id), "Idempotency-Key", key), 201)
                .body());
        acknowledged.put(job, System.nanoTime());
        audit().answeredUniquely(id, Long.toString(job.id()));
        return job;
    }

    private void cancel(SeenJob job) throws InterruptedException {
        // A repeated request finds the job cancelled.
        send(node -> node.post("/jobs/" + job.id() + "/cancel", ""), 200, 409);
        outcomes.ended(new SeenJob(job.id(), job.payload(), "DEAD", 0, "cancelled"));
    }

    private void work(RandomGenerator random) throws IOException, InterruptedException {
        pause();
        Answer claim = send(node -> node.post("/queues/mail/claims?worker=w&lease=" + LEASE_MILLIS, ""), 200, 204);
        if (claim.status() == 204) {
            Thread.sleep(20);
            return;
        }
        SeenJob job = SeenJob.parse(claim.body());
        outcomes.claimed(job);
        switch (random.nextInt(100)) {
            case 0, 1, 2 -> finish(job, "fail");
            case 3, 4, 5 -> {} // The worker has crashed.
            case 6 -> {
                // By then, another worker may have the job.
                Thread.sleep(random.nextInt(3 * LEASE_MILLIS));
                finish(job, "complete");
            }
            default -> finish(job, "complete");
        }
    }

    private void finish(SeenJob job, String verb) throws InterruptedException {
        String outcome = UUID.randomUUID().toString();
        String path = "/jobs/" + job.id() + "/" + verb + "?attempt=" + job.attempt();
        if (send(node -> node.post(path, outcome), 200, 409).status() == 200 && verb.equals("complete")) {
            SeenJob done = new SeenJob(job.id(), job.payload(), "DONE", job.attempt(), outcome);
            acknowledged.put(done, System.nanoTime());
            outcomes.ended(done);
        }
    }

    /** Reads all pages of these lists. Each path ends with {@code ?} or {@code &}. */
    List<SeenJob> list(List<String> paths) throws IOException, InterruptedException {
        List<SeenJob> jobs = new ArrayList<>();
        for (String path : paths) {
            String token = "";
            do {
                String next = path + "page=" + token;
                JsonNode page =
                        SeenJob.JSON.readTree(send(node -> node.get(next), 200).body());
                page.required("jobs").forEach(job -> jobs.add(SeenJob.of(job)));
                token = page.required("next").asText("");
            } while (!token.isEmpty());
        }
        return jobs;
    }

    private Answer send(Function<BootProcess, Answer> request, Integer... expected) throws InterruptedException {
        while (true) {
            Answer answer = request.apply(nodes.get(routing.nextInt(nodes.size())));
            if (!UNANSWERED.contains(answer.status())) {
                require(List.of(expected).contains(answer.status()), "unexpected " + answer);
                return answer;
            }
            Thread.sleep(isSlow ? 200 : 50);
        }
    }

    /** A worker must not pause while it has a job: each lease that runs out doubles the back-off. */
    private void pause() throws InterruptedException {
        Thread.sleep(isSlow ? 500 : 0);
    }
}
