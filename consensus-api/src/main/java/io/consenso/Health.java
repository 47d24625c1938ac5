// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.Optional;

/**
 * The answer to the probes of a supervisor or a load balancer.
 *
 * @param isLive false if the replica has halted or is closed, so that only a restart helps
 * @param problem why requests should go to other replicas now, if they should
 */
public record Health(boolean isLive, Optional<String> problem) {
    /** Returns whether the replica can answer requests now. Peers must be able to reach it even if it cannot. */
    public boolean isReady() {
        return problem.isEmpty();
    }
}
