// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.partitions.PartitionClient;
import io.consenso.tests.runtime.fixture.PartitionedCluster.Caller;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class PartitionClientHistoryTest extends PartitionedTest {
    private static PartitionClient of(Caller caller) {
        return (PartitionClient) caller.calls();
    }

    @Test
    void afterARestoreAClientFollowsOrIsNotLive() {
        prepare(2);
        cluster.found(1, 2, 3);
        Caller staying = cluster.client(1);
        Caller early = cluster.client(1);
        Caller late = cluster.client(1);
        of(early).followNewHistories();
        addToAll(staying, 1);
        addToAll(early, 2);
        addToAll(late, 3);
        of(late).followNewHistories();
        assertThat(of(staying).health().isReady()).isTrue();
        List<byte[]> backups = all().mapToObj(cluster::backup).toList();

        cluster.wipe(1, 2, 3);
        all().forEach(partition -> cluster.restore(1, partition, backups.get(partition)));
        cluster.boot(1, 2, 3);
        cluster.awaitSettled();
        for (Caller caller : List.of(staying, early, late)) {
            cluster.until(caller.read(1)::isDone);
        }

        assertThat(of(staying).health().isLive()).isFalse();
        for (Caller following : List.of(early, late)) {
            assertThat(cluster.await(following.read(1))).isEqualTo(3);
            assertThat(of(following).health().isReady()).isTrue();
        }
    }
}
