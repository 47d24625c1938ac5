// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.examples.Protocol;
import io.consenso.testkit.trace.Trace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Tests that the scripts do what their names say, and runs {@code regression-cases.txt}. */
class ExploreTest {
    private static final Pattern LINE =
            Pattern.compile("--script=(\\S+) --engine=(\\S+) --leases=(on|off) --seed=(\\d+) --case='(.*)'");

    /** The seeds that follow each other give every layout and load. */
    private static final int SEEDS = 4;

    private static final Map<String, String> EVENTS = Map.ofEntries(
            Map.entry("form", "first HelloConfirmed"),
            Map.entry("grow-1-3", "fetches a snapshot"),
            Map.entry("grow-3-5", ": [n1, n2, n3, n4, n5] committed"),
            Map.entry("shrink-5-3", "[n3, n4, n5] committed"),
            Map.entry("shrink-3-1", ": [n1] committed"),
            Map.entry("replace-follower", ": [n1, n2, n4] committed"),
            Map.entry("replace-leader", "n1 hands over"),
            Map.entry("replace-all", "[n4, n5, n6] committed"),
            Map.entry("replace-disk", ": [n1, n2] committed"),
            Map.entry("hand-over", "n2 elected"),
            Map.entry("add-witness", "witnesses [n3] committed"),
            Map.entry("remove-witness", ": [n1, n2, n4] committed"),
            Map.entry("replace-witness", "witnesses [n4] committed"),
            Map.entry("sleep", "first Asleep"),
            Map.entry("raise-version", "version raised"),
            Map.entry("restore", ": [n3, n4] committed"),
            Map.entry("auto-found", "first HelloConfirmed"),
            Map.entry("auto-grow-3-5", ": [n1, n2, n3, n4] committed"),
            Map.entry("auto-shrink-3-1", "n1 hands over"),
            Map.entry("auto-replace-all", ": [n4, n5, n6] committed"),
            Map.entry("auto-replace-disk", ": [n1, n2] committed"),
            Map.entry("auto-lists-differ", ": [n1, n2, n4] committed"));

    @TestFactory
    @Tag("long")
    Stream<DynamicTest> eachScriptReachesItsEvents() {
        return Script.ALL.stream()
                .map(script -> DynamicTest.dynamicTest(script.name(), () -> {
                    for (Protocol protocol : Protocol.values()) {
                        Run.Outcome outcome = Run.of(Case.parse(new Subject(script, protocol, false), 0, ""));
                        assertThat(outcome.violation()).isEmpty();
                        assertThat(String.join("\n", outcome.phases())).contains(EVENTS.get(script.name()));
                    }
                }));
    }

    /** Each way to start, with another first change and kind of voters. */
    @TestFactory
    Stream<DynamicTest> eachWayToStartCompletes() {
        return complete(Stream.of(
                        "voters+replace+flexible",
                        "late+grow",
                        "late-join+shrink+witness",
                        "late-auto+stay",
                        "late-removed+replace",
                        "join+stay+witness",
                        "auto+shrink",
                        "restore+stay",
                        "recover+shrink",
                        "migrate+replace",
                        "upgrade+grow+witness")
                .map(Script::named));
    }

    @Tag("long")
    @TestFactory
    Stream<DynamicTest> eachStartCompletesWithEachFirstChange() {
        return complete(Script.STARTS.stream());
    }

    private static Stream<DynamicTest> complete(Stream<Script> scripts) {
        return scripts.map(script -> DynamicTest.dynamicTest(
                script.name(),
                () -> Stream.of(Protocol.values())
                        .filter(script::runsOn)
                        .forEach(protocol -> assertThat(Run.of(Case.parse(new Subject(script, protocol, false), 0, ""))
                                        .violation())
                                .isEmpty())));
    }

    @Test
    void theReplacementOfADiskEndsWithItsVote() {
        Subject subject = new Subject(Script.named("hand-over"), Protocol.RAFT, false);
        Run.Outcome outcome = Run.of(Case.parse(subject, 0, "replace:n3@1 late:n2@0-"));

        assertThat(outcome.violation()).isEmpty();
        assertThat(String.join("\n", outcome.phases()))
                .containsSubsequence("[n1, n2] committed", "[n1, n2, n3] committed");
    }

