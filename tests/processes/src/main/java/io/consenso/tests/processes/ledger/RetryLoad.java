// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.ledger;

import static io.consenso.examples.ledger.KeyedLedger.SCHEMA;
import static io.consenso.tests.processes.cluster.Checks.print;
import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.ConsensusException;
import io.consenso.TypedGroup;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.examples.ledger.KeyedLedger;
import io.consenso.examples.ledger.KeyedLedger.Change;
import io.consenso.examples.ledger.KeyedLedger.Keyed;
import io.consenso.examples.ledger.Ledger.Answer;
import io.consenso.examples.ledger.Ledger.Booking;
import io.consenso.examples.ledger.Ledger.Lookup;
import io.consenso.examples.ledger.Ledger.Open;
import io.consenso.examples.ledger.Ledger.Statement;
import io.consenso.examples.ledger.Ledger.Total;
import io.consenso.examples.ledger.Ledger.Transfer;
import io.consenso.examples.ledger.LedgerCommand;
import io.consenso.tests.processes.load.Load;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/**
 * Sends transfers with keys to {@code examples/ledger}, and repeats each until it has an outcome. Each caller has two
 * accounts of its own, so it knows which outcome is right.
 */
final class RetryLoad extends Load {
    private static final long OPENING_CENTS = 1_000;
    private static final int ATTEMPTS_MAX = 120;

    /** It is shorter than an election, so that a client gives up instead of finding the outcome through its session. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofMillis(500);

    private final TypedGroup<Change, Lookup, Answer, Booking> ledger;
    private final List<NettyTransport> transports = new ArrayList<>();

    /** Each client has its own session, and is given the address of another member. */
    private final List<Client> clients = new ArrayList<>();

    private final List<Caller> callers = new ArrayList<>();
    private final AtomicInteger keys = new AtomicInteger();
    private final AtomicInteger unknown = new AtomicInteger();
    private final AtomicInteger unknownButApplied = new AtomicInteger();
    private final AtomicInteger coveredButDeclined = new AtomicInteger();

    /** The first outcome of a key. The answer is empty if the transfer was declined. */
    private record Outcome(Keyed command, Optional<Answer> answer) {}

    RetryLoad(LedgerNodes nodes) throws IOException {
        super(nodes::await);
        ledger = nodes.client.typed(SCHEMA);
        ClientOptions options = ClientOptions.defaults().withRequestTimeout(REQUEST_TIMEOUT);
        for (String id : nodes.ids()) {
            NettyTransport transport = NettyTransport.client(nodes.address(id));
            transports.add(transport);
            clients.add(Client.open(transport, LedgerCommand.GROUP, options));
        }
    }

    /** Opens the accounts of so many callers, and lets them transfer until {@link #finish}. */
    void start(int count) throws ExecutionException, InterruptedException {
        for (int number = 0; number < count; number++) {
            callers.add(new Caller(number));
        }
        start(count, Duration.ZERO, callers::get);
    }

    void awaitMoreKeys(int count) throws InterruptedException {
        int wanted = keys.get() + count;
        await(wanted + " keys with an outcome", () -> keys.get() >= wanted);
    }

    int unknownOutcomes() {
        return unknown.get();
    }

    /** Returns whether a caller has retried a transfer whose outcome was unknown, but which was already in the books. */
    boolean hasRetriedAnAppliedTransfer() {
        return unknownButApplied.get() > 0;
    }

    void requireTotal() throws ExecutionException, InterruptedException {
        long total = ledger.query(new Total()).get().cents();
        require(total == OPENING_CENTS * callers.size(), "the sum of all accounts is " + total);
    }

    /** Ends the transfers, repeats every key once more, and compares the books with the first outcomes. */
    void finish() throws ExecutionException, InterruptedException {
        stop();
        Clients repeating = start(
                callers.size(),
                Duration.ofDays(1),
                number -> _ -> callers.get(number).repeatAll());
        repeating.requestStop();
        stop();
        for (Caller caller : callers) {
            caller.requireExactBooks();
        }
        print(
                "  %d keys, each repeated; %d retries after an unknown outcome, at least %d of them of an applied transfer;"
                        + " %d transfers stayed declined although they had cover",
                keys.get(), unknown.get(), unknownButApplied.get(), coveredButDeclined.get());
    }

    @Override
    public void close() {
        super.close();
        clients.forEach(Client::close);
        transports.forEach(NettyTransport::close);
    }

