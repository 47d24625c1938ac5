// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.partitions;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.testkit.trial.internal.environment.Application;
import io.consenso.testkit.trial.internal.environment.Verdict;
import io.consenso.testkit.trial.internal.load.Subscriber;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Follows the feeds of the partitions while they move, each through one wanted node after the other. */
final class FeedReaders {
    private final RunContext run;
    private final Application application;
    private final Verdict verdict;
    private final List<Subscriber> subscribers = new ArrayList<>();

    FeedReaders(RunContext run, Application application, Verdict verdict) {
        this.run = run;
        this.application = application;
        this.verdict = verdict;
    }

    /** Starts a subscriber that must get these events, unless they exceed what each copy keeps. */
    void follow(int partition, List<Bytes> events, long keptBytes) {
        Subscriber subscriber = new Subscriber(
                run.simulation(),
                application,
                verdict,
                new Subscriber.Feed(events, keptBytes),
                "the subscriber of partition " + partition,
                random -> contact(random, partition));
        subscribers.add(subscriber);
        subscriber.start();
    }

    private Subscriber.Contact contact(RandomGenerator random, int partition) {
        PeerId node = Shape.oneOf(random, run.lists().newest());
        return new Subscriber.Contact(
                run.simulation().node(node), () -> run.cluster().on(node).map(own -> own.partition(partition)));
    }

    /** Requires that each subscriber gets the remaining events, and stops it. The partitions must be at rest. */
    void catchUp() {
        for (Subscriber subscriber : subscribers) {
            boolean hasCaughtUp = run.recovery().within(Recovery.INTERVALS_TO_SERVE, subscriber::hasCaughtUp);
            run.recovery().require(hasCaughtUp, "feed: " + subscriber + " does not catch up");
            subscriber.stop();
            run.operator().count("feeds read to their end");
        }
    }
}
