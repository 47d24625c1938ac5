// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.ledger;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException.Rejected;
import io.consenso.Schema;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableReader;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import java.util.HexFormat;
import java.util.List;
import java.util.Map.Entry;
import tools.jackson.databind.json.JsonMapper;

/** The state machine of the ledger, and its messages. {@link KeyedLedger} adds idempotency keys to it. */
public final class Ledger extends RocksStateMachine<Ledger.Request, Ledger.Lookup, Ledger.Answer, Ledger.Booking> {
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    public sealed interface Request extends KeyedLedger.Change {}

    public record Open(String account, long cents) implements Request {}

    public record Transfer(String from, String to, long cents, String note) implements Request {}

    public record Standing(String name, Transfer transfer, long everyMillis) implements Request {}

    public record Cancel(String name) implements Request {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    public sealed interface Lookup {}

    public record Statement(String account, long beforeNumber, int limit) implements Lookup {}

    public record Total() implements Lookup {}

    public record Answer(long cents, List<Booking> bookings) {}

    public record Booking(long number, long timeMillis, Transfer transfer) {}

    public static final Schema<Request, Lookup, Answer, Booking> SCHEMA = Schema.of(
                    json(Request.class), json(Answer.class))
            .withQueries(json(Lookup.class))
            .withEvents(json(Booking.class));
    public static final Table<String, Long> ACCOUNTS = Table.of("accounts", Codec.UTF8, Codec.LONG);
    static final Table<String, Booking> BOOKINGS = Table.of("bookings", Codec.UTF8, SCHEMA.events());
    static final Table<String, Long> COUNTERS = Table.of("counters", Codec.UTF8, Codec.LONG);

    public Ledger() {
        super(SCHEMA, ACCOUNTS, BOOKINGS, COUNTERS);
    }

    @Override
    protected Answer apply(Request request, Tables tables, CommandContext<Request, Booking> context) {
        return run(request, tables, context);
    }

    Answer run(Request request, Tables tables, CommandContext<? super Request, Booking> context) {
        return switch (request) {
            case Open(String account, long cents) -> {
                require(account.matches("[\\w.-]{1,64}"), "a name has 1 to 64 letters, digits and . - _");
                require(tables.get(ACCOUNTS, account).isEmpty(), "the account exists");
                tables.put(ACCOUNTS, account, 0L);
                yield book(new Transfer("", account, cents, "opening"), tables, context);
            }
            case Transfer transfer -> book(check(transfer, tables), tables, context);
            case Standing(String name, Transfer transfer, long everyMillis) -> {
                require(everyMillis >= 100, "an order runs at most every 100 ms");
                context.schedule(name, Math.addExact(context.timeMillis(), everyMillis), request);
                // A rejection would also discard the timer, so an order without cover waits for its next turn.
                long cents = balance(tables, check(transfer, tables).from());
                yield cents < transfer.cents() ? new Answer(cents, List.of()) : book(transfer, tables, context);
            }
            case Cancel(String name) -> {
                require(context.cancel(name), "there is no such order");
                yield new Answer(0, List.of());
            }
        };
    }

    @Override
    protected Answer answer(Lookup lookup, TableView view) {
        if (lookup instanceof Statement(String account, long beforeNumber, int limit)) {
            var range = BOOKINGS.prefix(account + "/").until(key(account, beforeNumber));
            var rows = view.scan(range.descending()).map(Entry::getValue).limit(Math.min(limit, 1000));
            return new Answer(balance(view, account), rows.toList());
        }
        long total = view.streaming().scan(ACCOUNTS.all()).map(Entry::getValue).reduce(0L, Math::addExact);
        return new Answer(total, List.of());
    }

    private static Answer book(Transfer transfer, Tables tables, CommandContext<?, Booking> context) {
        require(transfer.cents() >= 0 && transfer.cents() <= 1_000_000_000_000L, "an amount is 0 to 10^12");
        var booking = new Booking(tables.get(COUNTERS, "bookings").orElse(0L) + 1, context.timeMillis(), transfer);
        tables.put(COUNTERS, "bookings", booking.number());
        context.emit(booking);
        long credited = post(tables, transfer.to(), transfer.cents(), booking);
        long cents = transfer.from().isEmpty() ? credited : post(tables, transfer.from(), -transfer.cents(), booking);
        return new Answer(cents, List.of(booking));
    }

    private static long post(Tables tables, String account, long change, Booking booking) {
        long cents = Math.addExact(balance(tables, account), change);
        require(cents >= 0, account + " has too little money"); // undoes the writes and the event
        tables.put(ACCOUNTS, account, cents);
        tables.put(BOOKINGS, key(account, booking.number()), booking);
        return cents;
    }

    private static Transfer check(Transfer transfer, Tables tables) {
        require(transfer.note().length() <= 200, "a note has at most 200 characters");
        require(!transfer.from().equals(transfer.to()), "the accounts are the same");
        List.of(transfer.from(), transfer.to()).forEach(account -> balance(tables, account));
        return transfer;
    }

    private static long balance(TableReader tables, String account) {
        return tables.get(ACCOUNTS, account).orElseThrow(() -> new Rejected("there is no account " + account));
    }

    private static String key(String account, long number) {
        return account + "/" + HexFormat.of().toHexDigits(number);
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new Rejected(otherwise);
        }
    }

    static <T> Codec<T> json(Class<T> type) {
        var mapper = JsonMapper.builderWithJackson2Defaults().build(); // the bytes that stored ledgers have
        return Codec.of(mapper::writeValueAsBytes, bytes -> mapper.readValue(bytes, type));
    }
}
