// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.tests.runtime.fixture.Warnings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TimerTest extends NotesTest {
    @Test
    void anIdleGroupFiresTimersOnTimeAndInOrder() {
        PeerId leader = start(3, 1);
        execute(leader, "note start");
        execute(leader, "in 3000 b note late");
        execute(leader, "in 1000 a note early");
        run(900);
        assertThat(cluster.machine(leader).texts()).containsExactly("start");
        run(2_300);
        assertNotes("start", "early", "late");
        Map<String, Long> timeOf = cluster.machine(leader).timeOf;
        assertThat(timeOf.get("early") - timeOf.get("start")).isBetween(1_000L, 1_050L);
    }

    @Test
    void aTimerCanBeReplacedAndCancelled() {
        PeerId leader = start(3, 1);
        execute(leader, "in 500 a note first");
        execute(leader, "in 900 a note second");
        execute(leader, "in 500 b note cancelled");
        assertThat(execute(leader, "cancel b")).isEqualTo("true");
        run(2_000);
        assertThat(execute(leader, "cancel a")).isEqualTo("false");
        assertNotes("second");
    }

    @Test
    void aRejectedCommandChangesNoTimer() {
        PeerId leader = start(3, 1);
        execute(leader, "in 500 a note kept");
        for (String command : List.of("cancel a", "in 100 a note replaced", "in 100 b note added")) {
            assertThatThrownBy(() -> execute(leader, "fail " + command)).hasMessage("as asked");
        }
        run(2_000);
        assertNotes("kept");
    }

    @Test
    void eachTimerThatThrowsIsLoggedOrCounted() {
        PeerId leader = start(1, 1);
        assertThatThrownBy(() -> execute(leader, "in no number")).isInstanceOf(RuntimeException.class);
        try (Warnings warnings = new Warnings()) {
            for (int i = 0; i < 13; i++) {
                execute(leader, "in 100 t" + i + (i % 2 == 0 ? " in no number" : " fail note x"));
            }
            run(1_000);
            assertThat(warnings.take()).hasSize(10).allMatch(line -> line.matches(".*the timer 't\\d' threw.*"));
            run(60_000);
            assertThat(warnings.take()).singleElement().asString().contains("3 more timers threw", "'t12'");
            execute(leader, "in 100 again fail note x");
            run(1_000);
            assertThat(warnings.take()).singleElement().asString().contains("the timer 'again' threw");
        }
    }

    @Test
    void aTimerWakesASleepingGroup() {
        PeerId leader = start(3, 1);
        execute(leader, "in 100000 a note awake");
        run(30_000);
        long sent = simulation.network().sent();
        run(69_000);
        assertThat(simulation.network().sent()).isEqualTo(sent);
        run(1_200);
        assertThat(cluster.machine(leader).texts()).containsExactly("awake");
        assertNotes("awake");
    }

    @Test
    void aTimerSurvivesASnapshotARestartOfAllAndALostLeader() {
        PeerId leader = start(3, 1);
        execute(leader, "in 10000 a note once");
        run(500);
        cluster.peers().forEach(this::checkpoint);
        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(cluster::restart);
        PeerId next = cluster.awaitLeader(SOON);
        cluster.crash(next);
        run(11_000);
        cluster.restart(next);
        run(1_000);
        assertNotes("once");
    }

    @Test
    void aTimerThatIsAlreadyDueFiresInTheNextEntry() {
        PeerId leader = start(3, 1);
        execute(leader, "in -5 a in 0 b note twice removed");
        run(100);
        assertNotes("twice removed");
    }

    @Test
    @Tag("slow")
    void theTimersOfAGroupAreLimited() {
        PeerId leader = start(1, 1);
        String command = "x".repeat(1_000_000);
        for (int i = 0; i < 33; i++) {
            execute(leader, "in 1000000 t" + i + " " + command);
        }
        assertThatThrownBy(() -> execute(leader, "in 1000000 another " + command))
                .hasMessageContaining("too many timers");
        execute(leader, "in 1000000 t0 " + command);
    }

    @Test
    void aTimerFiresIfTheLeaderOfASleepingGroupIsCutOff() {
        PeerId leader = start(3, 1);
        execute(leader, "in 100000 a note awake");
        run(30_000);
        simulation.network().isolate(leader);
        run(80_000);

        assertThat(others(leader))
                .allSatisfy(peer -> assertThat(cluster.machine(peer).texts()).containsExactly("awake"));
    }

    @Test
    void aWitnessFollowsASnapshotWithTimers() {
        options.trailingEntries(0);
        prepare(3, 1);
        PeerId witness = cluster.peer(3);
        cluster.witnesses(witness).start();
        cluster.awaitLeader(SOON);
        cluster.crash(witness);
        execute(cluster.peer(1), "in 5000 a note once");
        others(witness).forEach(this::checkpoint);
        cluster.restart(witness);
        run(6_000);

        assertThat(cluster.halted()).isEmpty();
        assertThat(cluster.machine(cluster.peer(1)).texts()).containsExactly("once");
    }
}
