// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException.Rejected;
import io.consenso.Schema;
import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

/**
 * Balances whose commands have idempotency keys. A command is {@code KEY ACCOUNT CENTS}, or {@code KEY ACCOUNT close}.
 * This class has written samples, so it must not change.
 */
final class Payments extends RocksStateMachine<String, String, String, String> {
    static final String GROUP = "payments";
    static final Schema<String, String, String, String> SCHEMA =
            Schema.of(Codec.UTF8, Codec.UTF8).withQueries(Codec.UTF8).withEvents(Codec.UTF8);

    private static final Table<String, Long> BALANCES = Table.of("balances", Codec.UTF8, Codec.LONG);

    private final int directoriesFrom;

    Payments(int directoriesFrom) {
        super(SCHEMA, BALANCES);
        this.directoriesFrom = directoriesFrom;
    }

    /** Proposes a command, and returns its reply or the message of its rejection. */
    static String outcome(Replica replica, String command) throws Exception {
        try {
            return Waiting.get(replica.typed(SCHEMA).propose(command));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Rejected rejected) {
                return "rejected: " + rejected.getMessage();
            }
            throw e;
        }
    }

    static String balances(Replica replica) throws Exception {
        return Waiting.get(replica.typed(SCHEMA).query(""));
    }

    @Override
    public int directoriesFrom() {
        return directoriesFrom;
    }

    @Override
    protected Optional<String> idempotencyKey(String command, int version) {
        return Optional.of(command.split(" ", -1)[0]);
    }

    /** No key expires before a test opens the sample. */
    @Override
    protected Duration idempotencyKeyRetention(int version) {
        return Duration.ofDays(36_500);
    }

    @Override
    protected String apply(String command, Tables tables, CommandContext<String, String> context) {
        String[] words = command.split(" ", -1);
        // With the index, a second application cannot give the outcome of the first.
        String entry = " at " + context.command().index();
        if (words[2].equals("close")) {
            tables.delete(BALANCES, words[1]);
            return "closed" + entry;
        }
        long cents = tables.get(BALANCES, words[1]).orElse(0L) + Long.parseLong(words[2]);
        if (cents < 0) {
            throw new Rejected("DECLINED", "too little money" + entry);
        }
        tables.put(BALANCES, words[1], cents);
        return cents + entry;
    }

    @Override
    protected String answer(String query, TableView view) {
        return view.scan(BALANCES.all())
                .map(row -> row.getKey() + " " + row.getValue())
                .collect(Collectors.joining(", "));
    }
}
