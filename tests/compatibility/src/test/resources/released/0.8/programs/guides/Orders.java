// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package guides;

// block recipes-1

/** Takes orders whose ids come from the keys of their callers. */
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

    // block recipes-2

    // block recipes-3
}
