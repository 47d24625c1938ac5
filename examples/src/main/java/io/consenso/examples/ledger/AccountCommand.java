// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.ledger;

import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.ForeignText;
import io.consenso.TypedGroup;
import io.consenso.client.Client;
import io.consenso.examples.SecurityFlags;
import io.consenso.examples.ledger.KeyedLedger.Change;
import io.consenso.examples.ledger.KeyedLedger.Keyed;
import io.consenso.examples.ledger.Ledger.Answer;
import io.consenso.examples.ledger.Ledger.Booking;
import io.consenso.examples.ledger.Ledger.Lookup;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** A command that calls a running ledger through the remote client. */
@NullUnmarked // picocli fills the fields
abstract class AccountCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(names = "--at", description = "Addresses of nodes: host:port,host:port. Those of 'up' by default.")
    private String at = UpCommand.addresses(UpCommand.PORT);

    @Mixin
    private final SecurityFlags security = new SecurityFlags();

    abstract void run(TypedGroup<Change, Lookup, Answer, Booking> ledger)
            throws ExecutionException, InterruptedException;

    @Override
    public final Integer call() throws IOException, ExecutionException, InterruptedException {
        NettyOptions network = security.apply(NettyOptions.client(at)).build();
        try (var transport = NettyTransport.bind(network);
                var client = Client.open(transport, LedgerCommand.GROUP)) {
            run(client.typed(KeyedLedger.SCHEMA));
        }
        return 0;
    }

    /** Prints a line, and returns false if the output is closed. */
    final boolean print(String line) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(line);
        return !out.checkError();
    }

    final void print(String account, Answer answer) {
        answer.bookings().forEach(booking -> print(text(booking)));
        print(account + " has " + answer.cents());
    }

    static String text(Booking booking) {
        Ledger.Transfer transfer = booking.transfer();
        return ("#" + booking.number() + " " + Instant.ofEpochMilli(booking.timeMillis()) + " " + transfer.cents()
                        + (transfer.from().isEmpty() ? "" : " from " + transfer.from()) + " to " + transfer.to() + " "
                        + ForeignText.line(transfer.note()))
                .strip();
    }

    @Command(name = "open", description = "Opens an account with this money.", mixinStandardHelpOptions = true)
    static final class Open extends AccountCommand {
        @Parameters(index = "0", paramLabel = "ACCOUNT")
        private String account;

        @Parameters(index = "1", paramLabel = "CENTS")
        private long cents;

        @Override
        void run(TypedGroup<Change, Lookup, Answer, Booking> ledger) throws ExecutionException, InterruptedException {
            print(account, ledger.propose(new Ledger.Open(account, cents)).get());
        }
    }

    @Command(name = "transfer", description = "Moves money between two accounts.", mixinStandardHelpOptions = true)
    static final class Transfer extends AccountCommand {
        @Parameters(index = "0", paramLabel = "FROM")
        private String from;

        @Parameters(index = "1", paramLabel = "TO")
        private String to;

        @Parameters(index = "2", paramLabel = "CENTS")
        private long cents;

        @Parameters(index = "3", paramLabel = "NOTE", arity = "0..1")
        private String note = "";

        @Option(names = "--key", description = "For a day, a repetition with this key only gets the first outcome.")
        private String key;

        @Override
        void run(TypedGroup<Change, Lookup, Answer, Booking> ledger) throws ExecutionException, InterruptedException {
            var transfer = new Ledger.Transfer(from, to, cents, note);
            var answer = key == null
                    ? ledger.propose(transfer)
                    : ledger.propose(new Keyed(key, transfer), KeyedLedger.VERSION);
            print(from, answer.get());
        }
    }

    @Command(
            name = "standing",
            description = "Transfers now, and again after each period.",
            mixinStandardHelpOptions = true)
    static final class Standing extends AccountCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "Replaces an order with this name.")
        private String name;

        @Parameters(index = "1", paramLabel = "FROM")
        private String from;

        @Parameters(index = "2", paramLabel = "TO")
        private String to;

        @Parameters(index = "3", paramLabel = "CENTS")
        private long cents;

        @Parameters(index = "4", paramLabel = "PERIOD", description = "In seconds, or as in 500ms or 24h.")
        private Duration period;

        @Override
        void run(TypedGroup<Change, Lookup, Answer, Booking> ledger) throws ExecutionException, InterruptedException {
            var order = new Ledger.Standing(name, new Ledger.Transfer(from, to, cents, name), period.toMillis());
            print(from, ledger.propose(order).get());
        }
    }

    @Command(name = "cancel", description = "Ends a standing order.", mixinStandardHelpOptions = true)
    static final class Cancel extends AccountCommand {
        @Parameters(paramLabel = "NAME")
        private String name;

        @Override
        void run(TypedGroup<Change, Lookup, Answer, Booking> ledger) throws ExecutionException, InterruptedException {
            ledger.propose(new Ledger.Cancel(name)).get();
            print("cancelled");
        }
    }

    @Command(
            name = "statement",
            description = "Shows the bookings of an account, newest first.",
            mixinStandardHelpOptions = true)
    static final class Statement extends AccountCommand {
        @Parameters(paramLabel = "ACCOUNT")
        private String account;

        @Option(names = "--limit", description = "How many bookings; 20 by default, at most 1000.")
        private int limit = 20;

        @Option(names = "--before", paramLabel = "NUMBER", description = "Only bookings with lower numbers.")
        private long before = Long.MAX_VALUE;

        @Override
        void run(TypedGroup<Change, Lookup, Answer, Booking> ledger) throws ExecutionException, InterruptedException {
            if (limit < 0 || before < 0) {
                throw new IllegalArgumentException("--limit and --before must not be negative");
            }
            print(
                    account,
                    ledger.query(new Ledger.Statement(account, before, limit)).get());
        }
    }

    @Command(name = "total", description = "Adds up all accounts.", mixinStandardHelpOptions = true)
    static final class Total extends AccountCommand {
        @Override
        void run(TypedGroup<Change, Lookup, Answer, Booking> ledger) throws ExecutionException, InterruptedException {
            print("all accounts have " + ledger.query(new Ledger.Total()).get().cents());
        }
    }

    @Command(
            name = "feed",
            description = "Shows bookings as they happen, each with a position.",
            mixinStandardHelpOptions = true)
    static final class Feed extends AccountCommand implements Flow.Subscriber<FeedEvent<Booking>> {
        @Option(
                names = "--from",
                paramLabel = "POSITION",
                description = "Continue after the line with it; 1.0 is the start.")
        private String from;

        @Option(names = "--count", description = "End after so many bookings.")
        private long count = Long.MAX_VALUE;

        private final CompletableFuture<Boolean> end = new CompletableFuture<>();
        private Flow.Subscription subscription;

        @Override
        void run(TypedGroup<Change, Lookup, Answer, Booking> ledger) throws ExecutionException, InterruptedException {
            if (count < 1) {
                throw new IllegalArgumentException("--count must be at least 1");
            }
            ledger.events(from == null ? ledger.feedEnd().get() : EventPosition.parse(from))
                    .subscribe(this);
            end.get();
        }

        @Override
        public void onSubscribe(Flow.Subscription begun) {
            subscription = begun;
            subscription.request(count);
        }

        @Override
        public void onNext(FeedEvent<Booking> event) {
            if (!print(text(event.value()) + " [" + event.next() + "]") || --count == 0) {
                subscription.cancel();
                end.complete(true);
            }
        }

        @Override
        public void onError(Throwable failure) {
            end.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {
            end.complete(true);
        }
    }
}
