// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import static io.consenso.tests.processes.cluster.Checks.print;

import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.Scenario;
import java.nio.file.Path;
import java.util.List;

/**
 * The disks of two of three nodes are lost. The third one continues the group, and an empty node joins it. No write may
 * be lost that the third node had stored.
 */
public final class LostMajorityScenario implements Scenario {
    private static final int WRITERS = 4;

    @Override
    public String name() {
        return "a lost majority";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        try (KvCluster cluster = new KvCluster(launcher, protocol, data, List.of("--snapshot-entries", "500"))) {
            cluster.start();
            KvLoad load = new KvLoad(cluster, WRITERS);
            try (load) {
                cluster.await("some writes", () -> cluster.nodes().get(2).number("applied_index") > 1_000);
            }
            cluster.awaitSameDigest();
            cluster.recover(launcher, cluster.nodes().get(2));
            cluster.awaitLeader();
            load.check(100);
            cluster.addMember(cluster.startNew("d"));
            print("  one node continued, and another one joined; both at %s", cluster.awaitSameDigest());
        }
    }
}
