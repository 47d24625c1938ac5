// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination;

import io.consenso.Internal;
import io.consenso.PeerId;
import java.util.Comparator;
import java.util.List;

/**
 * The total order of process names that the algorithms need. Shorter names come first, so p2 comes before p10.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class PeerOrder {
    /** Compares by length, then alphabetically. */
    public static final Comparator<PeerId> BY_NAME =
            Comparator.<PeerId>comparingInt(peer -> peer.value().length()).thenComparing(PeerId::value);

    private PeerOrder() {}

    /** Returns the peer after this one in the sorted list. The first peer follows the last. */
    public static PeerId successor(List<PeerId> ring, PeerId peer) {
        return ring.get((ring.indexOf(peer) + 1) % ring.size());
    }

    /** Returns the last peer in this order. */
    public static PeerId largest(List<PeerId> peers) {
        return peers.stream().max(BY_NAME).orElseThrow();
    }
}
