// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.PeerId;
import java.time.Duration;
import java.util.Optional;

/**
 * A target with a substitute, for a client that reaches only some members.
 *
 * @param forwardTo the member to which the substitute forwards the request, or an empty name for the leader. Empty if
 *     the substitute executes it
 */
record FallbackTarget(Calls.Target direct, Calls.Target substitute, Optional<String> forwardTo)
        implements Calls.Target {
    /** How long a request waits for its direct target, although the substitute has answered. */
    static final long AFTER_NANOS = Duration.ofMillis(500).toNanos();

    static final FallbackTarget TO_LEADER =
            new FallbackTarget(Routes::leader, Routes::forwarderToLeader, Optional.of(""));

    static FallbackTarget to(PeerId member) {
        return new FallbackTarget(routes -> routes.member(member), Routes::forwarder, Optional.of(member.value()));
    }

    @Override
    public Optional<PeerId> in(Routes routes) {
        return direct.in(routes);
    }
}