    @TestFactory
    Stream<DynamicTest> theRegressionCasesPass() throws IOException {
        List<String> lines = Files.readAllLines(Path.of("src/test/resources/regression-cases.txt"));
        return lines.stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> DynamicTest.dynamicTest(line, () -> {
                    Matcher parts = LINE.matcher(line);
                    assertThat(parts.matches()).isTrue();
                    Subject subject = new Subject(
                            Script.named(parts.group(1)),
                            Protocol.named(parts.group(2)),
                            parts.group(3).equals("on"));
                    long first = Long.parseLong(parts.group(4));
                    LongStream.range(first, first + SEEDS)
                            .mapToObj(seed -> Case.parse(subject, seed, parts.group(5)))
                            .forEach(known -> assertThat(Run.of(known).violation())
                                    .as("%s", known)
                                    .isEmpty());
                }));
    }

    @Test
    void aCaseRunsTheSameEachTime() {
        Case explored = Case.parse(
                new Subject(Script.named("replace-leader"), Protocol.PAXOS, true),
                3,
                "hang:n1@3-6 pause:n2@4 compact:n3@5 late:n4@2- lose:Accept:n1/n3@1-4 restart:n3@7");
        Trace first = Trace.hashOnly();
        Trace second = Trace.hashOnly();
        assertThat(Run.traced(explored, first)).isEqualTo(Run.traced(explored, second));
        assertThat(first.hash()).isEqualTo(second.hash());
    }

    @Test
    void eachKindOfFaultAtTheLeaderCausesAnElection() {
        Subject subject = new Subject(Script.named("grow-3-5"), Protocol.RAFT, false);
        for (String faults : List.of(
                "down:n1@0-",
                "hang:n1@0-",
                "restart:n1@0",
                "empty:n1@0",
                "pause:n1@0",
                "cut:n1/n2,n3@0-",
                "mute:n1/n2,n3@0-")) {
            // A fault in a late phase keeps the phases counted.
            Run.Outcome outcome = Run.of(Case.parse(subject, 0, faults + " compact:n5@30"));
            assertThat(String.join("\n", outcome.phases())).as(faults).contains(" elected");
        }
    }

    @Test
    void onlyTheNamedMessageIsLost() {
        Subject subject = new Subject(Script.named("grow-3-5"), Protocol.RAFT, false);
        assertThat(String.join(
                        "\n",
                        Run.of(Case.parse(subject, 0, "lose:HelloConfirmed:n4/n1@0-"))
                                .phases()))
                .doesNotContain("appended");
        assertThat(String.join(
                        "\n",
                        Run.of(Case.parse(subject, 0, "lose:Forward:n4/n1@0-")).phases()))
                .contains("appended");
    }

    @Test
    void aGroupWithoutAMajorityNeedNotServe() {
        Subject subject = new Subject(Script.named("hand-over"), Protocol.RAFT, false);
        for (String faults : List.of("down:n1,n2@0-", "empty:n1,n2@0", "hang:n2@0- empty:n3@0")) {
            assertThat(Run.of(Case.parse(subject, 0, faults)).violation())
                    .as(faults)
                    .isEmpty();
        }
    }

    @Test
    void aLeaderThatOnlyHearsAQuorumNeedNotServe() {
        Subject subject = new Subject(Script.named("shrink-5-3"), Protocol.PAXOS, false);
        for (String faults : List.of("hang:n2@0- cut:n1/n3,n4@0-", "lose:Accept:n1/n2,n3,n4@0-")) {
            assertThat(Run.of(Case.parse(subject, 0, faults)).violation())
                    .as(faults)
                    .isEmpty();
        }
    }

    @Test
    void theRemainingSubjectsShareTheTimeOfAllThreads() {
        assertThat(Stream.of(6, 5, 4, 2, 1).map(left -> Explore.shareNanos(60, left, 2)))
                .containsExactly(20L, 20L, 30L, 60L, 60L);
    }

    @Test
    void aContinuedExplorationGoesOnWithTheNextFamily() {
        Subject subject = new Subject(Script.named("hand-over"), Protocol.RAFT, false);
        Exploration exploration = new Exploration(subject, List.of("single", "outage"), Part.WHOLE, 1);
        exploration.run(1, 1, _ -> {});
        exploration.run(2, 1, _ -> {});
        assertThat(exploration.shares()).hasSize(2).allMatch(share -> share.contains(" 1 cases "));
    }

    @Test
    void wrongOptionsAreRefused() {
        for (String option : List.of(
                "--script=x",
                "--engine=x",
                "--leases=x",
                "--family=x",
                "--cases=0",
                "--threads=0",
                "--part=3/2",
                "--part=0/2",
                "--case=down:n9@0-")) {
            assertThat(Explore.execute(option)).as(option).isEqualTo(2);
        }
    }
}
