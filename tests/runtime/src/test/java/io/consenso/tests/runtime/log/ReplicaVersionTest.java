// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests groups whose members run different builds. */
class ReplicaVersionTest extends ReplicaTest {
    private final Map<PeerId, Integer> builds = new HashMap<>();

    /** Starts a group whose members support version 1. The last ones wait to join it. Returns the leader. */
    private PeerId startOld(int size, int waiting, long seed) {
        builds.clear();
        prepare(size, seed);
        List<PeerId> founders = cluster.peers().subList(0, size - waiting);
        cluster.options(peer -> options.version(builds.getOrDefault(peer, 1)).build())
                .voters(_ -> founders)
                .joining(cluster.peers().subList(size - waiting, size))
                .start();
        runUntil(() -> cluster.leader().isPresent());
        return cluster.leader().orElseThrow();
    }

    private void restartAs(PeerId peer, int build) {
        builds.put(peer, build);
        node(peer).kill();
        restart(peer);
    }

    private int version(PeerId peer) {
        return cluster.status(peer).version().application();
    }

    private void awaitVersion(int version) {
        runUntil(() -> cluster.peers().stream().allMatch(peer -> version(peer) == version));
    }

    @Test
    void theVersionRisesWhenTheLastMemberRunsTheNewBuild() {
        for (long seed = 1; seed <= Seeds.share(5); seed++) {
            startOld(3, 0, seed);
            Map<PeerId, List<String>> before = new HashMap<>();
            cluster.peers()
                    .forEach(peer -> hooks(peer).version =
                            version -> before.put(peer, List.of(version + " after " + hooks(peer).applies)));
            List<CompletableFuture<Bytes>> replies = new ArrayList<>();
            for (PeerId peer : cluster.peers()) {
                assertThat(before).as("seed %s", seed).isEmpty();
                hooks(peer).applies = 0;
                restartAs(peer, 2);
                for (int i = 0; i < 20; i++) {
                    replies.add(send(others(peer).getFirst(), peer + " " + i));
                    run(50);
                }
            }
            replies.forEach(reply -> cluster.await(reply, SOON));
            awaitVersion(2);
            assertThat(before.values().stream().distinct()).as("seed %s", seed).hasSize(1);
            assertAllAgree();
        }
    }

    @Test
    void theVersionOfAnIdleMemberRisesAfterASlowReplay() {
        PeerId only = startOld(1, 0, 1);
        propose(only, "a");
        hooks(only).apply = _ -> node(only).takes(Duration.ofSeconds(30));
        restartAs(only, 2);
        run(35_000);

        assertThat(version(only)).isEqualTo(2);
    }

    @Test
    void theVersionDoesNotRiseWhileAMemberIsDown() {
        startOld(5, 0, 1);
        simulation.network().disconnectHints(1);
        PeerId last = cluster.peers().getFirst();
        others(last).forEach(peer -> restartAs(peer, 2));
        run(3_000);
        PeerId leader = others(last).getFirst();
        cluster.await(cluster.transferLeadership(cluster.awaitLeader(SOON), leader), SOON);
        run(500);
        PeerId down = others(last, leader).getFirst();
        cluster.crash(down);
        run(500);
        restartAs(last, 2);
        run(5_000);
        assertThat(others(down)).allMatch(peer -> version(peer) == 1);
        restartAs(down, 1);
        run(5_000);
        assertThat(cluster.peers()).allMatch(peer -> version(peer) == 1);
        restartAs(down, 3);
        awaitVersion(2);
    }

    @Test
    void aNewCommandIsRefusedUntilAllMembersUnderstandIt() {
        PeerId leader = startOld(3, 0, 1);
        restartAs(leader, 2);
        assertThat(failureOf(proposeNew(leader))).isInstanceOf(ConsensusException.NotSupported.class);
        others(leader).forEach(peer -> restartAs(peer, 2));
        awaitVersion(2);
        cluster.await(proposeNew(leader), SOON);
        assertAllAgree();
    }

    private CompletableFuture<Bytes> proposeNew(PeerId peer) {
        return replica(peer).propose(Bytes.ofUtf8("new"), 2);
    }

    @Test
    void anOlderBuildDoesNotStartAfterTheVersionHasRisen() {
        for (long seed = 1; seed <= Seeds.share(5); seed++) {
            PeerId leader = startOld(3, 0, seed);
            cluster.peers().forEach(peer -> restartAs(peer, 2));
            awaitVersion(2);
            PeerId old = others(leader).getFirst();
            propose(leader, "written by the new build");
            restartAs(old, 1);
            assertThat(cluster.isHalted(old)).isTrue();
            assertThat(cluster.halted().get(old))
                    .hasMessage(
                            "the group uses version 2 of the application and version 6 of the library, but this build "
                                    + "only supports version 1 of the application and version 6 of the library; start this "
                                    + "replica with the newer build");
            propose(leader, "without it");
            restartAs(old, 2);
            runUntil(() -> texts(old).equals(texts(leader)));
        }
    }

    /** The replica supported the version when the leader asked, so only the log can stop it. */
    @Test
    void anOlderBuildHaltsBeforeItAppliesAnythingOfANewerVersion() {
        startOld(5, 0, 1);
        PeerId last = cluster.peers().getFirst();
        others(last).forEach(peer -> restartAs(peer, 2));
        run(3_000);
        // A new leader would not hear the version of the deaf member.
        PeerId leader = others(last).getFirst();
        PeerId first = cluster.awaitLeader(SOON);
        cluster.await(node(first).call(() -> replica(first).admin().transferLeadership(leader)), SOON);
        run(1_000);
        PeerId deaf = others(last, leader).getFirst();
        simulation.network().filter((_, to, _, _) -> to.equals(deaf) ? Verdict.DROP : Verdict.DELIVER);
        restartAs(last, 2);
        runUntil(() -> version(last) == 2);
        assertThat(version(deaf)).isEqualTo(1);
        cluster.await(proposeNew(last), SOON);
        restartAs(deaf, 1);
        simulation.network().unfilter();
        runUntil(() -> cluster.halted().containsKey(deaf));
        assertThat(cluster.halted().get(deaf)).hasMessageContaining("the group uses version 2");
        assertThat(texts(deaf)).doesNotContain("new");
    }

