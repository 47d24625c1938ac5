// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.EventsLostException;
import io.consenso.FeedEvent;
import io.consenso.GroupIdentity;
import io.consenso.spi.Host;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

/** Tests which pages a subscription reads and holds. The test answers each read. */
class FeedSubscriptionTest {
    private static final int LARGE = 100_000;
    private static final Optional<GroupIdentity> OLD = Optional.of(new GroupIdentity(1, 1));
    private static final Optional<GroupIdentity> RESTORED = Optional.of(new GroupIdentity(1, 2));

    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final List<EventPosition> asked = new ArrayList<>();
    private final List<CompletableFuture<FeedPage>> reads = new ArrayList<>();
    private final List<Object> seen = new ArrayList<>();
    private final Semaphore permits = new Semaphore(1);
    private final FeedSubscription subscription = new FeedSubscription(
            "test", new QueuedLane(), this::read, permits, EventPosition.FIRST, new Recorder(), _ -> {});

    private final class QueuedLane implements Host.Lane {
        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            tasks.add(task);
        }

        @Override
        public void close() {}
    }

    private final class Recorder implements Flow.Subscriber<FeedEvent<Bytes>> {
        @Override
        public void onSubscribe(Flow.Subscription begun) {}

        @Override
        public void onNext(FeedEvent<Bytes> event) {
            seen.add(event.next());
        }

        @Override
        public void onError(Throwable cause) {
            seen.add(cause);
        }

        @Override
        public void onComplete() {
            seen.add("completed");
        }
    }

    private CompletableFuture<FeedPage> read(EventPosition from) {
        asked.add(from);
        reads.add(new CompletableFuture<>());
        return lastRead();
    }

    private CompletableFuture<FeedPage> lastRead() {
        return reads.getLast();
    }

    private static EventPosition after(Optional<GroupIdentity> history, long index) {
        return new EventPosition(history, index, 1);
    }

    private void run() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private void request(long count) {
        subscription.request(count);
        run();
    }

    /** Answers with one event of this size for each of these entries. */
    private void answer(Optional<GroupIdentity> history, int bytes, long... indexes) {
        Bytes event = Bytes.wrap(new byte[bytes]);
        List<Bytes> events = new ArrayList<>();
        for (long index : indexes) {
            byte[] encoded = new byte[EventReader.encodedLength(index, 0, event)];
            events.add(Bytes.wrap(encoded, 0, EventReader.put(encoded, 0, index, 0, event)));
        }
        lastRead().complete(new FeedPage(Bytes.concat(events), after(history, indexes[indexes.length - 1])));
        run();
    }

    private void refuse(Throwable cause) {
        lastRead().completeExceptionally(cause);
        run();
    }

    /** Delivers the first of two large events, so that the next page is read ahead. */
    private void stopWithinALargePage() {
        request(1);
        answer(OLD, LARGE, 1, 2);
        assertThat(asked).containsExactly(EventPosition.FIRST, after(OLD, 2));
    }

    @Test
    void readsOnlyOnePageAhead() {
        stopWithinALargePage();
        answer(OLD, LARGE, 3, 4);
        assertThat(asked).hasSize(2);
        assertThat(seen).containsExactly(after(OLD, 1));

        request(10);

        assertThat(seen).containsExactly(after(OLD, 1), after(OLD, 2), after(OLD, 3), after(OLD, 4));
        assertThat(asked).containsExactly(EventPosition.FIRST, after(OLD, 2), after(OLD, 4));
        assertThat(permits.availablePermits()).isEqualTo(1);
    }

    @Test
    void aSmallPageIsNoReasonToReadAhead() {
        request(1);
        answer(OLD, 10, 1, 2);

        assertThat(asked).hasSize(1);
    }

    @Test
    void aLossComesAfterTheEarlierEventsAndIsUpToDate() {
        stopWithinALargePage();
        refuse(new EventsLostException(after(OLD, 2), after(OLD, 5)));
        request(10);
        var later = new EventsLostException(after(OLD, 2), after(OLD, 9));
        refuse(later);

        assertThat(seen).containsExactly(after(OLD, 1), after(OLD, 2), later);
    }

    @Test
    void anotherMemberMayHaveWhatTheFirstOneRefused() {
        stopWithinALargePage();
        refuse(new EventsLostException(after(OLD, 2), after(OLD, 5)));
        request(10);
        refuse(new ConsensusException.NotLeader("no member answers", Optional.empty()));
        answer(OLD, 10, 3);

        assertThat(seen).containsExactly(after(OLD, 1), after(OLD, 2), after(OLD, 3));
    }

    @Test
    void aRestoreChangesOnlyThePositionsOfLaterEvents() {
        stopWithinALargePage();
        lastRead().complete(new FeedPage(Bytes.EMPTY, after(RESTORED, 2)));
        request(10);
        assertThat(asked).last().isEqualTo(after(RESTORED, 2));
        answer(RESTORED, 10, 3);

        assertThat(seen).containsExactly(after(OLD, 1), after(OLD, 2), after(RESTORED, 3));
    }

    @Test
    void cancellingDropsTheReadAndReturnsThePermit() {
        stopWithinALargePage();

        subscription.cancel();
        request(10);

        assertThat(lastRead()).isCancelled();
        assertThat(seen).containsExactly(after(OLD, 1));
        assertThat(permits.availablePermits()).isEqualTo(1);
    }

    @Test
    void withoutAPermitALargeEventIsReadAgainWhenItIsRequested() {
        permits.acquireUninterruptibly();
        request(1);
        answer(OLD, LARGE, 1);
        answer(OLD, LARGE, 2);
        assertThat(asked).containsExactly(EventPosition.FIRST, after(OLD, 1));

        request(1);
        assertThat(asked).containsExactly(EventPosition.FIRST, after(OLD, 1), after(OLD, 1));
        answer(OLD, LARGE, 2);

        assertThat(seen).containsExactly(after(OLD, 1), after(OLD, 2));
    }

    @Test
    void withoutAPermitAPageOfManyEventsIsReadOnceAndInItsTurn() {
        permits.acquireUninterruptibly();
        request(1);
        answer(OLD, LARGE, 1);
        answer(OLD, LARGE, 2, 3);
        request(1);

        assertThat(asked).containsExactly(EventPosition.FIRST, after(OLD, 1));
        assertThat(seen).containsExactly(after(OLD, 1), after(OLD, 2));
    }
}
