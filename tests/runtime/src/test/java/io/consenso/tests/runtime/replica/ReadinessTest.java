// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.Work;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests that a replica is ready only when it has caught up. */
class ReadinessTest extends ReplicaTest {
    private boolean isReady(PeerId peer) {
        return cluster.replica(peer).filter(one -> one.health().isReady()).isPresent();
    }

    private void awaitAllReady() {
        runUntil(() -> cluster.peers().stream().allMatch(this::isReady));
    }

    private void restartSlowly(PeerId peer) {
        restart(peer);
        node(peer).workTakes(Work.APPLY, Duration.ofMillis(20));
    }

    private void proposeEach(PeerId leader, int count) {
        for (int i = 0; i < count; i++) {
            propose(leader, "x".repeat(1_000));
        }
    }

    @Test
    void aRestartedMemberIsReadyOnlyWithAllThatWasCommittedBefore() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        awaitAllReady();
        cluster.crash(follower);
        proposeEach(leader, 30);

        restartSlowly(follower);
        runUntil(() -> replica(follower).health().problem().orElse("").equals("catches up with the leader"));
        runUntil(() -> isReady(follower));

        assertThat(texts(follower)).hasSize(30);
    }

    @Test
    void aNewMemberIsReadyOnlyWithTheEntriesAfterItsSnapshot() {
        options.trailingEntries(0);
        prepare(4, 1);
        PeerId added = cluster.peer(4);
        List<PeerId> founders = others(added);
        cluster.voters(_ -> founders).joining(List.of(added)).start();
        runUntil(() -> cluster.leader().isPresent());
        PeerId leader = cluster.leader().orElseThrow();
        proposeEach(leader, 10);
        checkpoint(leader);
        proposeEach(leader, 20);
        node(added).workTakes(Work.APPLY, Duration.ofMillis(20));

        var _ = cluster.changeMembership(leader, members -> members.withVoter(added, ""));
        runUntil(() -> isReady(added));

        assertThat(texts(added)).hasSize(30);
    }

    @Test
    void aMemberThatFetchesASnapshotCatchesUpAgain() {
        options.trailingEntries(0);
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        awaitAllReady();
        simulation.network().isolate(follower);
        proposeEach(leader, 10);
        others(follower).forEach(this::checkpoint);
        proposeEach(leader, 20);
        node(follower).workTakes(Work.APPLY, Duration.ofMillis(20));

        simulation.network().heal();
        runUntil(() -> cluster.status(follower).snapshotIndex() > 0);
        runUntil(() -> isReady(follower));

        assertThat(texts(follower)).hasSize(30);
    }

    @Test
    void afterARestartOfAllTheLeaderIsReadyOnlyWithItsWholeLog() {
        proposeEach(start(3), 30);
        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(this::restartSlowly);

        runUntil(() -> cluster.peers().stream().anyMatch(this::isReady));

        assertThat(cluster.peers())
                .filteredOn(this::isReady)
                .allMatch(peer -> texts(peer).size() == 30);
    }

    @Test
    void aLeaderThatReplaysShowsItsProgressButNotToTheAutopilot() {
        proposeEach(start(3), 200);
        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(this::restartSlowly);
        runUntil(() -> cluster.leader().isPresent());
        PeerId leader = cluster.leader().orElseThrow();
        Set<String> shown = new HashSet<>();
        Set<String> reported = new HashSet<>();

        runUntil(() -> {
            replica(leader).health().problem().ifPresent(shown::add);
            replica(leader).healthWithoutAdvice().problem().ifPresent(reported::add);
            return isReady(leader);
        });

        assertThat(reported).containsExactly("leads, and still applies its own log");
        assertThat(shown)
                .contains("leads, and still applies its own log; entries left to apply: at most 100")
                .contains("leads, and still applies its own log; entries left to apply: at most 90")
                .noneMatch(text -> text.matches(".*at most [1-9][1-9].*"));
    }

    @Test
    void aMemberThatLagsUnderLoadStaysReady() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        awaitAllReady();
        node(follower).workTakes(Work.APPLY, Duration.ofMillis(20));

        for (int i = 0; i < 50; i++) {
            propose(leader, "a");
            assertThat(isReady(follower)).isTrue();
        }

        assertThat(texts(follower)).hasSizeLessThan(40);
    }

    @Test
    void membersAndAWitnessBecomeReadyInASleepingGroupThatLosesFramesAndItSleepsAgain() {
        options.sleepAfter(Duration.ofMillis(100));
        prepare(3, 1);
        PeerId leader = cluster.witnesses(cluster.peer(3)).start().awaitLeader(SOON);
        propose(leader, "a");
        simulation.network().options(LinkOptions.reliable().withLoss(0.3));
        for (PeerId peer : cluster.peers()) {
            run(2_000);
            cluster.crash(peer);
            restart(peer);
            awaitAllReady();
        }
        simulation.network().options(LinkOptions.reliable());

        run(10_000);
        long sent = simulation.network().sent();
        run(10_000);
        assertThat(simulation.network().sent()).isEqualTo(sent);
        assertThat(cluster.peers()).allMatch(this::isReady);
    }
}
