// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.algorithm;

import io.consenso.PeerId;
import io.consenso.examples.playground.internal.run.PeerMoment;
import java.util.List;

/**
 * The requests of a run.
 *
 * @param requests the processes, and the millisecond at which each requests the resource
 * @param resource the name of the resource
 * @param holdMillis how long each process holds the resource, in simulated milliseconds
 */
public record MutexLoad(List<PeerId> peers, List<PeerMoment> requests, String resource, long holdMillis) {
    public MutexLoad {
        peers = List.copyOf(peers);
        requests = List.copyOf(requests);
    }
}
