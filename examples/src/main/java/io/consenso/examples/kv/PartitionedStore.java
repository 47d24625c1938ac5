// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.Addresses;
import io.consenso.ForeignText;
import io.consenso.Role;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.autopilot.WantedMembers;
import io.consenso.examples.AutopilotFlags;
import io.consenso.examples.HostPort;
import io.consenso.examples.Monitoring;
import io.consenso.examples.Parts;
import io.consenso.examples.kv.internal.cluster.ClusterBackend;
import io.consenso.examples.kv.internal.cluster.ClusterBus;
import io.consenso.examples.kv.internal.cluster.LocalCopies;
import io.consenso.examples.kv.internal.cluster.Slots;
import io.consenso.examples.kv.internal.server.ClientMemory;
import io.consenso.examples.kv.internal.server.RespServer;
import io.consenso.examples.kv.internal.store.ExpiryTicker;
import io.consenso.examples.kv.internal.store.SnapshotRoom;
import io.consenso.micrometer.PartitionMetrics;
import io.consenso.partitions.Partitions;
import io.consenso.runtime.Node;
import io.consenso.runtime.ReplicaListener;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/** Runs a {@link KvStore} for each partition on this node, and serves all partitions as a Redis Cluster. */
final class PartitionedStore {
    private static final Logger LOG = ForeignText.logger(PartitionedStore.class);
    private static final long PERIOD_MILLIS = 20;

    private final KvNode.Settings settings;
    private final LocalCopies copies;
    private final ClusterBus bus;
    private final Partitions partitions;
    private final AtomicReference<Optional<Throwable>> lastHalt;
    private final AtomicBoolean isEnding = new AtomicBoolean();

    private boolean isWarm;

    private PartitionedStore(
            KvNode.Settings settings,
            LocalCopies copies,
            ClusterBus bus,
            Partitions partitions,
            AtomicReference<Optional<Throwable>> lastHalt) {
        this.settings = settings;
        this.copies = copies;
        this.bus = bus;
        this.partitions = partitions;
        this.lastHalt = lastHalt;
    }

    /** Starts the partitions and the servers, and adds them to the parts. */
    static Partitions start(
            Node node, KvNode.Settings settings, PartitionFlags.Settings flags, ClientMemory clients, Parts parts)
            throws IOException {
        long heapBytes = Runtime.getRuntime().maxMemory();
        LocalCopies copies = new LocalCopies(settings.maxMemory().orElse(LeaderTimer.defaultLimit(heapBytes)));
        ClusterBus bus = parts.add(ClusterBus.open(node.transport(), new Slots(flags.count()), flags.self(), copies));
        AutopilotFlags.Settings members = settings.autopilot()
                .orElseGet(() -> new AutopilotFlags.Settings(
                        WantedMembers.of(
                                Addresses.formatPeers(settings.network().peers())),
                        AutopilotOptions.defaults()));
        AtomicReference<Optional<Throwable>> lastHalt = new AtomicReference<>(Optional.empty());
        Partitions partitions = parts.add(flags.builder()
                .engine(settings.engine())
                .autopilot(members.options())
                .stateMachine(partition -> {
                    KvStore copy = new KvStore(new SnapshotRoom(heapBytes, flags.count(), copies::heapBytes));
                    copies.add(partition, copy.gauges());
                    return copy;
                })
                .listener(partition -> new Reporter(partition, copies, lastHalt))
                .start(node, bus.watch(members.wanted())));
        PartitionedStore store = new PartitionedStore(settings, copies, bus, partitions, lastHalt);
        store.serve(node, clients, parts);
        // They close first, so that the node serves while its copies move away.
        parts.add(partitions);
        // Closed partitions are not live either, which must not change the exit code.
        parts.<AutoCloseable>add(() -> store.isEnding.set(true));
        return partitions;
    }

    private void serve(Node node, ClientMemory clients, Parts parts) throws IOException {
        if (settings.http().isPresent()) {
            parts.add(Monitoring.serve(node, settings.http().get()))
                    .follow(new PartitionMetrics(partitions, node.self()));
        }
        ClusterBackend backend = new ClusterBackend(
                partitions::partition, bus::topology, copies, KvStore.ANSWER_BYTES_MAX, this::status);
        parts.add(RespServer.bind(
                HostPort.resolved(settings.resp()), backend, settings.reads(), clients, settings.passwords()));
        // Only now may other nodes learn the address for clients.
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        parts.<AutoCloseable>add(timer::shutdown);
        var _ = timer.scheduleWithFixedDelay(this::tick, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
        var _ = timer.scheduleWithFixedDelay(this::exitIfNotLive, 0, 1, TimeUnit.SECONDS);
    }

    /** A copy that halts usually fails alone. The health tells when the node needs a new process. */
    private void exitIfNotLive() {
        Optional<Throwable> cause = Objects.requireNonNull(lastHalt.get());
        if (cause.isPresent() && !partitions.health().isLive() && !isEnding.getAndSet(true)) {
            KvNode.exitAfterHalt(cause.get());
        }
    }

    private void tick() {
        try {
            bus.tick(() -> partitions.replicas().keySet());
            warmUp();
            copies.expireKeys(partitions::partition);
        } catch (RuntimeException e) {
            // The executor would end the timer silently.
            LOG.error("the timer has failed, and tries again", e);
        }
    }

    /** The first command loads many classes, which takes a busy JVM a second. No client should wait for that. */
    private void warmUp() {
        if (!isWarm) {
            copies.held().stream().findFirst().ifPresent(partition -> {
                isWarm = true;
                var _ = partitions.partition(partition).propose(ExpiryTicker.TICK);
            });
        }
    }

    private Map<String, Object> status() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("node", settings.network().self());
        fields.put("engine", settings.engine().name());
        fields.put("partitions", partitions.count());
        partitions.replicas().values().stream()
                .mapToInt(replica -> replica.status().version().library())
                .min()
                .ifPresent(lowest -> fields.put("library_version", lowest));
        fields.put("holds", numbers(copies.held()));
        fields.put("leads", numbers(copies.led().keySet()));
        fields.put("problem", partitions.health().problem().orElse(""));
        fields.put("advice", partitions.advice().orElse(""));
        fields.put(
                "commands_wait_for",
                partitions.replicas().values().stream()
                        .flatMap(replica -> replica.holds().stream())
                        .distinct()
                        .collect(Collectors.joining(",")));
        return fields;
    }

    private static String numbers(Set<Integer> partitions) {
        return partitions.stream().sorted().map(String::valueOf).collect(Collectors.joining(","));
    }

    /** Follows the replica of one partition. */
    private record Reporter(int partition, LocalCopies copies, AtomicReference<Optional<Throwable>> lastHalt)
            implements ReplicaListener {
        @Override
        public void onRole(Role role, long epoch) {
            copies.setRole(partition, role, epoch);
        }

        @Override
        public void onHalted(Throwable cause) {
            copies.setRole(partition, Role.FOLLOWER, 0);
            lastHalt.set(Optional.of(cause));
        }

        @Override
        public void onClosed() {
            copies.remove(partition);
        }
    }
}
