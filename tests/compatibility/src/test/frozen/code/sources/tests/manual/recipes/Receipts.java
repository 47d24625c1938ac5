// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package documented.tests.manual.recipes;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.Schema;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableIndex;
import io.consenso.storage.rocksdb.state.Tables;
import java.time.Duration;
import java.util.List;

/** Keeps each receipt for 30 days. */
class Receipts extends RocksStateMachine<Receipts.Change, Bytes, String, Bytes> {
    sealed interface Change {}

    static final Schema<Change, Bytes, String, Bytes> SCHEMA = Schema.of(Jackson2Codec.of(Change.class), Codec.UTF8);

    Receipts() {
        super(SCHEMA, List.of(RECEIPTS), List.of(BY_TIME));
    }

    // tag::sweep[]
    record Add(String id) implements Change {}

    record Sweep() implements Change {}

    record Receipt(long createdMillis) {}

    static final long KEEP_MILLIS = Duration.ofDays(30).toMillis();
    static final Table<String, Receipt> RECEIPTS = Table.of("receipts", String.class, Jackson2Codec.of(Receipt.class));
    static final TableIndex<Long, String, Receipt> BY_TIME =
            RECEIPTS.index("by-time", Long.class, Receipt::createdMillis);

    @Override
    protected String apply(Change change, Tables tables, CommandContext<Change, Bytes> context) {
        long now = context.timeMillis();
        if (change instanceof Add add) {
            if (tables.scan(BY_TIME.all()).findFirst().isEmpty()) {
                context.schedule("sweep", now + KEEP_MILLIS, new Sweep());
            }
            tables.put(RECEIPTS, add.id(), new Receipt(now));
        } else if (change instanceof Sweep) {
            var old = tables.scan(BY_TIME.all().atMost(now - KEEP_MILLIS));
            old.limit(1_000).toList().forEach(row -> tables.delete(RECEIPTS, row.getKey()));
            tables.scan(BY_TIME.all()).findFirst().ifPresent(oldest -> {
                long due = oldest.getValue().createdMillis() + KEEP_MILLIS;
                context.schedule("sweep", Math.max(due, now + 100), new Sweep());
            });
        }
        return "ok";
    }
    // end::sweep[]
}
