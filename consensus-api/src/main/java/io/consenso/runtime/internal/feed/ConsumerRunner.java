// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import com.google.protobuf.ByteString;
import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.EventsLostException;
import io.consenso.FeedEvent;
import io.consenso.FeedHandler;
import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.proto.FailedEvent;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Passes the events of the feed to the handler of a named consumer while this replica leads, on a lane of its own. */
final class ConsumerRunner {
    private static final Logger LOG = ForeignText.logger(ConsumerRunner.class);
    private static final int PAGE_BYTES = 32 << 10;
    private static final Duration HANGING = Duration.ofSeconds(10);
    private static final long NO_CALL = Long.MIN_VALUE;

    private final ReplicaContext context;
    private final Consumers consumers;
    private final Feed feed;
    private final String name;
    private final FeedHandler<Bytes> handler;
    private final Host.Lane lane;
    private final Surroundings surroundings = Surroundings.capture();
    private final AtomicBoolean isSignalled = new AtomicBoolean();
    private final AtomicReference<@Nullable Skip> requested = new AtomicReference<>();
    private volatile long callBeganNanos = NO_CALL;
    private volatile @Nullable Failure failure;

    /** Null unless this replica leads. Lane only. */
    private @Nullable Delivery delivery;

    /**
     * Why the next step has failed, and how often. It has an event if the handler has thrown for that.
     *
     * @param withMessage the text with the whole message of the exception, for administrators only
     */
    private record Failure(
            String text,
            String withMessage,
            boolean isLoss,
            long count,
            @Nullable FeedEvent<Bytes> event) {}

    private record Skip(EventPosition event, CompletableFuture<EventPosition> done) {}

    ConsumerRunner(ReplicaContext context, Consumers consumers, Feed feed, String name, FeedHandler<Bytes> handler) {
        this.context = context;
        this.consumers = consumers;
        this.feed = feed;
        this.name = name;
        this.handler = handler;
        lane = context.host().lane(context.name() + "-consumer-" + name);
    }

    Host.Lane lane() {
        return lane;
    }

    /** Lets the lane look at what has changed. Any thread. */
    void signal() {
        if (isSignalled.compareAndSet(false, true)) {
            lane.defer(this::run);
        }
    }

    /** Any thread. */
    boolean waitsAtLoss() {
        Failure last = failure;
        return last != null && last.isLoss();
    }

    /** Returns why the handler makes no progress. Any thread. */
    Optional<String> problem() {
        long began = callBeganNanos;
        return began != NO_CALL && context.host().nanoTime() - began > HANGING.toNanos()
                ? Optional.of("has been in its handler for more than " + HANGING.toSeconds() + " s")
                : Optional.ofNullable(failure)
                        .map(last -> last.text() + (last.event() == null ? "" : "; see consenso show-event " + name));
    }

    /** Any thread. */
    FailedEvent failedEvent() {
        Failure last = failure;
        if (last == null || last.event() == null) {
            return FailedEvent.getDefaultInstance();
        }
        Bytes value = last.event().value();
        int shown = Math.min(value.length(), context.transport().frameBytesMax() / 2);
        return FailedEvent.newBuilder()
                .setPosition(last.event().next().toString())
                .setValue(ByteString.copyFrom(value.asByteBuffer(), shown))
                .setLength(value.length())
                .setCause(last.withMessage())
                .build();
    }

    /** Asks the lane to skip an event. The request outlasts its timeout, because an attempt may take longer. Any thread. */
    CompletableFuture<EventPosition> skip(EventPosition event) {
        if (!failsAt(event)) {
            throw refusal(event);
        }
        Skip skip = new Skip(event, new CompletableFuture<>());
        Skip earlier = requested.get();
        if ((earlier != null && !earlier.done().isDone()) || !requested.compareAndSet(earlier, skip)) {
            throw new ConsensusException.ChangeRefused("the consumer " + name + " is already skipping an event");
        }
        context.callbacks().failAfter(context.options().requestTimeout(), skip.done());
        signal();
        return skip.done();
    }

    /** Also compares the history, because other partitions and restored groups have the same indexes. */
    private boolean failsAt(EventPosition event) {
        Failure last = failure;
        return last != null && last.event() != null && last.event().next().equals(event);
    }

    private ConsensusException refusal(EventPosition event) {
        return new ConsensusException.ChangeRefused(
                "the consumer " + name + " does not fail at " + event + ", so nothing is skipped"
                        + problem().map(text -> "; it " + text).orElse(""));
    }

    /** Decides between two calls of the handler, so an attempt that succeeds meanwhile wins. */
    private void takeSkip() {
        Skip skip = requested.getAndSet(null);
        if (skip != null && delivery != null && failsAt(skip.event())) {
            delivery.skip(skip);
        } else if (skip != null) {
            context.callbacks().fail(skip.done(), refusal(skip.event()));
        }
    }

    private void run() {
        isSignalled.set(false);
        while (step()) {}
    }

    /** Returns false if it must wait for a signal. */
    private boolean step() {
        takeSkip();
        Delivery current = delivery;
        if (current == null) {
            long leadership = consumers.leadership();
            if (leadership == 0) {
                return false;
            }
            long runner = context.host().random().nextLong() | 1;
            current = new Delivery(new ConsumerOwnership(name, leadership, runner, consumers, lane));
            delivery = current;
        }
        current.ownership.update();
        if (current.ownership.isOver()) {
            current.end();
            delivery = null;
            failure = null;
            return true;
        }
        return current.ownership.mayHandle() && current.step();
    }

    /** Reads and delivers the events while the runner owns the consumer. */
    private final class Delivery {
        private final ConsumerOwnership ownership;
        private final Backoff retry = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(10));
        private EventReader events = new EventReader(Bytes.EMPTY);

