// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.micrometer;

import io.consenso.Divergence;
import io.consenso.PeerId;
import io.consenso.Status;
import io.consenso.runtime.Replica;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/**
 * Publishes the state of a replica. The names are the same for all engines. Reading them never waits for the disk or
 * the state machine.
 *
 * <pre>{@code
 * new ReplicaMetrics(replica, "orders", node.self()).bindTo(registry);
 * }</pre>
 */
public final class ReplicaMetrics implements MeterBinder, AutoCloseable {
    private final Replica replica;
    private final PeerId node;
    private final Tags tags;
    private final List<Runnable> removals = new CopyOnWriteArrayList<>();

    /** Creates meters with the tags {@code group} and {@code node}. */
    public ReplicaMetrics(Replica replica, String group, PeerId node) {
        this.replica = replica;
        this.node = node;
        tags = Tags.of("group", group, "node", node.value());
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Meters<Replica> meters = new Meters<>(registry, tags, replica, (_, value) -> value);
        meters.addHealth(Replica::health, one -> one.advice().isPresent());
        meters.addShared();
        meters.own("diverged.index", "The entry at which this replica differs from the majority, or 0", one ->
                (double) divergedIndex(one));
        meters.own("epoch", "Changes with each election", ofStatus(Status::epoch));
        meters.own(
                "voters",
                "The voters of the group",
                ofStatus(status -> status.membership().voters().size()));
        meters.own("commit.index", "The last committed entry", ofStatus(Status::commitIndex));
        meters.own("applied.index", "The last applied entry", ofStatus(Status::appliedIndex));
        meters.own("snapshot.index", "The last entry of the newest snapshot", ofStatus(Status::snapshotIndex));
        removals.add(meters::removeAll);
    }

    private static ToDoubleFunction<Replica> ofStatus(ToLongFunction<Status> value) {
        return one -> (double) value.applyAsLong(one.status());
    }

    private long divergedIndex(Replica one) {
        return one.divergences().stream()
                .filter(found -> found.isOutvoted() && found.replica().equals(node))
                .mapToLong(Divergence::index)
                .min()
                .orElse(0);
    }

    /** Removes the meters. Call it before you bind a new replica with the same tags. */
    @Override
    public void close() {
        removals.forEach(Runnable::run);
        removals.clear();
    }
}
