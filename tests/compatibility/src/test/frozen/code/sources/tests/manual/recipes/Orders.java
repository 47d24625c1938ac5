// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package documented.tests.manual.recipes;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException.Rejected;
import io.consenso.Schema;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import java.util.Optional;

/** Takes orders, which must be paid within ten minutes. */
class Orders extends RocksStateMachine<Orders.Change, Bytes, String, Bytes> {
    sealed interface Change {}

    record Pay(String order) implements Change {}

    static final Schema<Change, Bytes, String, Bytes> SCHEMA = Schema.of(Jackson2Codec.of(Change.class), Codec.UTF8);

    Orders() {
        super(SCHEMA, ORDERS);
    }

    @Override
    protected String apply(Change change, Tables tables, CommandContext<Change, Bytes> context) {
        if (change instanceof Place place) {
            return place(place, tables, context);
        } else if (change instanceof Pay pay) {
            return pay(pay.order(), tables, context);
        }
        tables.delete(ORDERS, ((Expire) change).order());
        return "expired";
    }

    // tag::ids[]
    record Place(long customer, String key, String article) implements Change {}

    record Expire(String order) implements Change {}

    record Order(String article, long deadlineMillis, boolean isPaid) {}

    static final Table<String, Order> ORDERS = Table.of("orders", String.class, Jackson2Codec.of(Order.class));

    private static String idOf(Place place) {
        if (place.key() == null || place.key().isEmpty()) {
            throw new Rejected("BAD_IDEMPOTENCY_KEY", "an order needs a key");
        }
        return place.customer() + ":" + place.key();
    }

    @Override
    protected Optional<String> idempotencyKey(Change change, int version) {
        return change instanceof Place place ? Optional.of(idOf(place)) : Optional.empty();
    }

    private String place(Place place, Tables tables, CommandContext<Change, Bytes> context) {
        String id = idOf(place);
        if (tables.get(ORDERS, id).isPresent()) { // An order outlives its idempotency key.
            throw new Rejected("EXISTS", "the order " + id + " exists");
        }
        long deadline = context.timeMillis() + 600_000;
        tables.put(ORDERS, id, new Order(place.article(), deadline, false));
        context.schedule("expire/" + id, deadline, new Expire(id));
        return id;
    }
    // end::ids[]

    // tag::deadline[]
    private String pay(String id, Tables tables, CommandContext<Change, Bytes> context) {
        Order order = tables.get(ORDERS, id)
                .filter(found -> found.isPaid() || context.timeMillis() < found.deadlineMillis())
                .orElseThrow(() -> new Rejected("NO_ORDER", "the order is unknown or has expired"));
        tables.put(ORDERS, id, new Order(order.article(), order.deadlineMillis(), true));
        context.cancel("expire/" + id);
        return "paid for " + order.article();
    }
    // end::deadline[]
}
