// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The surroundings of one command of a {@link TypedStateMachine}: its time, its random numbers and its {@link Effects}.
 *
 * @param <C> the commands
 * @param <E> the events
 */
public final class CommandContext<C, E> {
    private final Schema<C, ?, ?, E> schema;
    private final Command command;
    private final Effects effects;
    private @Nullable RandomGenerator random;

    CommandContext(Schema<C, ?, ?, E> schema, Command command, Effects effects) {
        this.schema = schema;
        this.command = command;
        this.effects = effects;
    }

    /** Returns the command as it is in the log, with its index and its session. */
    public Command command() {
        return command;
    }

    /** Returns {@link Command#timeMillis()}. Use it instead of a clock. */
    public long timeMillis() {
        return command.timeMillis();
    }

    /** Returns a generator that produces the same numbers on every replica. */
    public RandomGenerator random() {
        if (random == null) {
            random = command.random();
        }
        return random;
    }

    /** Appends an event to the change feed; see {@link Effects#emit}. */
    public void emit(E event) {
        effects.emit(Schema.encode(schema.events(), event));
    }

    /** Sets a timer for a later command; see {@link Effects#schedule}. */
    public void schedule(String name, long atMillis, C later) {
        effects.schedule(name, atMillis, Schema.encode(schema.commands(), later));
    }

    /** Sets or renews a timer that is never early; see {@link Effects#scheduleLease}. */
    public void scheduleLease(String name, long leaseMillis, C later) {
        effects.scheduleLease(name, leaseMillis, Schema.encode(schema.commands(), later));
    }

    /** Removes a timer of either kind, and returns whether it was set. */
    public boolean cancel(String name) {
        return effects.cancel(name);
    }
}
