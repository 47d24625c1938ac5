// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.runtime.internal.core.log.StartChecks;
import io.consenso.runtime.proto.Continuation;
import io.consenso.runtime.proto.GroupConfig;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests how the members of the first site learn that the second one has taken over. */
class TakeOverTest extends SitesTest {
    private void cutSites() {
        simulation.network().partition(FIRST);
    }

    private void assertFirstSiteHasEnded() {
        for (PeerId peer : FIRST) {
            assertThat(cluster.isHalted(peer)).as(peer.value()).isTrue();
            assertThat(cluster.halted().get(peer))
                    .hasStackTraceContaining("a take-over has ended the history of " + peer)
                    .hasStackTraceContaining("by order of alice");
        }
    }

    private void assertFirstSiteServesNothingAfterItsStart() {
        boot(1, 2, 3);
        List<CompletableFuture<Bytes>> early = FIRST.stream()
                .filter(peer -> !cluster.isHalted(peer))
                .flatMap(peer -> List.of(send(peer, "spent twice"), ask(peer)).stream())
                .toList();
        run(15_000);
        assertThat(early).allMatch(CompletableFuture::isCompletedExceptionally);
        assertFirstSiteHasEnded();
    }

    @Test
    void theFirstSiteReturnsLearnsFromAPeerAndBecomesTheStandby() {
        formSites();
        FIRST.forEach(cluster::crash);
        continueInSecondSite(true);
        propose(n(5), "second");
        assertFirstSiteServesNothingAfterItsStart();

        cutSites();
        FIRST.forEach(cluster::crash);
        assertFirstSiteServesNothingAfterItsStart();
        assertThat(log(n(1)).lastIndex()).as("the data stays").isPositive();

        simulation.network().heal();
        want(Set.copyOf(cluster.peers()), SECOND, FIRST);
        wipe(1, 2, 3);
        awaitRoles(SECOND, FIRST);
        assertThat(texts(n(1))).containsExactly("first", "second");
    }

    @Test
    void aSiteThatWasOnlyCutOffServesUntilOneMemberLearnsAndTellsTheOthers() {
        formSites();
        cutSites();
        continueInSecondSite(true);
        propose(n(1), "cannot know");

        PeerId leader = cluster.status(n(1)).leader().orElseThrow();
        simulation.network().healOneWay(leader, n(4));
        simulation.network().healOneWay(n(4), leader);
        run(10_500);
        assertFirstSiteHasEnded();
        assertThat(texts(n(4))).containsExactly("first");
    }

    @Test
    void theAdviceNamesAnEntryOnlyOfTheHistoryThatWasContinued() {
        var takeOver = Continuation.newBuilder()
                .setLastIndex(32)
                .addEndedHistories(7)
                .addEndedHistories(0)
                .build();
        var continued = GroupConfig.newBuilder()
                .addContinuations(Continuation.newBuilder().setStorageId(7));

        assertThat(StartChecks.endedHistory(n(1), continued.build(), takeOver)).contains("--since 33");
        assertThat(StartChecks.endedHistory(n(1), GroupConfig.getDefaultInstance(), takeOver))
                .contains("compare all of them")
                .doesNotContain("--since");
    }

    @Test
    void aSleepingGroupAsksToo() {
        options.sleepAfter(Duration.ofSeconds(2));
        formSites();
        run(10_000);
        cutSites();
        // As a real transport does after its idle timeout.
        FIRST.forEach(one -> SECOND.forEach(other -> simulation.network().reset(one, other)));
        continueInSecondSite(true);
        run(60_000);
        simulation.network().heal();
        run(10_500);
        assertFirstSiteHasEnded();
    }

    @Test
    void aSiteThatIsCutOffLearnsFromTheArchiveWhileItServes() {
        options.archive(new MemoryArchiveStore());
        formSites();
        cutSites();
        continueInSecondSite(true);
        for (int second = 0; second < 11 && !cluster.isHalted(n(1)); second++) {
            var _ = send(n(1), "c" + second);
            run(1_000);
        }
        assertFirstSiteHasEnded();
    }

    @Test
    void anIdleSiteLearnsFromTheArchiveWithinAMinute() {
        options.archive(new MemoryArchiveStore());
        formSites();
        cutSites();
        run(30_000);
        continueInSecondSite(true);
        run(61_000);
        assertFirstSiteHasEnded();
    }

