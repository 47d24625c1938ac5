// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.ReplicatedState.Snapshot;
import io.consenso.StateMachine;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a planned stop loses nothing of a state machine that relies on its log, and cannot restore a snapshot. */
class StubSnapshotTest extends ClusterTest<StateMachine> {
    private Supplier<Snapshot> snapshot = () -> Bytes.ofLong(0)::writeTo;
    private int restores;

    @Override
    public StateMachine machine(PeerId peer) {
        return new StateMachine() {
            private long count;

            @Override
            public Bytes apply(Command command) {
                return Bytes.ofLong(++count);
            }

            @Override
            public Bytes query(Bytes query) {
                return Bytes.ofLong(count);
            }

            @Override
            public Snapshot snapshot() {
                return snapshot.get();
            }

            @Override
            public void restore(InputStream in) {
                restores++;
            }
        };
    }

    @Override
    public void forget() {}

    /** Returns the reply to the second command, which follows a planned restart. */
    private long countAcrossARestart() {
        PeerId only = start(1, 1);
        cluster.await(send(only, "first"), SOON);
        node(only).run(cluster.replica(only).orElseThrow()::close);
        run(3_000);
        cluster.crash(only);
        cluster.restart(only);
        run(1);
        return cluster.await(send(only, "second"), SOON).toLong();
    }

    private void turnSnapshotsOff() {
        options.snapshotEvery(Long.MAX_VALUE, Long.MAX_VALUE, Duration.ofDays(365));
    }

    @Test
    void closeTakesNoSnapshotIfSnapshotsAreTurnedOff() {
        turnSnapshotsOff();
        assertThat(countAcrossARestart()).isEqualTo(2);
    }

    @Test
    void aGapInTheArchiveCausesNoFirstSnapshot() {
        turnSnapshotsOff();
        MemoryArchiveStore store = new MemoryArchiveStore();
        options.snapshotOnClose(false).archive(store);
        PeerId old = start(3, 1);
        for (int i = 0; i < 2; i++) {
            cluster.await(send(old, "command"), SOON);
            run(30_000);
        }
        store.objects().remove(store.keys("/log/").getFirst());
        PeerId next = others(old).getFirst();
        cluster.await(cluster.transferLeadership(old, next), SOON);
        run(10_000);
        String advice = cluster.replica(next).orElseThrow().advice().orElse("");
        cluster.crash(next);
        cluster.restart(next);
        run(5_000);
        assertThat(cluster.machine(next).query(Bytes.EMPTY).toLong()).isEqualTo(2);
        assertThat(advice).contains("has a gap");
    }

    @Test
    void theOptionStillAsksForOne() {
        turnSnapshotsOff();
        options.snapshotOnClose(true);
        countAcrossARestart();
        assertThat(restores).isEqualTo(1);
    }

    @Test
    void rarerSnapshotsAreNotTurnedOff() {
        options.snapshotEvery(Long.MAX_VALUE, Long.MAX_VALUE, Duration.ofHours(1));
        countAcrossARestart();
        assertThat(restores).isEqualTo(1);
    }

    @Test
    void aReplicaThatHasASnapshotTakesAnotherOne() {
        options.snapshotEvery(1_000_000, 256 << 20, Duration.ofHours(6));
        PeerId only = start(1, 1);
        long first = checkpoint(only).index();
        cluster.await(send(only, "command"), SOON);
        node(only).run(cluster.replica(only).orElseThrow()::close);
        run(3_000);
        cluster.crash(only);
        cluster.restart(only);
        run(3_000);

        assertThat(cluster.status(only).snapshotIndex()).isGreaterThan(first);
    }

    @Test
    void anEmptySnapshotIsNotStored() {
        snapshot = () -> OutputStream::flush;
        assertThat(countAcrossARestart()).isEqualTo(2);
    }

    @Test
    void aSnapshotThatThrowsLeavesTheLog() {
        snapshot = () -> {
            throw new UnsupportedOperationException("no snapshots");
        };
        assertThat(countAcrossARestart()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"1000000, 1024, 1", "2000000000, 1000000, 6", "100000, 1024, 36500", "2000000000, 128, 36500"})
    void closeTakesASnapshotIfSnapshotsAreOnlyRare(long entries, long mebibytes, int days) {
        options.snapshotEvery(entries, mebibytes << 20, Duration.ofDays(days));
        countAcrossARestart();
        assertThat(restores).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"1000000000, 1024, 3650", "1000000, 1000000, 36500", "2000000000, 1000000, 7"})
    void aLongIntervalTurnsSnapshotsOff(long entries, long mebibytes, int days) {
        options.snapshotEvery(entries, mebibytes << 20, Duration.ofDays(days));
        assertThat(countAcrossARestart()).isEqualTo(2);
    }

    @Test
    void rareSnapshotsThatAreEmptyLeaveTheLog() {
        options.snapshotEvery(1_000_000, 1 << 30, Duration.ofDays(1));
        snapshot = () -> OutputStream::flush;
        assertThat(countAcrossARestart()).isEqualTo(2);
    }
}
