// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine.parts;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

class ReadLeaseTest {
    private long now = 100;
    private static final LeaseTerms TERMS = new LeaseTerms(OptionalDouble.of(0), Duration.ofNanos(10));
    private static final LeaseTerms NO_LEASES = new LeaseTerms(OptionalDouble.empty(), Duration.ofNanos(10));

    private final ReadLease lease = new ReadLease(TERMS, () -> now);

    @Test
    void theNewestConfirmedRoundCountsFromItsSending() {
        lease.sent(1);
        now = 105;
        lease.sent(2);
        assertThat(lease.isValid()).isFalse();
        lease.confirmed(1);
        assertThat(lease.isValid()).isTrue();
        now = 110;
        assertThat(lease.isValid()).isFalse();
        lease.confirmed(2);
        assertThat(lease.isValid()).isTrue();
        now = 115;
        assertThat(lease.isValid()).isFalse();
    }

    @Test
    void aChangeOfTheVotersCanEndTheLease() {
        lease.sent(1);
        lease.confirmed(1);
        lease.confirmed(0);
        assertThat(lease.isValid()).isFalse();
    }

    @Test
    void anEndedLeaseStaysInvalid() {
        lease.sent(1);
        lease.confirmed(1);
        lease.end();
        assertThat(lease.isValid()).isFalse();
        assertThat(lease.isEnabled()).isFalse();
    }

    @Test
    void withoutLeasesItIsNeverValid() {
        ReadLease none = new ReadLease(NO_LEASES, () -> now);
        none.sent(1);
        none.confirmed(1);
        assertThat(none.isValid()).isFalse();
    }
}
