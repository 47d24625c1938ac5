// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StateViewTest extends NotesTest {
    /** Reads the size at the beginning and at the end of two seconds. */
    private CompletableFuture<List<Integer>> scan(PeerId peer, ReadMode mode) {
        CompletableFuture<List<Integer>> sizes = node(peer)
                .call(() -> replica(peer).read(Notes.View.class, mode, view -> {
                    int before = view.size();
                    node(peer).takes(Duration.ofSeconds(2));
                    return List.of(before, view.size());
                }));
        run(20);
        return sizes;
    }

    @Test
    void writesAndQueriesContinueDuringAScan() {
        PeerId leader = start(3, 1);
        note(leader, 0, 2);
        CompletableFuture<List<Integer>> scan = scan(leader, ReadMode.LINEARIZABLE);
        note(leader, 2, 5);
        for (ReadMode mode : List.of(
                ReadMode.LINEARIZABLE,
                ReadMode.LEASE,
                ReadMode.LOCAL,
                ReadMode.atLeast(replica(leader).position()))) {
            assertThat(size(leader, mode)).isEqualTo("5");
        }
        assertThat(scan).isNotDone();
        assertThat(replica(leader).health().isReady()).isTrue();
        assertThat(cluster.await(scan, SOON)).containsExactly(2, 2);
        note(leader, 5, 6);
        assertThat(cluster.machine(leader).openViews).isEmpty();
    }

    @Test
    void aSnapshotIsInstalledAfterTheViewsAreReleased() {
        options.trailingEntries(0);
        PeerId leader = start(3, 1);
        PeerId behind = others(leader).getFirst();
        simulation.network().isolate(behind);
        note(leader, 0, 3);
        others(behind).forEach(this::checkpoint);
        CompletableFuture<List<Integer>> scan = scan(behind, ReadMode.LOCAL);
        simulation.network().heal();
        runUntil(() -> cluster.status(behind).snapshotIndex() > 0);
        CompletableFuture<String> query = typed(behind, group -> group.query("size", ReadMode.LOCAL));
        assertThat(scan).isNotDone();
        runUntil(() -> replica(behind).holds().contains("the end of the queries before a fetched snapshot"));
        assertThat(cluster.await(scan, SOON)).containsExactly(0, 0);
        assertThat(cluster.await(query, SOON)).isIn("0", "3");
        note(leader, 3, 4);
        assertNotes("0", "1", "2", "3");
    }

    @Test
    void closingWaitsForAScanAndReleasesAllViews() {
        options.parallelQueriesMax(1);
        PeerId leader = start(3, 1);
        Notes notes = cluster.machine(leader);
        CompletableFuture<List<Integer>> running = scan(leader, ReadMode.LOCAL);
        CompletableFuture<List<Integer>> waiting = scan(leader, ReadMode.LOCAL);
        node(leader).run(replica(leader)::close);
        run(5_000);
        assertThat(running).isDone();
        assertThatThrownBy(() -> cluster.await(waiting, SOON)).isInstanceOf(ConsensusException.Halted.class);
        assertThat(notes.openViews).isEmpty();
    }

    @Test
    void anExceptionOfTheFunctionFailsOnlyItsFuture() {
        PeerId leader = start(3, 1);
        CompletableFuture<Integer> read = node(leader)
                .call(() -> replica(leader).read(Notes.View.class, _ -> {
                    throw new IllegalStateException("mine");
                }));
        assertThatThrownBy(() -> cluster.await(read, SOON)).hasMessage("mine");
        note(leader, 0, 1);
        assertNotes("0");
        assertThat(cluster.machine(leader).openViews).isEmpty();
    }
}
