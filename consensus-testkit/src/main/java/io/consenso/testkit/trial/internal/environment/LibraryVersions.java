// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.environment;

import io.consenso.PeerId;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The versions of the library that the nodes of a run accept. In a third of the runs, all nodes are held at an older one.
 * In most of these, they are restarted with the newest one during the faults, each at its own time.
 */
public final class LibraryVersions {
    private static final int NEWEST = ReplicaOptions.defaults().libraryVersion();

    private final Simulation simulation;
    private final RandomGenerator random;
    private final int held;
    private final boolean isUpgraded;
    private final boolean compresses;
    private final Set<PeerId> upgraded = new HashSet<>();
    private List<? extends SimulatedCluster<?>> groups = List.of();

    /** With {@code mustMigrate}, every run ends with the newest version, because a migration waits for it. */
    public LibraryVersions(Simulation simulation, Environment environment, boolean mustMigrate) {
        this.simulation = simulation;
        random = simulation.random("library");
        held = random.nextInt(3) == 0 ? random.nextInt(1, NEWEST) : NEWEST;
        isUpgraded = held < NEWEST && (random.nextInt(4) > 0 || mustMigrate);
        // Compression would remove the padding of a large state.
        compresses = random.nextInt(6) == 0 && environment.state().bytes() == 0 && !environment.hasLongReplies();
    }

    /** Schedules the upgrade of each node of these groups within this time. */
    public void start(List<? extends SimulatedCluster<?>> all, Duration within) {
        groups = all;
        if (isUpgraded) {
            for (SimulatedNode node : groups.get(0).nodes()) {
                long at = (long) (random.nextDouble() * within.toNanos());
                simulation.after(Duration.ofNanos(at), () -> upgrade(node));
            }
        }
    }

    private void upgrade(SimulatedNode node) {
        if (upgraded.add(node.peer()) && node.isUp()) {
            simulation.note(node.peer() + " is restarted with version " + NEWEST + " of the library");
            node.kill();
            node.restart();
        }
    }

    /** Returns the options of a replica that starts now. */
    public ReplicaOptions.Builder of(PeerId peer, ReplicaOptions.Builder options) {
        // A group can rise without a node that it has removed. The node cannot return with the older version.
        boolean isNewest = upgraded.contains(peer) || (isUpgraded && hasRisen());
        return options.libraryVersion(isNewest ? NEWEST : held).compressSnapshots(compresses);
    }

    private boolean hasRisen() {
        return groups.stream()
                .flatMap(group -> group.peers().stream().flatMap(peer -> group.replica(peer).stream()))
                .anyMatch(replica -> replica.status().version().library() > held);
    }

    /** Returns whether the nodes start with an older version than the newest. */
    public boolean startsOlder() {
        return held < NEWEST;
    }

    /** Returns the version that every group must reach after the faults. */
    public int expected() {
        return isUpgraded ? NEWEST : held;
    }

    /** Returns how many nodes were upgraded. */
    public long upgrades() {
        return upgraded.size();
    }
}
