// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.load;

import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.StateView;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.trial.internal.environment.Application;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Holds views open with slow local reads while the faults last. They need no leader, so a replica that is behind has open
 * views when it must install a snapshot.
 */
public final class LocalScans {
    private static final int MILLIS_MAX = 1_500;

    private final SimulatedCluster<?> cluster;
    private final Application application;
    private final RandomGenerator random;

    public LocalScans(SimulatedCluster<?> cluster, Application application) {
        this.cluster = cluster;
        this.application = application;
        random = cluster.simulation().random("local scans/" + cluster.name());
    }

    public void start() {
        cluster.peersWithData().forEach(this::scanLater);
    }

    private void scanLater(PeerId peer) {
        cluster.simulation().after(Duration.ofMillis(1 + random.nextInt(MILLIS_MAX)), () -> {
            if (!application.isCalm()) {
                var _ = cluster.call(peer, replica -> replica.read(StateView.class, ReadMode.LOCAL, _ -> scan(peer)))
                        .whenComplete((_, _) -> scanLater(peer));
            }
        });
    }

    private boolean scan(PeerId peer) {
        application.count("local scans");
        cluster.node(peer).takes(Duration.ofMillis(random.nextInt(MILLIS_MAX)));
        return true;
    }
}
