// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.GroupCalls;
import io.consenso.Health;
import io.consenso.partitions.PartitionCalls;
import io.consenso.runtime.Node;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Owns the replicas or the clients of the application. Like a connection pool, they work from the creation of their beans
 * until those are destroyed. So they start before, and stop after, everything that has a life cycle.
 */
abstract class Groups implements AutoCloseable {
    private final List<Supplier<Health>> users = new CopyOnWriteArrayList<>();
    private volatile Duration spentOnShutdown = Duration.ZERO;

    /** Starts the replica or the client of a group, once. Does not wait for other processes. */
    abstract GroupCalls start(String group);

    /** Does the same for partitions. */
    abstract PartitionCalls startPartitions(String name);

    /** Called when all beans exist. */
    void started() {}

    /** Returns the node of the application. A remote client has none. */
    abstract Node node();

    /** Returns the answer to the probes of the application. Never blocks. */
    abstract Health probe();

    /** Returns the answer of the health endpoint. May wait a few seconds. */
    abstract HealthReport report();

    /** Adds a user of a group that can end although its replica or client continues. */
    void watch(Supplier<Health> user) {
        users.add(user);
    }

    Stream<Health> healthOfUsers() {
        return users.stream().map(Supplier::get);
    }

    /** Takes the time that the shutdown has already waited for the groups from that of {@link #close}. */
    void shortenClose(Duration spent) {
        spentOnShutdown = spent;
    }

    /** Returns what is left for {@link #close}. */
    Duration leftOf(Duration shutdownTimeout) {
        return shutdownTimeout.minus(spentOnShutdown);
    }

    /** Calling it again has no effect. */
    @Override
    public abstract void close();
}