    @Test
    void aSiteThatIsCutOffAsksTheArchiveBeforeItServes() {
        options.archive(new MemoryArchiveStore());
        formSites();
        FIRST.forEach(cluster::crash);
        cutSites();
        continueInSecondSite(true);
        assertFirstSiteServesNothingAfterItsStart();
    }

    @Test
    void aSiteThatReachesNobodyServesSoonAfterItsStart() {
        formSites();
        cluster.peers().forEach(cluster::crash);
        boot(1, 2, 3);
        long began = simulation.now();
        propose(n(1), "alone");
        assertThat(Duration.ofNanos(simulation.now() - began)).isBetween(Duration.ofSeconds(3), Duration.ofSeconds(6));
    }

    @Test
    void aMemberIsNotReadyWhileItWaitsForALearner() {
        options.requestTimeout(Duration.ofSeconds(1));
        formSites();
        PeerId follower = leader().equals(n(1)) ? n(2) : n(1);
        cluster.crash(n(6));
        cluster.crash(follower);
        cluster.restart(follower);
        run(1);
        runUntil(() -> replica(follower).health().isReady());
        CompletableFuture<Bytes> answer = ask(follower);
        runUntil(answer::isDone);
        assertThat(answer).isCompleted();
    }

    @Test
    void aPreferredLeaderTakesOverOnlyAfterItsWait() {
        options.preferredLeaders(List.of(n(1))).requestTimeout(Duration.ofSeconds(1));
        formSites();
        cluster.crash(n(6));
        // The leader looks for a preferred one every ten seconds.
        for (int seconds = 6; seconds <= 10; seconds++) {
            cluster.crash(n(1));
            run(1_000L * seconds);
            cluster.restart(n(1));
            run(1);
            runUntil(() -> replica(n(1)).status().role() == Role.LEADER);
            propose(n(2), "after " + seconds);
        }
    }

    @Test
    void aGroupWithoutAnAutopilotDoesNotWaitForALearner() {
        List<PeerId> voters = List.of(n(1), n(2), n(3));
        options.requestTimeout(Duration.ofSeconds(1));
        prepare(4, 1);
        cluster.voters(_ -> voters).joining(List.of(n(4))).start();
        run(5_000);
        cluster.await(cluster.changeMembership(leader(), members -> members.withLearner(n(4), "")), SOON);
        propose(n(1), "first");
        cluster.peers().forEach(cluster::crash);
        voters.forEach(cluster::restart);

        propose(leader(), "second");
        run(500);
        assertThat(voters).allMatch(peer -> replica(peer).health().isReady());
    }

    @Test
    void aRecoveryThatIsNoTakeOverStopsNobody() {
        options.archive(new MemoryArchiveStore());
        formSites();
        FIRST.forEach(cluster::crash);
        continueInSecondSite(false);
        boot(1, 2, 3);
        simulation.run(LONG.multipliedBy(2));
        propose(n(1), "goes on");
        assertThat(cluster.halted()).isEmpty();
    }

    @Test
    void aStandbyThatFailsAfterItsAnswerCausesNoWait() {
        formSites();
        FIRST.forEach(cluster::crash);
        boot(1, 2, 3);
        PeerId leader = leader();
        propose(leader, "after the answers");
        cluster.crash(n(4));
        simulation.network().reset(leader, n(4));
        run(100);
        long began = simulation.now();
        propose(leader, "at once");
        assertThat(Duration.ofNanos(simulation.now() - began)).isLessThan(Duration.ofMillis(100));
    }

    @Test
    void theAdviceCoversACommandInWhosePlaceTheStandbyHasAnEntryOfADeposedLeader() {
        formSites();
        PeerId deposed = leader();
        PeerId other =
                FIRST.stream().filter(peer -> !peer.equals(deposed)).findFirst().orElseThrow();
        propose(deposed, "opens a session");
        simulation.network().partition(List.of(deposed, n(4), n(5), n(6)));
        for (int i = 0; i < 10; i++) {
            var _ = send(deposed, "never committed");
            run(20);
        }
        propose(other, "acknowledged");
        long index = cluster.status(other).appliedIndex();
        FIRST.forEach(cluster::crash);
        simulation.network().heal();
        continueInSecondSite(true);
        assertFirstSiteServesNothingAfterItsStart();

        String since = cluster.halted().get(other).getMessage().replaceFirst("(?s).*--since (\\d+).*", "$1");
        assertThat(Long.parseLong(since)).isLessThanOrEqualTo(index);
    }
}
