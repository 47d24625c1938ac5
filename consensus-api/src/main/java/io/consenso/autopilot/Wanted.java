// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.PeerId;
import java.util.Collections;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;

/**
 * What the source of the wanted members has said.
 *
 * @param members the last list that could be read; empty before the first one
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

    String address(PeerId peer) {
        return Objects.requireNonNull(members.get(peer));
    }
}
