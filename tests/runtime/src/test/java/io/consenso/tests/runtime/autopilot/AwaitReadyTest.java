// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.runtime.Replica;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Tests each way in which {@link Replica#awaitReady} ends. */
class AwaitReadyTest extends PilotedTest {
    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

    private Replica startTwoOfThree() {
        piloted(3, 1, 1, 2, 3);
        boot(1, 2);
        return replica(n(1));
    }

    @Test
    void namesTheMissingFounderAndReturnsOnceItRuns() throws Exception {
        Replica replica = startTwoOfThree();
        long start = simulation.now();
        assertThatThrownBy(() -> replica.awaitReady(Duration.ofSeconds(15)))
                .isInstanceOf(TimeoutException.class)
                .hasMessageContainingAll("/n1 is not ready after 15000 ms: ", "n3");
        assertThat(Duration.ofNanos(simulation.now() - start))
                .isCloseTo(Duration.ofSeconds(15), Duration.ofMillis(100));

        boot(3);
        replica.awaitReady(FOREVER);

        assertThat(replica.health().isReady()).isTrue();
        replica.awaitReady(Duration.ZERO);
        propose(n(1), "first");
    }

    @Test
    void namesARefusedConnectionToAFounderBeforeTheAdvice() {
        piloted(3, 1, 1, 2, 3);
        reportRefusedConnections();
        boot(1, 2);
        assertThatThrownBy(() -> replica(n(1)).awaitReady(Duration.ofSeconds(15)))
                .hasMessageContaining("ms: cannot connect to n3:7000 (Connection refused); not a member of the group");
    }

    @Test
    void withoutAMajorityNamesTheRefusingMembersAndAdvisesNoRemoval() {
        piloted(4, 1, 1, 2, 3);
        reportRefusedConnections();
        boot(1, 2, 3);
        awaitVoters(1, 2, 3);
        ids(2, 3).forEach(cluster::crash);
        run(5_000);
        assertThatThrownBy(() -> replica(n(1)).awaitReady(Duration.ofSeconds(15)))
                .hasMessageEndingWith(
                        "ms: cannot connect to n2:7000 (Connection refused), n3:7000 (Connection refused);"
                                + " no leader is known; waits for a healthy majority: n1 is not ready (no leader is known);"
                                + " n2 does not answer (start it); n3 does not answer (start it)");
    }

    private void reportRefusedConnections() {
        cluster.transport((_, inner) -> new ForwardingTransport(inner) {
            @Override
            public Optional<String> connectFailure(PeerId peer) {
                return cluster.replica(peer).isPresent()
                        ? Optional.empty()
                        : Optional.of(peer + ":7000 (Connection refused)");
            }
        });
    }

    @Test
    void doesNotWaitWithoutAPositiveTimeout() {
        Replica replica = startTwoOfThree();
        long start = simulation.now();

        assertThatThrownBy(() -> replica.awaitReady(Duration.ZERO)).isInstanceOf(TimeoutException.class);
        assertThatThrownBy(() -> replica.awaitReady(FOREVER.negated())).isInstanceOf(TimeoutException.class);
        assertThat(simulation.now()).isEqualTo(start);
    }

    @Test
    void failsWhenTheReplicaIsClosedDuringTheWait() {
        Replica replica = startTwoOfThree();
        replica.node().host().lane("closer").after(Duration.ofSeconds(1).toNanos(), replica::close);

        assertThatThrownBy(() -> replica.awaitReady(LONG))
                .isInstanceOf(ConsensusException.Halted.class)
                .hasMessageContaining("/n1 is closed");
    }

    @Test
    void endsAtAnInterruptAndClearsIt() {
        Replica replica = startTwoOfThree();
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> replica.awaitReady(LONG)).isInstanceOf(InterruptedException.class);
        assertThat(Thread.interrupted()).isFalse();
    }
}
