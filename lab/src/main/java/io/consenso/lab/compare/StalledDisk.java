// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.compare;

import io.consenso.PeerId;
import io.consenso.lab.Table;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.simulation.DiskOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import java.time.Duration;
import java.util.List;

/** Compares the engines when a disk is slow or hangs once. */
final class StalledDisk implements Comparison {
    private static final int VOTERS = 3;
    private static final int CLIENTS = 32;
    private static final DiskOptions SLOW = DiskOptions.ssd().withSync(Duration.ofMillis(20), Duration.ofMillis(10));
    private static final Duration STALL = Duration.ofSeconds(2);

    /** Which disks are slow or hang. */
    enum DiskFault {
        NONE("all disks are fast"),
        LEADER_SLOW("the leader's is slow"),
        LEADER_HANGS("the leader's hangs once"),
        FOLLOWER_SLOW("a follower's is slow"),
        FOLLOWER_HANGS("a follower's hangs once"),
        TWO_SLOW("the leader's and a follower's are slow");

        private final String text;

        DiskFault(String text) {
            this.text = text;
        }
    }

    @Override
    public String title() {
        return "A log device that is slow or hangs";
    }

    @Override
    public Table table(Effort effort) {
        Table table = new Table(SideBySide.head("disks"));
        for (DiskFault fault : DiskFault.values()) {
            List<Figures> figures = ComparedEngine.both().stream()
                    .map(engine -> measure(engine, fault, effort))
                    .toList();
            table.add(SideBySide.row(fault.text, figures));
        }
        return table;
    }

    Figures measure(ComparedEngine engine, DiskFault fault, Effort effort) {
        return Trials.figures(engine, VOTERS, Trials.LINKS, effort, cluster -> measure(cluster, fault, effort));
    }

    private static Figures measure(SimulatedCluster<RegisterMachine> cluster, DiskFault fault, Effort effort) {
        PeerId leader = cluster.leader().orElseThrow();
        PeerId follower = Trials.followers(cluster).getFirst();
        if (fault == DiskFault.LEADER_SLOW || fault == DiskFault.TWO_SLOW) {
            cluster.node(leader).disk().options(SLOW);
        }
        if (fault == DiskFault.FOLLOWER_SLOW || fault == DiskFault.TWO_SLOW) {
            cluster.node(follower).disk().options(SLOW);
        }
        return Trials.underLoad(cluster, CLIENTS, effort, () -> {
            if (fault == DiskFault.LEADER_HANGS) {
                cluster.node(leader).disk().stall(STALL);
            } else if (fault == DiskFault.FOLLOWER_HANGS) {
                cluster.node(follower).disk().stall(STALL);
            }
        });
    }
}
