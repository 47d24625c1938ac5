// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.runtime.Backup;
import io.consenso.runtime.internal.history.restore.RestorePoint;
import io.consenso.runtime.internal.history.restore.RestoreTarget;
import io.consenso.runtime.internal.history.store.LogPoint;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.runtime.internal.history.store.SnapshotTime;
import io.consenso.spi.Entry;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The last command is entry 4. A replica starts at 40 s, is elected in entry 5, and takes a snapshot at 50 s. */
class SnapshotChoiceTest extends ArchiveFixture {
    @BeforeEach
    void restartWhileIdle() throws IOException {
        append(1, 2);
        snapshot(2, "early");
        append(3, 4);
        LogPoint end = writer.append(at(4), List.of(new Entry(5, 2, Entry.Kind.NOOP, Bytes.EMPTY)));
        finish(begin(end, new SnapshotTime(40_000, 50_000), "late"), "late");
        writer.heartbeat(5, 90_000);
    }

    /** Restores a time, and returns the index of the snapshot that the restore has stored. */
    private long startOf(long millis) throws IOException {
        try (var simulation = new Simulation(1)) {
            SimulatedNode node = simulation.node(PeerId.of("n1"));
            Backup.restoreArchive(
                    store, Instant.ofEpochMilli(millis).toString(), "", node.storage(), "kv", node.peer());
            return node.storage().snapshots("kv").latest().orElseThrow().meta().index();
        }
    }

    private void deleteAll(String part) throws IOException {
        for (String key : store.keys(part)) {
            store.delete(key);
        }
    }

    @Test
    void aSnapshotServesFromTheTimeAtWhichItWasTaken() throws IOException {
        assertThat(startOf(49_999)).isEqualTo(2);
        assertThat(startOf(50_000)).isEqualTo(5);
    }

    @Test
    void withoutAnEarlierStateOnlyTheBuildOfTheMomentMayHaveTakenIt() throws IOException {
        deleteAll("/log/");
        deleteAll("/snapshots/0000000000000000002");
        assertThat(startOf(40_000)).isEqualTo(5);
        assertThatThrownBy(() -> startOf(39_999)).hasMessageEndingWith("restore with --until 5");
    }

    @Test
    void anOlderArchiveGivesTheEarlierSnapshotWhileItsLogIsIntact() throws IOException {
        deleteAll("/taken/");
        assertThat(startOf(60_000)).isEqualTo(2);
        store.put(store.keys("/log/").get(1), Bytes.ofUtf8("damaged"));
        assertThat(startOf(60_000)).isEqualTo(5);
    }

    @Test
    void aRestoreOfTheSameEntryFromALaterSnapshotDoesNotCountAsDone() throws IOException {
        try (var simulation = new Simulation(1)) {
            SimulatedNode node = simulation.node(PeerId.of("n1"));
            var target = new RestoreTarget(node.storage(), "kv", node.peer());
            RestorePoint.find(history, Moment.LATEST).restoreTo(target);
            assertThat(target.has(RestorePoint.find(history, Moment.ofTime(50_000))))
                    .isTrue();
            assertThat(target.has(RestorePoint.find(history, Moment.ofTime(30_000))))
                    .isFalse();
        }
    }

    @Test
    void aReplaySkipsALaterSnapshotIfItHasAnEarlierState() throws IOException {
        var late = history.snapshots().get(1);
        assertThat(Moment.ofTime(49_999).includesSnapshot(late)).isFalse();
        assertThat(Moment.ofTime(50_000).includesSnapshot(late)).isTrue();
        deleteAll("/log/");
        deleteAll("/snapshots/0000000000000000002");
        assertThat(Moment.ofTime(49_999).includesSnapshot(late)).isTrue();
    }
}