    @Test
    void aProcessWithAnOlderBuildCannotBecomeAMember() {
        startOld(4, 1, 1);
        PeerId waiting = cluster.peers().get(3);
        others(waiting).forEach(peer -> restartAs(peer, 2));
        runUntil(() -> others(waiting).stream().allMatch(peer -> version(peer) == 2));
        PeerId now = cluster.leader().orElseThrow();
        assertThat(failureOf(cluster.changeMembership(now, members -> members.withVoter(waiting, ""))))
                .isInstanceOf(ConsensusException.ChangeRefused.class)
                .hasMessageContaining("n4 only supports version 1 of the application");
        restartAs(waiting, 2);
        cluster.await(cluster.changeMembership(now, members -> members.withVoter(waiting, "")), SOON);
        awaitVersion(2);
    }

    @Test
    void aProcessIsAskedForItsVersionAgainAfterItsConnectionHasEnded() {
        assertThat(failureOf(addAfterAReset(1))).hasMessageContaining("n4 only supports version 1 of the application");
        var fitting = addAfterAReset(2);
        assertThat(cluster.await(fitting, SOON).voters()).hasSize(5);
    }

    /** The connection of n4 ends after its answer, while the change waits for n5. */
    private CompletableFuture<Membership> addAfterAReset(int versionOfN4) {
        prepare(5, 1);
        PeerId early = cluster.peer(4);
        PeerId late = cluster.peer(5);
        cluster.options(peer ->
                        options.version(peer.equals(early) ? versionOfN4 : 2).build())
                .voters(_ -> others(early, late))
                .joining(List.of(early, late))
                .start();
        PeerId leader = cluster.awaitLeader(SOON);
        runUntil(() -> version(leader) == 2);
        cluster.crash(late);
        var change =
                cluster.changeMembership(leader, now -> now.withVoter(early, "").withVoter(late, ""));
        run(1_000);
        simulation.network().reset(leader, early);
        cluster.restart(late);
        return change;
    }

    /** The request to add a member fails at its deadline, but the change is in the log and takes effect later. */
    @Test
    void theVersionDoesNotRiseWhileAnOlderBuildMayStillBeAdded() {
        PeerId leader = startAlmostUpgraded();
        PeerId last = cluster.peers().getFirst();
        PeerId waiting = cluster.peers().get(3);
        others(waiting, last).forEach(peer -> node(peer).disk().stall(Duration.ofSeconds(3)));

        var _ = cluster.changeMembership(leader, members -> members.withVoter(waiting, ""));
        run(1_000);
        restartAs(last, 2);
        run(10_000);

        assertThat(cluster.halted()).isEmpty();
        assertThat(cluster.status(leader).membership().voters()).contains(waiting);
        assertThat(version(leader)).isEqualTo(1);
        restartAs(waiting, 2);
        awaitVersion(2);
    }

    @Test
    void theVersionRisesAfterAnAdditionThatNeverBegan() {
        PeerId leader = startAlmostUpgraded();
        PeerId last = cluster.peers().getFirst();
        PeerId waiting = cluster.peers().get(3);
        simulation.network().isolate(last);
        var _ = cluster.transferLeadership(leader, last);
        run(10);
        assertThat(failureOf(cluster.changeMembership(leader, members -> members.withVoter(waiting, ""))))
                .isInstanceOf(ConsensusException.ChangeRefused.class);
        run(3_000);

        simulation.network().heal();
        restartAs(last, 2);

        runUntil(() -> version(leader) == 2);
    }

    /** n1 and n4, which waits to join, have the old build. Returns the leader, n2. */
    private PeerId startAlmostUpgraded() {
        options.requestTimeout(Duration.ofMillis(500));
        startOld(4, 1, 1);
        cluster.peers().subList(1, 3).forEach(peer -> restartAs(peer, 2));
        run(3_000);
        PeerId leader = cluster.peers().get(1);
        cluster.await(cluster.transferLeadership(cluster.awaitLeader(SOON), leader), SOON);
        run(500);
        return leader;
    }

    @Test
    void theStateMachineLearnsTheVersionBeforeItRestoresASnapshot() {
        PeerId leader = startOld(3, 0, 1);
        cluster.peers().forEach(peer -> restartAs(peer, 2));
        awaitVersion(2);
        propose(leader, "x");
        checkpoint(leader);
        List<String> calls = new ArrayList<>();
        hooks(leader).version = version -> calls.add("version " + version);
        hooks(leader).restore = () -> calls.add("restore");
        restartAs(leader, 3);
        runUntil(() -> cluster.replica(leader).map(Replica::status).isPresent());
        assertThat(calls).containsExactly("version 2", "restore");
        assertAllAgree();
    }

    @Test
    void aWitnessNeedsNoVersionOfTheApplication() {
        PeerId witness = PeerId.of("n3");
        prepare(3, 1);
        cluster.witnesses(witness)
                .options(peer -> ReplicaOptions.builder()
                        .version(peer.equals(witness) ? 1 : 2)
                        .build())
                .start();
        PeerId leader = cluster.awaitLeader(SOON);
        runUntil(() -> cluster.status(leader).version().application() == 2);
        assertThat(cluster.halted()).isEmpty();
    }
}
