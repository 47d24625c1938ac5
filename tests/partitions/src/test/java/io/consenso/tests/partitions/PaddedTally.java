// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.Tally;
import java.io.IOException;
import java.io.InputStream;

/** Has a snapshot of a little more than 10 KB. */
final class PaddedTally extends Tally {
    private static final int BYTES = 10_000;

    /** Founds the partitions with this state machine, and takes a snapshot of each copy. */
    static void found(PartitionedCluster cluster, int... nodes) {
        cluster.options.trailingEntries(0);
        cluster.settings = cluster.settings.andThen((_, builder) -> builder.stateMachine(_ -> new PaddedTally()));
        cluster.found(nodes);
        for (int node : nodes) {
            cluster.on(node)
                    .replicas()
                    .values()
                    .forEach(copy -> cluster.await(cluster.node(node).call(copy::checkpoint)));
        }
        cluster.run(1_500);
    }

    @Override
    public Snapshot snapshot() {
        Snapshot tally = super.snapshot();
        return out -> {
            out.write(new byte[BYTES]);
            tally.writeTo(out);
        };
    }

    @Override
    public void restore(InputStream in) throws IOException {
        in.skipNBytes(BYTES);
        super.restore(in);
    }
}
