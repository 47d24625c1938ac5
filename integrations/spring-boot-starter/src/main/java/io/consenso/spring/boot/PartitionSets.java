// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.ForeignText;
import io.consenso.ReplicatedState;
import io.consenso.Role;
import io.consenso.autopilot.WantedMembers;
import io.consenso.engine.EngineFactory;
import io.consenso.partitions.Partitions;
import io.consenso.partitions.internal.base.Names;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The {@link Partitions} of one node, whether it runs on a disk or in memory. Thread-safe. */
final class PartitionSets {
    private static final Logger LOG = ForeignText.logger(PartitionSets.class);

    private final ReplicaSettings settings;
    private final EngineFactory<?> engine;
    private final Map<String, Partitions> running = new ConcurrentSkipListMap<>();
    private volatile @Nullable StartFailure failureOfFactory;

    /** Checks the properties, if the application has partitions. */
    PartitionSets(ReplicaSettings settings, EngineFactory<?> engine) {
        this.settings = settings;
        this.engine = engine;
        settings.beans().partitionNames().forEach(this::builder);
    }

    /** Returns the name of the partitions to which a group of this name would belong. */
    static Optional<String> ownerOf(String group) {
        return Names.ownerOf(group).map(Names::set);
    }

    private Partitions.Builder builder(String name) {
        ConsensoProperties properties = settings.properties();
        Integer count = properties.partitions();
        if (count == null) {
            throw new StartFailure(
                    "The application has the partitions '" + name + "', but consenso.partitions is not set.",
                    "Set it to their number. That can never change, so choose about ten for each member that you may ever have.");
        }
        Partitions.Builder partitions = Partitions.builder(name).engine(engine);
        StartFailure.checking("consenso.partitions", () -> partitions.partitions(count));
        StartFailure.checking("consenso.copies", () -> partitions.copies(properties.copies()));
        StartFailure.checking("consenso.drain-timeout", () -> partitions.drainTimeout(properties.drainTimeout()));
        PropertyText.text("consenso.zone", properties.zone())
                .ifPresent(zone -> StartFailure.checking("consenso.zone", () -> partitions.zone(zone)));
        Optional.ofNullable(properties.moveFromSilentNodeAfter())
                .ifPresent(silence -> StartFailure.checking(
                        "consenso.move-from-silent-node-after", () -> partitions.moveFromSilentNodeAfter(silence)));
        return partitions.options(settings.options());
    }

    /**
     * Starts the partitions without waiting for other members.
     *
     * @param defaults changes the builder before the customizers
     * @param overrides changes it after them
     */
    Partitions start(
            String name,
            Node node,
            WantedMembers wanted,
            Consumer<Partitions.Builder> defaults,
            Consumer<Partitions.Builder> overrides)
            throws IOException {
        Partitions.Builder partitions = builder(name)
                .stateMachine(new CheckedFactory(name, settings.beans().factory(name)));
        defaults.accept(partitions);
        ReplicaOptions.Builder options = settings.options().toBuilder();
        settings.partitionCustomizers()
                .orderedStream()
                .forEach(customizer -> customizer.customize(name, partitions, options));
        overrides.accept(partitions.options(options.build()));
        Partitions started = partitions.start(node, wanted);
        running.put(name, started);
        return started;
    }

    Collection<Partitions> all() {
        return running.values();
    }

    /** Throws if a factory has failed. Its node tries again, but an application in memory should not wait for that. */
    void requireWorkingFactories() {
        StartFailure failure = failureOfFactory;
        if (failure != null) {
            throw failure;
        }
    }

    /** Returns the other replicas of the node. Those of partitions come and go, so only their owner can judge them. */
    List<Replica> otherReplicas(Node node) {
        return node.groups().values().stream()
                .filter(replica -> !settings.beans().isOfPartitions(replica.group()))
                .toList();
    }

    /** Sums the replicas up, because there may be thousands. */
    Map<String, Object> details() {
        Map<String, Object> details = new TreeMap<>();
        running.forEach((name, partitions) -> details.put(name, details(partitions)));
        return details;
    }

    static Map<String, Object> details(Partitions partitions) {
        Collection<Replica> replicas = partitions.replicas().values();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("count", partitions.count());
        details.put("copies", replicas.size());
        details.put("leaders", count(replicas, replica -> replica.status().role() == Role.LEADER));
        details.put("migrations", count(replicas, replica -> replica.migration().isPresent()));
        partitions.health().problem().ifPresent(problem -> details.put("problem", problem));
        Stream<String> ofCopies = replicas.stream()
                .flatMap(replica -> replica.advice().map(advice -> replica.group() + ": " + advice).stream());
        Stream.concat(partitions.advice().stream(), ofCopies.limit(1))
                .reduce((left, right) -> left + "; " + right)
                .ifPresent(advice -> details.put("advice", advice));
        List<String> holds = replicas.stream()
                .flatMap(replica -> replica.holds().stream())
                .distinct()
                .toList();
        if (!holds.isEmpty()) {
            details.put("holds", holds);
        }
        return details;
    }

    private static int count(Collection<Replica> replicas, Predicate<Replica> test) {
        return (int) replicas.stream().filter(test).count();
    }

    /** Refuses a factory that returns a bean, because several replicas would apply their logs to that one object. */
    private final class CheckedFactory implements Partitions.StateMachineFactory {
        private final String name;
        private final Partitions.StateMachineFactory factory;

        /** Only one thread at a time calls a factory. */
        private WeakReference<@Nullable ReplicatedState> last = new WeakReference<>(null);

        CheckedFactory(String name, Partitions.StateMachineFactory factory) {
            this.name = name;
            this.factory = factory;
        }

        @Override
        @SuppressWarnings("ReferenceEquality")
        public ReplicatedState create(int partition) {
            ReplicatedState machine;
            try {
                machine = factory.create(partition);
            } catch (IOException | RuntimeException e) {
                throw failed("has thrown " + ForeignText.line(e.toString()), "Correct the factory.", e);
            }
            if (machine == null || machine == last.get() || settings.beans().isMachine(machine)) {
                throw failed(
                        "has returned no new state machine",
                        "Create one in each call. It must not be a bean itself, but it may use beans.",
                        null);
            }
            last = new WeakReference<>(machine);
            return machine;
        }

        private StartFailure failed(String problem, String remedy, @Nullable Exception cause) {
            StartFailure failure =
                    new StartFailure("The factory of the partitions '" + name + "' " + problem + ".", remedy, cause);
            if (failureOfFactory == null && cause != null) {
                // Neither the report of Boot nor the health has a stack trace.
                LOG.error("The factory of the partitions '{}' has failed", name, cause);
            }
            failureOfFactory = failure;
            return failure;
        }
    }
}
