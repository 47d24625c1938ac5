// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.change.Account.Build;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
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
    void aLeaderThatHasLostAFinalReplyTakesTheStateOfTheMajority() {
        options.replyAfterSeal(true);
        PeerId odd = begin(3);
        assertThat(add(odd, 100)).isEqualTo(101);
        run(500);
        options.haltOnDivergence(false).preferredLeaders(List.of(odd));
        drop(Envelope.Kind.CONVERGENCE);
        // Without a snapshot, the new build replays the command and rejects it.
        upgrade(odd, Build.REJECTS, 2);
        others(odd).forEach(this::checkpoint);
        others(odd).forEach(peer -> upgrade(peer, Build.REJECTS, 2));
        lead(odd);
        assertThat(cluster.machine(odd).balance).isEqualTo(1);
        drop(Envelope.Kind.SNAPSHOT_CHUNK);
        run(3_000);
        long epoch = cluster.status(odd).epoch();
        run(30_000);
        assertThat(cluster.status(odd).epoch())
                .as("a new leader would restart the copy")
                .isEqualTo(epoch);
        options.preferredLeaders(List.of());
        simulation.network().unfilter();

        assertThat(convergeAndReplaceADisk()).isEqualTo(101);
    }

    @Test
    void aManualRiseWaitsForALongCopy() {
        options.autoRaiseVersion(false);
        begin(3);
        PeerId leader = rollOutWithCommands();
        drop(Envelope.Kind.SNAPSHOT_CHUNK);
        run(2_000);
        assertThat(cluster.peers()).allMatch(peer -> health(peer).isReady());
        var raised = node(leader).call(() -> replica(leader).admin().raiseVersion());
        run(60_000);
        simulation.network().unfilter();

        assertThat(cluster.await(raised, SOON).application()).isEqualTo(2);
        convergeAndReplaceADisk();
    }

    @Test
    void aSoleMemberRaisesTheVersion() {
        PeerId only = begin(1);
        rollOutWithCommands();

        assertThat(cluster.status(only).version().application()).isEqualTo(2);
        assertAllServe(101);
    }

    @Test
    void removingTheOptionTooEarlyHidesNoDifference() {
        begin(3);
        rollOutWithCommands();
        options.haltOnDivergence(true);
        restart(cluster.peers(), Build.ADDS_36, 2);
        simulation.network().unfilter();
        run(10_000);
        assertThat(cluster.peers()).anyMatch(peer -> !health(peer).isReady());

        options.haltOnDivergence(false);
        restart(cluster.peers(), Build.ADDS_36, 2);
        convergeAndReplaceADisk();
    }

    static LongStream seeds() {
        return LongStream.range(0, Seeds.share(60));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachCommandIsAppliedOnceDespiteCrashesUnderLoad(long seed) {
        var random = new SplittableRandom(seed);
        options.servesClients(true).replyAfterSeal(seed % 2 == 0);
        if (seed % 3 == 0) {
            beginWithWitness();
        } else if (seed % 3 == 1) {
            begin(3);
        } else {
            PeerId leader = begin(4);
            PeerId learner = others(leader).getFirst();
            cluster.await(cluster.changeMembership(leader, members -> members.withLearner(learner, "")), SOON);
        }
        rollOutWithCommands();
        List<Long> before = cluster.peersWithData().stream()
                .map(peer -> cluster.machine(peer).balance)
                .toList();
        Client client = openClient();
        simulation.network().unfilter();

        List<CompletableFuture<Bytes>> replies = new ArrayList<>();
        for (int step = 0; step < 200; step++) {
            replies.add(node(REMOTE).call(() -> client.propose(Bytes.ofUtf8("1000"))));
            run(random.nextInt(30));
            PeerId peer = cluster.peer(1 + random.nextInt(cluster.peers().size()));
            if (!node(peer).isUp()) {
                cluster.restart(peer);
            } else if (random.nextInt(15) == 0) {
                cluster.crash(peer);
            }
        }
        cluster.peers().stream().filter(peer -> !node(peer).isUp()).forEach(cluster::restart);
        run(1_000);

        assertThat(replies.stream().map(reply -> cluster.await(reply, SOON).toLong() / 1_000))
                .doesNotHaveDuplicates();
        assertThat(convergeAndReplaceADisk() - 1_000L * replies.size()).isIn(before);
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
        simulation.network().filter((_, _, _, frame) -> kind.isOf(frame) ? Verdict.DROP : Verdict.DELIVER);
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
        long balance = cluster.await(query(peers.get(0)), SOON).toLong();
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
