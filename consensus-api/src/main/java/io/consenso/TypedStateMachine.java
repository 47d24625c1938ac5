// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.Objects;
import java.util.Optional;

/**
 * A {@link StateMachine} that takes and returns the application's own types. The rules of that interface hold. A command
 * that cannot be decoded is rejected before it enters the log; see {@link #admissionCodec}.
 *
 * <p>Extend {@link SimpleStateMachine} if you need neither events nor several kinds of queries, and {@code
 * RocksStateMachine} for a state on disk.
 *
 * @param <C> the commands
 * @param <Q> the queries
 * @param <R> the replies to commands and queries
 * @param <E> the events
 */
public abstract class TypedStateMachine<C, Q, R, E> implements StateMachine, EffectSource {
    private final Schema<C, Q, R, E> schema;
    private Effects effects = new NoEffects();

    protected TypedStateMachine(Schema<C, Q, R, E> schema) {
        this.schema = Objects.requireNonNull(schema);
    }

    /** Changes the state and returns the reply. Throw {@link ConsensusException.Rejected} before any change to refuse. */
    protected abstract R apply(C command, CommandContext<C, E> context);

    /** Answers a query. Must not change the state. By default, rejects it. */
    protected R answer(Q query) {
        throw new ConsensusException.Rejected(getClass().getName() + " answers no queries");
    }

    public final Schema<C, Q, R, E> schema() {
        return schema;
    }

    /** Returns the effects, for {@link #sessionExpired}. Without a replica, they are dropped with a warning. */
    protected final Effects effects() {
        return effects;
    }

    /** An override must call this method. */
    @Override
    public void attach(Effects attached) {
        effects = attached;
    }

    @Override
    public Bytes apply(Command command) {
        C decoded = schema.decodeCommand(command.payload());
        return schema.encodeReply(apply(decoded, new CommandContext<>(schema, command, effects)));
    }

    /**
     * Returns the codec of the commands, unless a subclass overrides {@link #apply(Command)}, where it may unwrap the
     * payload. Each replica then rejects a command that cannot be decoded when it applies it, with the same message.
     */
    @Override
    public Optional<Codec<?>> admissionCodec() {
        try {
            boolean isOwn = getClass().getMethod("apply", Command.class).getDeclaringClass() == TypedStateMachine.class;
            return isOwn ? Optional.of(schema.commands()) : Optional.empty();
        } catch (NoSuchMethodException | NoClassDefFoundError _) {
            // Another method of the subclass may name a class of an optional library.
            return Optional.empty();
        }
    }

    @Override
    public Bytes query(Bytes query) {
        return schema.answer(query, this::answer);
    }

    /** Drops all effects until a replica attaches its own. Warns once, because a wrapper may have prevented that. */
    private final class NoEffects implements Effects {
        private boolean hasWarned;

        @Override
        public void emit(Bytes event) {
            warn();
        }

        @Override
        public void schedule(String name, long atMillis, Bytes command) {
            warn();
        }

        @Override
        public void scheduleLease(String name, long leaseMillis, Bytes command) {
            warn();
        }

        @Override
        public boolean cancel(String name) {
            return false;
        }

        @Override
        public void digest(Bytes change) {}

        private void warn() {
            if (!hasWarned) {
                hasWarned = true;
                ForeignText.logger(TypedStateMachine.class)
                        .warn(
                                "{} drops its timers and events, because no replica has attached it. Outside a unit"
                                        + " test, let the class that wraps it extend ForwardingState",
                                TypedStateMachine.this.getClass().getName());
            }
        }
    }
}
