// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.proto.Place;
import java.util.Optional;

/**
 * Computes the {@link Place} that a voter gets back when its lost storage is replaced: its address, whether it is a
 * witness, and its member number. The leader removes the voter and adds it again, and invites it before each step. The
 * first invitation contains the address and the kind of the voter, and the second its new number.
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

    /**
     * Returns whether the voter was added again and later removed. Its number was then assigned, but no member has it.
     * If the addition was only undone, the number is still unassigned or belongs to another member.
     */
    public static boolean isGivenUp(Place place, Membership members) {
        int number = place.getNumber();
        return number != 0
                && number <= members.numbered()
                && members.members().values().stream().noneMatch(member -> member.number() == number);
    }
}
