// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.standbytrial;

import io.consenso.Bytes;
import io.consenso.EventPosition;
import io.consenso.EventsLostException;
import io.consenso.FeedEvent;
import io.consenso.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/**
 * Copies the tags from the change feed, and keeps its position across histories. It may be sent back only to an event that
 * the new history does not share for certain. It then forgets the later tags, so it must end with those of the state.
 */
final class Subscriber {
    private final Sites sites;
    private final List<String> mistakes;
    private final List<FeedEvent<Bytes>> handled = new ArrayList<>();
    private EventPosition position = EventPosition.FIRST;
    private Reading reading;

    /** The last entry whose events must not be repeated. */
    private long certainIndex;

    Subscriber(Sites sites, List<String> mistakes) {
        this.sites = sites;
        this.mistakes = mistakes;
    }

    void nextHistoryShares(long index) {
        certainIndex = index;
        reading = null;
    }

    /** Continues on this member. */
    void moveTo(PeerId peer) {
        Reading next = new Reading();
        reading = next;
        if (sites.cluster.replica(peer).isPresent()) {
            var _ = sites.cluster.call(peer, replica -> {
                replica.events(position).subscribe(next);
                return CompletableFuture.completedFuture(true);
            });
        }
    }

    String tags() {
        return String.join(
                ",", handled.stream().map(event -> event.value().toUtf8()).toList());
    }

    private void onLoss(EventsLostException lost) {
        sites.count("subscriber ahead of a new history");
        position = lost.oldest();
        if (!lost.isOfAnotherHistory() || position.index() <= certainIndex) {
            mistakes.add("the subscriber was sent back before entry " + certainIndex + ": " + lost.getMessage());
        }
        handled.removeIf(event -> event.next().index() >= position.index());
    }

    private final class Reading implements Flow.Subscriber<FeedEvent<Bytes>> {
        private final EventPosition from = position;
        private Flow.Subscription subscription;

        @Override
        public void onSubscribe(Flow.Subscription begun) {
            subscription = begun;
            begun.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(FeedEvent<Bytes> event) {
            if (!equals(reading)) {
                subscription.cancel();
                return;
            }
            if (position.equals(from)
                    && from.history().isPresent()
                    && event.next()
                            .history()
                            .orElseThrow()
                            .differsFrom(from.history().orElseThrow())) {
                sites.count("subscriber that continues in a new history");
            }
            handled.add(event);
            position = event.next();
        }

        @Override
        public void onError(Throwable failure) {
            if (equals(reading) && failure instanceof EventsLostException lost) {
                onLoss(lost);
            }
        }

        @Override
        public void onComplete() {
            mistakes.add("a subscription has completed");
        }
    }
}
