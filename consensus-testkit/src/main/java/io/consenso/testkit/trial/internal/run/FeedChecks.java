// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.PeerId;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.trial.internal.check.EffectsCheck;
import io.consenso.testkit.trial.internal.environment.Environment;
import io.consenso.testkit.trial.internal.load.NamedConsumer;
import io.consenso.testkit.trial.internal.load.Subscriber;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The readers of a group whose commands have effects, and the checks of feed and timers at the end of a run. */
final class FeedChecks {
    private static final int LOCAL_SUBSCRIBERS = 2;
    private static final Duration AWAITED_LEASE_MAX = Duration.ofSeconds(10);

    private final Nodes nodes;
    private final GroupChecks<?> group;
    private final SimulatedCluster<?> cluster;
    private final EffectsCheck effects;
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final NamedConsumer consumer;

    /** Starts the subscribers and the consumer. */
    FeedChecks(Nodes nodes, GroupChecks<?> group, Environment environment) {
        this.nodes = nodes;
        this.group = group;
        cluster = group.cluster();
        effects = group.group().effects();
        Subscriber.Feed feed =
                new Subscriber.Feed(effects.events(), environment.options().feedBytesMax());
        for (int i = 0; i < LOCAL_SUBSCRIBERS; i++) {
            subscribers.add(new Subscriber(
                    nodes.simulation(),
                    nodes.application(),
                    nodes.verdict(),
                    feed,
                    "subscriber " + i + " of " + cluster.name(),
                    this::member));
        }
        nodes.remote()
                .ifPresent(remote -> subscribers.add(new Subscriber(
                        nodes.simulation(),
                        nodes.application(),
                        nodes.verdict(),
                        feed,
                        "the remote subscriber of " + cluster.name(),
                        _ -> remote.contact(cluster.name()))));
        subscribers.forEach(Subscriber::start);
        consumer = new NamedConsumer(nodes.simulation(), nodes.application(), nodes.verdict(), feed, cluster);
        consumer.start();
    }

    private Subscriber.Contact member(RandomGenerator random) {
        PeerId peer = cluster.peersWithData()
                .get(random.nextInt(cluster.peersWithData().size()));
        return new Subscriber.Contact(cluster.node(peer), () -> cluster.replica(peer));
    }

    /** Without any request, the timers fire that are due on every clock, and short leases end. Then the subscribers have all events. */
    void catchUp() {
        long millis = cluster.nodes().stream()
                .mapToLong(node -> node.host().wallMillis())
                .min()
                .orElseThrow();
        nodes.verdict().poll(() -> effects.unfired(millis).isEmpty(), group.timeToCatchUp());
        group.requireNone(effects.unfired(millis).map(timer -> timer + " has not fired, although it is " + millis));
        Supplier<Optional<String>> lease = effects.watchLeases(AWAITED_LEASE_MAX.toMillis());
        nodes.verdict().poll(() -> lease.get().isEmpty(), group.timeToCatchUp().plus(AWAITED_LEASE_MAX));
        group.requireNone(lease.get().map(timer -> timer + " does not fire"));
        for (Subscriber subscriber : subscribers) {
            boolean hasCaughtUp = nodes.verdict()
                    .passUntil(subscriber::hasCaughtUp, group.timeToCatchUp().plus(RecoveryChecks.LATE_FRAMES));
            group.require(hasCaughtUp, "feed: " + subscriber + " does not catch up");
            subscriber.stop();
        }
        group.require(
                nodes.verdict()
                        .passUntil(consumer::hasCaughtUp, group.timeToCatchUp().plus(RecoveryChecks.LATE_FRAMES)),
                "feed: " + consumer + " does not catch up");
        consumer.stop();
    }
}
