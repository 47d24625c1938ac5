// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.PeerId;
import io.consenso.partitions.internal.base.Channel;
import io.consenso.partitions.proto.Holding;
import io.consenso.partitions.proto.Holdings;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;

/**
 * What this node has of each partition, as it reports that to the directory. The lane of the agent changes it; any thread reads
 * the {@link Published} part.
 */
final class Inventory {
    private final long run;
    private final Map<Integer, Holding> holdings = new ConcurrentSkipListMap<>();
    private final SortedSet<Integer> unready = new ConcurrentSkipListSet<>();
    private final DiskUsage disk = new DiskUsage();
    private boolean hasChanged;
    private volatile Published published;

    /** @param partitions a view, which may be newer than the version; then a later version follows */
    record Published(long run, long version, Collection<Holding> partitions, String problem) {
        Holdings encode(Channel channel, DiskUsage disk) {
            Holdings.Builder all = Holdings.newBuilder().setRun(run).setProblem(problem);
            Set<String> named = new TreeSet<>();
            for (Holding holding : partitions) {
                all.addPartitions(disk.withSize(holding));
                named.addAll(holding.getMembers().getVotersList());
            }
            named.forEach(node -> all.addNodes(channel.entry(PeerId.of(node))));
            return all.build();
        }
    }

    Inventory(long run) {
        this.run = run;
        published = new Published(run, run, Collections.unmodifiableCollection(holdings.values()), "");
    }

    /** Returns the random number of this start of the node. */
    long run() {
        return run;
    }

    /** Lane of the channel only. */
    DiskUsage disk() {
        return disk;
    }

    Published published() {
        return published;
    }

    Set<Integer> partitions() {
        return holdings.keySet();
    }

    /** Returns the partitions whose copies are members, as far as they know. */
    Stream<Integer> members() {
        return holdings.values().stream()
                .filter(holding -> holding.getStage() == Holding.Stage.MEMBER)
                .map(Holding::getPartition);
    }

    boolean isNotStarted(int partition) {
        Holding holding = holdings.get(partition);
        return holding != null && holding.getStage() == Holding.Stage.NOT_STARTED;
    }

    /** Returns a view of the partitions whose copies are not ready. Any thread. */
    SortedSet<Integer> unready() {
        return unready;
    }

    void put(Holding holding) {
        hasChanged |= !holding.equals(holdings.put(holding.getPartition(), holding));
        if (holding.getReady()) {
            unready.remove(holding.getPartition());
        } else {
            unready.add(holding.getPartition());
        }
    }

    void remove(int partition) {
        holdings.remove(partition);
        unready.remove(partition);
        hasChanged = true;
    }

    /** Makes the next report carry the changes so far. */
    void publish(String problem) {
        Published before = published;
        if (hasChanged || !problem.equals(before.problem())) {
            hasChanged = false;
            published = new Published(run, before.version() + 1, before.partitions(), problem);
        }
    }
}
