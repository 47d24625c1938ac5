// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests that the limit of the backlog holds after a restart, whatever size the earlier commands had. */
class ArchiveBacklogTest extends ArchivingTest {
    private static final int LIMIT_BYTES = 100_000;

    ArchiveBacklogTest() {
        options.archiveBacklogBytesMax(LIMIT_BYTES);
    }

    @Test
    void smallCommandsAfterLargeOnesStay() throws IOException {
        PeerId leader = startArchived();
        write(leader, 20, LIMIT_BYTES / 2);
        failArchive();
        write(leader, 100, 10);

        leader = restartAllAndCompact();
        store.setFailing(false);
        run(30_000);

        assertThat(assertComplete(leader)).isZero();
    }

    @Test
    void largeCommandsAfterSmallOnesGo() {
        PeerId leader = startArchived();
        write(leader, 300, 10);
        failArchive();
        write(leader, 9, LIMIT_BYTES / 10);

        leader = restartAllAndCompact();
        write(leader, 9, LIMIT_BYTES / 10);
        checkpointAll();

        long kept = log(leader).lastIndex() - log(leader).floor().index();
        assertThat(kept)
                .as("ten large commands, and the entries of the election")
                .isBetween(9L, 16L);
    }

    @Test
    void aBacklogThatCannotBeReadStaysUntilNewEntriesReachTheLimit() {
        PeerId leader = startArchived();
        failArchive();
        write(leader, 9, 10);
        checkpointAll();
        PeerId damaged = others(leader).getFirst();
        long index = log(damaged).lastIndex() - 5;
        cluster.crash(damaged);
        cluster.restart(damaged);
        run(1_000);
        node(damaged).disk().damageEntry(GROUP, index);

        write(leader, 1, 10);
        checkpointAll();
        assertThat(warnings.take()).anyMatch(line -> line.contains("cannot read the entries that the archive lacks"));
        assertThat(log(damaged).floor().index()).isLessThan(index);

        write(leader, 11, LIMIT_BYTES / 10);
        checkpointAll();
        assertThat(log(damaged).floor().index()).isGreaterThan(index);
        assertThat(cluster.isHalted(damaged)).isFalse();
    }

    private void write(PeerId leader, int commands, int bytes) {
        for (int i = 0; i < commands; i++) {
            propose(leader, "x".repeat(bytes));
        }
    }

    private void failArchive() {
        run(30_000);
        checkpointAll();
        store.setFailing(true);
    }

    private PeerId restartAllAndCompact() {
        checkpointAll();
        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(cluster::restart);
        PeerId leader = cluster.awaitLeader(SOON);
        propose(leader, "after the restart");
        checkpointAll();
        return leader;
    }

    private void checkpointAll() {
        run(200);
        cluster.peers().forEach(this::checkpoint);
        run(1_000);
    }
}
