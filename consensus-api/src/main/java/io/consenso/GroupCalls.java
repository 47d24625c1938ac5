// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/**
 * The calls of a group that both {@code Replica} and {@code Client} offer. These classes document the details. {@link
 * TypedGroup} has the same calls with the types of the application. A class that wraps a group must also forward the
 * methods that have a default, except {@link #typed}.
 */
public interface GroupCalls {
    /** Submits a command, which the group applies once. */
    CompletableFuture<Bytes> propose(Bytes command);

    /**
     * Submits a command that only replicas with this {@code ReplicaOptions.version} or a newer one understand. Fails with
     * {@link ConsensusException.NotSupported}, and sends nothing, until all members of the group do.
     */
    CompletableFuture<Bytes> propose(Bytes command, int version);

    /** Submits a query. */
    CompletableFuture<Bytes> query(Bytes query, ReadMode mode);

    /**
     * Returns the change feed from a position on. Each subscriber gets the events in order, without gaps and repetitions,
     * also across changes of the leader, and only as many as it requests. It runs on a thread of its own, so a slow one
     * delays nothing. The feed never completes. It fails with {@link EventsLostException}, or with {@link
     * ConsensusException.Halted} when this object is closed.
     */
    Flow.Publisher<FeedEvent<Bytes>> events(EventPosition from);

    /**
     * Runs a named consumer of the change feed until the replica is closed. Make the same call on every member; only the
     * leader calls its handler. The group stores the position, and the next leader continues there. A new consumer begins
     * with the oldest event that is kept.
     *
     * <p>Each event is handled at least once, and in order. The position is stored 100 ms after an event, and a handler is
     * never more than 256 events ahead of it. So a new leader repeats at most that many. A former leader that is cut off
     * or paused can still handle those events meanwhile, but cannot change the position. A handler that hangs keeps the
     * consumer until the leader changes.
     *
     * @param name 1 to 64 ASCII letters, digits, dots, hyphens or underscores
     * @throws IllegalArgumentException if the name is invalid
     * @throws IllegalStateException if this replica already has a consumer with this name, or has 64 consumers
     * @throws ConsensusException.NotSupported if this is no replica, or if its state machine emits no events
     * @throws ConsensusException.Halted if the replica has stopped
     */
    void consume(String name, FeedHandler<Bytes> handler);

    /** Returns a position after the events of all commands that were acknowledged before this call. */
    CompletableFuture<EventPosition> feedEnd();

    /** Returns a position that includes all answered commands of this object, for {@link ReadMode#atLeast(GroupPosition)}. */
    GroupPosition position();

    /** Returns the same calls with the types of the application. */
    default <C, Q, R, E> TypedGroup<C, Q, R, E> typed(Schema<C, Q, R, E> schema) {
        return new TypedGroup<>(this, schema);
    }
}
