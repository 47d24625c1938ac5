// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.micrometer;

import io.consenso.Divergence;
import io.consenso.MigrationStatus;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.Status;
import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.ReplicaFigures;
import io.consenso.internal.metrics.SampledLatency;
import io.consenso.runtime.Replica;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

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
        Meters meters = new Meters(registry);
        meters.flag(
                "live",
                "1 unless the replica has halted or is closed",
                one -> one.health().isLive());
        meters.flag(
                "ready",
                "1 if the replica can answer requests",
                one -> one.health().isReady());
        meters.flag("leader", "1 if the replica leads", one -> one.status().role() == Role.LEADER);
        meters.flag(
                "damaged",
                "1 until the replica has replaced damaged data",
                one -> one.damage().isPresent());
        meters.number(
                "divergences",
                "The replicas that are known to differ",
                one -> one.divergences().stream()
                        .map(Divergence::replica)
                        .distinct()
                        .count());
        meters.number(
                "diverged.index",
                "The entry at which this replica differs from the majority, or 0",
                this::divergedIndex);
        meters.flag(
                "advice",
                "1 if the replica has advice for the operator",
                one -> one.advice().isPresent());
        meters.measure(
                "tolerated.failures",
                "How many more voters may fail; NaN unless the replica leads",
                one -> one.toleratedFailures().stream()
                        .asDoubleStream()
                        .findAny()
                        .orElse(Double.NaN));
        meters.gauge("epoch", "Changes with each election", Status::epoch);
        meters.gauge(
                "voters",
                "The voters of the group",
                status -> status.membership().voters().size());
        meters.gauge("commit.index", "The last committed entry", Status::commitIndex);
        meters.gauge("applied.index", "The last applied entry", Status::appliedIndex);
        meters.gauge("snapshot.index", "The last entry of the newest snapshot", Status::snapshotIndex);
        meters.gauge("pending.requests", "Commands and queries without a reply", Status::pending);
        meters.number("sessions", "The sessions of replicas and clients in the group", Replica::sessions);
        meters.gauge("unsynced.bytes", "Entries that wait for the disk", Status::unsyncedBytes);
        meters.counter("dropped.frames", "Frames that were invalid or found no room", Status::framesDropped);
        meters.timer("fsync", "Synced writes of the node", Status::fsync);
        meters.timer("apply", "Log entries in the state machine", Status::apply);
        meters.migration("version", "The version to which the state migrates, or 0", MigrationStatus::version);
        meters.migration("rows.done", "The rows that the migration has covered", MigrationStatus::rowsDone);
        meters.migration("rows.left", "An estimate of the rows that remain", MigrationStatus::rowsLeft);
        meters.migration(
                "stopped",
                "1 while the migration cannot advance",
                status -> status.problem().isPresent() ? 1 : 0);
        meters.latency("command.latency", "A sample of the commands that got a reply", ReplicaFigures::commands);
        meters.latency("query.latency", "A sample of the queries that got an answer", ReplicaFigures::queries);
        Stream.of(Metric.values()).forEach(meters::figure);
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

    private final class Meters {
        private static final String PREFIX = "consenso.";

        private final MeterRegistry registry;

        Meters(MeterRegistry registry) {
            this.registry = registry;
        }

        void flag(String name, String description, Predicate<Replica> value) {
            number(name, description, one -> value.test(one) ? 1 : 0);
        }

        void gauge(String name, String description, ToLongFunction<Status> value) {
            number(name, description, one -> value.applyAsLong(one.status()));
        }

        void migration(String name, String description, ToLongFunction<MigrationStatus> value) {
            number(
                    "migration." + name,
                    description,
                    one -> one.migration().map(value::applyAsLong).orElse(0L));
        }

        void number(String name, String description, ToLongFunction<Replica> value) {
            measure(name, description, one -> (double) value.applyAsLong(one));
        }

        void measure(String name, String description, ToDoubleFunction<Replica> value) {
            added(Gauge.builder(PREFIX + name, replica, value)
                    .description(description)
                    .tags(tags)
                    .register(registry));
        }

        void counter(String name, String description, ToLongFunction<Status> value) {
            added(FunctionCounter.builder(PREFIX + name, replica, one -> (double) value.applyAsLong(one.status()))
                    .description(description)
                    .tags(tags)
                    .register(registry));
        }

        void timer(String name, String description, Function<Status, Status.Latency> value) {
            added(FunctionTimer.builder(
                            PREFIX + name,
                            replica,
                            one -> value.apply(one.status()).count(),
                            one -> (double) value.apply(one.status()).totalMicros(),
                            TimeUnit.MICROSECONDS)
                    .description(description)
                    .tags(tags)
                    .register(registry));
        }

        void latency(String name, String description, Function<ReplicaFigures, SampledLatency> value) {
            added(FunctionTimer.builder(
                            PREFIX + name,
                            value.apply(ReplicaFigures.of(replica)),
                            SampledLatency::count,
                            sampled -> (double) sampled.totalNanos(),
                            TimeUnit.NANOSECONDS)
                    .description(description)
                    .tags(tags)
                    .register(registry));
        }

        /** A metric for which the replica has no value now is 0, so that sums over groups keep working. */
        void figure(Metric metric) {
            ToDoubleFunction<Replica> value = one -> {
                double read = ReplicaFigures.of(one).read(metric);
                return Double.isNaN(read) ? 0 : read;
            };
            if (metric.kind() == Metric.Kind.GAUGE) {
                measure(metric.meter(), metric.description(), value);
            } else {
                added(FunctionCounter.builder(PREFIX + metric.meter(), replica, value)
                        .description(metric.description())
                        .tags(tags)
                        .register(registry));
            }
        }

        private void added(Meter meter) {
            removals.add(() -> registry.remove(meter));
        }
    }
}
