// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.cli.internal.RecoveryPlan;
import io.consenso.cli.internal.SurvivingCopy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RecoveryPlanTest {
    private static final String GROUP = "orders.0-of-1";

    /** Each letter is a voter, and a blank separates the two sides of a joint change. */
    private static SurvivingCopy copy(String node, String voters, SurvivingCopy.LogEnd log, Long... histories) {
        List<List<String>> quorums = Stream.of(voters.split(" ", -1))
                .map(side -> side.chars().mapToObj(Character::toString).toList())
                .toList();
        return new SurvivingCopy(
                GROUP, node, 7, List.of(histories), voters.contains(node), Map.of(), quorums, 0, log, null, null);
    }

    private static SurvivingCopy.LogEnd at(long epoch, long index) {
        return new SurvivingCopy.LogEnd(epoch, index, 0, 0);
    }

    /** Also checks that the order in which a node has heard the others does not matter. */
    private static String plan(SurvivingCopy... copies) {
        Set<String> nodes = Set.of("a", "b", "c", "d", "e");
        List<SurvivingCopy> all = new ArrayList<>(List.of(copies));
        List<RecoveryPlan> plans = RecoveryPlan.ofAll("orders", all, nodes);
        Collections.reverse(all);
        assertThat(RecoveryPlan.ofAll("orders", all, nodes)).isEqualTo(plans);
        return plans.get(1).line().orElse("");
    }

    @Test
    void theMostRecentLogSaysWhoVotes() {
        assertThat(plan(copy("a", "abc", at(1, 5)), copy("d", "cde", at(1, 9)), copy("e", "cde", at(1, 8))))
                .isEmpty();
        assertThat(plan(copy("a", "abc", at(1, 5)), copy("b", "bcd", at(1, 9)))).contains("continues on b", "[a]");
        assertThat(plan(copy("a", "abc", at(1, 5)), copy("b", "abc bcd", at(1, 9))))
                .contains("continues on b");
        assertThat(plan(copy("a", "bcd", at(1, 5)))).contains("no member has survived");
    }

    @Test
    void theEpochCountsBeforeTheIndexButNotBeforeCommittedEntries() {
        assertThat(plan(copy("a", "abcde", at(3, 5)), copy("b", "abcde", at(2, 9))))
                .contains("continues on a", "after entry 5");
        assertThat(plan(copy("a", "abcde", at(3, 5)), copy("b", "abcde", at(3, 5))))
                .contains("continues on b");
        SurvivingCopy withGaps = copy("a", "abcde", new SurvivingCopy.LogEnd(3, 10, 2, 7));
        assertThat(plan(withGaps)).contains("and 7 earlier entries");
        assertThat(plan(withGaps, copy("b", "abcde", new SurvivingCopy.LogEnd(3, 9, 9, 0))))
                .contains("continues on b");
    }

    @Test
    void laterEntriesDoNotMakeUpForGaps() {
        SurvivingCopy complete = copy("b", "abcde", new SurvivingCopy.LogEnd(3, 9, 9, 0));
        assertThat(plan(copy("a", "abcde", new SurvivingCopy.LogEnd(3, 20, 2, 7)), complete))
                .contains("continues on b");
        assertThat(plan(copy("a", "abcde", new SurvivingCopy.LogEnd(3, 10, 0, 7)), copy("b", "abcde", at(3, 9))))
                .contains("continues on b");
    }

    @Test
    void aLogThatLacksCommittedEntriesDoesNotSayWhoVotes() {
        SurvivingCopy.LogEnd complete = new SurvivingCopy.LogEnd(3, 9, 9, 0);
        SurvivingCopy withGaps = copy("a", "abc", new SurvivingCopy.LogEnd(3, 20, 2, 7));
        assertThat(plan(withGaps, copy("d", "cde", complete), copy("e", "cde", complete)))
                .isEmpty();
    }

    @Test
    void theOperatorLearnsOfALeavingCopyThatIsAhead() {
        assertThat(plan(copy("a", "bcd", at(1, 900)), copy("b", "abc", at(1, 5))))
                .contains("is not recovered", "the copy on a");
        assertThat(plan(copy("e", "bcd", at(1, 9)), copy("b", "bcd", at(1, 9)))).contains("continues on b");
    }

    @Test
    void aLearnerMustTakePartBecauseItMayVoteByNow() {
        SurvivingCopy stale = new SurvivingCopy(
                GROUP,
                "a",
                7,
                List.of(),
                true,
                Map.of("a", "", "b", "", "f", ""),
                List.of(List.of("a", "b")),
                0,
                at(1, 5),
                null,
                null);
        assertThatThrownBy(() -> plan(stale)).hasMessageStartingWith("[f] hold copies, too");
    }

    @Test
    void aRepetitionCompletesAnInterruptedRecovery() {
        assertThat(plan(copy("a", "a", at(4, 6), 1L), copy("b", "abcde", at(2, 9))))
                .endsWith("before; its copies on [b] are moved aside");
    }

    @Test
    void theOperatorChoosesBetweenHistoriesThatBothWork() {
        SurvivingCopy recovered = copy("a", "a", at(4, 6), 1L);
        assertThat(plan(recovered, copy("b", "b", at(4, 6), 2L))).contains("different groups or histories");
        assertThat(plan(recovered, copy("b", "abc", at(1, 6)), copy("c", "abc", at(1, 6))))
                .contains("different groups or histories");
    }

    @Test
    void aDamagedCopyMattersOnlyWithoutAMajority() {
        SurvivingCopy damaged = new SurvivingCopy(
                GROUP, "c", 0, List.of(), false, Map.of(), List.of(), 0, at(0, 0), null, "bad checksum");
        assertThat(plan(damaged, copy("a", "abc", at(1, 5)))).contains("is not recovered", "bad checksum");
        assertThat(plan(damaged, copy("a", "abc", at(1, 5)), copy("b", "abc", at(1, 5))))
                .isEmpty();
    }
}
