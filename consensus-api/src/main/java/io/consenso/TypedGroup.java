// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Function;

/**
 * A group with the types of the application. Get it from {@code Replica.typed} or {@code Client.typed}. The methods behave
 * and fail like those with bytes. If a value cannot be encoded or decoded, the future fails with the exception of the
 * codec. Thread-safe.
 *
 * @param <C> the commands
 * @param <Q> the queries
 * @param <R> the replies to commands and queries
 * @param <E> the events
 */
public final class TypedGroup<C, Q, R, E> {
    private final GroupCalls group;
    private final Schema<C, Q, R, E> schema;

    TypedGroup(GroupCalls group, Schema<C, Q, R, E> schema) {
        this.group = group;
        this.schema = Objects.requireNonNull(schema);
    }

    /** Submits a command, which the group applies once. */
    public CompletableFuture<R> propose(C command) {
        return call(schema.commands(), command, group::propose);
    }

    /** Submits a command that needs this version of the group; see {@link GroupCalls#propose(Bytes, int)}. */
    public CompletableFuture<R> propose(C command, int version) {
        return call(schema.commands(), command, bytes -> group.propose(bytes, version));
    }

    /** Submits a command like {@link #propose(Object)}, and returns the type of reply that the command declares. */
    public <T extends R> CompletableFuture<T> submit(TypedRequest<? extends C, T> command) {
        return narrowed(propose(plain(command)));
    }

    /** Submits a command like {@link #propose(Object, int)}, and returns the type of reply that the command declares. */
    public <T extends R> CompletableFuture<T> submit(TypedRequest<? extends C, T> command, int version) {
        return narrowed(propose(plain(command), version));
    }

    /** Submits a linearizable query without content, which {@link SimpleStateMachine#answer()} answers. */
    public CompletableFuture<R> query() {
        return query(ReadMode.LINEARIZABLE);
    }

    /** Submits a query without content, which {@link SimpleStateMachine#answer()} answers. */
    public CompletableFuture<R> query(ReadMode mode) {
        return decoded(group.query(Bytes.EMPTY, mode));
    }

    /** Submits a linearizable query. */
    public CompletableFuture<R> query(Q query) {
        return query(query, ReadMode.LINEARIZABLE);
    }

    /** Submits a query. */
    public CompletableFuture<R> query(Q query, ReadMode mode) {
        return call(schema.queries(), query, bytes -> group.query(bytes, mode));
    }

    /** Submits a linearizable query, and returns the type of reply that the query declares. */
    public <T extends R> CompletableFuture<T> ask(TypedRequest<? extends Q, T> query) {
        return ask(query, ReadMode.LINEARIZABLE);
    }

    /** Submits a query, and returns the type of reply that the query declares. */
    public <T extends R> CompletableFuture<T> ask(TypedRequest<? extends Q, T> query, ReadMode mode) {
        return narrowed(query(plain(query), mode));
    }

    /** Returns the change feed from a position on; see {@link GroupCalls#events}. */
    public Flow.Publisher<FeedEvent<E>> events(EventPosition from) {
        Flow.Publisher<FeedEvent<Bytes>> events = group.events(from);
        return subscriber -> events.subscribe(new DecodingSubscriber<>(schema.events(), subscriber));
    }

    /**
     * Runs a named consumer of the change feed; see {@link GroupCalls#consume}. An event that cannot be decoded is tried
     * again, like one whose handler throws.
     */
    public void consume(String name, FeedHandler<E> handler) {
        Objects.requireNonNull(handler);
        group.consume(name, new FeedHandler<>() {
            @Override
            public void handle(FeedEvent<Bytes> event) throws Exception {
                handler.handle(new FeedEvent<>(schema.events().decode(event.value()), event.next()));
            }

            @Override
            public void onLoss(EventsLostException loss) throws Exception {
                handler.onLoss(loss);
            }
        });
    }

    /** Returns a position after the events of all commands that were acknowledged before this call. */
    public CompletableFuture<EventPosition> feedEnd() {
        return group.feedEnd();
    }

    /** Returns a position that includes all answered commands, for {@link ReadMode#atLeast(GroupPosition)}. */
    public GroupPosition position() {
        return group.position();
    }

    @SuppressWarnings("unchecked") // the request declares that it is a K
    private static <K> K plain(TypedRequest<K, ?> request) {
        return (K) request;
    }

    @SuppressWarnings("unchecked") // the request declares that its reply is a T
    private <T extends R> CompletableFuture<T> narrowed(CompletableFuture<R> reply) {
        return (CompletableFuture<T>) reply;
    }

    private <T> CompletableFuture<R> call(Codec<T> codec, T request, Function<Bytes, CompletableFuture<Bytes>> submit) {
        Bytes encoded;
        try {
            encoded = codec.encode(Objects.requireNonNull(request));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
        return decoded(submit.apply(encoded));
    }

    private CompletableFuture<R> decoded(CompletableFuture<Bytes> reply) {
        return MappedFuture.of(reply, schema.replies()::decode);
    }
}
