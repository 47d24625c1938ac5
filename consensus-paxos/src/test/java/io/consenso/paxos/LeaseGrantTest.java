// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.engine.parts.LeaseTerms;
import java.time.Duration;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

class LeaseGrantTest {
    private static final PeerId N1 = PeerId.of("n1");
    private static final PeerId N2 = PeerId.of("n2");
    private static final LeaseTerms TERMS = new LeaseTerms(OptionalDouble.of(0), Duration.ofNanos(10));
    private static final LeaseTerms NO_LEASES = new LeaseTerms(OptionalDouble.empty(), Duration.ofNanos(10));

    @Test
    void aVoterHelpsOnlyTheHolderOfTheLease() {
        LeaseGrant grant = new LeaseGrant(TERMS, 100);
        assertThat(grant.excludes(N1, 109)).isTrue();
        assertThat(grant.excludes(N1, 110)).isFalse();
        grant.extend(N1, 120);
        assertThat(grant.excludes(N1, 120)).isFalse();
        assertThat(grant.excludes(N2, 129)).isTrue();
        assertThat(grant.excludes(N2, 130)).isFalse();
    }

    @Test
    void withoutLeasesNobodyIsExcluded() {
        LeaseGrant grant = new LeaseGrant(NO_LEASES, 100);
        grant.extend(N1, 100);
        assertThat(grant.excludes(N2, 100)).isFalse();
    }
}
