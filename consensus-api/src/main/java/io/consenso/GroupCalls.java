// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/** The calls of a group that both {@code Replica} and {@code Client} offer. These classes document the details. */
public interface GroupCalls {
    /** Submits a command, which the group applies once. */
    CompletableFuture<Bytes> propose(Bytes command);

    /** Submits a query. */
    CompletableFuture<Bytes> query(Bytes query, ReadMode mode);

    /**
     * Returns the change feed from a position on. Each subscriber gets the events in order, without gaps and repetitions,
     * also across changes of the leader, and only as many as it requests. It runs on a thread of its own, so a slow one
     * delays nothing. The feed never completes. It fails with {@link EventsLostException}, or with {@link
     * ConsensusException.Halted} when this object is closed.
     */
    Flow.Publisher<FeedEvent<Bytes>> events(EventPosition from);

    /** Returns a position after the events of all commands that were acknowledged before this call. */
    CompletableFuture<EventPosition> feedEnd();

    /** Returns the same calls with the types of the application. */
    default <C, Q, R, E> TypedGroup<C, Q, R, E> typed(Schema<C, Q, R, E> schema) {
        return new TypedGroup<>(this, schema);
    }
}
