// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.load;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.testkit.history.History;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trial.Workload;
import io.consenso.testkit.trial.Workload.Request;
import io.consenso.testkit.trial.internal.check.Retries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Draws the requests of the clients of one run, decides which are sent again, and reports their outcomes. */
public final class Requests {
    private static final int ATTEMPTS_MAX = 20;
    private static final long PAUSE_MILLIS_MAX = 500;

    private final Simulation simulation;
    private final Function<RandomGenerator, Workload> workloads;
    private final Predicate<Request> isRetried;
    private final RandomGenerator pauses;
    private final Map<Map.Entry<PerClient, Integer>, Workload.SimulatedClient> clients = new HashMap<>();

    /** The result of {@link Workload#perClient}. It has no state, because runs and groups share it. */
    public record PerClient(IntFunction<? extends Workload.SimulatedClient> clients) implements Workload {
        @Override
        public Request next(RandomGenerator random, int client) {
            throw new IllegalStateException("pass the result of Workload.perClient to the trial without wrapping it");
        }
    }

    /** @param workloads chooses the workload for each request */
    public Requests(
            Simulation simulation, Function<RandomGenerator, Workload> workloads, Predicate<Request> isRetried) {
        this.simulation = simulation;
        this.workloads = workloads;
        this.isRetried = isRetried;
        pauses = simulation.random("retries");
    }

    /** Returns the next request of a client, which need not be sent. */
    public Drawn next(RandomGenerator random, int number) {
        Workload workload = workloads.apply(random);
        if (workload instanceof PerClient each) {
            Workload.SimulatedClient client = clients.computeIfAbsent(
                    Map.entry(each, number), _ -> each.clients().apply(number));
            return new Drawn(client.next(random), client);
        }
        return new Drawn(workload.next(random, number), null);
    }

    /** A request through all its attempts, which follow one another. */
    public final class Drawn {
        private final Request request;
        private final Workload.@Nullable SimulatedClient client;
        private final boolean mayRetry;
        private final List<Long> attempts = new ArrayList<>();

        private Drawn(Request request, Workload.@Nullable SimulatedClient client) {
            this.request = request;
            this.client = client;
            mayRetry = !request.isQuery() && isRetried.test(request);
        }

        public Request request() {
            return request;
        }

        /** Records a new attempt, and returns its operation. */
        public long invoke(int number, History history, Retries retries) {
            long operation = request.isQuery()
                    ? history.query(number, request.key(), request.payload())
                    : history.command(number, request.key(), request.payload());
            attempts.add(operation);
            if (attempts.size() == 2) {
                retries.add(attempts);
            }
            return operation;
        }

        /** Takes the result of an attempt. The supplier makes the next one, or returns false if it cannot. */
        public void ended(@Nullable Bytes reply, @Nullable Throwable failure, BooleanSupplier retries) {
            if (failure == null && reply != null) {
                tell(to -> to.replied(request, reply));
            } else if (failure instanceof ConsensusException known && isFinal(known)) {
                tell(to -> to.failed(request, known));
            } else if (mayRetry && attempts.size() < ATTEMPTS_MAX) {
                simulation.after(Duration.ofMillis(pauses.nextLong(PAUSE_MILLIS_MAX)), () -> {
                    if (!retries.getAsBoolean()) {
                        giveUp(failure);
                    }
                });
            } else {
                giveUp(failure);
            }
        }

        /** If a retry is refused or comes too early, an earlier attempt may still take effect. */
        private boolean isFinal(ConsensusException failure) {
            return failure instanceof ConsensusException.Rejected rejected
                    ? attempts.size() == 1 || !Retries.saysNotYet(History.rejection(rejected))
                    : attempts.size() == 1 && !failure.mayBeApplied();
        }

        private void giveUp(@Nullable Throwable last) {
            tell(to ->
                    to.failed(request, new ConsensusException.OutcomeUnknown("the last attempt ended with " + last)));
        }

        /** Uses an event of its own, because a future would swallow an exception of the client. */
        private void tell(Consumer<Workload.SimulatedClient> outcome) {
            if (client != null) {
                simulation.after(Duration.ZERO, () -> outcome.accept(client));
            }
        }
    }
}
