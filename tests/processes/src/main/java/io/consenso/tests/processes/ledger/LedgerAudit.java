// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.ledger;

import static io.consenso.examples.ledger.Ledger.SCHEMA;
import static io.consenso.tests.processes.cluster.Checks.print;
import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.TypedGroup;
import io.consenso.examples.ledger.Ledger.Answer;
import io.consenso.examples.ledger.Ledger.Booking;
import io.consenso.examples.ledger.Ledger.Cancel;
import io.consenso.examples.ledger.Ledger.Lookup;
import io.consenso.examples.ledger.Ledger.Open;
import io.consenso.examples.ledger.Ledger.Request;
import io.consenso.examples.ledger.Ledger.Standing;
import io.consenso.examples.ledger.Ledger.Statement;
import io.consenso.examples.ledger.Ledger.Total;
import io.consenso.examples.ledger.Ledger.Transfer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Uses {@code examples/ledger} and follows its feed with one subscription. Checks that the sum of all accounts never changes,
 * that each transfer is applied at most once and as its reply says, and that the feed equals the statements.
 */
final class LedgerAudit implements Flow.Subscriber<FeedEvent<Booking>>, AutoCloseable {
    private static final List<String> ACCOUNTS =
            IntStream.range(0, 10).mapToObj(i -> "account-" + i).toList();
    private static final long OPENING_CENTS = 1_000;
    static final String ORDER = "standing";

    private final LedgerNodes nodes;
    private final TypedGroup<Request, Lookup, Answer, Booking> ledger;
    private final long orderMillis;
    private final AtomicLong notes = new AtomicLong();
    private final Set<Booking> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<String> refused = ConcurrentHashMap.newKeySet();
    private final BlockingQueue<Booking> feed = new LinkedBlockingQueue<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean isOver;

    /** Opens the accounts, and sets a standing order with this period. */
    LedgerAudit(LedgerNodes nodes, Duration period) throws ExecutionException, InterruptedException {
        this.nodes = nodes;
        ledger = nodes.client.typed(SCHEMA);
        orderMillis = period.toMillis();
        for (String account : ACCOUNTS) {
            acknowledged.addAll(
                    ledger.propose(new Open(account, OPENING_CENTS)).get().bookings());
        }
        // Without an amount, the order never lacks cover.
        ledger.propose(new Standing(ORDER, new Transfer(ACCOUNTS.get(0), ACCOUNTS.get(1), 0, ORDER), orderMillis))
                .get();
    }

    /** Subscribes to the feed, and transfers on this number of threads until {@link #finish}. */
    void start(int writers) {
        ledger.events(EventPosition.FIRST).subscribe(this);
        for (int i = 0; i < writers; i++) {
            threads.execute(() -> {
                try {
                    while (!isOver) {
                        transfer();
                        Thread.sleep(30);
                    }
                } catch (InterruptedException | RuntimeException e) {
                    failures.add(e);
                }
            });
        }
    }

    /** Tries one transfer, which often lacks cover, and checks the sum. */
    void transfer() throws InterruptedException {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int from = random.nextInt(ACCOUNTS.size());
        int to = (from + random.nextInt(1, ACCOUNTS.size())) % ACCOUNTS.size();
        var transfer =
                new Transfer(ACCOUNTS.get(from), ACCOUNTS.get(to), random.nextInt(500), "t" + notes.incrementAndGet());
        try {
            acknowledged.addAll(ledger.propose(transfer).get().bookings());
        } catch (ExecutionException e) {
            ConsensusException failure = expected(e);
            boolean isRejected = failure instanceof ConsensusException.Rejected;
            require(!isRejected || String.valueOf(failure.getMessage()).contains("too little"), failure.toString());
            if (isRejected || !failure.mayBeApplied()) {
                refused.add(transfer.note());
            }
        }
        try {
            long total = ledger.query(new Total()).get().cents();
            require(total == OPENING_CENTS * ACCOUNTS.size(), "the sum of all accounts is " + total);
        } catch (ExecutionException e) {
            require(!(expected(e) instanceof ConsensusException.Rejected), "the sum is refused: " + e);
        }
    }

