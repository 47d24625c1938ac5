// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.partitions;

import io.consenso.PeerId;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.partitions.Partitions;
import io.consenso.runtime.ReplicaOptions;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * The nodes and the settings that a run has drawn.
 *
 * @param zones the zone of each node that may ever be wanted; empty texts if there are none
 * @param silence the time after which copies leave a silent node
 */
record Shape(
        int count,
        int copies,
        SortedMap<PeerId, String> zones,
        Duration interval,
        Optional<Duration> silence,
        ReplicaOptions options) {
    static Shape draw(RandomGenerator random, PartitionPlan<?> plan, Duration electionTimeout) {
        int count = oneOf(random, plan.counts());
        int copies = oneOf(random, plan.copies());
        int nodes = Math.max(copies, 2) + random.nextInt(1, 5);
        int zoneCount = random.nextBoolean() ? 0 : random.nextInt(3, 5);
        SortedMap<PeerId, String> zones = new TreeMap<>();
        for (int number = 1; number <= nodes; number++) {
            zones.put(SimulatedPartitions.n(number), zoneCount == 0 ? "" : "z" + number % zoneCount);
        }
        Duration interval = electionTimeout.dividedBy(random.nextInt(5) == 0 ? 10 : 5);
        Optional<Duration> silence =
                Optional.of(interval.multipliedBy(random.nextInt(5, 30))).filter(_ -> random.nextInt(3) == 0);
        ReplicaOptions options = ReplicaOptions.builder()
                .servesClients(true)
                .requestTimeout(electionTimeout.multipliedBy(random.nextInt(2, 6)))
                .sleepAfter(electionTimeout.multipliedBy(random.nextBoolean() ? 1 : 100))
                .snapshotEvery(4L << random.nextInt(8), 1 << 20, Duration.ofHours(1))
                .trailingEntries(random.nextBoolean() ? 0 : random.nextInt(100))
                .snapshotChunkBytes(256 << random.nextInt(6))
                .build();
        return new Shape(count, copies, zones, interval, silence, options);
    }

    static <T> T oneOf(RandomGenerator random, Collection<T> all) {
        return List.copyOf(all).get(random.nextInt(all.size()));
    }

    Set<PeerId> nodes() {
        return zones.keySet();
    }

    String zone(PeerId node) {
        return zones.getOrDefault(node, "");
    }

    Duration intervals(int number) {
        return interval.multipliedBy(number);
    }

    /** Returns whether these nodes are enough, and in enough zones. */
    boolean fits(Set<PeerId> wanted) {
        long inZones = wanted.stream().map(this::zone).distinct().count();
        return wanted.size() >= copies && (zones.containsValue("") || inZones >= Math.min(copies, 3));
    }

    /** Returns whether the copies can be placed on these nodes so that no zone has half of them. */
    boolean survivesZone(Set<PeerId> wanted) {
        Map<String, Long> sizes = wanted.stream().collect(Collectors.groupingBy(this::zone, Collectors.counting()));
        return sizes.values().stream()
                        .mapToLong(size -> Math.min(size, (copies - 1) / 2))
                        .sum()
                >= copies;
    }

    Partitions.Builder configure(Partitions.Builder builder, PeerId node) {
        silence.ifPresent(builder::moveFromSilentNodeAfter);
        if (!zone(node).isEmpty()) {
            builder.zone(zone(node));
        }
        return builder.partitions(count)
                .copies(copies)
                .autopilot(AutopilotOptions.defaults().withInterval(interval));
    }

    @Override
    public String toString() {
        return count + " partitions with " + copies + " copies on " + (zones.containsValue("") ? nodes() : zones)
                + ", interval " + interval.toMillis() + " ms"
                + silence.map(time -> ", moves after " + time.toMillis() + " ms of silence")
                        .orElse("");
    }
}
