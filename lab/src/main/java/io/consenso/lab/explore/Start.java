// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import io.consenso.lab.explore.fault.Nodes;
import java.util.List;

/**
 * How the group of a script starts, beyond its founders and witnesses.
 *
 * @param late the founders that the others name in {@code formWithout}; they are down until a step starts them
 * @param hasFixedQuorums whether Multi-Paxos runs with {@link #ELECTION_QUORUM} and {@link #WRITE_QUORUM}
 * @param preparation what the operator does before the first phase, without faults
 */
record Start(Nodes late, boolean hasFixedQuorums, List<Step> preparation) {
    static final Start USUAL = new Start(Nodes.NONE, false, List.of());

    // These sizes fit three and four voters.
    static final int ELECTION_QUORUM = 3;
    static final int WRITE_QUORUM = 2;
}
