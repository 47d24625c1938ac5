// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.load;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.EventsLostException;
import io.consenso.FeedEvent;
import io.consenso.GroupCalls;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trial.internal.check.Tagged;
import io.consenso.testkit.trial.internal.environment.Application;
import io.consenso.testkit.trial.internal.environment.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Follows the feed of a group through one subscription after the other, on members or through the remote client. It must
 * get every event once and in order, and only as many as it has requested. It may lose only events that a replica need not
 * keep. Some subscriptions go back to an earlier position.
 */
public final class Subscriber {
    /** The tag of an event and its position. */
    private static final int EVENT_OVERHEAD = 16;

    /** A replica counts whole segments, which may be less than half full. */
    private static final int COUNTED_PER_BYTE = 3;

    private static final int CALLS_PER_DELAY = 20;
    private static final int DELAY_MILLIS_BITS = 13;
    private static final int SUBSCRIPTIONS_PER_REWIND = 3;
    private static final int RETRY_MILLIS_MAX = 500;

    private final Simulation simulation;
    private final Application application;
    private final Consumer<AssertionError> finding;
    private final Feed feed;
    private final String name;
    private final Function<RandomGenerator, Contact> contacts;
    private final RandomGenerator random;
    private final boolean isSlow;
    private final List<Passed> passed = new ArrayList<>(List.of(new Passed(EventPosition.FIRST, 0)));
    private EventPosition position = EventPosition.FIRST;
    private @Nullable Subscription current;
    private boolean isStopped;
    private boolean isFaulty;

    /** The number of the next event. After a loss, of the first one that is lost. */
    private int next;

    /** How many events there were when the last loss was reported; -1 if an event has arrived since. */
    private int eventsAtLoss = -1;

    private record Passed(EventPosition position, int next) {}

    /**
     * The feed as it must be.
     *
     * @param events all events so far
     * @param keptBytes how much each replica keeps at least
     */
    public record Feed(List<Bytes> events, long keptBytes) {
        /** Returns whether this event and the later ones exceed what a replica keeps. */
        boolean mayHaveLost(int number) {
            return events.stream()
                            .skip(number)
                            .mapToLong(event -> (long) COUNTED_PER_BYTE * (event.length() + EVENT_OVERHEAD))
                            .sum()
                    > keptBytes;
        }
    }

    /**
     * A process in which to subscribe.
     *
     * @param calls called within the process; empty if it has no replica
     */
    public record Contact(SimulatedNode node, Supplier<Optional<? extends GroupCalls>> calls) {}

    public Subscriber(
            Simulation simulation,
            Application application,
            Verdict verdict,
            Feed feed,
            String name,
            Function<RandomGenerator, Contact> contacts) {
        this.simulation = simulation;
        this.application = application;
        finding = verdict::found;
        this.feed = feed;
        this.name = name;
        this.contacts = contacts;
        random = simulation.random(name);
        isSlow = random.nextBoolean();
    }

    /** Subscribes soon, and again whenever a subscription has ended. */
    public void start() {
        current = null;
        simulation.after(Duration.ofMillis(1 + random.nextInt(RETRY_MILLIS_MAX)), this::subscribe);
    }

    private void subscribe() {
        if (isStopped) {
            return;
        }
        Contact contact = contacts.apply(random);
        if (!contact.node().isUp()) {
            start();
            return;
        }
        if (!application.isCalm() && random.nextInt(SUBSCRIPTIONS_PER_REWIND) == 0) {
            Passed earlier = passed.get(random.nextInt(passed.size()));
            position = earlier.position();
            next = earlier.next();
            eventsAtLoss = -1;
        }
        Subscription subscription = new Subscription(contact.node());
        current = subscription;
        var _ = contact.node()
                .call(() -> {
                    contact.calls()
                            .get()
                            .ifPresentOrElse(
                                    calls -> calls.events(position).subscribe(subscription), subscription::end);
                    return subscription.ended;
                })
                .whenComplete((_, _) -> start());
    }

    public void stop() {
        isStopped = true;
        if (current != null) {
            current.later(Duration.ZERO, current::cancel);
        }
    }

    public boolean hasCaughtUp() {
        return feed.events().size() == (eventsAtLoss < 0 ? next : eventsAtLoss);
    }

