// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.ForeignText;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Flow;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads a feed page by page, and passes the events to a subscriber as far as it has requested them. The subscriber runs
 * on a lane of its own, which ends with the subscription.
 *
 * <p>A large page means that the subscriber is behind, or that one event is large. With one of a few permits, the
 * subscription reads the next page meanwhile. Without a permit, it drops a large event that the subscriber has not
 * requested yet, and reads it again later.
 */
final class FeedSubscription implements Flow.Subscription {
    private static final Logger LOG = ForeignText.logger(FeedSubscription.class);
    private static final long RETRY_NANOS = Duration.ofMillis(100).toNanos();
    private static final int LARGE_PAGE_BYTES = 64 << 10;

    private final String name;
    private final Host.Lane lane;
    private final Subscriptions.Source source;
    private final Semaphore aheadPermits;
    private final Consumer<FeedSubscription> onEnd;
    private final Surroundings surroundings = Surroundings.capture();
    private final AtomicLong demand = new AtomicLong();
    private final AtomicBoolean isSignalled = new AtomicBoolean();
    private volatile boolean isCancelled;
    private volatile @Nullable Throwable failure;

    // Lane only.
    private Flow.@Nullable Subscriber<? super FeedEvent<Bytes>> subscriber;
    private boolean hasBegun;
    private EventReader events = new EventReader(Bytes.EMPTY);
    private EventPosition nextPage;
    private @Nullable CompletableFuture<FeedPage> reading;
    private boolean hasPermit;
    private boolean awaitsDemand;
    private boolean isPausing;
    private boolean isFailing;

    FeedSubscription(
            String name,
            Host.Lane lane,
            Subscriptions.Source source,
            Semaphore aheadPermits,
            EventPosition from,
            Flow.Subscriber<? super FeedEvent<Bytes>> subscriber,
            Consumer<FeedSubscription> onEnd) {
        this.name = name;
        this.lane = lane;
        this.source = source;
        this.aheadPermits = aheadPermits;
        nextPage = from;
        this.subscriber = subscriber;
        this.onEnd = onEnd;
    }

    Host.Lane lane() {
        return lane;
    }

    @Override
    public void request(long count) {
        Surroundings.requireStack();
        if (count <= 0) {
            fail(new IllegalArgumentException("a subscriber must request a positive number (rule 3.9), not " + count));
        } else {
            demand.accumulateAndGet(count, (before, more) -> before + more < 0 ? Long.MAX_VALUE : before + more);
            signal();
        }
    }

    @Override
    public void cancel() {
        Surroundings.requireStack();
        isCancelled = true;
        signal();
    }

    void fail(Throwable cause) {
        failure = cause;
        signal();
    }

    /** Lets the lane look at what has changed. Any thread. */
    void signal() {
        if (isSignalled.compareAndSet(false, true)) {
            lane.defer(this::run);
        }
    }

    private void run() {
        isSignalled.set(false);
        var target = subscriber;
        if (target == null) {
            return;
        }
        try {
            if (!hasBegun) {
                hasBegun = true;
                surroundings.run(() -> target.onSubscribe(this));
            }
            while (!isCancelled && failure == null && step(target)) {}
            Throwable cause = failure;
            if (!isCancelled && cause != null) {
                isCancelled = true;
                surroundings.run(() -> target.onError(cause));
            }
        } catch (Throwable t) {
            isCancelled = true;
            LOG.warn("{}: a subscriber threw, which ends its subscription", name, t);
        }
        if (isCancelled) {
            end();
        }
    }

    /** Delivers an event or continues with the next page. Returns false if it must wait. */
    private boolean step(Flow.Subscriber<? super FeedEvent<Bytes>> target) {
        if (!events.hasNext()) {
            return !isPausing && !(awaitsDemand && demand.get() == 0) && loadNextPage();
        } else if (demand.get() == 0) {
            return false;
        }
        FeedEvent<Bytes> event;
        try {
            events.next();
            // A slice would keep its whole page in memory.
            event = new FeedEvent<>(
                    Bytes.wrap(events.value().toArray()), events.after().in(nextPage.history()));
        } catch (IllegalArgumentException e) {
            failure = e;
            return false;
        }
        if (!events.hasNext()) {
            // The subscriber may block.
            events = new EventReader(Bytes.EMPTY);
        }
        demand.decrementAndGet();
        surroundings.run(() -> target.onNext(event));
        return true;
    }

    private boolean loadNextPage() {
        if (hasPermit && reading != null && reading.isCompletedExceptionally()) {
            // It may have failed long ago, or on another member.
            reading = null;
        }
        releasePermit();
        CompletableFuture<FeedPage> read = read();
        if (!read.isDone()) {
            return false;
        }
        reading = null;
        try {
            begin(read.join());
            isFailing = false;
            return true;
        } catch (CompletionException e) {
            retryOrFail(Objects.requireNonNullElse(e.getCause(), e));
            return false;
        }
    }

    /** Returns the read of the next page, and starts it if necessary. */
    private CompletableFuture<FeedPage> read() {
        if (reading == null) {
            reading = hasPermit ? source.readAhead(nextPage) : source.read(nextPage);
            var _ = reading.whenComplete((_, _) -> signal());
        }
        return reading;
    }

    private void begin(FeedPage page) {
        Bytes encoded = page.events();
        boolean isLarge = encoded.length() > LARGE_PAGE_BYTES;
        boolean isBehind = isLarge || (source.hasSmallPages() && encoded.length() > LARGE_PAGE_BYTES / 4);
        hasPermit = isBehind && aheadPermits.tryAcquire();
        awaitsDemand = isLarge && !hasPermit && demand.get() == 0 && hasOneEvent(encoded);
        if (awaitsDemand) {
            return;
        }
        events = new EventReader(encoded);
        nextPage = page.next();
        if (hasPermit) {
            var _ = read();
        }
    }

    private static boolean hasOneEvent(Bytes encoded) {
        var reader = new EventReader(encoded);
        try {
            reader.next();
        } catch (IllegalArgumentException _) {
            // Its delivery reports that.
            return false;
        }
        return !reader.hasNext();
    }

    private void releasePermit() {
        if (hasPermit) {
            hasPermit = false;
            aheadPermits.release();
        }
    }

    private void retryOrFail(Throwable cause) {
        if (!(cause instanceof ConsensusException.NotLeader || cause instanceof ConsensusException.Overloaded)) {
            failure = cause;
            return;
        }
        if (!isFailing) {
            LOG.warn("{}: a subscription waits at {}: {}", name, nextPage, cause.getMessage());
        }
        isFailing = true;
        isPausing = true;
        lane.after(RETRY_NANOS, () -> {
            isPausing = false;
            run();
        });
    }

    private void end() {
        subscriber = null;
        events = new EventReader(Bytes.EMPTY);
        if (reading != null) {
            reading.cancel(false);
            reading = null;
        }
        releasePermit();
        onEnd.accept(this);
        lane.close();
    }
}
