// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore.check;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.PeerId;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import java.time.Duration;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/** Reads the whole feed on the replica of one process. The events of {@link FeaturedLedgerMachine} count from 1. */
public final class FeedReader implements Flow.Subscriber<FeedEvent<Bytes>> {
    private static final Duration START_INTERVAL = Duration.ofMillis(100);

    private final SimulatedCluster<?> cluster;
    private final SimulatedNode node;
    private final int incarnation;
    private final Consumer<Violation> violations;
    private long last;

    /** Subscribes as soon as the replica of the running process has started. */
    public FeedReader(SimulatedCluster<?> cluster, PeerId peer, Consumer<Violation> violations) {
        this.cluster = cluster;
        this.violations = violations;
        node = cluster.node(peer);
        incarnation = node.incarnations();
        cluster.simulation().after(Duration.ZERO, this::subscribe);
    }

    private void subscribe() {
        if (node.isUp() && node.incarnations() == incarnation) {
            cluster.replica(node.peer())
                    .ifPresentOrElse(
                            replica -> node.run(
                                    () -> replica.events(EventPosition.FIRST).subscribe(this)),
                            () -> cluster.simulation().after(START_INTERVAL, this::subscribe));
        }
    }

    /** Returns the last event so far. */
    public long last() {
        return last;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(FeedEvent<Bytes> event) {
        if (event.value().toLong() != last + 1) {
            violate("gets event " + event.value().toLong() + " after " + last);
        }
        last = event.value().toLong();
    }

    @Override
    public void onError(Throwable cause) {
        if (!(cause instanceof ConsensusException.Halted)) {
            violate("fails with " + cause);
        }
    }

    @Override
    public void onComplete() {
        violate("is told that the feed is complete");
    }

    private void violate(String what) {
        violations.accept(new Violation(Violation.Promise.FEED, "the subscriber on " + node.peer() + " " + what));
    }
}
