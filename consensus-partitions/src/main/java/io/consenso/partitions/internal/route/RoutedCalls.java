// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.route;

import io.consenso.Bytes;
import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.FeedHandler;
import io.consenso.GroupCalls;
import io.consenso.GroupPosition;
import io.consenso.ReadMode;
import io.consenso.Version;
import io.consenso.client.Client;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.IntUnaryOperator;

/**
 * The calls of one partition.
 *
 * @param choice returns its number, given the number of partitions
 */
record RoutedCalls(Router router, IntUnaryOperator choice) implements GroupCalls {
    /** A subscription has no deadline. */
    private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

    private Client client(int count) {
        return router.client(choice.applyAsInt(count));
    }

    @Override
    public CompletableFuture<Bytes> propose(Bytes command) {
        return propose(command, Version.FIRST.application());
    }

    @Override
    public CompletableFuture<Bytes> propose(Bytes command, int version) {
        return router.tracing().isOn()
                ? router.tracing().command(() -> submitCommand(command, version))
                : submitCommand(command, version);
    }

    private CompletableFuture<Bytes> submitCommand(Bytes command, int version) {
        return router.layout()
                .call(command.length(), router.timeout(), count -> client(count).propose(command, version));
    }

    @Override
    public CompletableFuture<Bytes> query(Bytes query, ReadMode mode) {
        return router.tracing().isOn()
                ? router.tracing().query(() -> submitQuery(query, mode))
                : submitQuery(query, mode);
    }

    private CompletableFuture<Bytes> submitQuery(Bytes query, ReadMode mode) {
        return router.layout()
                .call(
                        query.length(),
                        mode.timeout().orElse(router.timeout()),
                        count -> router.query(choice.applyAsInt(count), query, mode));
    }

    @Override
    public Flow.Publisher<FeedEvent<Bytes>> events(EventPosition from) {
        Objects.requireNonNull(from);
        return subscriber -> {
            Objects.requireNonNull(subscriber);
            var _ = router.layout()
                    .call(0, FOREVER, count -> CompletableFuture.completedFuture(client(count)))
                    .whenComplete((client, failure) -> {
                        if (failure == null) {
                            client.events(from).subscribe(subscriber);
                        } else {
                            subscriber.onSubscribe(new Ended());
                            subscriber.onError(failure);
                        }
                    });
        };
    }

    private static final class Ended implements Flow.Subscription {
        @Override
        public void request(long events) {}

        @Override
        public void cancel() {}
    }

    @Override
    public void consume(String name, FeedHandler<Bytes> handler) {
        int count = router.layout().count();
        router.own().consume(count == 0 ? 0 : choice.applyAsInt(count), name, handler);
    }

    @Override
    public CompletableFuture<EventPosition> feedEnd() {
        return router.layout().call(0, router.timeout(), count -> client(count).feedEnd());
    }

    @Override
    public GroupPosition position() {
        int count = router.layout().count();
        return count == 0 ? GroupPosition.ZERO : router.position(choice.applyAsInt(count));
    }
}
