// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.jobs;

import static io.consenso.tests.processes.cluster.Checks.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import io.consenso.tests.processes.cluster.BootProcess;
import io.consenso.tests.processes.cluster.BootProcess.Answer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/** Producers, unreliable workers and an unreliable webhook. Each request goes to a random node until one answers. */
final class QueueLoad implements AutoCloseable {
    private static final int PRODUCERS = 2;
    private static final int WORKERS = 6;
    private static final int OPEN_JOBS_MAX = 200;
    private static final int LEASE_MILLIS = 1_500;
    private static final Set<Integer> UNANSWERED = Set.of(0, 429, 503, 504);

    private final List<BootProcess> nodes;
    private final QueueAudit audit;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> producers = new ArrayList<>();
    private final List<Future<?>> workers = new ArrayList<>();
    private volatile boolean isProducing = true;
    private volatile boolean usesVersion2;
    private volatile boolean isSlow;

    QueueLoad(List<BootProcess> nodes, QueueAudit audit) {
        this.nodes = nodes;
        this.audit = audit;
    }

    /** Receives a job from the outbox, or sometimes refuses it. */
    static void receive(HttpExchange exchange, QueueAudit audit) throws IOException {
        try (exchange) {
            SeenJob job = SeenJob.parse(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            boolean isAccepted = draw(200) > 0;
            if (isAccepted) {
                audit.delivered(
                        Objects.requireNonNull(exchange.getRequestHeaders().getFirst("Idempotency-Key")), job);
            }
            exchange.sendResponseHeaders(isAccepted ? 204 : 500, -1);
        }
    }

    void start() {
        for (int i = 0; i < PRODUCERS; i++) {
            producers.add(threads.submit((Callable<?>) this::produce));
        }
        for (int i = 0; i < WORKERS; i++) {
            workers.add(threads.submit((Callable<?>) this::work));
        }
    }

    /** A slow load leaves the CPU to the nodes that start. */
    void setSlow(boolean slow) {
        isSlow = slow;
    }

    void useVersion2() {
        usesVersion2 = true;
    }

    void stopProducing() {
        isProducing = false;
    }

    boolean hasStoppedProducing() {
        return producers.stream().allMatch(Future::isDone);
    }

    /** Throws the failure of a producer or a worker, if there is one. */
    void requireNoFailure() throws ExecutionException, InterruptedException {
        for (List<Future<?>> tasks : List.of(producers, workers)) {
            for (Future<?> task : tasks) {
                if (task.isDone()) {
                    task.get();
                }
            }
        }
    }

    private boolean produce() throws IOException, InterruptedException {
        while (isProducing) {
            pause();
            if (audit.openJobs() >= OPEN_JOBS_MAX) {
                Thread.sleep(20);
            } else if (usesVersion2 && draw(10) == 0) {
                cancel(enqueue("/queues/held/jobs?owner=ann"));
            } else {
                enqueue("/queues/mail/jobs?attempts=1000");
            }
        }
        return true;
    }

    private SeenJob enqueue(String path) throws IOException, InterruptedException {
        String key = UUID.randomUUID().toString();
        SeenJob job = SeenJob.parse(
                send(node -> node.post(path, key, "Idempotency-Key", key), 201).body());
        audit.enqueued(job.id(), key);
        return job;
    }

    private void cancel(SeenJob job) throws InterruptedException {
        // A repeated request finds the job cancelled.
        send(node -> node.post("/jobs/" + job.id() + "/cancel", ""), 200, 409);
        audit.ended(new SeenJob(job.id(), job.payload(), "DEAD", 0, "cancelled"));
    }

    private boolean work() throws IOException, InterruptedException {
        while (!threads.isShutdown()) {
            pause();
            Answer claim = send(node -> node.post("/queues/mail/claims?worker=w&lease=" + LEASE_MILLIS, ""), 200, 204);
            if (claim.status() == 204) {
                Thread.sleep(20);
                continue;
            }
            SeenJob job = SeenJob.parse(claim.body());
            audit.claimed(job);
            switch (draw(100)) {
                case 0, 1, 2 -> finish(job, "fail");
                case 3, 4, 5 -> {} // The worker has crashed.
                case 6 -> {
                    // By then, another worker may have the job.
                    Thread.sleep(draw(3 * LEASE_MILLIS));
                    finish(job, "complete");
                }
                default -> finish(job, "complete");
            }
        }
        return true;
    }

    private void finish(SeenJob job, String verb) throws InterruptedException {
        String outcome = UUID.randomUUID().toString();
        String path = "/jobs/" + job.id() + "/" + verb + "?attempt=" + job.attempt();
        if (send(node -> node.post(path, outcome), 200, 409).status() == 200 && verb.equals("complete")) {
            audit.ended(new SeenJob(job.id(), job.payload(), "DONE", job.attempt(), outcome));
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
            Answer answer = request.apply(nodes.get(draw(nodes.size())));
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

    private static int draw(int bound) {
        return ThreadLocalRandom.current().nextInt(bound);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
