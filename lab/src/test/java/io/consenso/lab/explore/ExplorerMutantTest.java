// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.consenso.examples.Protocol;
import io.consenso.lab.mutation.Mutant;
import io.consenso.lab.mutation.MutantLoader;
import io.consenso.lab.mutation.MutantSelection;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Tests the explorer: it must find each of these bugs in one family of cases, and name the promise that it breaks. */
class ExplorerMutantTest {
    private static final long BUDGET = 10_000;
    private static final long SEED = Long.getLong("consenso.mutants.seed", 1);

    /** @param where the script, the engine and the family */
    private record Planted(Mutant mutant, String where, String promise) {}

    private static final List<Planted> PLANTED = List.of(
            new Planted(
                    new Mutant(
                            "read-with-promises-of-the-old-voters",
                            "A leader reads only with promises of the voters that decide next.",
                            "consensus-paxos/Leading.java",
                            "return hasPromises() && state().chosen()",
                            "return state().chosen()"),
                    "grow-3-5 paxos leader-mute",
                    "linearizability"),
            new Planted(
                    new Mutant(
                            "stalled-leader-stays",
                            "A leader that cannot commit steps down if the others can.",
                            "consensus-api/CommitWatch.java",
                            "engine.stepDownAndAbstain(ABSTAIN_TIMEOUTS * timeoutNanos);",
                            ""),
                    "sleep raft leader-stall",
                    "availability"));

    @Tag("long")
    @TestFactory
    Stream<DynamicTest> everyMutantIsCaught() {
        MutantLoader loader = new MutantLoader();
        return PLANTED.stream()
                .filter(planted -> MutantSelection.CURRENT.includes(planted.mutant))
                .map(planted -> DynamicTest.dynamicTest(planted.mutant.name(), () -> {
                    String finding = MutantLoader.namesake(loader.load(planted.mutant), Search.class)
                            .apply(planted.where);
                    System.out.println(planted.mutant.name() + ": " + finding);
                    assertThat(finding).containsPattern("^case \\d+: (" + planted.promise + "): ");
                }));
    }

    @Test
    void everyMutantAppliesToTheSource() {
        MutantLoader loader = new MutantLoader();
        assertThat(PLANTED)
                .allSatisfy(planted -> assertThatCode(() -> loader.mutatedSource(planted.mutant))
                        .doesNotThrowAnyException());
    }

    /** Explores until the first failure. Returns it, or how many cases have passed. */
    static final class Search implements Function<String, String> {
        @Override
        public String apply(String where) {
            String[] words = where.split(" ", -1);
            Subject subject = new Subject(Script.named(words[0]), Protocol.named(words[1]), false);
            Exploration exploration = new Exploration(subject, List.of(words[2]), Part.WHOLE, SEED);
            exploration.run(BUDGET, 1, _ -> {});
            return exploration.failures().stream()
                    .map(failure -> "case " + exploration.cases() + ": " + failure)
                    .findFirst()
                    .orElseGet(exploration::summary);
        }
    }
}
