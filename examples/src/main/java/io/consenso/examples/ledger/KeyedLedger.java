// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.ledger;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException.Rejected;
import io.consenso.Schema;
import io.consenso.examples.ledger.Ledger.Answer;
import io.consenso.examples.ledger.Ledger.Booking;
import io.consenso.examples.ledger.Ledger.Lookup;
import io.consenso.examples.ledger.Ledger.Request;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.TablePrefetcher;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import java.util.Optional;

/**
 * Version 2 of the {@link Ledger}, in which a request can have an idempotency key. It is a separate class only because
 * other programs rely on the types of {@code Ledger}. In your own application, add the key to the command itself.
 */
public final class KeyedLedger extends RocksStateMachine<KeyedLedger.Change, Lookup, Answer, Booking> {
    /** The version of the group that {@link Keyed} needs. */
    public static final int VERSION = 2;

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    public sealed interface Change permits Request, Keyed {}

    /** A request that is safe to repeat for a day. A repetition gets the first outcome, even if that was a rejection. */
    public record Keyed(String key, Request request) implements Change {}

    private static final Codec<Change> CHANGES = Ledger.json(Change.class);
    public static final Schema<Change, Lookup, Answer, Booking> SCHEMA = Schema.of(CHANGES, Ledger.SCHEMA.replies())
            .withQueries(Ledger.SCHEMA.queries())
            .withEvents(Ledger.SCHEMA.events());

    private final Ledger rules = new Ledger();

    public KeyedLedger() {
        super(SCHEMA, Ledger.ACCOUNTS, Ledger.BOOKINGS, Ledger.COUNTERS);
    }

    @Override
    protected Optional<String> idempotencyKey(Change change, int version) {
        return version >= VERSION && change instanceof Keyed keyed ? Optional.of(keyed.key()) : Optional.empty();
    }

    @Override
    protected Answer apply(Change change, Tables tables, CommandContext<Change, Booking> context) {
        return switch (change) {
            case Keyed _
            when tables.version() < VERSION -> throw new Rejected("TOO_EARLY", "a key needs version " + VERSION);
            case Keyed keyed -> rules.run(keyed.request(), tables, context);
            case Request request -> rules.run(request, tables, context);
        };
    }

    @Override
    protected void prefetch(Change change, TablePrefetcher rows) {
        switch (change) {
            case Keyed keyed -> prefetch(keyed.request(), rows);
            case Ledger.Open open -> rows.get(Ledger.ACCOUNTS, open.account());
            case Ledger.Transfer transfer -> {
                rows.get(Ledger.ACCOUNTS, transfer.from());
                rows.get(Ledger.ACCOUNTS, transfer.to());
            }
            case Ledger.Standing order -> {
                rows.timer(order.name());
                prefetch(order.transfer(), rows);
            }
            case Ledger.Cancel(String name) -> rows.timer(name);
        }
    }

    @Override
    protected Answer answer(Lookup lookup, TableView view) {
        return rules.answer(lookup, view);
    }
}
