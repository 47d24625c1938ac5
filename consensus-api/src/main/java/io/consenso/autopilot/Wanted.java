// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.Addresses;
import io.consenso.PeerId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What the source of the wanted members has said.
 *
 * @param members the last list that could be read; empty before the first one. The addresses of stand-bys keep
 *     their suffix, also in reports. So a build that knows no stand-bys sees another list than its own, and changes nothing
 * @param failure why that list may be outdated
 * @param isSettled whether the source has returned this list for some time
 */
record Wanted(SortedMap<PeerId, String> members, Optional<String> failure, boolean isSettled) {
    /** Returns the list to tell the others; empty if it may be outdated. */
    SortedMap<PeerId, String> current() {
        return failure.isEmpty() ? members : Collections.emptySortedMap();
    }

    boolean contains(PeerId peer) {
        return members.containsKey(peer);
    }

    boolean isStandby(PeerId peer) {
        return Addresses.isStandby(members.getOrDefault(peer, ""));
    }

    boolean isVoter(PeerId peer) {
        return contains(peer) && !isStandby(peer);
    }

    SortedSet<PeerId> voters() {
        return members.keySet().stream().filter(this::isVoter).collect(Collectors.toCollection(TreeSet::new));
    }

    List<PeerId> standbys() {
        return members.keySet().stream().filter(this::isStandby).toList();
    }

    String address(PeerId peer) {
        return Addresses.withoutRole(Objects.requireNonNull(members.get(peer)));
    }

    static void requireVoter(Map<PeerId, String> members) {
        if (members.values().stream().allMatch(Addresses::isStandby)) {
            throw new IllegalArgumentException("all of them are stand-bys, but a group needs a voter");
        }
    }
}
