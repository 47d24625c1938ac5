// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WrongClockTest extends NotesTest {
    private static final Duration MONTH = Duration.ofDays(30);
    private static final List<Duration> ERRORS = List.of(MONTH, MONTH.negated());
    private static final String IN_A_WEEK = "in " + Duration.ofDays(7).toMillis() + " week note week";

    private void step(PeerId peer, Duration by) {
        node(peer).clock().stepWall(by);
    }

    private void lead(PeerId next) {
        PeerId leader = cluster.awaitLeader(SOON);
        run(500);
        cluster.await(node(leader).call(() -> replica(leader).admin().transferLeadership(next)), SOON);
    }

    /** Checks that the next command has the time of a right clock, and that a timer is on time. */
    private void assertTimeIsRight(PeerId right) {
        String name = "n" + simulation.now();
        long before = node(right).host().wallMillis();
        execute(right, "note " + name);
        assertThat(cluster.machine(right).timeOf.get(name))
                .isBetween(before - 100, node(right).host().wallMillis() + 100);
        execute(right, "in 1000 second note after" + name);
        run(800);
        assertThat(cluster.machine(right).texts()).doesNotContain("week", "after" + name);
        run(500);
        assertThat(cluster.machine(right).texts()).contains("after" + name);
    }

    private List<PeerId> recordReceiversOfClockFrames() {
        List<PeerId> receivers = new ArrayList<>();
        simulation.network().filter((_, to, group, frame) -> {
            if (group.equals(GROUP) && Envelope.Kind.CLOCK.isOf(frame)) {
                receivers.add(to);
            }
            return Verdict.DELIVER;
        });
        return receivers;
    }

    @Test
    void aJumpOfTheLeadersClockDoesNotEnterTheLog() {
        for (Duration error : ERRORS) {
            PeerId leader = start(3, 1);
            PeerId right = others(leader).getFirst();
            execute(right, IN_A_WEEK);
            step(leader, error);
            assertTimeIsRight(right);
            assertThat(cluster.machine(right).expiredSessions).isZero();
            assertThat(replica(leader).advice().orElseThrow())
                    .contains("the clock of " + leader + " is 30 days " + (error.isNegative() ? "behind" : "ahead"));
            assertThat(replica(leader).health().isReady()).isTrue();

            step(leader, error.negated());
            assertTimeIsRight(right);
            assertThat(replica(leader).advice()).isEmpty();
        }
    }

    @Test
    void aClockThatIsWrongFromTheStartIsOutvotedAndNamed() {
        for (Duration error : ERRORS) {
            prepare(3, 1);
            PeerId wrong = cluster.peer(1);
            PeerId right = cluster.peer(2);
            step(wrong, error);
            cluster.start();
            lead(wrong);
            execute(right, IN_A_WEEK);
            assertTimeIsRight(right);
            lead(right);
            assertTimeIsRight(right);
            assertThat(replica(right).advice().orElseThrow()).contains("the clock of " + wrong + " was 30 days");
        }
    }

    @Test
    void ofTwoClocksTheOneThatContinuesTheLogCountsAlsoAfterARestart() {
        for (Duration error : ERRORS) {
            for (long seed = 1; seed <= 2; seed++) {
                start(3, seed);
                PeerId wrong = cluster.peer(1);
                PeerId right = cluster.peer(2);
                execute(right, IN_A_WEEK);
                cluster.peers().forEach(cluster::crash);
                step(wrong, error);
                cluster.restart(wrong);
                cluster.restart(right);
                lead(seed == 1 ? wrong : right);
                assertTimeIsRight(right);
            }
        }
    }

    @Test
    void aWitnessHasAVoteOnTheTime() {
        prepare(3, 1);
        PeerId wrong = cluster.peer(1);
        PeerId right = cluster.peer(2);
        step(wrong, MONTH.negated());
        cluster.witnesses(cluster.peer(3)).start();
        lead(wrong);
        assertTimeIsRight(right);
    }

    @Test
    void aLeaderThatIsCutOffLogsNoTimeThatCouldCommitLater() {
        PeerId leader = start(3, 1);
        PeerId right = others(leader).getFirst();
        execute(leader, IN_A_WEEK);
        run(200);
        others(leader).forEach(cluster::crash);
        step(leader, MONTH);
        var _ = send(leader, "note alone");
        run(5_000);
        cluster.restart(right);
        cluster.awaitLeader(SOON);
        assertTimeIsRight(right);
    }

    @Test
    void afterARealOutageTheFirstEntryHasTheNewTime() {
        for (int size : List.of(1, 2, 3)) {
            PeerId leader = start(size, 1);
            execute(leader, IN_A_WEEK);
            cluster.peers().forEach(cluster::crash);
            cluster.peers().forEach(peer -> step(peer, MONTH));
            cluster.peers().stream().limit(2).forEach(cluster::restart);
            PeerId next = cluster.awaitLeader(SOON);
            long before = node(next).host().wallMillis();
            execute(next, "note first");
            assertThat(cluster.machine(next).texts()).containsExactly("week", "first");
            assertThat(cluster.machine(next).timeOf.get("first")).isGreaterThanOrEqualTo(before);
        }
    }

    @Test
    void aGroupWithAWrongClockSleepsAndWakesForItsTimer() {
        for (Duration error : ERRORS) {
            for (boolean isLeaderWrong : List.of(true, false)) {
                PeerId leader = start(3, 1);
                execute(leader, "in 200000 a note awake");
                run(30_000);
                step(isLeaderWrong ? leader : others(leader).getFirst(), error);
                run(70_000);
                long sent = simulation.network().sent();
                run(99_000);
                assertThat(simulation.network().sent()).isEqualTo(sent);
                assertThat(cluster.machine(leader).texts()).isEmpty();
                run(1_300);
                assertThat(cluster.machine(leader).texts()).containsExactly("awake");
            }
        }
    }

    @Test
    void aClockThatDriftsWhileTheGroupSleepsDoesNotEnterTheLog() {
        for (int partsPerMillion : List.of(200, -200)) {
            for (int caller = 0; caller < 3; caller++) {
                PeerId leader = start(3, 1);
                PeerId right = others(leader).getFirst();
                PeerId peer = List.of(leader, right, REMOTE).get(caller);
                execute(peer, "note before");
                node(leader).clock().drift(partsPerMillion);
                run(Duration.ofDays(1).toMillis());
                long before = node(right).host().wallMillis();
                execute(peer, "note after");
                assertThat(node(right).host().wallMillis() - before).isLessThan(100);
                assertNotes("before", "after");
                assertThat(cluster.machine(right).timeOf.get("after")).isBetween(before - 100, before + 100);
            }
        }
    }

    @Test
    void aClockThatDriftsWhileTheGroupSleepsFiresNoTimerEarly() {
        PeerId leader = start(3, 1);
        execute(leader, "in 3600000 a note awake");
        node(leader).clock().drift(2_000);
        run(3_599_000);
        assertThat(cluster.machine(leader).texts()).isEmpty();
        run(1_200);
        assertThat(cluster.machine(leader).texts()).containsExactly("awake");
    }

    @Test
    void anOldComparisonDoesNotWakeAGroupWhoseLeaderCallsAMemberThatIsDown() {
        PeerId leader = start(3, 1);
        execute(leader, "note a");
        cluster.crash(others(leader).getFirst());
        run(59_000);
        List<PeerId> receivers = recordReceiversOfClockFrames();
        run(Duration.ofHours(1).toMillis());
        assertThat(receivers).isEmpty();
    }

    /** Both clocks of a virtual machine can stand still while it is suspended. */
    @Test
    void aFormerLeaderComparesItsClockAgain() {
        PeerId former = start(3, 1);
        PeerId right = others(former).getFirst();
        execute(former, "note first");
        lead(right);
        node(former).clock().drift(-500_000);
        run(40_000);
        node(former).clock().drift(0);
        size(right, ReadMode.LINEARIZABLE);
        run(2_000);
        long before = node(right).host().wallMillis();
        lead(former);
        execute(former, "note again");
        assertThat(cluster.machine(former).timeOf.get("again")).isGreaterThan(before);
    }

    @Test
    void clocksThatAreWrongInTurnDoNotEnterTheLog() {
        PeerId leader = start(3, 1);
        execute(leader, IN_A_WEEK);
        for (Duration error : ERRORS) {
            for (PeerId wrong : cluster.peers()) {
                step(wrong, error);
                assertTimeIsRight(others(wrong).getFirst());
                lead(wrong);
                assertTimeIsRight(others(wrong).getFirst());
                step(wrong, error.negated());
            }
        }
    }

    @Test
    void writesNeedNoFramesForTheClocks() {
        PeerId leader = start(3, 1);
        run(500);
        List<PeerId> receivers = recordReceiversOfClockFrames();
        note(leader, 0, 20);
        assertThat(receivers).isEmpty();
    }

    @Test
    void theAdviceShowsALogTimeThatIsAhead() {
        PeerId leader = start(3, 1);
        cluster.peers().forEach(peer -> step(peer, MONTH));
        execute(leader, "note ahead");
        cluster.peers().forEach(peer -> step(peer, MONTH.negated()));
        execute(leader, "note back");
        run(200);
        assertThat(cluster.peers())
                .allSatisfy(peer ->
                        assertThat(replica(peer).advice().orElseThrow()).contains("the log time is 30 days ahead"));
        cluster.peers().forEach(peer -> step(peer, MONTH));
        assertThat(replica(leader).advice()).isEmpty();
    }

    @Tag("long")
    @Test
    void aTrialPassesWithALeaderWhoseClockIsAhead() {
        runTrials("2s clock-jump leader =7200");
    }

    @Tag("long")
    @Test
    void aTrialPassesWithAClockThatIsBehindFromTheStart() {
        runTrials("0s clock-jump n1 =-7200");
    }

    private void runTrials(String schedule) {
        for (long seed = 1; seed <= 6; seed++) {
            Trial.of(engine(), RegisterMachine::new)
                    .replicas(3)
                    .workload(Workload.registers(3))
                    .faultyFor(Duration.ofSeconds(5))
                    .schedule(FaultSchedule.parse(schedule))
                    .runOnce(seed);
        }
    }
}
