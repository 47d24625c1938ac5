// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.tests.runtime.change.Account.Build;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A rollout that accepts other outcomes ends with one state, which a member with a new disk also gets. */
@Tag("slow")
class ConvergenceTest extends BuildsTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void allMembersTakeTheStateOfTheLeader(boolean hasWitness) {
        if (hasWitness) {
            beginWithWitness();
        } else {
            begin(3);
        }
        PeerId leader = rollOutWithCommands();
        long balance = cluster.machine(leader).balance;
        simulation.network().unfilter();

        assertThat(convergeAndReplaceADisk()).isEqualTo(balance);
    }

    @Test
    void aNewDiskReplaysNoOldOutcomeEvenIfNobodyHasDiffered() {
        add(begin(3), 100);
        run(500);
        cluster.peers().forEach(this::checkpoint);
        options.haltOnDivergence(false);
        cluster.peers().forEach(peer -> upgrade(peer, Build.ADDS_36, 2));

        assertThat(convergeAndReplaceADisk()).isEqualTo(101);
    }

    @Test
    void aLeaderThatWasOutvotedIsClearedAfterwards() {
        PeerId odd = begin(3);
        options.haltOnDivergence(false);
        restart(cluster.peers(), Build.FIRST, 1);
        drop(Envelope.Kind.CONVERGENCE);
        upgrade(odd, Build.ADDS_36, 2);
        add(odd, 100);
        run(3_000);
        cluster.peers().forEach(this::checkpoint);
        others(odd).forEach(peer -> upgrade(peer, Build.ADDS_36, 2));
        lead(odd);
        simulation.network().unfilter();

        assertThat(convergeAndReplaceADisk()).isEqualTo(37);
    }

    @Test
    void theGroupCommitsDuringTheCopyAndSurvivesTheLossOfItsSource() {
        begin(3);
        PeerId source = rollOutWithCommands();
        drop(Envelope.Kind.SNAPSHOT_CHUNK);
        run(2_000);
        for (PeerId peer : others(source)) {
            assertThat(health(peer).problem().orElseThrow()).contains("replaces its state");
        }
        add(source, 1);
        assertThat(cluster.status(source).version().application()).isEqualTo(1);

        replaceDisk(source);
        convergeAndReplaceADisk();
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 150, 250, 350, 500})
    void allMembersMayCrashAtAnyStep(int millis) {
        begin(3);
        rollOutWithCommands();
        simulation.network().unfilter();
        run(millis);
        restart(cluster.peers(), Build.ADDS_36, 2);

        convergeAndReplaceADisk();
    }

    @Test
    void theOptionCanBeRemovedRightAfterTheRise() {
        begin(3);
        PeerId leader = rollOutWithCommands();
        long balance = cluster.machine(leader).balance;
        simulation.network().unfilter();
        runUntil(() -> cluster.status(leader).version().application() == 2);
        options.haltOnDivergence(true);
        restart(cluster.peers(), Build.ADDS_36, 2);

        assertAllServe(balance);
    }

    /** Gives each member another state, holds the convergence back, and returns the leader. */
    private PeerId rollOutWithCommands() {
        options.haltOnDivergence(false);
        restart(cluster.peers(), Build.FIRST, 1);
        drop(Envelope.Kind.CONVERGENCE);
        for (PeerId peer : cluster.peersWithData()) {
            add(peer, 100);
            run(1_000);
            checkpoint(peer);
            upgrade(peer, Build.ADDS_36, 2);
        }
        run(2_000);
        assertThat(cluster.peersWithData().stream().map(peer -> cluster.machine(peer).balance))
                .doesNotHaveDuplicates();
        return cluster.awaitLeader(SOON);
    }

    private void drop(Envelope.Kind kind) {
        simulation.network().unfilter();
        simulation.network().filter((from, to, group, frame) -> kind.isOf(frame) ? Verdict.DROP : Verdict.DELIVER);
    }

    private void replaceDisk(PeerId peer) {
        cluster.loseDisk(peer);
        simulation.network().unfilter();
        run(5_000);
        cluster.await(cluster.replaceStorage(cluster.awaitLeader(SOON), peer), SOON);
    }

    private long convergeAndReplaceADisk() {
        List<PeerId> peers = cluster.peersWithData();
        runUntil(() ->
                peers.stream().allMatch(peer -> cluster.status(peer).version().application() == 2));
        long balance = cluster.machine(peers.get(0)).balance;
        assertAllServe(balance);
        assertThat(peers).flatMap(peer -> replica(peer).divergences()).isEmpty();

        options.haltOnDivergence(true);
        restart(cluster.peers(), Build.ADDS_36, 2);
        assertAllServe(balance);
        replaceDisk(peers.get(1));
        assertAllServe(balance);
        return balance;
    }
}
