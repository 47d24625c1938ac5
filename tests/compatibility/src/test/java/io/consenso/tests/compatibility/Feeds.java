// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Bytes;
import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.GroupCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/** Reads change feeds. */
final class Feeds {
    private Feeds() {}

    /** Returns the first events of a group. */
    static List<FeedEvent<Bytes>> first(int count, GroupCalls group) throws Exception {
        CompletableFuture<List<FeedEvent<Bytes>>> done = new CompletableFuture<>();
        group.events(EventPosition.FIRST).subscribe(new Flow.Subscriber<FeedEvent<Bytes>>() {
            private final List<FeedEvent<Bytes>> events = new ArrayList<>();

            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscription.request(count);
            }

            @Override
            public void onNext(FeedEvent<Bytes> event) {
                events.add(event);
                if (events.size() == count) {
                    done.complete(events);
                }
            }

            @Override
            public void onError(Throwable failure) {
                done.completeExceptionally(failure);
            }

            @Override
            public void onComplete() {
                done.complete(events);
            }
        });
        return Waiting.get(done);
    }
}
