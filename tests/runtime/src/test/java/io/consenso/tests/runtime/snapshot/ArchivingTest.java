// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.ReplicaFigures;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.ArchivedHistory;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.runtime.internal.history.store.RestorableRange;
import io.consenso.runtime.internal.history.store.Verification;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import io.consenso.tests.runtime.fixture.Warnings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;

/** The common part of the tests of a group with an archive. */
abstract class ArchivingTest extends ReplicaTest {
    final MemoryArchiveStore store = new MemoryArchiveStore();
    final Warnings warnings = new Warnings();

    ArchivingTest() {
        options.archive(store).trailingEntries(0);
    }

    @AfterEach
    void closeWarnings() {
        warnings.close();
    }

    List<RestorableRange> ranges() throws IOException {
        return Verification.of(history()).ranges();
    }

    ArchivedHistory history() throws IOException {
        return new Archive(store).history(GROUP, Optional.empty(), Moment.LATEST);
    }

    /** Checks that the archive has no gap up to the end of the log, and returns where it begins. */
    long assertComplete(PeerId peer) throws IOException {
        assertThat(Verification.of(history()).problems()).isEmpty();
        assertThat(ranges())
                .map(range -> range.last().index())
                .containsExactly(cluster.status(peer).commitIndex());
        return ranges().getFirst().first().index();
    }

    double metric(PeerId peer, Metric metric) {
        return ReplicaFigures.of(replica(peer)).read(metric);
    }

    String advice(PeerId peer) {
        return replica(peer).advice().orElse("");
    }

    void writeAndCompact(PeerId leader) {
        proposeMany(leader, 30, "x".repeat(100));
        run(200);
        cluster.peers().stream().filter(peer -> node(peer).isUp()).forEach(this::checkpoint);
        run(100);
    }

    PeerId startArchived() {
        PeerId leader = start(3);
        propose(leader, "first");
        run(2_000);
        return leader;
    }

    void close(PeerId peer) {
        cluster.await(
                cluster.call(peer, replica -> {
                    replica.close();
                    return CompletableFuture.completedFuture(true);
                }),
                Duration.ofSeconds(3));
    }

    void lead(PeerId peer) {
        PeerId leader = cluster.awaitLeader(SOON);
        run(1_000);
        if (!leader.equals(peer)) {
            cluster.await(cluster.transferLeadership(leader, peer), SOON);
        }
    }
}
