// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.micrometer;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.partitions.Partitions;
import io.consenso.partitions.Placement;
import io.consenso.partitions.internal.base.Names;
import io.consenso.runtime.Replica;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * Publishes the partitions on one node like one replica, whichever copies come and go. So the number of meters does not depend on
 * the number of partitions. Needs the dependency {@code io.consenso:consensus-partitions}.
 *
 * <pre>{@code
 * new PartitionMetrics(partitions, node.self()).bindTo(registry);
 * }</pre>
 *
 * <p>The meters are those of {@link ReplicaMetrics}, mostly as sums over the copies, and without those that only one log has, such
 * as positions. Further ones count the copies and the moves. Reading them never waits. See also {@link HttpEndpoint#follow}.
 */
public final class PartitionMetrics implements MeterBinder, AutoCloseable {
    private final Partitions partitions;
    private final Names names;
    private final Tags tags;
    private final List<Runnable> removals = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isAsking = new AtomicBoolean();
    private volatile Optional<Placement> placement = Optional.empty();

    /** Creates meters with the tags {@code group}, which is the name of the partitions, and {@code node}. */
    public PartitionMetrics(Partitions partitions, PeerId node) {
        this.partitions = partitions;
        names = new Names(partitions.name());
        tags = Tags.of("group", partitions.name(), "node", node.value());
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Meters<Partitions> meters = new Meters<>(registry, tags, partitions, PartitionMetrics::folded);
        meters.addHealth(Partitions::health, all -> advice(all, Replica::advice).isPresent());
        meters.addShared();
        meters.own("partitions", "The number of partitions", Partitions::count);
        meters.own(
                "partitions.copies",
                "The copies on this node",
                all -> all.replicas().size());
        meters.own(
                "partitions.moving",
                "Partitions that move or wait to; NaN unless this node leads the directory",
                _ -> count(each -> !each.target().equals(each.holders())));
        meters.own(
                "partitions.leaderless",
                "Partitions without a leader; NaN unless this node leads the directory",
                _ -> count(each -> each.leader().isEmpty()));
        meters.own(
                "partitions.underreplicated",
                "Partitions that lack a copy; NaN unless this node leads the directory",
                _ -> count(each -> each.missingCopies() > 0));
        removals.add(meters::removeAll);
    }

    /** Names only the first copy that has advice, because a cause such as a wrong clock affects all. */
    private static Optional<String> advice(Partitions all, Function<Replica, Optional<String>> ofCopy) {
        Stream<String> ofCopies = all.replicas().values().stream()
                .flatMap(copy -> ofCopy.apply(copy).map(text -> copy.group() + ": " + text).stream());
        return Stream.concat(all.advice().stream(), ofCopies.limit(1)).reduce((left, right) -> left + "; " + right);
    }

    private static ToDoubleFunction<Partitions> folded(Meters.Fold fold, ToDoubleFunction<Replica> value) {
        Function<Partitions, DoubleStream> values =
                all -> all.replicas().values().stream().mapToDouble(value);
        return switch (fold) {
            case SUM -> all -> values.apply(all).sum();
            case MAX -> all -> values.apply(all).max().orElse(0);
            case MIN ->
                all -> values.apply(all)
                        .filter(each -> !Double.isNaN(each))
                        .min()
                        .orElse(Double.NaN);
            case RISING -> new RisingSum(value);
        };
    }

    /** Uses the last answer of the directory, and asks for the next. Only its leader asks, so that no message travels. */
    private double count(Predicate<Placement.Partition> condition) {
        if (partitions
                .directory()
                .filter(own -> own.status().role() == Role.LEADER)
                .isEmpty()) {
            placement = Optional.empty();
            return Double.NaN;
        } else if (isAsking.compareAndSet(false, true)) {
            var _ = partitions.placement().whenComplete((known, _) -> {
                placement = Optional.ofNullable(known);
                isAsking.set(false);
            });
        }
        return placement
                .map(known ->
                        (double) known.partitions().stream().filter(condition).count())
                .orElse(Double.NaN);
    }

    String name() {
        return partitions.name();
    }

    boolean isPartition(String group) {
        return names.parse(group)
                .filter(stored -> stored.count() == partitions.count())
                .isPresent();
    }

    boolean isDirectory(String group) {
        return group.equals(names.directory());
    }

    Probe.Subject probed() {
        return new Probe.Subject(
                name(), partitions.health(), advice(partitions, Probe::adviceWithHolds), partitions.awaitsFounding());
    }

    /** Removes the meters. Call it before you bind new partitions with the same tags. */
    @Override
    public void close() {
        removals.forEach(Runnable::run);
        removals.clear();
    }

    /** Adds up by how much the value of each copy has risen. It keeps no closed replica alive. */
    private static final class RisingSum implements ToDoubleFunction<Partitions> {
        private final ToDoubleFunction<Replica> value;
        private final Map<Replica, Double> last = new WeakHashMap<>();
        private double total;

        RisingSum(ToDoubleFunction<Replica> value) {
            this.value = value;
        }

        @Override
        public synchronized double applyAsDouble(Partitions all) {
            for (Replica replica : all.replicas().values()) {
                double now = value.applyAsDouble(replica);
                double before = last.getOrDefault(replica, 0.0);
                last.put(replica, now);
                total += now < before ? now : now - before;
            }
            return total;
        }
    }
}
