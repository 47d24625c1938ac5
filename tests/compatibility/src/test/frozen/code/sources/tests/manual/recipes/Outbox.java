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
import io.consenso.storage.rocksdb.state.Tables;
import java.util.Optional;

/** Keeps a queue of notices for each receiver, and emits its first notice until that has been delivered. */
final class Outbox extends RocksStateMachine<Outbox.Change, Bytes, String, Outbox.Notice> {
    sealed interface Change {}

    static final Schema<Change, Bytes, String, Notice> SCHEMA =
            Schema.of(Jackson2Codec.of(Change.class), Codec.UTF8).withEvents(Jackson2Codec.of(Notice.class));

    Outbox() {
        super(SCHEMA, QUEUES);
    }

    @Override
    protected Optional<String> idempotencyKey(Change change, int version) {
        return change instanceof Notice notice ? Optional.of(notice.id()) : Optional.empty();
    }

    // tag::queues[]
    record Notice(String receiver, String id, String text) implements Change {}

    record Delivered(String receiver, String id) implements Change {}

    record Retry(String receiver, long pauseMillis) implements Change {}

    record Slot(String receiver, long number) {}

    static final Table<Slot, Notice> QUEUES = Table.of("outbox", Slot.class, Jackson2Codec.of(Notice.class));

    @Override
    protected String apply(Change change, Tables tables, CommandContext<Change, Notice> context) {
        if (change instanceof Notice notice) {
            var last = tables.scan(QUEUES.where(notice.receiver()).descending()).findFirst();
            long number = last.map(row -> row.getKey().number() + 1).orElse(0L);
            tables.put(QUEUES, new Slot(notice.receiver(), number), notice);
            if (last.isEmpty()) {
                emitFirst(notice.receiver(), 1_000, tables, context);
            }
        } else if (change instanceof Delivered done) {
            var first = tables.scan(QUEUES.where(done.receiver())).findFirst();
            if (first.isPresent() && first.get().getValue().id().equals(done.id())) {
                tables.delete(QUEUES, first.get().getKey());
                context.cancel("outbox/" + done.receiver());
                emitFirst(done.receiver(), 1_000, tables, context);
            }
        } else if (change instanceof Retry retry) {
            emitFirst(retry.receiver(), Math.min(2 * retry.pauseMillis(), 600_000), tables, context);
        }
        return "ok";
    }

    private void emitFirst(String receiver, long pauseMillis, Tables tables, CommandContext<Change, Notice> context) {
        tables.scan(QUEUES.where(receiver)).findFirst().ifPresent(first -> {
            context.emit(first.getValue());
            long due = context.timeMillis() + pauseMillis;
            context.schedule("outbox/" + receiver, due, new Retry(receiver, pauseMillis));
        });
    }
    // end::queues[]
}
