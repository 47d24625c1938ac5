// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.effects;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException;
import io.consenso.storage.rocksdb.state.MigrationStep;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import java.io.IOError;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Changes timers at random, keeps a row for each, and reports where the two differ. Commands: {@code change COUNT};
 * {@code fail COUNT} throws afterwards; {@code hide COUNT} catches errors of the disk; {@code count} returns the number of
 * rows. Version 2 replaces that table and drops another.
 */
final class Alarms extends RocksStateMachine<String, Bytes, String, String> {
    static final int DELAY_MILLIS_MAX = 60_000;

    private static final Table<String, Long> TOKENS = Table.of("tokens", Codec.UTF8, Codec.LONG);
    private static final Table<String, Long> DROPPED = Table.of("dropped", Codec.UTF8, Codec.LONG);

    private final Consumer<String> mistakes;

    Alarms(Consumer<String> mistakes) {
        super(Reminders.SCHEMA, TOKENS, DROPPED);
        this.mistakes = mistakes;
    }

    @Override
    protected List<MigrationStep> migrationSteps() {
        return List.of(MigrationStep.convert(2, TOKENS, TOKENS, (_, token) -> token), MigrationStep.drop(2, DROPPED));
    }

    @Override
    protected String apply(String command, Tables tables, CommandContext<String, String> context) {
        String[] words = command.split(" ", 4);
        switch (words[0]) {
            case "count" -> {
                return String.valueOf(tables.scan(TOKENS.all()).count());
            }
            case "fire" -> fire(words[1], Long.parseLong(words[2]), tables, context);
            case "hide" -> {
                try {
                    for (int i = 0; i < Integer.parseInt(words[1]); i++) {
                        context.schedule("t" + i, 0, "count");
                    }
                } catch (IOError _) {
                    mistakes.accept("the disk has failed");
                    return "";
                }
                throw new ConsensusException.Rejected("nothing to hide");
            }
            default -> {
                for (int i = 0; i < Integer.parseInt(words[1]); i++) {
                    change(tables, context);
                }
                if (words[0].equals("fail")) {
                    throw new ConsensusException.Rejected(command);
                }
            }
        }
        return "";
    }

    private void fire(String name, long token, Tables tables, CommandContext<String, String> context) {
        if (!tables.get(TOKENS, name).equals(Optional.of(token))) {
            mistakes.accept(name + " fires at " + context.command().index() + ", but does not wait");
        }
        tables.delete(TOKENS, name);
        context.emit(name);
        if (context.random().nextInt(8) == 0) {
            change(tables, context);
        }
    }

    /** The timers are so large that most are only on disk, and many have the same time. */
    private void change(Tables tables, CommandContext<String, String> context) {
        RandomGenerator random = context.random();
        String name = "t" + random.nextInt(200);
        int kind = random.nextInt(4);
        if (kind == 0) {
            if (context.cancel(name) != tables.get(TOKENS, name).isPresent()) {
                mistakes.accept("cancel is wrong about " + name + " at "
                        + context.command().index());
            }
            tables.delete(TOKENS, name);
            return;
        }
        long token = random.nextLong();
        tables.put(TOKENS, name, token);
        if (tables.version() == 1) {
            tables.put(DROPPED, name, token);
        }
        String command = "fire " + name + " " + token + " ".repeat(random.nextInt(20_000));
        long delayMillis = random.nextInt(DELAY_MILLIS_MAX / 3_000) * 3_000L;
        if (kind == 1 && tables.version() > 1) {
            context.scheduleLease(name, delayMillis, command);
        } else {
            context.schedule(name, context.timeMillis() + delayMillis, command);
        }
    }
}
