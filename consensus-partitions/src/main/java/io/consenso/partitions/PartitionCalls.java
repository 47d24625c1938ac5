// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.FeedHandler;
import io.consenso.GroupCalls;
import io.consenso.ReadMode;
import io.consenso.Schema;
import io.consenso.client.Client;
import io.consenso.partitions.internal.base.Layouts;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The calls that both {@link Partitions} and {@link PartitionClient} offer. Each partition is a group of its own. Its commands
 * are applied once and in the order of the calls, also while it moves. There is no order between partitions. Thread-safe.
 */
public interface PartitionCalls {
    /**
     * Returns the partition of a key: its CRC-32C as an unsigned number, modulo the count. This never changes.
     *
     * @throws IllegalArgumentException unless the count is from 1 to 16,384
     */
    static int partitionOf(Bytes key, int count) {
        return Layouts.partitionOf(key, Layouts.requireCount(count));
    }

    /**
     * Returns the calls of the partition of this key. They behave and fail like those of a {@link Client}. This is cheap, and
     * the result stays valid when the partition moves.
     */
    GroupCalls of(Bytes key);

    /** Does the same as {@link #of(Bytes)} with the key in UTF-8. */
    default GroupCalls of(String key) {
        return of(Bytes.ofUtf8(key));
    }

    /**
     * Returns the calls of a partition, counted from 0, for an application that chooses it by itself.
     *
     * @throws IllegalArgumentException if there is no such partition. If a client does not know that yet, the calls fail
     */
    GroupCalls partition(int number);

    /**
     * Asks all partitions, and returns their answers by number. Each answers at a moment of its own. The future fails if one
     * of the queries does.
     */
    CompletableFuture<List<Bytes>> queryAll(Bytes query, ReadMode mode);

    /**
     * Runs a {@linkplain GroupCalls#consume named consumer} in every partition. Make the same call on every node; each one
     * handles the events of the partitions that it leads. The events of one partition arrive in order, but different
     * partitions call the handler at the same time, so it must be thread-safe. A class that wraps partitions must forward
     * this method.
     *
     * @throws IllegalArgumentException if the name is invalid
     * @throws IllegalStateException if a partition already has a consumer with this name on this node, or has 64
     *     consumers. No partition then gets the new consumer
     * @throws ConsensusException.NotSupported if this is a remote client
     * @throws ConsensusException.Halted if the partitions are closed
     */
    default void consumeAll(String name, FeedHandler<Bytes> handler) {
        throw new ConsensusException.NotSupported(getClass().getName()
                + " runs no named consumers; call consumeAll on the Partitions of each node, or read events(position)");
    }

    /**
     * Calls {@link io.consenso.GroupAdmin#eraseDeleted} for one partition after the other. The future fails at the first one
     * that does, with a message that names it. It is always safe to repeat the call. For the partitions without
     * a ready copy in this process, the nodes must serve clients, and TLS needs the certificate of an administrator. A class
     * that wraps partitions must forward this method.
     */
    default CompletableFuture<Void> eraseDeleted() {
        return CompletableFuture.failedFuture(
                new ConsensusException.NotSupported(getClass().getName() + " does not implement eraseDeleted()"));
    }

    /**
     * Returns where the partitions are, according to the directory. The future fails with {@link
     * ConsensusException.NotLeader} if that does not answer within the request timeout.
     */
    CompletableFuture<Placement> placement();

    /** Returns the same calls with the types of the application. */
    default <C, Q, R, E> TypedPartitions<C, Q, R, E> typed(Schema<C, Q, R, E> schema) {
        return new TypedPartitions<>(this, schema);
    }
}
