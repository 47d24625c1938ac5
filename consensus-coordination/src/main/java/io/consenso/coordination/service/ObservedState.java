// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.coordination.service.internal.state.MachineObserver;
import io.consenso.coordination.service.internal.state.QueueKey;
import io.consenso.coordination.service.internal.state.QueuedRequest;
import io.consenso.coordination.service.internal.state.RequestId;
import java.util.Optional;

/**
 * What a {@link CoordinationClient} knows of the replicated state: the machine of its replica, or a {@link RemoteView}.
 * Thread-safe.
 */
interface ObservedState {
    void addObserver(MachineObserver observer);

    void removeObserver(MachineObserver observer);

    /** Returns a request of the client. The state contains all answered commands of the client. */
    Optional<QueuedRequest> find(QueueKey key, RequestId request);

    /** Returns the granted request of a leader latch that the client watches. */
    Optional<QueuedRequest> first(QueueKey key);

    /** Returns whether {@link #first} is known. If not, the observer is told when it is. */
    default boolean knowsFirst(QueueKey key) {
        return true;
    }

    static ObservedState of(CoordinationMachine machine) {
        return new ObservedState() {
            @Override
            public void addObserver(MachineObserver observer) {
                machine.addObserver(observer);
            }

            @Override
            public void removeObserver(MachineObserver observer) {
                machine.removeObserver(observer);
            }

            @Override
            public Optional<QueuedRequest> find(QueueKey key, RequestId request) {
                return machine.find(key, request);
            }

            @Override
            public Optional<QueuedRequest> first(QueueKey key) {
                return machine.first(key);
            }
        };
    }
}
