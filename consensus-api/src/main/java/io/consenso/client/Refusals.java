// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The peers that have recently refused a connection of this client, with their reasons. Client lane only. */
final class Refusals {
    /** The transport repeats its attempts more often. An older refusal says nothing about the peer. */
    private static final long VALID_NANOS = Duration.ofSeconds(2).toNanos();

    private final Map<PeerId, Refusal> last = new TreeMap<>();

    private record Refusal(String text, boolean isLasting, long atNanos) {}

    void add(PeerId peer, String reason, boolean isLasting, long nowNanos) {
        last.put(peer, new Refusal("cannot connect: " + ForeignText.line(reason), isLasting, nowNanos));
    }

    void connected(PeerId peer) {
        last.remove(peer);
    }

    /** Forgets old refusals. Returns whether any are left. */
    boolean exist(long nowNanos) {
        if (!last.isEmpty()) {
            last.values().removeIf(refusal -> nowNanos - refusal.atNanos() > VALID_NANOS);
        }
        return !last.isEmpty();
    }

    /** Returns the reason of one refusal, for the message of another failure. */
    Optional<String> reason() {
        return last.values().stream().map(Refusal::text).findFirst();
    }

    /** Returns the failure of new requests if all these peers refuse. */
    Optional<ConsensusException> ofAll(Collection<PeerId> peers) {
        if (!last.keySet().containsAll(peers)) {
            return Optional.empty();
        }
        return last.values().stream()
                .filter(refusal -> !refusal.isLasting())
                .findFirst()
                .<ConsensusException>map(full -> new ConsensusException.Overloaded(full.text()))
                .or(() -> reason().map(text -> new ConsensusException.NotLeader(text, Optional.empty())));
    }
}
