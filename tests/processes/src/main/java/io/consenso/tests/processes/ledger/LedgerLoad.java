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
import io.consenso.testkit.history.Operation.Kind;
import io.consenso.tests.processes.load.Audit;
import io.consenso.tests.processes.load.Audit.Applied;
import io.consenso.tests.processes.load.Load;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Uses {@code examples/ledger} and follows its feed with one subscription. Checks that the sum of all accounts never changes,
 * that each transfer is applied at most once and as its reply says, and that the feed equals the statements.
 */
final class LedgerLoad extends Load implements Flow.Subscriber<FeedEvent<Booking>> {
    private static final List<String> ACCOUNTS =
            IntStream.range(0, 10).mapToObj(i -> "account-" + i).toList();
    private static final long OPENING_CENTS = 1_000;
    static final String ORDER = "standing";
    static final String KEY = "ledger";

    private final TypedGroup<Request, Lookup, Answer, Booking> ledger;
    private final long orderMillis;
    private final List<Booking> openings = new ArrayList<>();
    private final BlockingQueue<Booking> feed = new LinkedBlockingQueue<>();

    /** Opens the accounts, and sets a standing order with this period. */
    LedgerLoad(LedgerNodes nodes, Duration period) throws ExecutionException, InterruptedException {
        super(nodes::await);
        ledger = nodes.client.typed(SCHEMA);
        orderMillis = period.toMillis();
        for (String account : ACCOUNTS) {
            openings.addAll(
                    ledger.propose(new Open(account, OPENING_CENTS)).get().bookings());
        }
        // Without an amount, the order never lacks cover.
        ledger.propose(new Standing(ORDER, new Transfer(ACCOUNTS.get(0), ACCOUNTS.get(1), 0, ORDER), orderMillis))
                .get();
    }

    /** Subscribes to the feed, and transfers on this number of threads until {@link #finish}. */
    void start(int writers) {
        ledger.events(EventPosition.FIRST).subscribe(this);
        start(writers, Duration.ofMillis(30), client -> random -> transfer(client, random));
    }

    /** Tries one transfer, which often lacks cover, and checks the sum. */
    void transfer(int client, RandomGenerator random) throws InterruptedException {
        long id = audit().begin(client, KEY, Kind.COMMAND);
        int from = random.nextInt(ACCOUNTS.size());
        int to = (from + random.nextInt(1, ACCOUNTS.size())) % ACCOUNTS.size();
        var transfer = new Transfer(ACCOUNTS.get(from), ACCOUNTS.get(to), random.nextInt(500), Long.toString(id));
        try {
            audit().answeredUniquely(
                            id, ledger.propose(transfer).get().bookings().toString());
        } catch (ExecutionException e) {
            ConsensusException failure = expected(e);
            boolean isRejected = failure instanceof ConsensusException.Rejected;
            require(!isRejected || String.valueOf(failure.getMessage()).contains("too little"), failure.toString());
            audit().failed(id, failure);
        }
        try {
            long total = ledger.query(new Total()).get().cents();
            require(total == OPENING_CENTS * ACCOUNTS.size(), "the sum of all accounts is " + total);
        } catch (ExecutionException e) {
            require(!(expected(e) instanceof ConsensusException.Rejected), "the sum is refused: " + e);
        }
    }

    static ConsensusException expected(ExecutionException e) {
        if (e.getCause() instanceof ConsensusException failure) {
            return failure;
        }
        throw new IllegalStateException(e);
    }

    /** Ends the transfers, and compares replies, feed and statements. */
    void finish() throws Exception {
        stop();
        // This fails if the timer was lost.
        ledger.propose(new Cancel(ORDER)).get();
        Booking last = ledger.propose(new Open("last", 0)).get().bookings().getFirst();
        openings.add(last);
        await("the end of the feed", () -> feed.contains(last));
        List<Booking> bookings = List.copyOf(feed);
        requireEachOnce(bookings, openings, audit(), orderMillis);
        for (String account : ACCOUNTS) {
            requireStatement(account, bookings);
        }
        print("  %d bookings in the feed and in the statements, each once; %s", bookings.size(), audit().summary());
    }

    /** Checks the feed against the acknowledged openings, the transfers, and the standing order. */
    static void requireEachOnce(List<Booking> bookings, List<Booking> openings, Audit audit, long orderMillis) {
        List<Booking> opened = new ArrayList<>();
        List<Applied> transfers = new ArrayList<>();
        long number = 0;
        long dueMillis = 0;
        for (Booking booking : bookings) {
            require(booking.number() == ++number, "the feed has " + booking + " as event " + number);
            if (booking.transfer().note().equals(ORDER)) {
                require(booking.timeMillis() >= dueMillis, "the standing order ran early or twice: " + booking);
                dueMillis = booking.timeMillis() + orderMillis;
            } else if (booking.transfer().from().isEmpty()) {
                // The accounts are opened before the order is set, and after it is cancelled.
                opened.add(booking);
            } else {
                require(booking.timeMillis() < dueMillis, "the standing order is late at " + booking);
                long token = Long.parseLong(booking.transfer().note());
                transfers.add(new Applied(KEY, token, List.of(booking).toString()));
            }
        }
        require(opened.equals(openings), "the feed opens " + opened + " instead of " + openings);
        audit.requireEachOnce(transfers);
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
        fail(failure);
    }

    @Override
    public void onComplete() {
        fail(new IllegalStateException("the feed has ended"));
    }
}
