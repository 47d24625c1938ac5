// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.operator;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Standing.Phase;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Tells from the real state of the disks whether a group with an autopilot has a majority with data. */
public record Survival(SteeringCheck members, FoundingCheck storages) {
    /**
     * Returns whether each set of voters that may decide has a majority with data, even without these disks. Every majority
     * must also contain one that has the commands.
     */
    boolean isCertainWithout(Predicate<PeerId> isBroken) {
        return members.inPlay().stream()
                .allMatch(those -> deciding(those).stream().allMatch(voters -> {
                    Predicate<PeerId> isLost = isBroken.or(peer -> !storages.hasStorage(peer, those));
                    int majority = voters.size() / 2 + 1;
                    return voters.stream().filter(isLost.negate()).count() >= majority
                            && voters.stream()
                                            .filter(isLost.or(those::isWitness))
                                            .count()
                                    < majority;
                }));
    }

    /** Returns whether no set of voters that may decide has a majority with data. */
    public boolean isLost() {
        List<Membership> all = members.inPlay();
        return !all.isEmpty()
                && all.stream().allMatch(those -> deciding(those).stream().allMatch(voters -> isLost(those, voters)));
    }

    private boolean isLost(Membership those, Set<PeerId> voters) {
        long left = voters.stream()
                .filter(peer -> storages.hasStorage(peer, those) || storages.phase(peer) == Phase.FOUNDING)
                .count();
        return 2 * left <= voters.size();
    }

    private static List<Set<PeerId>> deciding(Membership members) {
        return members.change()
                .filter(Membership.Change::isDecided)
                .<List<Set<PeerId>>>map(change -> List.of(members.voters(), change.voters()))
                .orElse(List.of(members.voters()));
    }
}
