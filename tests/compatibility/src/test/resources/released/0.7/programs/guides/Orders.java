// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package guides;

import io.consenso.*;
import io.consenso.ConsensusException.Rejected;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.storage.rocksdb.state.*;
import java.util.Optional;

/** Takes orders whose ids come from the keys of their callers. */
class Orders extends RocksStateMachine<Orders.Change, Bytes, String, Bytes> {
    sealed interface Change {}

    record Place(long customer, String key, String article) implements Change {}

    record Pay(String order) implements Change {}

    record Expire(String order) implements Change {}

    record Order(String article, long deadlineMillis, boolean isPaid) {}

    static final Schema<Change, Bytes, String, Bytes> SCHEMA = Schema.of(Jackson2Codec.of(Change.class), Codec.UTF8);
    static final Table<String, Order> ORDERS = Table.of("orders", String.class, Jackson2Codec.of(Order.class));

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

    // block recipes-1

    // block recipes-2
}
