// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.runtime.internal.node.CloseWait;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** The subscriptions of a replica or of a remote client. Thread-safe. */
public final class Subscriptions {
    /** Each may hold a page of events, and block a thread. */
    static final int COUNT_MAX = 1_024;

    /** This many subscriptions may also hold a page that they do not need yet. */
    static final int AHEAD_MAX = 8;

    private final String name;
    private final Host host;
    private final Source source;
    private final Semaphore aheadPermits;

    // Guarded by this.
    private final Set<FeedSubscription> open = new LinkedHashSet<>();
    private @Nullable ConsensusException closed;

    /** Supplies the pages of a feed. */
    public interface Source {
        /** Returns the page at a position. The request is repeated after {@code NotLeader} and {@code Overloaded}. */
        CompletableFuture<FeedPage> read(EventPosition from);

        /**
         * Returns the page at a position for one of the few subscriptions that may hold more. The page may be larger.
         */
        default CompletableFuture<FeedPage> readAhead(EventPosition from) {
            return read(from);
        }

        /** Returns whether {@link #read} asks for a quarter of the usual page, because many groups share the heap. */
        default boolean hasSmallPages() {
            return false;
        }
    }

    public Subscriptions(String name, Host host, Source source) {
        this(name, host, source, new Semaphore(AHEAD_MAX));
    }

    public Subscriptions(String name, Host host, Source source, Semaphore aheadPermits) {
        this.aheadPermits = aheadPermits;
        this.name = name;
        this.host = host;
        this.source = source;
    }

    public Flow.Publisher<FeedEvent<Bytes>> from(EventPosition position) {
        Objects.requireNonNull(position);
        return subscriber -> subscribe(position, Objects.requireNonNull(subscriber));
    }

    /** Returns a publisher that only fails. */
    public static Flow.Publisher<FeedEvent<Bytes>> failing(Throwable cause) {
        return subscriber -> {
            subscriber.onSubscribe(new Flow.Subscription() {
                @Override
                public void request(long count) {}

                @Override
                public void cancel() {}
            });
            subscriber.onError(cause);
        };
    }

    private void subscribe(EventPosition from, Flow.Subscriber<? super FeedEvent<Bytes>> subscriber) {
        Surroundings.requireStack();
        ConsensusException refusal;
        synchronized (this) {
            if (closed == null && open.size() < COUNT_MAX) {
                FeedSubscription subscription = new FeedSubscription(
                        name, host.lane(name + "-subscriber"), source, aheadPermits, from, subscriber, this::ended);
                open.add(subscription);
                subscription.signal();
                return;
            }
            refusal =
                    closed != null ? closed : new ConsensusException.Overloaded(COUNT_MAX + " subscriptions are open");
        }
        failing(refusal).subscribe(subscriber);
    }

    private synchronized void ended(FeedSubscription subscription) {
        open.remove(subscription);
    }

    /** Fails all subscriptions, now and later. */
    public synchronized void stop(ConsensusException reason) {
        if (closed == null) {
            closed = reason;
            List.copyOf(open).forEach(subscription -> subscription.fail(reason));
        }
    }

    /** Does the same as {@link #stop}, and waits for the subscribers as long as time is left. */
    public void close(ConsensusException reason, CloseWait wait) {
        List<FeedSubscription> ending;
        synchronized (this) {
            ending = List.copyOf(open);
            stop(reason);
        }
        ending.forEach(subscription -> wait.close(subscription.lane()));
    }
}