    private final class Caller implements Actor {
        private final String rich;
        private final String poor;
        private final List<Outcome> outcomes = new ArrayList<>();
        private int turn;

        Caller(int number) throws ExecutionException, InterruptedException {
            rich = "rich-" + number;
            poor = "poor-" + number;
            turn = number;
            ledger.propose(new Open(rich, OPENING_CENTS)).get();
            ledger.propose(new Open(poor, 0)).get();
        }

        /** Moves money to the empty account and back. The first attempt to move it back comes too early. */
        @Override
        public void step(RandomGenerator random) throws InterruptedException {
            long cents = random.nextLong(1, OPENING_CENTS);
            Outcome declined = transfer(poor, rich, cents, Optional.empty());
            transfer(rich, poor, cents, Optional.of(OPENING_CENTS - cents));
            repeat(declined);
            coveredButDeclined.incrementAndGet();
            transfer(poor, rich, cents, Optional.of(0L));
            repeat(outcomes.get(random.nextInt(outcomes.size())));
        }

        /** Sends a new key. The transfer must leave this balance, or be declined if none is given. */
        private Outcome transfer(String from, String to, long cents, Optional<Long> left) throws InterruptedException {
            String key = poor + "/" + outcomes.size();
            var command = new Keyed(key, new Transfer(from, to, cents, key));
            var outcome = new Outcome(command, send(command, true));
            require(outcome.answer().map(Answer::cents).equals(left), outcome + " should have left " + left);
            outcomes.add(outcome);
            keys.incrementAndGet();
            return outcome;
        }

        private void repeat(Outcome first) throws InterruptedException {
            Optional<Answer> again = send(first.command(), false);
            require(again.equals(first.answer()), "the repetition of " + first + " got " + again);
        }

        void repeatAll() throws InterruptedException {
            for (Outcome outcome : outcomes) {
                repeat(outcome);
            }
        }

        /** Sends each attempt through the next client, until one gets an outcome. */
        private Optional<Answer> send(Keyed command, boolean isNew) throws InterruptedException {
            boolean isUnknown = false;
            boolean isApplied = false;
            for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
                var group = clients.get(turn++ % clients.size()).typed(SCHEMA);
                if (isNew && isUnknown && !isApplied && isInTheBooks(command, group)) {
                    isApplied = true;
                    unknownButApplied.incrementAndGet();
                }
                try {
                    return Optional.of(
                            group.propose(command, KeyedLedger.VERSION).get());
                } catch (ExecutionException e) {
                    ConsensusException failure = LedgerLoad.expected(e);
                    if (failure instanceof ConsensusException.Rejected rejected) {
                        require(rejected.reason().equals(poor + " has too little money"), command + ": " + rejected);
                        return Optional.empty();
                    } else if (failure.mayBeApplied()) {
                        isUnknown = true;
                        unknown.incrementAndGet();
                    } else {
                        Thread.sleep(100);
                    }
                }
            }
            throw new IllegalStateException(command + " has no outcome after " + ATTEMPTS_MAX + " attempts");
        }

        /** Returns false also if the group does not answer. */
        private boolean isInTheBooks(Keyed command, TypedGroup<Change, Lookup, Answer, Booking> group)
                throws InterruptedException {
            try {
                return group.query(new Statement(poor, Long.MAX_VALUE, 1)).get().bookings().stream()
                        .anyMatch(booking -> booking.transfer().equals(command.request()));
            } catch (ExecutionException e) {
                require(!(LedgerLoad.expected(e) instanceof ConsensusException.Rejected), "no statement: " + e);
                return false;
            }
        }

        void requireExactBooks() throws ExecutionException, InterruptedException {
            List<Booking> confirmed = outcomes.stream()
                    .flatMap(outcome -> outcome.answer().stream())
                    .flatMap(answer -> answer.bookings().stream())
                    .toList();
            for (String account : List.of(rich, poor)) {
                Deque<Booking> stated = new ArrayDeque<>();
                Answer page;
                do {
                    long before = stated.isEmpty()
                            ? Long.MAX_VALUE
                            : stated.getFirst().number();
                    page = ledger.query(new Statement(account, before, 1_000)).get();
                    page.bookings().forEach(stated::addFirst);
                } while (!page.bookings().isEmpty());
                long opening = stated.removeFirst().transfer().cents();
                require(page.cents() == opening, account + " has " + page.cents() + " instead of " + opening);
                require(List.copyOf(stated).equals(confirmed), "the books of " + account + " differ from the replies");
            }
        }
    }
}
