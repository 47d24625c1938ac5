// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.load;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.EventsLostException;
import io.consenso.FeedEvent;
import io.consenso.FeedHandler;
import io.consenso.runtime.Replica;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trial.internal.check.Tagged;
import io.consenso.testkit.trial.internal.environment.Application;
import io.consenso.testkit.trial.internal.environment.Verdict;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Runs a named consumer on every member. Its handlers sometimes throw or block. Together, they must handle every event, each
 * one after the one before it, except events that a replica need not keep. A member begins near the newest handled event.
 */
public final class NamedConsumer {
    private static final int REPEATS_MAX = 256;
    private static final int CALLS_PER_MISHAP = 30;
    private static final int DELAY_MILLIS_BITS = 12;
    private static final Duration LOOK_AGAIN = Duration.ofMillis(250);

    private final Simulation simulation;
    private final Application application;
    private final Verdict verdict;
    private final Subscriber.Feed feed;
    private final SimulatedCluster<?> cluster;
    private final RandomGenerator random;
    private final Set<Replica> consuming = Collections.newSetFromMap(new WeakHashMap<>());
    private final Map<Integer, EventPosition> positions = new HashMap<>();
    private boolean isStopped;

    /** The first event that is neither handled nor lost. */
    private int next;

    /** The events before this one may be missing: a loss was reported, or they are older than the consumer. */
    private int excusedBelow;

    public NamedConsumer(
            Simulation simulation,
            Application application,
            Verdict verdict,
            Subscriber.Feed feed,
            SimulatedCluster<?> cluster) {
        this.simulation = simulation;
        this.application = application;
        this.verdict = verdict;
        this.feed = feed;
        this.cluster = cluster;
        random = simulation.random("consumer of " + cluster.name());
    }

    /** Adds the consumer to each replica soon after its start. */
    public void start() {
        if (isStopped) {
            return;
        }
        for (SimulatedNode node : cluster.nodes()) {
            if (node.isUp()
                    && cluster.replica(node.peer())
                            .filter(replica -> !consuming.contains(replica))
                            .isPresent()) {
                var _ = node.call(() -> {
                    cluster.replica(node.peer()).filter(consuming::add).ifPresent(replica -> consume(node, replica));
                    return CompletableFuture.completedFuture(true);
                });
            }
        }
        simulation.after(LOOK_AGAIN, this::start);
    }

    private void consume(SimulatedNode node, Replica replica) {
        try {
            replica.consume("trial", new Handler(node));
        } catch (ConsensusException.Halted _) {
            application.count("consumers of halted replicas");
        }
    }

    /** Adds the consumer to no further replica. */
    public void stop() {
        isStopped = true;
    }

    public boolean hasCaughtUp() {
        return next == feed.events().size() || excusedBelow == feed.events().size();
    }

    @Override
    public String toString() {
        return "the consumer of " + cluster.name() + " at event " + next + " of "
                + feed.events().size();
    }

    private void require(boolean condition, String otherwise) {
        if (!condition) {
            verdict.found(new AssertionError("feed: " + this + " " + otherwise));
        }
    }

    private final class Handler implements FeedHandler<Bytes> {
        private final SimulatedNode node;

        /** The event that follows if this member has continued its turn. */
        private int expected = -1;

        Handler(SimulatedNode node) {
            this.node = node;
        }

        @Override
        public void handle(FeedEvent<Bytes> event) {
            int number = (int) Tagged.operation(event.value());
            check(number, event);
            expected = number;
            if (!application.isCalm() && random.nextInt(CALLS_PER_MISHAP) == 0) {
                misbehave();
            }
            expected = number + 1;
            next = Math.max(next, expected);
            application.count("events consumed");
        }

        private void check(int number, FeedEvent<Bytes> event) {
            require(
                    number < feed.events().size() && feed.events().get(number).equals(Tagged.content(event.value())),
                    "gets an event " + number + " that no command has emitted");
            if (number > next) {
                boolean isExcused = next == 0 || number <= excusedBelow;
                require(isExcused && feed.mayHaveLost(number - 1), "gets event " + number + " after a gap");
            }
            EventPosition first = positions.putIfAbsent(number, event.next());
            require(first == null || first.equals(event.next()), "gets event " + number + " with another position");
            if (number != expected && number < next - REPEATS_MAX) {
                // Lost events are no repetitions.
                long repeats = positions.keySet().stream()
                        .filter(other -> other >= number && other < next)
                        .count();
                require(repeats <= REPEATS_MAX, "goes back to event " + number + " on " + node.peer());
            }
        }

        private void misbehave() {
            if (random.nextBoolean()) {
                application.count("consumer throws");
                throw new IllegalStateException("a consumer throws (injected by the trial)");
            }
            application.count("consumer blocks");
            try {
                node.takes(Duration.ofMillis(1L << random.nextInt(DELAY_MILLIS_BITS)));
            } catch (IllegalStateException _) {
                require(false, "runs on a lane that must not block");
            }
        }

        @Override
        public void onLoss(EventsLostException loss) {
            require(feed.mayHaveLost(0), "is told of a loss of events that must be kept: " + loss.getMessage());
            application.count("losses of a consumer");
            excusedBelow = feed.events().size();
        }
    }
}
