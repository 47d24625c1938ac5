// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.jobs;

import io.consenso.*;
import io.consenso.ConsensusException.*;
import io.consenso.examples.jobs.JobQueue.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.core.env.Environment;
import org.springframework.http.*;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.web.bind.annotation.*;
import org.springframework.web.client.RestClient;
import reactor.adapter.JdkFlowAdapter;
import reactor.core.publisher.Flux;

/** The REST API, the event stream and the outbox. */
@SpringBootApplication
@RestController
@RequestMapping(consumes = "!application/x-www-form-urlencoded") // Spring would mix the parameters into such a body
class JobService {
    static final Map<String, Integer> STATUS =
            Map.of("EMPTY", 204, "NO_JOB", 404, "CONFLICT", 409, "IDEMPOTENCY_KEY_REUSED", 409, "NO_INDEX", 503);

    private final TypedGroup<Change, Query, Answer, Job> jobs;
    private final Duration keep;

    JobService(TypedGroup<Change, Query, Answer, Job> jobs, Environment settings, RestClient.Builder http) {
        this.jobs = jobs;
        keep = settings.getRequiredProperty("jobs.keep", Duration.class);
        var webhook = http.baseUrl(settings.getProperty("jobs.webhook", "")).build();
        if (settings.containsProperty("jobs.webhook")) jobs.consume("outbox", event -> deliver(event, webhook));
    }

    public static void main(String[] args) {
        SpringApplication.run(JobService.class, args);
    }

    private static void deliver(FeedEvent<Job> event, RestClient webhook) { // is repeated if it throws
        if (event.value().state() != State.DONE) return;
        var post = webhook.post().header("Idempotency-Key", event.next().toString());
        var status = post.body(event.value()).retrieve().toBodilessEntity().getStatusCode();
        if (!status.is2xxSuccessful()) throw new IllegalStateException("the webhook answered " + status);
    }

    @PostMapping("/queues/{queue}/jobs")
    @ResponseStatus(HttpStatus.CREATED)
    CompletableFuture<Job> enqueue(
            @PathVariable String queue,
            @RequestHeader("Idempotency-Key") String key,
            @RequestParam(defaultValue = "3") int attempts,
            @RequestParam Optional<String> owner,
            @RequestBody String payload) {
        // The library checks only the keys of leases. This one is stored in the job, where an empty key would be valid.
        if (key.isEmpty()) throw new IllegalArgumentException("the Idempotency-Key is empty");
        return jobs.submit(new Enqueue(key, queue, payload, attempts, owner), owner.isPresent() ? 2 : 1);
    }

    @PostMapping("/queues/{queue}/claims")
    CompletableFuture<Job> claim(
            @PathVariable String queue, @RequestParam String worker, @RequestParam(defaultValue = "30000") long lease) {
        return jobs.submit(new Claim(queue, worker, lease));
    }

    @PostMapping("/queues/{queue}/leases")
    CompletableFuture<Job> lease(
            @PathVariable String queue,
            @RequestHeader("Idempotency-Key") String key,
            @RequestParam String worker,
            @RequestParam(defaultValue = "30000") long lease) {
        return jobs.submit(new Lease(key, new Claim(queue, worker, lease)), 3);
    }

    @PostMapping("/jobs/{id}/{verb:complete|fail}")
    CompletableFuture<Job> finish(
            @PathVariable long id, @PathVariable String verb, @RequestParam int attempt, @RequestBody String outcome) {
        return jobs.submit(new Finish(id, attempt, verb.equals("complete"), outcome, keep.toMillis()));
    }

    @PostMapping("/jobs/{id}/revive")
    CompletableFuture<Job> revive(@PathVariable long id) {
        return jobs.submit(new Revive(id));
    }

    @PostMapping("/jobs/{id}/cancel")
    CompletableFuture<Job> cancel(@PathVariable long id) {
        return jobs.submit(new Cancel(id), 2);
    }

    @GetMapping("/jobs/{id}")
    CompletableFuture<Job> find(@PathVariable long id) {
        return jobs.ask(new Find(id));
    }

    @GetMapping("/jobs")
    CompletableFuture<Page> byState(
            @RequestParam State state, @RequestParam(defaultValue = "100") int limit, @Nullable String page) {
        return jobs.ask(new ByState(state, limit, page));
    }

    @GetMapping("/queues/{queue}/jobs")
    CompletableFuture<Page> byQueue(@PathVariable String queue, @Nullable String page) {
        return jobs.ask(new ByQueue(queue, page));
    }

    /** A browser continues on any member with the id of its last event. */
    @GetMapping("/events")
    Flux<ServerSentEvent<?>> events(@RequestHeader("Last-Event-ID") Optional<String> last) {
        var from = last.map(EventPosition::parse).orElseGet(() -> jobs.feedEnd().join());
        return JdkFlowAdapter.flowPublisherToFlux(jobs.events(from))
                .<ServerSentEvent<?>>map(event -> message("job", event.next(), event.value()))
                .onErrorResume(EventsLostException.class, gap -> Flux.just(message("gap", gap.oldest(), "lost")));
    }

    private static ServerSentEvent<?> message(String name, EventPosition next, Object data) {
        return ServerSentEvent.builder(data).event(name).id(next.toString()).build();
    }

    @ExceptionHandler
    ProblemDetail malformed(IllegalArgumentException e) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.BAD_REQUEST, e.getMessage());
    }

    @ExceptionHandler
    ProblemDetail failed(ConsensusException e) {
        int status = switch (e) {
            case Rejected rejected -> rejected.code().map(STATUS::get).orElse(400);
            case TooLarge _ -> 413;
            case Overloaded _ -> 429;
            default -> e.mayBeApplied() ? 504 : 503;
        };
        return ProblemDetail.forStatusAndDetail(HttpStatusCode.valueOf(status), e.getMessage());
    }
}