    private static ConsensusException expected(ExecutionException e) {
        if (e.getCause() instanceof ConsensusException failure) {
            return failure;
        }
        throw new IllegalStateException(e);
    }

    /** Waits until this number of further transfers is acknowledged. */
    void awaitTransfers(int count) throws Exception {
        int goal = acknowledged.size() + count;
        nodes.await("more transfers", () -> {
            requireNoFailure();
            return acknowledged.size() >= goal;
        });
    }

    private void requireNoFailure() {
        if (!failures.isEmpty()) {
            throw new IllegalStateException(failures.element());
        }
    }

    /** Ends the transfers, and compares replies, feed and statements. */
    void finish() throws Exception {
        isOver = true;
        threads.shutdown();
        require(threads.awaitTermination(2, TimeUnit.MINUTES), "a transfer does not end");
        // This fails if the timer was lost.
        ledger.propose(new Cancel(ORDER)).get();
        Booking last = ledger.propose(new Open("last", 0)).get().bookings().get(0);
        nodes.await("the end of the feed", () -> {
            requireNoFailure();
            return feed.contains(last);
        });
        List<Booking> bookings = List.copyOf(feed);
        requireEachOnce(bookings, acknowledged, refused, orderMillis);
        for (String account : ACCOUNTS) {
            requireStatement(account, bookings);
        }
        print(
                "  %d bookings in the feed and in the statements, each once; %d transfers refused",
                bookings.size(), refused.size());
    }

    /** Checks the feed against the acknowledged bookings, the notes of refused transfers, and the standing order. */
    static void requireEachOnce(
            List<Booking> bookings, Set<Booking> acknowledged, Set<String> refused, long orderMillis) {
        require(new HashSet<>(bookings).containsAll(acknowledged), "an acknowledged transfer is not in the feed");
        Set<Transfer> seen = new HashSet<>();
        long number = 0;
        long dueMillis = 0;
        for (Booking booking : bookings) {
            require(booking.number() == ++number, "the feed has " + booking + " as event " + number);
            require(!refused.contains(booking.transfer().note()), "a refused transfer was applied: " + booking);
            if (booking.transfer().note().equals(ORDER)) {
                require(booking.timeMillis() >= dueMillis, "the standing order ran early or twice: " + booking);
                dueMillis = booking.timeMillis() + orderMillis;
            } else {
                require(seen.add(booking.transfer()), "a transfer was applied twice: " + booking);
                // The accounts are opened before the order is set, and after it is cancelled.
                boolean isOpening = booking.transfer().from().isEmpty();
                require(isOpening || booking.timeMillis() < dueMillis, "the standing order is late at " + booking);
            }
        }
    }

    private void requireStatement(String account, List<Booking> bookings)
            throws ExecutionException, InterruptedException {
        List<Booking> own = bookings.stream()
                .filter(booking -> List.of(
                                booking.transfer().from(), booking.transfer().to())
                        .contains(account))
                .toList();
        long cents = own.stream()
                .map(Booking::transfer)
                .mapToLong(transfer -> transfer.to().equals(account) ? transfer.cents() : -transfer.cents())
                .sum();
        Deque<Booking> stated = new ArrayDeque<>();
        Answer page;
        do {
            long before = stated.isEmpty() ? Long.MAX_VALUE : stated.getFirst().number();
            page = ledger.query(new Statement(account, before, 100)).get();
            page.bookings().forEach(stated::addFirst);
        } while (!page.bookings().isEmpty());
        require(page.cents() == cents, account + " has " + page.cents() + ", but " + cents + " by the feed");
        require(List.copyOf(stated).equals(own), "the statement of " + account + " differs from the feed");
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(FeedEvent<Booking> event) {
        feed.add(event.value());
    }

    @Override
    public void onError(Throwable failure) {
        failures.add(failure);
    }

    @Override
    public void onComplete() {
        failures.add(new IllegalStateException("the feed has ended"));
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
