// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.Schema;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import java.util.List;
import java.util.stream.Collectors;

/** A state with parked timers, and with JSON that needs its empty fields. It has written samples, so it must not change. */
final class Fees extends RocksStateMachine<Fees.Change, String, String, String> {
    static final String GROUP = "fees";

    sealed interface Change {}

    /** Stores a fee, and sets a timer that applies {@link Charge} at once. */
    record Open(String name, Fee fee) implements Change {}

    /** Sets a fee to the rate. As a timer, it is parked if the rate is no number. */
    record Charge(String name) implements Change {}

    record SetRate(String cents) implements Change {}

    /** If its JSON omitted a 0, the default would replace it. */
    static final class Fee {
        public final long cents;

        @JsonCreator
        Fee(@JsonProperty("cents") Long cents) {
            this.cents = cents == null ? 150 : cents;
        }
    }

    static final Schema<Change, String, String, String> SCHEMA = Schema.of(Jackson2Codec.of(Change.class), Codec.UTF8)
            .withQueries(Codec.UTF8)
            .withEvents(Codec.UTF8);

    private static final Table<String, String> RATE = Table.of(
            "rate",
            Codec.UTF8,
            Codec.of(text -> text.getBytes(UTF_8), bytes -> Long.toString(Long.parseLong(new String(bytes, UTF_8)))));
    private static final Table<String, Fee> FEES = Table.of("fees", Codec.UTF8, Jackson2Codec.of(Fee.class));

    Fees() {
        this(FEES);
    }

    Fees(Table<?, ?> declaredFees) {
        super(SCHEMA, List.of(RATE, declaredFees), List.of());
    }

    @Override
    protected String apply(Change change, Tables tables, CommandContext<Change, String> context) {
        if (change instanceof Open open) {
            tables.put(FEES, open.name(), open.fee());
            context.schedule(open.name(), context.timeMillis(), new Charge(open.name()));
        } else if (change instanceof Charge charge) {
            tables.put(
                    FEES,
                    charge.name(),
                    new Fee(Long.parseLong(tables.get(RATE, "all").orElseThrow())));
        } else if (change instanceof SetRate rate) {
            tables.put(RATE, "all", rate.cents());
        }
        return "";
    }

    @Override
    protected String answer(String query, TableView view) {
        return view.scan(FEES.all())
                .map(row -> row.getKey() + " " + row.getValue().cents)
                .collect(Collectors.joining(", "));
    }
}
