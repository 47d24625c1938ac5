// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import io.consenso.testkit.machine.JournalMachine;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests whole replicas on whose disk a vote for an acknowledged command becomes unreadable. */
class DamagedVoteTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    /** Fails reads of one slot until the slot is written again. */
    private static final class Damaged extends ForwardingStorage {
        private final long slot;
        private boolean isWrittenAgain;

        Damaged(Storage storage, long slot) {
            super(storage);
            this.slot = slot;
        }

        @Override
        public void write(List<GroupBatch> batches) throws IOException {
            super.write(batches);
            isWrittenAgain |= batches.stream()
                    .flatMap(batch -> batch.batch().entries().stream())
                    .anyMatch(entry -> entry.index() == slot);
        }

        @Override
        public Log log(String group) {
            Log log = super.log(group);
            return new ForwardingLog(log) {
                @Override
                public List<Entry> entries(long from, long toExclusive, long bytesMax) {
                    List<Entry> there = log.entries(from, toExclusive, bytesMax);
                    if (!isWrittenAgain && there.stream().anyMatch(entry -> entry.index() == slot)) {
                        throw new UncheckedIOException(new IOException("entry " + slot + " is damaged"));
                    }
                    return there;
                }
            };
        }
    }

    /**
     * The only other vote for the command is on a replica that is down. No other command may be chosen in its slot, and
     * the damaged vote must be repaired.
     */
    @Test
    void anAcknowledgedCommandSurvivesAndItsVoteIsRepaired() {
        for (long seed = 1; seed <= 4; seed++) {
            try (Simulation simulation = new Simulation(seed)) {
                Map<PeerId, Long> damaged = new HashMap<>();
                SimulatedCluster<JournalMachine> cluster = SimulatedCluster.of(
                                simulation, Paxos.engine(), 3, JournalMachine::new)
                        .storage((node, storage) -> damaged.containsKey(node.peer())
                                ? new Damaged(storage, damaged.get(node.peer()))
                                : storage);
                cluster.start();
                PeerId leader = cluster.awaitLeader(SOON);
                List<PeerId> others = new ArrayList<>(cluster.peers());
                others.remove(leader);
                PeerId witness = others.get(0);
                PeerId late = others.get(1);
                cluster.await(cluster.propose(leader, Bytes.ofUtf8("first")), SOON);
                cluster.awaitConverged(SOON);
                simulation.network().isolate(late);
                cluster.await(cluster.propose(leader, Bytes.ofUtf8("acknowledged")), SOON);
                simulation.run(Duration.ofMillis(5));
                damaged.put(
                        witness, cluster.node(witness).storage().log("default").lastIndex());
                cluster.crash(leader);
                cluster.node(witness).kill();
                simulation.network().heal();
                cluster.restart(witness);
                var _ = cluster.propose(late, Bytes.ofUtf8("new"));
                simulation.run(Duration.ofSeconds(5));
                cluster.restart(leader);
                simulation.run(Duration.ofSeconds(10));
                assertThat(cluster.halted()).as("seed %d", seed).isEmpty();
                for (PeerId peer : cluster.peers()) {
                    assertThat(cluster.machine(peer).commands())
                            .as("seed %d, %s", seed, peer)
                            .extracting(command -> command.payload().toUtf8())
                            .startsWith("first", "acknowledged");
                }
            }
        }
    }
}
