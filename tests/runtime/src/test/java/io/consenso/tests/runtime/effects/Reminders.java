// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.effects;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException;
import io.consenso.Schema;
import io.consenso.TypedStateMachine;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Tables;
import java.io.InputStream;
import java.util.stream.IntStream;

/**
 * Sets timers and emits events, and has no other state. Commands: {@code emit TEXT}; {@code many FIRST COUNT BYTES} emits
 * numbers of this length; {@code plan PREFIX COUNT MILLIS BYTES} sets timers that each emit their number; {@code lease NAME
 * MILLIS}; {@code cancel NAME}; {@code fail COMMAND}; and {@code nothing}.
 */
final class Reminders {
    static final Schema<String, Bytes, String, String> SCHEMA =
            Schema.of(Codec.UTF8, Codec.UTF8).withEvents(Codec.UTF8);

    private Reminders() {}

    private static String run(String command, CommandContext<String, String> context) {
        String[] words = command.split(" ", 6);
        switch (words[0]) {
            case "emit" -> context.emit(words[1]);
            case "many" ->
                IntStream.range(0, number(words[2]))
                        .forEach(i -> context.emit((number(words[1]) + i) + " ".repeat(number(words[3]))));
            case "plan" -> {
                for (int i = 0; i < number(words[2]); i++) {
                    context.schedule(
                            words[1] + i,
                            context.timeMillis() + number(words[3]),
                            "emit " + i + " ".repeat(number(words[4])));
                }
            }
            case "lease" -> context.scheduleLease(words[1], number(words[2]), "emit " + words[1]);
            case "cancel" -> {
                return String.valueOf(context.cancel(words[1]));
            }
            case "fail" -> throw new ConsensusException.Rejected(run(command.substring("fail ".length()), context));
            default -> {}
        }
        return "";
    }

    private static int number(String text) {
        return Integer.parseInt(text);
    }

    static final class OnDisk extends RocksStateMachine<String, Bytes, String, String> {
        private final int directoriesFrom;

        OnDisk(int directoriesFrom) {
            this(directoriesFrom, Codec.UTF8);
        }

        OnDisk(int directoriesFrom, Codec<String> commands) {
            super(Schema.of(commands, Codec.UTF8).withEvents(Codec.UTF8));
            this.directoriesFrom = directoriesFrom;
        }

        @Override
        protected String apply(String command, Tables tables, CommandContext<String, String> context) {
            return run(command, context);
        }

        @Override
        public int directoriesFrom() {
            return directoriesFrom;
        }
    }

    static final class InHeap extends TypedStateMachine<String, Bytes, String, String> {
        InHeap() {
            this(Codec.UTF8);
        }

        InHeap(Codec<String> commands) {
            super(Schema.of(commands, Codec.UTF8).withEvents(Codec.UTF8));
        }

        @Override
        protected String apply(String command, CommandContext<String, String> context) {
            return run(command, context);
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(InputStream in) {}
    }
}
