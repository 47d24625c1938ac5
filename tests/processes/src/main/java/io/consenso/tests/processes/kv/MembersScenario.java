// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import static io.consenso.tests.processes.cluster.Checks.print;

import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.Scenario;
import io.consenso.tests.processes.kv.KvCluster.NewNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The members change while clients write: new nodes, new addresses, and a new disk. No acknowledged write may be lost,
 * and no request may fail with an error that does not allow a retry.
 */
public final class MembersScenario implements Scenario {
    private static final int WRITERS = 4;

    @Override
    public String name() {
        return "changes of the members";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        try (KvCluster cluster = new KvCluster(launcher, protocol, data, List.of("--snapshot-entries", "2000"))) {
            cluster.start();
            List<NewNode> added = new ArrayList<>();
            for (String id : List.of("d", "e", "f", "g", "h")) {
                added.add(cluster.startNew(id));
            }
            KvLoad load = new KvLoad(cluster, WRITERS);
            try (load) {
                cluster.wipe(cluster.nodes().getFirst());
                printPause("the disk of a founder replaced by an empty one", load);
                for (NewNode next : added.subList(0, 3)) {
                    cluster.addMember(next);
                    cluster.removeMember(cluster.nodes().getFirst());
                }
                printPause("all three nodes replaced", load);
                cluster.addMember(added.get(3));
                cluster.addMember(added.get(4));
                cluster.removeMember(added.get(0).node());
                cluster.removeMember(added.get(1).node());
                printPause("from three nodes to five and back", load);
                for (NodeProcess node : List.copyOf(cluster.nodes())) {
                    cluster.move(node);
                }
                printPause("each node restarted at another address", load);
                cluster.wipe(cluster.nodes().getFirst());
                printPause("the disk of an added node replaced by an empty one", load);
                load.awaitAcknowledged(1_000);
            }
            load.check(1_000);
        }
    }

    private static void printPause(String step, KvLoad load) {
        print("  %s; longest pause without an acknowledged write: %d ms", step, load.takeLongestPauseMillis());
    }
}
