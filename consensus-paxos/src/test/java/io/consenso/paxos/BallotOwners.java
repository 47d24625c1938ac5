// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.PeerId;
import io.consenso.paxos.internal.wire.Ballot;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Records which replica used each ballot and each ballot number. */
final class BallotOwners {
    private final Map<Long, String> owners = new HashMap<>();
    private final Map<Integer, PeerId> members = new HashMap<>();

    /**
     * Records that a peer uses a ballot. Returns the other user if the ballot belongs to another peer or to another
     * start of this one.
     */
    Optional<String> uses(PeerId self, int boot, long ballot) {
        String name = self + " since start " + boot;
        PeerId member = members.putIfAbsent(Ballot.member(ballot), self);
        if (member != null && !member.equals(self)) {
            return Optional.of(member.toString());
        }
        String owner = owners.putIfAbsent(ballot, name);
        return owner == null || owner.equals(name) ? Optional.empty() : Optional.of(owner);
    }
}
