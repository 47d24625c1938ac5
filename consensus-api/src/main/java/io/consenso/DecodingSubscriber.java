// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.Objects;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the events for a subscriber. An event that cannot be decoded ends the subscription with that error.
 *
 * @param <E> the events
 */
final class DecodingSubscriber<E> implements Flow.Subscriber<FeedEvent<Bytes>> {
    private final Codec<E> codec;
    private final Flow.Subscriber<? super FeedEvent<E>> target;
    private Flow.@Nullable Subscription subscription;
    private boolean hasEnded;

    DecodingSubscriber(Codec<E> codec, Flow.Subscriber<? super FeedEvent<E>> target) {
        this.codec = codec;
        this.target = Objects.requireNonNull(target);
    }

    @Override
    public void onSubscribe(Flow.Subscription begun) {
        subscription = begun;
        target.onSubscribe(begun);
    }

    @Override
    public void onNext(FeedEvent<Bytes> event) {
        if (hasEnded) {
            return;
        }
        E value;
        try {
            value = codec.decode(event.value());
        } catch (RuntimeException e) {
            Objects.requireNonNull(subscription).cancel();
            onError(new IllegalArgumentException("the event before " + event.next() + " cannot be decoded", e));
            return;
        }
        target.onNext(new FeedEvent<>(value, event.next()));
    }

    @Override
    public void onError(Throwable cause) {
        if (!hasEnded) {
            hasEnded = true;
            target.onError(cause);
        }
    }

    @Override
    public void onComplete() {
        target.onComplete();
    }
}
