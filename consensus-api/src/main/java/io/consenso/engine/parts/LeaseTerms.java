// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine.parts;

import io.consenso.Internal;
import java.time.Duration;
import java.util.OptionalDouble;

/**
 * How long leases last in a group. All members must have the same terms.
 *
 * @param clockDriftMax the bound on the drift of the clocks, or empty if the group uses no leases
 * @param electionTimeout the election timeout of the engine
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public record LeaseTerms(OptionalDouble clockDriftMax, Duration electionTimeout) {
    /** Throws {@link IllegalArgumentException} if the bound cannot work. */
    public LeaseTerms {
        if (!(clockDriftMax.orElse(0) >= 0 && clockDriftMax.orElse(0) <= 0.5)) {
            throw new IllegalArgumentException(
                    "clockDriftMax must be between 0 and 0.5, is " + clockDriftMax.getAsDouble());
        }
    }

    /** Returns how long other replicas respect a lease after they have learned of it; 0 without leases. */
    public long grantNanos() {
        return clockDriftMax.isPresent() ? electionTimeout.toNanos() : 0;
    }

    /** Returns how long the leader's lease lasts, so that it ends while the others still respect it. */
    long leaseNanos() {
        return (long) (grantNanos() * (1 - clockDriftMax.orElse(0)));
    }

    /** Returns the text that an engine adds to its settings; empty without leases. */
    public String settings() {
        return clockDriftMax.isEmpty()
                ? ""
                : ", leases of " + electionTimeout.toMillis() + " ms with a clock drift of at most "
                        + clockDriftMax.getAsDouble();
    }
}
