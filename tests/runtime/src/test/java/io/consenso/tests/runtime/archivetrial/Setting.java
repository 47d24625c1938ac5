// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.archivetrial;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.ReplicatedState;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.Protocol;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** What all groups of one run have in common. Consecutive seeds go through the combinations. */
record Setting(long seed, Chronicle chronicle, RandomGenerator random, Map<String, Long> cases) {
    static final String GROUP = "default";
    static final Duration SOON = Duration.ofSeconds(90);

    boolean isOnDisk() {
        return seed % 2 == 0;
    }

    boolean hasWitness() {
        return seed % 5 == 2;
    }

    boolean exceedsBacklog() {
        return seed % 3 == 0;
    }

    Duration retention() {
        return seed % 7 % 3 == 1 ? Duration.ofSeconds(20) : Duration.ofMinutes(3);
    }

    Protocol anyProtocol() {
        return any(List.of(Protocol.values()));
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Records that a fault or a case has occurred. */
    void count(String what) {
        cases.merge(what, 1L, Long::sum);
    }

    void countIf(boolean hasOccurred, String what) {
        if (hasOccurred) {
            count(what);
        }
    }

    SimulatedCluster<ReplicatedState> cluster(Simulation simulation, Protocol protocol, int size) {
        return SimulatedCluster.ofEach(simulation, protocol.engine(Protocol.ELECTION_TIMEOUT), size, peer -> {
            Runnable slowly = () -> simulation.node(peer).takes(Duration.ofMillis(20));
            return isOnDisk() ? new DiskRows(chronicle, slowly) : new HeapRows(chronicle, slowly);
        });
    }

    /** Returns the state that a member has now. */
    Chronicle.State query(SimulatedCluster<?> cluster, PeerId peer) {
        return chronicle.state(cluster.await(cluster.query(peer, Bytes.EMPTY, ReadMode.LINEARIZABLE), SOON)
                .toUtf8());
    }
}
