// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.partitions.internal.base.Names;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/** Logs the leaders of all partitions of this node in one line, when a series of elections has ended. Thread-safe. */
final class LeaderLog {
    private static final Logger LOG = ForeignText.logger(PartitionNode.class);
    private static final long QUIET_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long DELAY_NANOS_MAX = Duration.ofSeconds(10).toNanos();
    private static final int NAMED_MAX = 12;

    private final String name;
    private final Map<Integer, Optional<PeerId>> leaders = new TreeMap<>();
    private Map<Integer, Optional<PeerId>> logged = Map.of();
    private boolean hasChanged;
    private boolean isPending;
    private long firstChangeNanos;
    private long lastChangeNanos;

    LeaderLog(String name) {
        this.name = name;
    }

    synchronized void onLeader(int partition, Optional<PeerId> leader) {
        leaders.put(partition, leader);
        hasChanged = true;
    }

    synchronized void remove(int partition) {
        leaders.remove(partition);
    }

    synchronized void tick(long nowNanos) {
        if (hasChanged) {
            firstChangeNanos = isPending ? firstChangeNanos : nowNanos;
            lastChangeNanos = nowNanos;
            hasChanged = false;
            isPending = true;
        }
        if (isPending && (hasSettled(nowNanos) || nowNanos - firstChangeNanos >= DELAY_NANOS_MAX)) {
            isPending = false;
            if (!leaders.isEmpty() && !leaders.equals(logged)) {
                logged = Map.copyOf(leaders);
                LOG.info("{}: the leaders of its partitions are now: {}", name, describe());
            }
        }
    }

    private boolean hasSettled(long nowNanos) {
        return nowNanos - lastChangeNanos >= QUIET_NANOS && !leaders.containsValue(Optional.<PeerId>empty());
    }

    private String describe() {
        Map<String, List<String>> led = new TreeMap<>();
        leaders.forEach((partition, leader) -> led.computeIfAbsent(
                        leader.map(PeerId::value).orElse("no leader"), _ -> new ArrayList<>())
                .add(partition == Names.DIRECTORY ? "directory" : partition.toString()));
        return led.entrySet().stream()
                .map(each -> each.getKey() + " for " + shorten(each.getValue()))
                .collect(Collectors.joining(", "));
    }

    private static String shorten(List<String> all) {
        return all.size() <= NAMED_MAX
                ? all.toString()
                : all.subList(0, NAMED_MAX) + " and " + (all.size() - NAMED_MAX) + " more";
    }
}
