// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.load;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.runtime.Replica;
import io.consenso.testkit.history.History;
import io.consenso.testkit.history.Operation;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trace.Trace;
import io.consenso.testkit.trial.Workload;
import io.consenso.testkit.trial.internal.check.Retries;
import io.consenso.testkit.trial.internal.check.Tagged;
import io.consenso.testkit.trial.internal.environment.Environment;
import io.consenso.testkit.trial.internal.load.Load.RequestPattern;
import io.consenso.testkit.trial.internal.load.Requests.Drawn;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A client that sends requests with a {@link RequestPattern}. After a failure it changes to another replica. */
public final class Client {
    /** How many requests are drawn from the workload to find a query or a command. */
    private static final int DRAWS_MAX = 30;

    private static final Duration WITHIN_BURST = Duration.ofNanos(250_000);
    private static final Duration BETWEEN_BURSTS = Duration.ofSeconds(3);
    private static final Duration AFTER_OVERLOAD = Duration.ofSeconds(10);

    private final Simulation simulation;
    private final SimulatedCluster<?> cluster;
    private final History history;
    private final Retries retries;
    private final Requests requests;
    private final int number;
    private final RandomGenerator random;
    private final Environment environment;
    private final Load load;
    private final RequestPattern pattern;
    private final Sent sent;
    private final Optional<RemoteClient> remote;
    private PeerId contact;
    private boolean stopped;
    private long pausedUntil;

    /** A callback for every request. */
    interface Sent {
        void sent(PeerId peer, long operation, CompletableFuture<Bytes> answer);
    }

    Client(
            SimulatedCluster<?> cluster,
            History history,
            Retries retries,
            Requests requests,
            int number,
            Environment environment,
            Load load,
            Optional<RemoteClient> remote,
            Sent sent) {
        this.simulation = cluster.simulation();
        this.cluster = cluster;
        this.history = history;
        this.retries = retries;
        this.requests = requests;
        this.number = number;
        this.environment = environment;
        this.load = load;
        this.sent = sent;
        this.remote = remote;
        pattern = load.pattern(number);
        random = simulation.random("client/" + name());
        contact = cluster.peersWithData().get(number % cluster.peersWithData().size());
    }

    private String name() {
        return cluster.name().equals(Environment.FIRST_GROUP)
                ? String.valueOf(number)
                : number + " of " + cluster.name();
    }

    void start() {
        switch (pattern) {
            case CLOSED_LOOP -> later(environment.thinking(), this::askAndWait);
            case READS -> later(load.interval(), this::askAndGoOn);
            case WRITES -> later(load.interval().multipliedBy(4), this::askAndGoOn);
            case BURSTS -> later(BETWEEN_BURSTS, this::burst);
        }
    }

    /** Returns whether it sends commands without waiting for answers, or more queries than a replica accepts. */
    boolean mayOverload() {
        return switch (pattern) {
            case CLOSED_LOOP -> false;
            case WRITES, BURSTS -> true;
            // A query waits for up to two round trips.
            case READS ->
                environment.links().delayMin().multipliedBy(4).dividedBy(load.interval()) >= load.pendingMax();
        };
    }

    /** Stops sending requests by itself. Requests in progress may still be answered. */
    void stop() {
        stopped = true;
    }

    /** Sends the request that is due next, and no further one within this time. */
    void pause(Duration time) {
        pausedUntil = simulation.now() + time.toNanos();
    }

