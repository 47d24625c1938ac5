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
     * {@link ConsensusException.NotSupported}, and sends nothing, until all members of the group do. The default knows no
     * version but the first one.
     */
    default CompletableFuture<Bytes> propose(Bytes command, int version) {
        return version <= Version.FIRST.application()
                ? propose(command)
                : CompletableFuture.failedFuture(new ConsensusException.NotSupported("the command needs version "
                        + version + ", but " + getClass().getName() + " does not implement propose(command, version)"));
    }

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

    /**
     * Returns a position that includes all answered commands of this object, for {@link ReadMode#atLeast(GroupPosition)}.
     * The default throws {@link UnsupportedOperationException}.
     */
    default GroupPosition position() {
        throw new UnsupportedOperationException(getClass().getName() + " does not implement position()");
    }

    /** Returns the same calls with the types of the application. */
    default <C, Q, R, E> TypedGroup<C, Q, R, E> typed(Schema<C, Q, R, E> schema) {
        return new TypedGroup<>(this, schema);
    }
}
