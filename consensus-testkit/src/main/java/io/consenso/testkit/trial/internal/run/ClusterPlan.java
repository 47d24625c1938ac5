// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.trial.internal.check.SnapshotSize;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;

/**
 * The nodes of a trial.
 *
 * @param replicas the possible numbers of replicas
 * @param groups the possible numbers of groups
 * @param storage replaces the simulated storage of each process
 * @param transport replaces the simulated transport of each process
 */
public record ClusterPlan(
        List<Integer> replicas,
        List<Integer> groups,
        boolean hasWitness,
        boolean hasAutopilot,
        Optional<BiFunction<SimulatedNode, Storage, Storage>> storage,
        Optional<BiFunction<SimulatedNode, Transport, Transport>> transport) {
    boolean replacesStorage() {
        return storage.isPresent();
    }

    /** Draws the number of groups of a run. */
    int drawGroups(RandomGenerator random) {
        return replacesStorage() || hasAutopilot ? 1 : groups.get(random.nextInt(groups.size()));
    }

    void equip(SimulatedCluster<?> cluster, SnapshotSize snapshots) {
        storage.ifPresent(
                open -> cluster.storage((node, simulated) -> snapshots.watch(node, open.apply(node, simulated))));
        transport.ifPresent(cluster::transport);
        if (hasWitness) {
            cluster.witnesses(cluster.peers().getLast());
        }
    }
}
