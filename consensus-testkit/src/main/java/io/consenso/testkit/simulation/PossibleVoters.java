// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.Membership;
import io.consenso.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The sets of voters that decide in a group now, or may do so without a further request. A request with an unknown outcome
 * can take effect until the voters have changed in another way.
 */
final class PossibleVoters {
    private final List<Requested> requested = new ArrayList<>();
    private Set<PeerId> settled;
    private long settledAt;

    /** Voters that were requested. Compared by identity. */
    static final class Requested {
        private final Set<PeerId> voters;
        private final long basedOn;

        private Requested(Set<PeerId> voters, long basedOn) {
            this.voters = voters;
            this.basedOn = basedOn;
        }
    }

    PossibleVoters(Set<PeerId> founders) {
        settled = founders;
    }

    /** Adds a request that is based on the members with this index; {@link Long#MAX_VALUE} if they are not known. */
    Requested add(Set<PeerId> voters, long basedOn) {
        Requested request = new Requested(voters, basedOn);
        requested.add(request);
        return request;
    }

    /** Removes a request that cannot take effect any more. */
    void remove(Requested request) {
        requested.remove(request);
    }

    /** Records committed members without a change in progress. Returns whether they have new voters. */
    boolean settle(Membership members) {
        if (members.index() <= settledAt || members.voters().equals(settled)) {
            return false;
        }
        settled = members.voters();
        settledAt = members.index();
        requested.removeIf(request -> request.basedOn < settledAt);
        return true;
    }

    /** Returns whether no request can change the voters. */
    boolean isSettled() {
        return requested.isEmpty();
    }

    boolean allMatch(Predicate<Set<PeerId>> condition) {
        return condition.test(settled) && requested.stream().allMatch(request -> condition.test(request.voters));
    }
}
