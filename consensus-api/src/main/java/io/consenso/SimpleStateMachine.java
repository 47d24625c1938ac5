// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import org.jspecify.annotations.Nullable;

/**
 * A {@link TypedStateMachine} with commands, replies and one query. For several kinds of queries, or for events, extend
 * that class instead; a running group can switch between the two. The rules of {@link StateMachine} hold.
 *
 * <pre>
 * class Counter extends SimpleStateMachine&lt;Long, Long&gt; {
 *     private long value;
 *
 *     Counter() { super(Codec.LONG, Codec.LONG); }
 *
 *     &#64;Override protected Long apply(Long amount) { return value += amount; }
 *     &#64;Override protected Long answer() { return value; }
 *     &#64;Override public Snapshot snapshot() { return Bytes.ofLong(value)::writeTo; }
 *     &#64;Override public void restore(InputStream in) throws IOException { value = Bytes.readFrom(in).toLong(); }
 * }
 * </pre>
 *
 * @param <C> the commands
 * @param <R> the replies to commands and to the query
 */
public abstract class SimpleStateMachine<C, R> extends TypedStateMachine<C, Bytes, R, Bytes> {
    private @Nullable CommandContext<C, ?> current;

    /** Creates a state machine with these codecs. Pass its {@link #schema} to {@code Replica.typed}. */
    protected SimpleStateMachine(Codec<C> commands, Codec<R> replies) {
        super(Schema.of(commands, replies));
    }

    /** Creates a state machine with the codecs for commands and replies of a schema that its callers share. */
    protected SimpleStateMachine(Schema<C, ?, R, ?> schema) {
        this(schema.commands(), schema.replies());
    }

    /** Changes the state and returns the reply. Throw {@link ConsensusException.Rejected} before any change to refuse. */
    protected abstract R apply(C command);

    /** Answers {@link TypedGroup#query()}, and any other query. Must not change the state. By default, rejects it. */
    protected R answer() {
        return super.answer(Bytes.EMPTY);
    }

    /**
     * Returns the time, the random numbers and the timers of the command that is being applied.
     *
     * @throws IllegalStateException outside {@link #apply(Object)}
     */
    protected final CommandContext<C, ?> context() {
        if (current == null) {
            throw new IllegalStateException("only a command has a context");
        }
        return current;
    }

    @Override
    protected final R apply(C command, CommandContext<C, Bytes> context) {
        current = context;
        try {
            return apply(command);
        } finally {
            current = null;
        }
    }

    @Override
    protected final R answer(Bytes query) {
        return answer();
    }
}
