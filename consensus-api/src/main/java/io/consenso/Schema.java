// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.Objects;
import java.util.function.Function;

/**
 * The codecs of a group. Declare it once, and give it to the {@link TypedStateMachine}, to {@code Replica.typed} and to
 * {@code Client.typed}.
 *
 * <pre>{@code
 * static final Schema<Request, Lookup, Answer, Booking> SCHEMA =
 *         Schema.of(requests, answers).withQueries(lookups).withEvents(bookings);
 * }</pre>
 *
 * @param <C> the commands
 * @param <Q> the queries
 * @param <R> the replies to commands and queries
 * @param <E> the events
 */
public final class Schema<C, Q, R, E> {
    private final Codec<C> commands;
    private final Codec<Q> queries;
    private final Codec<R> replies;
    private final Codec<E> events;

    private Schema(Codec<C> commands, Codec<Q> queries, Codec<R> replies, Codec<E> events) {
        this.commands = Objects.requireNonNull(commands);
        this.queries = Objects.requireNonNull(queries);
        this.replies = Objects.requireNonNull(replies);
        this.events = Objects.requireNonNull(events);
    }

    /** Returns a schema whose queries and events are plain bytes. */
    public static <C, R> Schema<C, Bytes, R, Bytes> of(Codec<C> commands, Codec<R> replies) {
        return new Schema<>(commands, Codec.BYTES, replies, Codec.BYTES);
    }

    /** Returns a copy with this codec for queries. */
    public <T> Schema<C, T, R, E> withQueries(Codec<T> codec) {
        return new Schema<>(commands, codec, replies, events);
    }

    /** Returns a copy with this codec for events. */
    public <T> Schema<C, Q, R, T> withEvents(Codec<T> codec) {
        return new Schema<>(commands, queries, replies, codec);
    }

    public Codec<C> commands() {
        return commands;
    }

    public Codec<Q> queries() {
        return queries;
    }

    public Codec<R> replies() {
        return replies;
    }

    public Codec<E> events() {
        return events;
    }

    /** Decodes a query, and returns the encoded answer of the function. For {@link StateView#query}. */
    public Bytes answer(Bytes query, Function<? super Q, ? extends R> answer) {
        return encodeReply(answer.apply(decode(queries, query, "query")));
    }

    C decodeCommand(Bytes command) {
        return decode(commands, command, "command");
    }

    Bytes encodeReply(R reply) {
        return encode(replies, Objects.requireNonNull(reply, "the reply is null"));
    }

    /** A codec changes no state, so an overflow of the stack in it need not halt the replica. */
    static <T> Bytes encode(Codec<T> codec, T value) {
        try {
            return codec.encode(value);
        } catch (StackOverflowError e) {
            throw tooDeep(e);
        }
    }

    static IllegalArgumentException tooDeep(StackOverflowError cause) {
        return new IllegalArgumentException("the value is nested too deeply", cause);
    }

    /** The message of a decoder may differ between replicas, so the rejection does not contain it. */
    private static <T> T decode(Codec<T> codec, Bytes bytes, String what) {
        try {
            return Objects.requireNonNull(codec.decode(bytes));
        } catch (Exception | StackOverflowError _) {
            throw new ConsensusException.Rejected("the " + what + " cannot be decoded");
        }
    }
}
