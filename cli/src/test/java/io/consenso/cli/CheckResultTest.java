// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.client.StateDigest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckResultTest {
    private static final List<PeerId> IDS = List.of(PeerId.of("a"), PeerId.of("b"), PeerId.of("c"), PeerId.of("d"));
    private static final Membership GROUP = Membership.of(IDS.subList(0, 3)).withLearner(IDS.get(3), "");

    /** Each letter is the digest of a member, and a hyphen means that it has none. The fourth member is a learner. */
    private static CheckResult resultOf(String letters, Divergences.Report... reports) {
        Map<PeerId, StateDigest> digests = new LinkedHashMap<>();
        for (int i = 0; i < letters.length(); i++) {
            Optional<String> value = Optional.of(letters.substring(i, i + 1)).filter(letter -> !letter.equals("-"));
            digests.put(
                    IDS.get(i), new StateDigest(value, value.isEmpty() ? Optional.of("no answer") : Optional.empty()));
        }
        return CheckResult.of(7, GROUP, digests, List.of(reports));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            xxxx | 0 | All members have the same state at entry 7.
            xyxx | 5 | The state of b differs from the majority at entry 7.
            xxxy | 5 | The state of d differs from the majority at entry 7.
            xxyy | 5 | The state of c differs from the majority at entry 7.
            xyzx | 5 | The states differ at entry 7, and none has a majority.
            xy-x | 5 | The states differ at entry 7, and none has a majority.
            xx-x | 4 | Not checked: c.
            ---- | 4 | Not checked: a, b, c, d.
            """)
    void onlyAMajorityOfTheVotersNamesTheOddMember(String digests, int exitCode, String line) {
        assertThat(resultOf(digests).lines()).contains(line);
        assertThat(resultOf(digests).exitCode()).isEqualTo(exitCode);
    }

    @Test
    void onlyTheTextThatReleasedBuildsSendDuringASnapshotRepeatsTheCheck() {
        StateDigest busy = new StateDigest(Optional.empty(), Optional.of("it was writing a snapshot; try again"));

        assertThat(CheckResult.of(7, GROUP, Map.of(IDS.getFirst(), busy), List.of())
                        .isWorthRepeating())
                .isTrue();
        assertThat(resultOf("xx-x").isWorthRepeating()).isFalse();
    }

    @Test
    void aMemberThatHasHaltedForItsResultsIsNamed() {
        CheckResult result = resultOf("xx-x", new Divergences.Report("c", 3, true, true, false, "a"));

        assertThat(result.lines()).contains("The results of c differ from the majority from entry 3 on.");
        assertThat(result.exitCode()).isEqualTo(Consenso.DIFFERENT);
    }

    @Test
    void aVoteReplacesWhatTheOddMemberSaysOfTheOthers() {
        Divergences.Report vote = new Divergences.Report("c", 3, true, true, false, "b");

        assertThat(Divergences.merge(List.of(
                        new Divergences.Report("a", 3, true, false, false, "c"),
                        new Divergences.Report("c", 3, true, false, false, "a"),
                        vote)))
                .containsExactly(vote);
    }
}
