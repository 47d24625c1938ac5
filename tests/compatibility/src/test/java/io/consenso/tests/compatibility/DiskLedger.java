// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ReplicatedState;
import io.consenso.Schema;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import java.time.Duration;
import java.util.stream.Collectors;

/**
 * A {@link Ledger} in RocksDB, with timers and a feed: the line of each command is also an event. The released builds
 * run this class to write the samples, so its lines and its tables must not change.
 */
final class DiskLedger extends RocksStateMachine<Bytes, Bytes, String, String> {
    static final String GROUP = "disk";

    /** Begins a command that sets the timer with the following name. It does not fire before a test opens the sample. */
    static final String SET = "set ";

    /** Begins a command that sets a timer which fires at once. */
    static final String FIRE = "fire ";

    /** Begins a command that cancels a timer. Its line ends with whether the timer was set. */
    static final String CANCEL = "cancel ";

    private static final Table<Long, String> LINES = Table.of("lines", Codec.LONG, Codec.UTF8);
    private static final Table<String, Long> COUNTERS = Table.of("counters", Codec.UTF8, Codec.LONG);

    private DiskLedger() {
        super(Schema.of(Codec.BYTES, Codec.UTF8).withEvents(Codec.UTF8), LINES, COUNTERS);
    }

    /** Returns an empty ledger for the group. Only that of {@link #GROUP} is on disk. */
    static ReplicatedState of(String group) {
        return group.equals(GROUP) ? new DiskLedger() : Ledger.of(group);
    }

    @Override
    protected String apply(Bytes command, Tables tables, CommandContext<Bytes, String> context) {
        String text = command.toUtf8();
        String line = Ledger.line(context.command());
        if (context.command().session() == 0) {
            line = "timer " + text + " expired, time " + context.timeMillis();
        } else if (text.startsWith(SET)) {
            schedule(text.substring(SET.length()), Duration.ofDays(36_500), context);
        } else if (text.startsWith(FIRE)) {
            schedule(text.substring(FIRE.length()), Duration.ofMillis(1), context);
        } else if (text.startsWith(CANCEL)) {
            line += ", " + context.cancel(text.substring(CANCEL.length()));
        }
        long number = tables.get(COUNTERS, "lines").orElse(0L) + 1;
        tables.put(COUNTERS, "lines", number);
        tables.put(LINES, number, line);
        context.emit(line);
        return line;
    }

    private static void schedule(String name, Duration delay, CommandContext<Bytes, String> context) {
        context.schedule(name, context.timeMillis() + delay.toMillis(), Bytes.ofUtf8(name));
    }

    @Override
    protected String answer(Bytes ignored, TableView view) {
        return view.scan(LINES.all()).map(row -> row.getValue() + "\n").collect(Collectors.joining());
    }
}
