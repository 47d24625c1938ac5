// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.PeerId;
import io.consenso.partitions.internal.base.Channel;
import io.consenso.partitions.proto.Holding;
import io.consenso.partitions.proto.Holdings;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** What this node has of each partition, as it reports that to the directory. Lane of the agent, except {@link #published}. */
final class Inventory {
    private final Channel channel;
    private final long run;
    private final SortedMap<Integer, Holding> holdings = new TreeMap<>();
    private final SortedSet<Integer> unready = new TreeSet<>();
    private boolean isChanged = true;
    private volatile Published published;

    record Published(long version, Holdings holdings) {}

    Inventory(Channel channel, long run) {
        this.channel = channel;
        this.run = run;
        published = new Published(run, Holdings.getDefaultInstance());
    }

    /** Returns the random number of this start of the node. */
    long run() {
        return run;
    }

    Published published() {
        return published;
    }

    Set<Integer> partitions() {
        return holdings.keySet();
    }

    int unreadyBelow(int partition) {
        return unready.headSet(partition).size();
    }

    void put(Holding holding) {
        isChanged |= !holding.equals(holdings.put(holding.getPartition(), holding));
        if (holding.getReady()) {
            unready.remove(holding.getPartition());
        } else {
            unready.add(holding.getPartition());
        }
    }

    void remove(int partition) {
        holdings.remove(partition);
        unready.remove(partition);
        isChanged = true;
    }

    void publish(String problem) {
        if (isChanged || !problem.equals(published.holdings().getProblem())) {
            isChanged = false;
            Set<String> named = new TreeSet<>();
            holdings.values()
                    .forEach(holding -> named.addAll(holding.getMembers().getVotersList()));
            published = new Published(
                    published.version() + 1,
                    Holdings.newBuilder()
                            .addAllPartitions(holdings.values())
                            .addAllNodes(named.stream()
                                    .map(node -> channel.entry(PeerId.of(node)))
                                    .toList())
                            .setProblem(problem)
                            .setRun(run)
                            .build());
        }
    }
}