    @Override
    public String toString() {
        return name + " at event " + next + " of " + feed.events().size() + ", position " + position;
    }

    private void received(FeedEvent<Bytes> event) {
        long number = Tagged.operation(event.value());
        if (eventsAtLoss >= 0) {
            require(number > next, "was told of a loss, but event " + number + " is kept");
            require(number <= eventsAtLoss, "gets event " + number + " after a gap that was not reported");
            require(feed.mayHaveLost((int) number - 1), "has lost the event before " + number + ", which must be kept");
        } else {
            require(number == next, "gets event " + number + (number < next ? " again" : " after a gap"));
        }
        require(
                number < feed.events().size() && feed.events().get((int) number).equals(Tagged.content(event.value())),
                "gets an event " + number + " that no command has emitted");
        eventsAtLoss = -1;
        next = (int) number + 1;
        position = EventPosition.parse(event.next().toString());
        passed.add(new Passed(position, next));
        application.count("events received");
    }

    private void lost(EventsLostException loss) {
        require(feed.mayHaveLost(next), "is told of a loss of events that must be kept: " + loss.getMessage());
        application.count("losses of events");
        eventsAtLoss = feed.events().size();
        position = loss.oldest();
    }

    private void require(boolean condition, String otherwise) {
        if (!condition) {
            // A faulty feed may deliver events without end, while no time passes.
            isFaulty = true;
            finding.accept(new AssertionError("feed: " + this + " " + otherwise));
        }
    }

    private final class Subscription implements Flow.Subscriber<FeedEvent<Bytes>> {
        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        private final SimulatedNode node;
        private final int incarnation;
        private Flow.@Nullable Subscription flow;
        private long requested;

        Subscription(SimulatedNode node) {
            this.node = node;
            incarnation = node.incarnations();
        }

        @Override
        public void onSubscribe(Flow.Subscription begun) {
            flow = begun;
            if (isStopped) {
                cancel();
            } else {
                request();
            }
            if (!application.isCalm()) {
                later(Duration.ofMillis(1L << random.nextInt(8, DELAY_MILLIS_BITS + 1)), this::cancel);
            }
        }

        @Override
        public void onNext(FeedEvent<Bytes> event) {
            if (isOver()) {
                return;
            }
            require(requested-- > 0, "gets more events than it has requested");
            received(event);
            boolean isDelayed = !application.isCalm() && random.nextInt(CALLS_PER_DELAY) == 0;
            Duration delay = isDelayed ? Duration.ofMillis(1L << random.nextInt(DELAY_MILLIS_BITS)) : Duration.ZERO;
            if (isFaulty || (isDelayed && random.nextInt(4) == 0)) {
                cancel();
            } else if (isDelayed && isSlow && requested > 0) {
                block(delay);
            } else if (isDelayed && isSlow) {
                later(delay, this::request);
            } else if (requested == 0) {
                request();
            }
        }

        private void block(Duration time) {
            application.count("subscriber blocks");
            try {
                node.takes(time);
            } catch (IllegalStateException _) {
                require(false, "runs on a lane that must not block");
            }
        }

        private void request() {
            requested = 1L << random.nextInt(isSlow ? 3 : 10);
            Objects.requireNonNull(flow).request(requested);
        }

        @Override
        public void onError(Throwable cause) {
            if (isOver()) {
                return;
            }
            if (cause instanceof EventsLostException loss) {
                lost(loss);
            } else {
                require(
                        cause instanceof ConsensusException.Halted
                                || (cause instanceof OutOfMemoryError && application.timesOutOfThreads() > 0),
                        "fails with " + cause);
            }
            end();
        }

        @Override
        public void onComplete() {
            require(false, "is told that the feed is complete");
        }

        void later(Duration delay, Runnable action) {
            simulation.after(delay, () -> {
                if (!isOver()) {
                    var _ = node.call(() -> {
                        action.run();
                        return CompletableFuture.completedFuture(true);
                    });
                }
            });
        }

        void cancel() {
            if (flow != null) {
                flow.cancel();
            }
            end();
        }

        void end() {
            ended.complete(true);
        }

        private boolean isOver() {
            return ended.isDone() || !node.isUp() || node.incarnations() != incarnation;
        }
    }
}
