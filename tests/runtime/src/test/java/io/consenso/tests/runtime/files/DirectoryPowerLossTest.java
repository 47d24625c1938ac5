// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Fails the power at each step of a capture, a fetch and an installation: around each sync, in each call of the state,
 * at each chunk, and after each event of a capture. A command is under way, and its sender repeats it.
 */
class DirectoryPowerLossTest extends DirectoryTest {
    private int stepsLeft;

    private void failPowerAt(int step, PeerId peer) {
        assertThat(step).as("steps of something that never ends").isLessThan(100);
        stepsLeft = step;
        FileJournal.Step counting = (_, _) -> count(peer);
        hooks(peer).step = counting;
        disk(peer).step = counting;
        onChunk = () -> count(peer);
    }

    private void count(PeerId peer) {
        if (stepsLeft-- == 0) {
            node(peer).crash();
        }
    }

    /** Restarts the member if its power has failed. Returns whether it has. */
    private boolean recover(PeerId peer) throws IOException {
        stepsLeft = -1;
        if (node(peer).isUp()) {
            return false;
        }
        disk(peer).losePower(root(peer));
        restart(peer);
        runUntil(() -> cluster.replica(peer).isPresent() || cluster.isHalted(peer));
        assertThat(cluster.halted()).isEmpty();
        assertThat(damage(peer)).isEmpty();
        return true;
    }

    @Test
    @Tag("slow")
    void aCaptureSurvivesAPowerFailureAtEachStep() throws IOException {
        int step = 0;
        while (captureWithPowerFailureAt(step)) {
            step++;
        }
        assertThat(step).isGreaterThan(8);
    }

    private boolean captureWithPowerFailureAt(int step) throws IOException {
        PeerId leader = start(2);
        PeerId follower = others(leader).getFirst();
        append(leader, 5, 10);
        compact(leader);
        append(leader, 4, 10);
        // The follower's command is in the snapshot, but it learns nothing of that.
        CompletableFuture<Bytes> repeated = send(follower, "repeated");
        sent.add("repeated");
        runUntil(() -> cluster.machine(leader).texts().size() == sent.size());
        simulation.network().isolate(follower);

        failPowerAt(step, leader);
        CompletableFuture<?> taken = cluster.checkpoint(leader);
        while (node(leader).isUp() && !(taken.isDone() && stored(leader).size() == 3)) {
            simulation.step();
            count(leader);
        }
        boolean hasFailed = recover(leader);

        simulation.network().heal();
        assertThat(cluster.await(repeated, SOON).toLong()).isEqualTo(sent.size());
        assertIntact();
        assertThat(parts(leader)).containsExactly("files", "live");
        return hasFailed;
    }

    @Test
    @Tag("slow")
    void aFetchAndItsInstallationSurviveAPowerFailureAtEachStep() throws IOException {
        int step = 0;
        while (fetchWithPowerFailureAt(step)) {
            step++;
        }
        assertThat(step).isGreaterThanOrEqualTo(12);
    }

    private boolean fetchWithPowerFailureAt(int step) throws IOException {
        PeerId leader = start(3);
        append(leader, 1, 10);
        cluster.awaitConverged(SOON);
        compact(others(leader).getFirst());
        PeerId follower = leaveBehind(leader, 4);
        restart(follower);

        failPowerAt(step, follower);
        hooks(follower).calls.clear();
        runUntil(() -> !node(follower).isUp() || hooks(follower).calls.contains("open"));
        boolean hasFailed = recover(follower);

        assertIntact();
        assertThat(parts(follower)).containsExactly("files", "live");
        return hasFailed;
    }

    @Test
    void aCommandThatIsRepeatedAfterAnInstallationIsAppliedOnce() throws IOException {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        append(follower, 1, 10);
        deafen(follower);
        CompletableFuture<Bytes> repeated = send(follower, "repeated");
        sent.add("repeated");
        runUntil(() -> cluster.machine(leader).texts().size() == 2);
        append(leader, 4, 10);
        run(100);
        others(follower).forEach(this::compact);

        simulation.network().heal();

        assertThat(cluster.await(repeated, SOON).toLong()).isEqualTo(2);
        assertIntact();
    }
}
