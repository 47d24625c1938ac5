// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package com.example.privacy;

import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException;
import io.consenso.Schema;
import io.consenso.storage.rocksdb.state.MigrationStep;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableIndex;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Takes commands of the form "VERB TEXT", and puts the text into each of its results and exceptions. */
final class Accounts extends RocksStateMachine<String, String, String, String> {
    static final Codec<String> COMMANDS = Codec.of(text -> text.getBytes(StandardCharsets.UTF_8), Accounts::decode);
    static final Schema<String, String, String, String> SCHEMA =
            Schema.of(COMMANDS, Codec.UTF8).withQueries(Codec.UTF8).withEvents(Codec.UTF8);
    static final Table<String, String> ACCOUNTS = Table.of("accounts", String.class, Codec.UTF8);

    private final String suffix;
    private final List<MigrationStep> steps;

    /** @param suffix makes the results differ from those of a build with another suffix */
    Accounts(String suffix) {
        super(SCHEMA, ACCOUNTS);
        this.suffix = suffix;
        steps = List.of();
    }

    /** Creates a build that fills this index in version 2. */
    Accounts(TableIndex<?, String, String> index) {
        super(SCHEMA, List.of(ACCOUNTS), List.of(index));
        suffix = "";
        steps = List.of(MigrationStep.index(2, index));
    }

    private static String decode(byte[] bytes) {
        String command = new String(bytes, StandardCharsets.UTF_8);
        if (!command.contains(" ")) {
            throw new IllegalArgumentException("no verb in " + command);
        }
        return command;
    }

    @Override
    protected String apply(String command, Tables tables, CommandContext<String, String> context) {
        String[] words = command.split(" ", 2);
        String text = words[1] + suffix;
        switch (words[0]) {
            case "row" -> tables.put(ACCOUNTS, words[1], text);
            case "event" -> context.emit(text);
            case "timer" -> context.schedule(text, Long.MAX_VALUE / 2, command);
            case "lease" -> context.scheduleLease(text, 1_000_000, command);
            case "later" -> context.schedule(words[1], context.timeMillis(), words[1]);
            case "parse" -> text = Long.toString(Long.parseLong(text));
            case "reject" -> throw new ConsensusException.Rejected("DECLINED", text);
            case "crash" -> throw new AssertionError(text, new IllegalStateException(text));
            default -> {}
        }
        return words[0].equals("reply") ? text : words[1];
    }

    @Override
    protected String answer(String key, TableView view) {
        return view.get(ACCOUNTS, key).orElse("");
    }

    @Override
    protected List<MigrationStep> migrationSteps() {
        return steps;
    }
}
