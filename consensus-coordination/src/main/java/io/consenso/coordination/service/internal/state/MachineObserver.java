// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service.internal.state;

import io.consenso.Bytes;
import java.util.Optional;

/**
 * Receives events while a {@code CoordinationMachine} applies commands, in the order of the log. Called on the thread
 * of the replica, so an implementation must return quickly.
 */
public interface MachineObserver {
    /**
     * A client that holds or waits for something has sent a command. Also called for each such client when the observer
     * is added.
     */
    default void heard(long client, long index, long ttlMillis) {}

    /** The client no longer holds or waits for anything. */
    default void gone(long client) {}

    /** The request was added to its queue, and waits. */
    default void entered(QueuedRequest request) {}

    /** The client has released the request or given it up. The parameter has its state before that. */
    default void left(QueuedRequest request) {}

    /** The request was granted, or its generation of a barrier broke. */
    default void settled(QueuedRequest request) {}

    /** The request was removed because the lease of its client has expired. The parameter has its state before that. */
    default void expired(QueuedRequest request) {}

    /** The first granted request of the queue has changed. */
    default void firstChanged(QueueKey queue) {}

    /** A map entry was written or removed. */
    default void entryChanged(String map, String key, Optional<Bytes> value, long version, long index) {}

    /**
     * The observer has missed events, for example because a snapshot has replaced the state. {@link #heard} is called for
     * each client that holds or waits for something now, but {@link #gone} is not called for the others.
     */
    default void restored() {}
}