        /** Null until the first page is read. */
        private @Nullable EventPosition nextPage;

        private @Nullable CompletableFuture<FeedPage> reading;
        private @Nullable FeedEvent<Bytes> unhandled;
        private boolean isPausing;
        private long pauses;

        /** Later events wait until the group has stored it. */
        private @Nullable Skip unstoredSkip;

        Delivery(ConsumerOwnership ownership) {
            this.ownership = ownership;
        }

        void skip(Skip skip) {
            LOG.warn(
                    "{}: the consumer {} skips the event {} at the request of an administrator",
                    context.name(),
                    name,
                    skip.event());
            unstoredSkip = skip;
            isPausing = false;
            advanceTo(skip.event());
            consumers.pending().flush();
        }

        boolean step() {
            Skip skip = unstoredSkip;
            if (skip != null && ownership.isStored()) {
                unstoredSkip = null;
                context.callbacks().complete(() -> skip.done().complete(skip.event()));
            }
            if (isPausing || unstoredSkip != null) {
                return false;
            } else if (unhandled == null && events.hasNext()) {
                events.next();
                // A slice would keep its whole page in memory.
                unhandled = new FeedEvent<>(
                        Bytes.wrap(events.value().toArray()), events.after().in(origin()));
            }
            FeedEvent<Bytes> event = unhandled;
            return event == null ? loadNextPage() : ownership.hasBegun(events.index()) && deliver(event);
        }

        /** Returns the history that has emitted the current event, so that a restore does not change its position. */
        private Optional<GroupIdentity> origin() {
            return feed.ancestors().originOf(events.index()).or(Objects.requireNonNull(nextPage)::history);
        }

        private boolean deliver(FeedEvent<Bytes> event) {
            Throwable thrown = call(() -> handler.handle(event));
            if (thrown != null) {
                pause("fails at the event " + event.next() + ", and tries it again", thrown, false);
                return false;
            }
            advanceTo(event.next());
            return true;
        }

        private void advanceTo(EventPosition next) {
            unhandled = null;
            succeeded();
            ownership.handled(Place.of(next));
        }

        private boolean loadNextPage() {
            ConsumerPositions.Stored stored = consumers.positions().get(name);
            if (stored == null) {
                // A signal follows the removal.
                return false;
            }
            if (reading == null) {
                EventPosition from =
                        nextPage != null ? nextPage : stored.handled().in(Optional.empty());
                reading = feed.read(from, PAGE_BYTES, Long.MAX_VALUE);
                var _ = reading.whenComplete((_, _) -> signal());
            }
            CompletableFuture<FeedPage> read = reading;
            if (!read.isDone()) {
                return false;
            }
            reading = null;
            try {
                FeedPage page = read.join();
                events = new EventReader(page.events());
                nextPage = page.next();
                succeeded();
                return true;
            } catch (CompletionException e) {
                return readFailed(Objects.requireNonNullElse(e.getCause(), e), stored);
            }
        }

        private boolean readFailed(Throwable cause, ConsumerPositions.Stored stored) {
            if (cause instanceof EventsLostException loss) {
                return lost(loss, stored);
            } else if (!(cause instanceof ConsensusException.Halted)) {
                pause("cannot read the feed, and tries again", cause, false);
            }
            return false;
        }

        private boolean lost(EventsLostException loss, ConsumerPositions.Stored stored) {
            Place oldest = Place.of(loss.oldest());
            if (stored.isNew() && !Place.after(stored.createdAt()).isBefore(oldest)) {
                LOG.warn(
                        "{}: the new consumer {} begins at {}; older events are not kept",
                        context.name(),
                        name,
                        loss.oldest());
            } else {
                Throwable thrown = call(() -> handler.onLoss(loss));
                if (thrown != null) {
                    pause(
                            "has lost events, and waits; to accept the gap, run consenso remove-consumer " + name,
                            thrown,
                            true);
                    return false;
                }
                LOG.warn("{}: the consumer {} accepts a gap: {}", context.name(), name, loss.getMessage());
            }
            ownership.handled(oldest);
            succeeded();
            nextPage = loss.oldest();
            return true;
        }

        /** Returns what the handler throws. */
        private @Nullable Throwable call(Surroundings.Action<Exception> code) {
            callBeganNanos = context.host().nanoTime();
            try {
                surroundings.run(code);
                return null;
            } catch (Throwable t) {
                return t;
            } finally {
                callBeganNanos = NO_CALL;
            }
        }

        private void pause(String what, Throwable cause, boolean isLoss) {
            Failure before = failure;
            long count = before == null || before.isLoss() != isLoss ? 1 : before.count() + 1;
            failure = new Failure(
                    what + ": " + ForeignText.line(context.describe(cause)),
                    what + ": " + ForeignText.line(cause.toString()),
                    isLoss,
                    count,
                    unhandled);
            if (Long.bitCount(count) == 1) {
                LOG.error("{}: the consumer {} {} (attempt {})", context.name(), name, what, count, cause);
            }
            isPausing = true;
            long pause = ++pauses;
            lane.after(retry.pauseNanos(), () -> {
                // A skip may have ended this pause, and another one may have begun.
                if (pause == pauses) {
                    isPausing = false;
                    run();
                }
            });
            retry.grow();
        }

        private void succeeded() {
            if (failure != null) {
                failure = null;
                retry.reset();
                LOG.info("{}: the consumer {} continues", context.name(), name);
            }
        }

        void end() {
            if (unstoredSkip != null) {
                context.callbacks()
                        .fail(
                                unstoredSkip.done(),
                                new ConsensusException.OutcomeUnknown(
                                        "the leader has changed during the skip; repeat it"));
            }
            if (reading != null) {
                reading.cancel(false);
            }
        }
    }
}
