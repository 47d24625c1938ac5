// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.EventPosition;
import io.consenso.EventsLostException;
import io.consenso.runtime.internal.feed.FeedPage;
import io.consenso.runtime.internal.feed.Place;
import io.consenso.runtime.internal.feed.Subscriptions;
import io.consenso.runtime.internal.wire.ClientFrame;
import io.consenso.runtime.proto.FeedReply;
import io.consenso.runtime.proto.FeedRequest;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Reads the change feed of a group, with one request for each page. The replica answers when it has events. */
record FeedCalls(Client client, Duration timeout, boolean hasSmallPages) implements Subscriptions.Source {
    @Override
    public CompletableFuture<FeedPage> read(EventPosition from) {
        return read(from, false);
    }

    @Override
    public CompletableFuture<FeedPage> readAhead(EventPosition from) {
        return read(from, true);
    }

    private CompletableFuture<FeedPage> read(EventPosition from, boolean isLarge) {
        int waitMillis = (int) Math.min(Integer.MAX_VALUE, Client.nanosOf(timeout) / 2_000_000);
        FeedRequest.Builder request =
                FeedRequest.newBuilder().setFrom(Place.encode(from)).setSmall(hasSmallPages);
        return call(request.setWaitMillis(waitMillis).setLarge(isLarge), answer -> {
            FeedReply reply = answer.reply().getFeed();
            EventPosition next = Place.decode(reply.getNext());
            if (reply.getLost()) {
                throw new EventsLostException(from, next);
            }
            return new FeedPage(answer.value(), next);
        });
    }

    CompletableFuture<EventPosition> end() {
        Surroundings.requireStack();
        return call(
                FeedRequest.newBuilder(),
                answer -> Place.decode(answer.reply().getFeed().getNext()));
    }

    private <T> CompletableFuture<T> call(FeedRequest.Builder request, Function<Calls.Answer, T> decode) {
        return client.call(ClientFrame.newRequest().setFeed(request), Routes::any, timeout, decode);
    }
}
