// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.change;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.Schema;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.storage.rocksdb.state.MigrationStep;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableIndex;
import io.consenso.storage.rocksdb.state.TableReader;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The released build. {@link Changes} derives the other builds by replacing parts of this source text. */
public final class Shop extends RocksStateMachine<Shop.Command, String, String, Bytes> implements Application {
    sealed interface Command {}

    record Place(int id, int kind, int total, long delayMillis) implements Command {}

    record Move(int id, State target) implements Command {}

    record Cancel(int id) implements Command {}

    /** Only timers carry this command. */
    record Expire(int id, int fee, Reason reason) implements Command {}

    /** Occurs in commands, in rows and in the key of an index. */
    enum State {
        NEW,
        HELD,
        SENT
    }

    /** Occurs only in the key of a table. */
    enum Zone {
        NORTH,
        EAST,
        SOUTH
    }

    /** Occurs only in rows. */
    enum Payment {
        CARD,
        CASH,
        VOUCHER
    }

    /** Occurs only in timers. */
    enum Reason {
        UNPAID,
        DISPUTED,
        RETURNED
    }

    record Order(int customer, int price, State state) {}

    record InvoiceKey(String series, int serial) {}

    record Invoice(int amount, Payment payment, String note) {}

    record Shelf(Zone zone, int aisle, int level) {}

    static final List<State> STATES = List.of(State.NEW, State.HELD, State.SENT);
    static final List<Zone> ZONES = List.of(Zone.NORTH, Zone.EAST, Zone.SOUTH);
    static final List<Payment> PAYMENTS = List.of(Payment.CARD, Payment.CASH, Payment.VOUCHER);
    static final List<Reason> REASONS = List.of(Reason.UNPAID, Reason.DISPUTED, Reason.RETURNED);

    static final Codec<Command> COMMANDS = Jackson2Codec.of(Command.class);
    static final Codec<InvoiceKey> KEYS = Jackson2Codec.of(InvoiceKey.class);
    static final Codec<Invoice> ROWS = Jackson2Codec.of(Invoice.class);

    static final Table<Integer, Order> ORDERS = Table.of("orders", Integer.class, Jackson2Codec.of(Order.class));
    static final Table<InvoiceKey, Invoice> INVOICES = Table.of("invoices", KEYS, ROWS);
    static final Table<Shelf, Long> SHELVES = Table.of("shelves", Shelf.class, Codec.LONG);
    static final Table<Integer, Long> FEES = Table.of("fees", Integer.class, Codec.LONG);
    static final TableIndex<?, Integer, Order> BY_STATE = ORDERS.index("by-state", State.class, Order::state);

    public Shop() {
        super(
                Schema.of(COMMANDS, Codec.UTF8).withQueries(Codec.UTF8),
                List.of(ORDERS, INVOICES, SHELVES, FEES),
                List.of(BY_STATE));
    }

    @Override
    protected List<MigrationStep> migrationSteps() {
        List<MigrationStep> steps = new ArrayList<>();
        return steps;
    }

    @Override
    public Bytes encode(Request request) {
        int id = request.id();
        return COMMANDS.encode(
                switch (request.action()) {
                    case PLACE -> new Place(id, request.kind(), request.price(), request.delayMillis());
                    case MOVE -> new Move(id, STATES.get(request.kind()));
                    case CANCEL -> new Cancel(id);
                });
    }

    @Override
    protected String apply(Command command, Tables tables, CommandContext<Command, Bytes> context) {
        if (command instanceof Place place && tables.get(ORDERS, place.id()).isEmpty()) {
            store(place.id(), place.kind(), place.total(), tables);
            Command timer = new Expire(place.id(), place.total(), REASONS.get(place.kind()));
            context.schedule("expire/" + place.id(), context.timeMillis() + place.delayMillis(), timer);
        } else if (command instanceof Move move) {
            Order order = tables.get(ORDERS, move.id()).orElseThrow();
            tables.put(ORDERS, move.id(), new Order(order.customer(), order.price(), move.target()));
        } else if (command instanceof Cancel cancel) {
            tables.delete(ORDERS, cancel.id());
            context.cancel("expire/" + cancel.id());
        } else if (command instanceof Expire expire) {
            charge(expire.id(), expire.fee() + REASONS.indexOf(expire.reason()), tables);
        }
        return "done";
    }

    private static void store(int id, int kind, int euros, Tables tables) {
        tables.put(ORDERS, id, new Order(id % 5, euros, STATES.get(kind)));
        Invoice invoice = new Invoice(euros, PAYMENTS.get(kind), "thanks");
        tables.put(INVOICES, invoiceKey(id), invoice);
        tables.put(SHELVES, shelf(id, kind), (long) euros);
    }

    /** Adds up, so that a timer that fires twice is noticed. */
    private static void charge(int id, int euros, Tables tables) {
        tables.put(FEES, id, tables.get(FEES, id).orElse(0L) + euros);
    }

    /** Returns a map from the id of each order to its value in this report. */
    @Override
    protected String answer(String report, TableView tables) {
        Map<Integer, String> values = new TreeMap<>();
        for (int i = 0; i < IDS; i++) {
            int id = i;
            switch (report) {
                case "states", "customers" ->
                    search(report, id, tables)
                            .forEach(row -> values.merge(row.getKey(), String.valueOf(id), String::concat));
                default -> lookUp(report, id, tables).ifPresent(value -> values.put(id, value.toString()));
            }
        }
        return values.toString();
    }

    private static Stream<Map.Entry<Integer, Order>> search(String report, int wanted, TableReader tables) {
        if (report.equals("customers") && wanted < 5) {
            return tables.scan(ORDERS.all()).filter(row -> row.getValue().customer() == wanted);
        } else if (report.equals("states") && wanted < 3) {
            return tables.scan(BY_STATE.where(STATES.get(wanted)));
        }
        return Stream.empty();
    }

    private static Optional<?> lookUp(String report, int id, TableReader tables) {
        return switch (report) {
            case "prices" -> tables.get(ORDERS, id).map(Order::price);
            case "invoices" -> tables.get(INVOICES, invoiceKey(id)).map(Shop::describe);
            case "shelves" ->
                Stream.of(0, 1, 2)
                        .flatMap(kind -> onShelf(id, kind, tables).stream())
                        .findFirst();
            case "fees" -> tables.get(FEES, id);
            default -> throw new IllegalArgumentException(report);
        };
    }

    private static String describe(Invoice invoice) {
        return invoice.amount() + "/" + PAYMENTS.indexOf(invoice.payment());
    }

    private static Optional<String> onShelf(int id, int kind, TableReader tables) {
        return tables.get(SHELVES, shelf(id, kind)).map(euros -> euros + "/" + kind);
    }

    private static InvoiceKey invoiceKey(int id) {
        return new InvoiceKey("A", id);
    }

    private static Shelf shelf(int id, int kind) {
        return new Shelf(ZONES.get(kind), id / 8, id % 8);
    }
}
