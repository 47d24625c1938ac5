// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.races;

import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.ReplicaFigures;
import io.consenso.runtime.Replica;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Lists what the monitoring of an application reads from a replica. It uses the watched classes, so {@link
 * WatchingLoader} loads its own copy of it, and that copy can use only the public classes of this package.
 */
public final class Readings {
    private Readings() {}

    /** Passes the readings of a new replica to the check. The end of the replica's constructor calls this. */
    public static void register(Replica replica) {
        ReplicaFigures figures = ReplicaFigures.of(replica);
        Map<String, Runnable> readings = new LinkedHashMap<>();
        readings.put("status", replica::status);
        readings.put("health", replica::health);
        readings.put("advice", replica::advice);
        readings.put("holds", replica::holds);
        readings.put("damage", replica::damage);
        readings.put("divergences", replica::divergences);
        readings.put("tolerated failures", replica::toleratedFailures);
        readings.put("sessions", replica::sessions);
        readings.put("migration", replica::migration);
        readings.put("command count", figures.commands()::count);
        readings.put("command time", figures.commands()::totalNanos);
        readings.put("query count", figures.queries()::count);
        readings.put("query time", figures.queries()::totalNanos);
        readings.put("fetched bytes", figures::fetchedBytes);
        readings.put("restoring", figures::isRestoring);
        for (Metric metric : Metric.values()) {
            readings.put(metric.meter(), () -> figures.read(metric));
        }
        Hooks.started(readings);
    }
}
