// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.micrometer;

import io.consenso.Divergence;
import io.consenso.Health;
import io.consenso.MigrationStatus;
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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Registers the meters of one replica, or of several replicas together. */
final class Meters<T> {
    private static final String PREFIX = "consenso.";

    private final MeterRegistry registry;
    private final Tags tags;
    private final T subject;
    private final Reading<T> reading;
    private final List<Meter> added = new ArrayList<>();

    /** How the values of several replicas become one. */
    enum Fold {
        SUM,
        MAX,
        /** Leaves out NaN, which is also the result without a value. */
        MIN,
        /** A sum that does not fall when a replica leaves. */
        RISING
    }

    /** Turns the value of a replica into that of the subject. */
    interface Reading<T> {
        ToDoubleFunction<T> of(Fold fold, ToDoubleFunction<Replica> value);
    }

    Meters(MeterRegistry registry, Tags tags, T subject, Reading<T> reading) {
        this.registry = registry;
        this.tags = tags;
        this.subject = subject;
        this.reading = reading;
    }

    /** Adds the meters that the subject judges for itself. */
    void addHealth(Function<T, Health> health, Predicate<T> hasAdvice) {
        own(
                "live",
                "1 unless the replica has halted or is closed",
                one -> health.apply(one).isLive() ? 1 : 0);
        own(
                "ready",
                "1 if the replica can answer requests",
                one -> health.apply(one).isReady() ? 1 : 0);
        own("advice", "1 if the replica has advice for the operator", one -> hasAdvice.test(one) ? 1 : 0);
    }

    /** Adds the meters that also have a meaning for several replicas together. */
    void addShared() {
        sum("leader", "1 if the replica leads", one -> one.status().role() == Role.LEADER ? 1 : 0);
        sum(
                "damaged",
                "1 until the replica has replaced damaged data",
                one -> one.damage().isPresent() ? 1 : 0);
        sum(
                "divergences",
                "The replicas that are known to differ",
                one -> one.divergences().stream()
                        .map(Divergence::replica)
                        .distinct()
                        .count());
        gauge(
                "tolerated.failures",
                "How many more voters may fail; NaN unless the replica leads",
                Fold.MIN,
                one -> one.toleratedFailures().stream()
                        .asDoubleStream()
                        .findAny()
                        .orElse(Double.NaN));
        sum(
                "pending.requests",
                "Commands and queries without a reply",
                one -> one.status().pending());
        sum("sessions", "The sessions of replicas and clients in the group", Replica::sessions);
        sum(
                "unsynced.bytes",
                "Entries that wait for the disk",
                one -> one.status().unsyncedBytes());
        counter("dropped.frames", "Frames that were invalid or found no room", one ->
                (double) one.status().framesDropped());
        timer("fsync", "Synced writes of the node", Fold.MAX, Status::fsync);
        timer("apply", "Log entries in the state machine", Fold.RISING, Status::apply);
        gauge(
                "application.version",
                "The version of the application that is in effect",
                Fold.MIN,
                one -> one.status().version().application());
        migration("version", "The version to which the state migrates, or 0", Fold.MAX, MigrationStatus::version);
        migration("rows.done", "The rows that the migration has covered", Fold.SUM, MigrationStatus::rowsDone);
        migration("rows.left", "An estimate of the rows that remain", Fold.SUM, MigrationStatus::rowsLeft);
        migration(
                "stopped",
                "1 while the migration cannot advance",
                Fold.MAX,
                status -> status.problem().isPresent() ? 1 : 0);
        latency("command.latency", "A sample of the commands that got a reply", ReplicaFigures::commands);
        latency("query.latency", "A sample of the queries that got an answer", ReplicaFigures::queries);
        Stream.of(Metric.values()).forEach(this::figure);
    }

    /** Adds a gauge that reads the subject itself. */
    void own(String name, String description, ToDoubleFunction<T> value) {
        added.add(Gauge.builder(PREFIX + name, subject, value)
                .description(description)
                .tags(tags)
                .register(registry));
    }

    private void sum(String name, String description, ToLongFunction<Replica> value) {
        gauge(name, description, Fold.SUM, one -> (double) value.applyAsLong(one));
    }

    private void migration(String name, String description, Fold fold, ToLongFunction<MigrationStatus> value) {
        gauge(
                "migration." + name,
                description,
                fold,
                one -> one.migration().map(value::applyAsLong).orElse(0L).doubleValue());
    }

    private void gauge(String name, String description, Fold fold, ToDoubleFunction<Replica> value) {
        own(name, description, reading.of(fold, value));
    }

    private void counter(String name, String description, ToDoubleFunction<Replica> value) {
        added.add(FunctionCounter.builder(PREFIX + name, subject, reading.of(Fold.RISING, value))
                .description(description)
                .tags(tags)
                .register(registry));
    }

    private void timer(String name, String description, Fold fold, Function<Status, Status.Latency> value) {
        addTimer(
                name,
                description,
                reading.of(fold, one -> (double) value.apply(one.status()).count()),
                reading.of(fold, one -> (double) value.apply(one.status()).totalMicros()),
                TimeUnit.MICROSECONDS);
    }

    private void latency(String name, String description, Function<ReplicaFigures, SampledLatency> value) {
        addTimer(
                name,
                description,
                reading.of(Fold.RISING, one ->
                        (double) value.apply(ReplicaFigures.of(one)).count()),
                reading.of(Fold.RISING, one ->
                        (double) value.apply(ReplicaFigures.of(one)).totalNanos()),
                TimeUnit.NANOSECONDS);
    }

    private void addTimer(
            String name, String description, ToDoubleFunction<T> count, ToDoubleFunction<T> total, TimeUnit unit) {
        added.add(FunctionTimer.builder(PREFIX + name, subject, one -> (long) count.applyAsDouble(one), total, unit)
                .description(description)
                .tags(tags)
                .register(registry));
    }

    /** A metric for which the replica has no value now is 0, so that sums over groups keep working. */
    private void figure(Metric metric) {
        ToDoubleFunction<Replica> value = one -> {
            double read = ReplicaFigures.of(one).read(metric);
            return Double.isNaN(read) ? 0 : read;
        };
        if (metric.kind() == Metric.Kind.GAUGE) {
            boolean isAge = metric == Metric.CONSUMER_LAG
                    || metric == Metric.FEED_OLDEST_SECONDS
                    || metric == Metric.COMMAND_MAX_SECONDS
                    || metric == Metric.QUERY_MAX_SECONDS
                    || metric == Metric.STANDBY_LAG_ENTRIES
                    || metric == Metric.STANDBY_LAG_SECONDS
                    || metric == Metric.ARCHIVE_LAG_SECONDS;
            gauge(metric.meter(), metric.description(), isAge ? Fold.MAX : Fold.SUM, value);
        } else {
            counter(metric.meter(), metric.description(), value);
        }
    }

    void removeAll() {
        added.forEach(registry::remove);
    }
}
