// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.runtime.Replica;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CertificateAdviceTest extends ReplicaTest {
    private Optional<String> problem = Optional.empty();

    @Test
    void aReplicaStaysReadyAndAdvisesWhileARenewedCertificateWaits() {
        prepare(1, 1);
        cluster.transport((_, transport) -> new ForwardingTransport(transport) {
            @Override
            public List<String> advice() {
                return problem.stream().toList();
            }
        });
        PeerId only = cluster.start().awaitLeader(SOON);
        run(1_000);
        Replica replica = cluster.replica(only).orElseThrow();
        assertThat(replica.advice()).isEmpty();

        problem = Optional.of("members may refuse the certificate");

        assertThat(replica.advice()).isEqualTo(problem);
        assertThat(replica.health().isReady()).isTrue();
    }
}
