// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.ArchivedHistory;
import io.consenso.runtime.internal.history.store.RecordedHistory;
import io.consenso.runtime.internal.history.store.Verification;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import io.consenso.tests.fixtures.MemoryArchiveStore.Call;
import io.consenso.tests.fixtures.MemoryArchiveStore.Fault;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests how a state in files reaches the archive. */
class DirectoryArchiveTest extends DirectoryTest {
    private final MemoryArchiveStore store = new MemoryArchiveStore();

    private ArchivedHistory history() throws IOException {
        return new Archive(store).histories(GROUP).getFirst();
    }

    @Test
    void aSlowUploadOutlivesItsLocalSnapshotAndDelaysNoLog() throws IOException {
        options.archive(store);
        PeerId leader = start(1);
        AtomicInteger puts = new AtomicInteger();
        store.setFaults((call, key) -> {
            if (call != Call.PUT || !key.contains("/chunks/")) {
                return Fault.NONE;
            }
            node(leader).takes(Duration.ofSeconds(5));
            return puts.incrementAndGet() % 2 == 1 ? Fault.FAIL : Fault.NONE;
        });
        append(leader, 12, 100);
        long index = checkpoint(leader).index();
        run(3_000);
        append(leader, "upper");
        compact(leader);
        run(2_000);
        assertThat(history().end().index()).isEqualTo(cluster.status(leader).commitIndex());
        assertThat(history().snapshots()).isEmpty();

        run(60_000);
        assertThat(history().snapshots()).map(RecordedHistory.Snapshot::index).containsExactly(index);
        assertThat(Verification.of(history()).problems()).isEmpty();
        assertThat(parts(leader)).doesNotContain("capture");
    }

    @Test
    void anUploadThatHangsGivesItsFilesBackToAFullDisk() throws IOException {
        options.archive(store);
        PeerId leader = start(1);
        store.setFaults((_, key) -> {
            if (key.contains("/chunks/")) {
                node(leader).takes(Duration.ofDays(100));
            }
            return Fault.NONE;
        });
        append(leader, 12, 100);
        checkpoint(leader);
        run(3_000);
        append(leader, "upper");
        compact(leader);
        run(3_000);
        assertThat(parts(leader)).contains("capture");
        node(leader).disk().lowOnSpace(true);
        var _ = send(leader, "finds the disk full");
        run(5_000);
        assertThat(parts(leader)).doesNotContain("capture");
    }

    @Test
    void anotherLeaderUploadsNoFileThatItHasFetched() throws IOException {
        options.archive(store).archiveRetention(Duration.ofSeconds(40));
        PeerId leader = start(3);
        PeerId late = others(leader).getFirst();
        cluster.awaitConverged(SOON);
        node(late).kill();
        append(leader, 40, 2_000);
        run(2_000);
        checkpoint(leader);
        run(15_000);
        restart(late);
        cluster.awaitConverged(SOON);
        run(1_000);
        cluster.await(cluster.transferLeadership(leader, late), SOON);
        long before = store.putBytes();
        append(late, "one more");
        checkpoint(late);
        run(10_000);
        assertThat(history().snapshots()).hasSize(2);
        assertThat(store.putBytes() - before).isLessThan(4_000);
        assertThat(Verification.of(history()).problems()).isEmpty();
    }
}
