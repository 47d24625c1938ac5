// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions;

import io.consenso.Bytes;
import io.consenso.EventsLostException;
import io.consenso.FeedEvent;
import io.consenso.FeedHandler;
import io.consenso.MappedFuture;
import io.consenso.ReadMode;
import io.consenso.Schema;
import io.consenso.SimpleStateMachine;
import io.consenso.TypedGroup;
import io.consenso.TypedRequest;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Partitions with the types of the application, as {@link TypedGroup} is for one group. Get it from {@link
 * PartitionCalls#typed}. The methods behave and fail like those with bytes. If a value cannot be encoded or decoded, the
 * future fails with the exception of the codec. Thread-safe.
 *
 * @param <C> the commands
 * @param <Q> the queries
 * @param <R> the replies to commands and queries
 * @param <E> the events
 */
public final class TypedPartitions<C, Q, R, E> {
    private final PartitionCalls partitions;
    private final Schema<C, Q, R, E> schema;

    TypedPartitions(PartitionCalls partitions, Schema<C, Q, R, E> schema) {
        this.partitions = partitions;
        this.schema = Objects.requireNonNull(schema);
    }

    /** Returns the partition of this key; see {@link PartitionCalls#of(Bytes)}. */
    public TypedGroup<C, Q, R, E> of(Bytes key) {
        return partitions.of(key).typed(schema);
    }

    /** Returns the partition of this key in UTF-8. */
    public TypedGroup<C, Q, R, E> of(String key) {
        return partitions.of(key).typed(schema);
    }

    /** Returns a partition, counted from 0; see {@link PartitionCalls#partition}. */
    public TypedGroup<C, Q, R, E> partition(int number) {
        return partitions.partition(number).typed(schema);
    }

    /** Sends each partition a linearizable query without content, which {@link SimpleStateMachine#answer()} answers. */
    public CompletableFuture<List<R>> queryAll() {
        return queryAll(ReadMode.LINEARIZABLE);
    }

    /** Sends each partition a query without content, which {@link SimpleStateMachine#answer()} answers. */
    public CompletableFuture<List<R>> queryAll(ReadMode mode) {
        return send(Bytes.EMPTY, mode);
    }

    /** Sends each partition a linearizable query, and returns the answers in the order of the partitions. */
    public CompletableFuture<List<R>> queryAll(Q query) {
        return queryAll(query, ReadMode.LINEARIZABLE);
    }

    /** Sends each partition a query, and returns the answers in order; see {@link PartitionCalls#queryAll}. */
    public CompletableFuture<List<R>> queryAll(Q query, ReadMode mode) {
        Bytes encoded;
        try {
            encoded = schema.queries().encode(Objects.requireNonNull(query));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
        return send(encoded, mode);
    }

    /** Sends each partition a linearizable query, and returns the type of reply that the query declares. */
    public <T extends R> CompletableFuture<List<T>> askAll(TypedRequest<? extends Q, T> query) {
        return askAll(query, ReadMode.LINEARIZABLE);
    }

    /** Sends each partition a query, and returns the type of reply that the query declares. */
    @SuppressWarnings("unchecked") // the request declares that it is a Q, and that its reply is a T
    public <T extends R> CompletableFuture<List<T>> askAll(TypedRequest<? extends Q, T> query, ReadMode mode) {
        CompletableFuture<?> answers = queryAll((Q) query, mode);
        return (CompletableFuture<List<T>>) answers;
    }

    /**
     * Runs a named consumer in every partition; see {@link PartitionCalls#consumeAll}. The handler must be thread-safe. An
     * event that cannot be decoded is tried again, like one whose handler throws.
     */
    public void consumeAll(String name, FeedHandler<E> handler) {
        Objects.requireNonNull(handler);
        partitions.consumeAll(name, new FeedHandler<>() {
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

    private CompletableFuture<List<R>> send(Bytes query, ReadMode mode) {
        return MappedFuture.of(
                partitions.queryAll(query, mode),
                answers -> answers.stream().map(schema.replies()::decode).toList());
    }
}
