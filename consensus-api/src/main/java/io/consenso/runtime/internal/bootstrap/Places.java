// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.proto.Place;
import java.util.Optional;

/**
 * The {@link Place} that a voter gets back when its lost storage is replaced. The invitation before the removal tells it,
 * and the one before the addition tells the new number of the member.
 */
public final class Places {
    private Places() {}

    /** Returns what an invitation says; empty for a learner. */
    public static Optional<Place> offeredTo(PeerId peer, Membership members) {
        if (!members.contains(peer)) {
            return Optional.of(
                    Place.newBuilder().setNumber(members.numbered() + 1).build());
        }
        boolean votes = members.isVoter(peer)
                || members.change()
                        .filter(change -> change.voters().contains(peer))
                        .isPresent();
        Place place = Place.newBuilder()
                .setAddress(members.member(peer).address())
                .setWitness(members.isWitness(peer))
                .build();
        return votes ? Optional.of(place) : Optional.empty();
    }

    /** Returns the place of a storage after an invitation. A new member that replaces no voter has none. */
    static Optional<Place> after(Optional<Place> stored, Place offered) {
        return offered.getNumber() == 0
                ? Optional.of(offered)
                : stored.map(place ->
                        place.toBuilder().setNumber(offered.getNumber()).build());
    }

    /** Returns whether the voter was added and then removed. If its addition was undone, the number is free or another's. */
    public static boolean isGivenUp(Place place, Membership members) {
        int number = place.getNumber();
        return number != 0
                && number <= members.numbered()
                && members.members().values().stream().noneMatch(member -> member.number() == number);
    }
}