    private void later(Duration mean, Runnable action) {
        long paused = Math.max(0, pausedUntil - simulation.now());
        simulation.after(Duration.ofNanos(paused + random.nextLong(2 * mean.toNanos())), () -> {
            if (!stopped) {
                action.run();
            }
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the history has the outcome
    private void askAndWait() {
        askContact().whenComplete((_, _) -> start());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the history has the outcome
    private void askAndGoOn() {
        askContact();
        start();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the history has the outcome
    private void burst() {
        if (remote.isEmpty() && random.nextBoolean()) {
            askTogether(contact, load.burst());
        } else {
            for (int i = 0; i < load.burst(); i++) {
                later(WITHIN_BURST.multipliedBy(load.burst()), this::askContact);
            }
        }
        start();
    }

    private CompletableFuture<Bytes> askContact() {
        if (remote.isPresent()) {
            return askRemotely(next());
        }
        return ask(contact).whenComplete((_, failure) -> {
            if (failure != null || random.nextInt(10) == 0) {
                contact = anyMember();
            }
        });
    }

    private PeerId anyMember() {
        return cluster.peersWithData()
                .get(random.nextInt(cluster.peersWithData().size()));
    }

    /** Sends a command again, unless the client has stopped. The future of the first attempt does not wait for this. */
    private boolean retries(Drawn request) {
        if (stopped) {
            return false;
        }
        var _ = remote.isPresent() ? askRemotely(request) : ask(anyMember(), request);
        return true;
    }

    /** Sends the next request of the workload to this replica and records it in the history. */
    CompletableFuture<Bytes> ask(PeerId peer) {
        return ask(peer, next());
    }

    /** Sends a query or a command to this replica, if the workload has both. */
    public CompletableFuture<Bytes> ask(PeerId peer, boolean isQuery) {
        return ask(peer, drawn(requests.next(random, number), isQuery));
    }

    /** Returns whether this client sends its requests from a process that is not a member. */
    boolean isRemote() {
        return remote.isPresent();
    }

    /** The client's own queries may take all its places. So it sends no others for a while if this one is refused. */
    public CompletableFuture<Bytes> askRemotely(boolean isQuery) {
        return askRemotely(drawn(requests.next(random, number), isQuery)).whenComplete((_, failure) -> {
            if (isQuery && failure != null && failure.getCause() instanceof ConsensusException.Overloaded) {
                pause(AFTER_OVERLOAD);
            }
        });
    }

    private CompletableFuture<Bytes> askRemotely(Drawn drawn) {
        Invocation invocation = invoke(RemoteClient.ID, drawn);
        Workload.Request request = drawn.request();
        RemoteClient process = remote.orElseThrow();
        return follow(
                RemoteClient.ID,
                invocation,
                request.isQuery()
                        ? process.query(cluster.name(), request.payload())
                        : process.propose(cluster.name(), Tagged.command(invocation.operation(), request.payload())));
    }

    private Drawn next() {
        Drawn request = requests.next(random, number);
        return switch (pattern) {
            case READS -> drawn(request, true);
            case WRITES -> drawn(request, false);
            case CLOSED_LOOP, BURSTS -> request;
        };
    }

    private Drawn drawn(Drawn first, boolean isQuery) {
        Drawn request = first;
        for (int draws = 1; request.request().isQuery() != isQuery && draws < DRAWS_MAX; draws++) {
            request = requests.next(random, number);
        }
        return request;
    }

    private CompletableFuture<Bytes> ask(PeerId peer, Drawn request) {
        Invocation invocation = invoke(peer, request);
        return follow(peer, invocation, cluster.call(peer, invocation));
    }

    /** Sends the next requests of the workload to this replica in one batch. */
    @SuppressWarnings("FutureReturnValueIgnored") // the history has the outcome
    public void askTogether(PeerId peer, int count) {
        List<Invocation> invocations =
                Stream.generate(() -> invoke(peer, next())).limit(count).toList();
        List<CompletableFuture<Bytes>> answers = cluster.batch(peer, invocations);
        for (int i = 0; i < count; i++) {
            follow(peer, invocations.get(i), answers.get(i));
        }
    }

    /** Sends the next request in a batch that blocks until the request has ended, but at most for this time. */
    public CompletableFuture<Bytes> askAndBlockBatch(PeerId peer, Duration limit) {
        Invocation invocation = invoke(peer, next());
        Function<Replica, CompletableFuture<Bytes>> blocking = replica -> {
            CompletableFuture<Bytes> answer = invocation.apply(replica);
            cluster.node(peer).host().await(answer, limit.toNanos());
            return answer;
        };
        return follow(peer, invocation, cluster.batch(peer, List.of(blocking)).getFirst());
    }

    /** A request in the history, which can be submitted on a replica. */
    private record Invocation(long operation, long traced, Drawn drawn)
            implements Function<Replica, CompletableFuture<Bytes>> {
        @Override
        public CompletableFuture<Bytes> apply(Replica replica) {
            Workload.Request request = drawn.request();
            return request.isQuery()
                    ? replica.query(request.payload(), operation % 4 == 0 ? ReadMode.LINEARIZABLE : ReadMode.LEASE)
                    : replica.propose(Tagged.command(operation, request.payload()));
        }
    }

    private Invocation invoke(PeerId peer, Drawn request) {
        long operation = request.invoke(number, history, retries);
        long traced = simulation.trace().isRecording()
                ? simulation.trace().invoked("client " + name(), peer, text(operation))
                : 0;
        return new Invocation(operation, traced, request);
    }

    private CompletableFuture<Bytes> follow(PeerId peer, Invocation invocation, CompletableFuture<Bytes> answer) {
        CompletableFuture<Bytes> noted = answer.whenComplete((reply, failure) -> note(invocation, reply, failure));
        sent.sent(peer, invocation.operation(), answer);
        return noted;
    }

    private void note(Invocation invocation, @Nullable Bytes reply, @Nullable Throwable failure) {
        long id = invocation.operation();
        Drawn drawn = invocation.drawn();
        Bytes unpadded = reply == null || drawn.request().isQuery()
                ? reply
                : environment.state().unpadded(reply);
        history.complete(id, unpadded, failure);
        drawn.ended(unpadded, failure, () -> retries(drawn));
        if (simulation.trace().isRecording()) {
            Operation.Outcome outcome = history.operations().get((int) id).outcome();
            simulation.trace().completed(invocation.traced(), Trace.Outcome.valueOf(outcome.name()), text(id));
        }
    }

    private String text(long id) {
        return "#" + id + " " + history.operations().get((int) id);
    }
}
