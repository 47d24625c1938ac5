// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.simulate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.consenso.examples.Protocol;
import io.consenso.lab.mutation.Mutant;
import io.consenso.lab.mutation.MutantLoader;
import io.consenso.lab.mutation.MutantSelection;
import io.consenso.tests.coordination.trial.RecipeTrial;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Shows that {@link RecipeTrial} can fail: it must find a bug in the coordination service within a budget of seeds.
 * {@code CoordinationClientTest} covers bugs that the trials find rarely, such as a lease that is measured from the
 * reply, or a grant and a cancellation at the same time on different threads.
 */
class CoordinationMutantTest {
    private static final int BUDGET = Integer.getInteger("consenso.mutants.budget", 60);
    private static final long FIRST_SEED = Long.getLong("consenso.mutants.seed", 1);

    private static final List<Mutant> MUTANTS = List.of(new Mutant(
            "others-wait-less-than-the-holder",
            "The group ends a lease later than its holder does.",
            "consensus-coordination/LeaseMonitor.java",
            "ttlNanos + ttlNanos / 4",
            "ttlNanos / 2"));

    @Tag("long")
    @TestFactory
    Stream<DynamicTest> everyMutantIsCaught() {
        MutantLoader loader = new MutantLoader();
        return MUTANTS.stream()
                .filter(MutantSelection.CURRENT::includes)
                .map(mutant -> DynamicTest.dynamicTest(mutant.name(), () -> search(mutant, loader.load(mutant))));
    }

    private static void search(Mutant mutant, ClassLoader classes) {
        Function<String, String> trial = MutantLoader.namesake(classes, Trial.class);
        for (int spent = 1; spent <= BUDGET; spent++) {
            String finding = trial.apply(Long.toString(FIRST_SEED + spent - 1));
            if (!finding.isEmpty()) {
                System.out.printf(Locale.ROOT, "%-42s %3d seeds  %s%n", mutant.name(), spent, finding);
                return;
            }
        }
        assertThat(BUDGET)
                .as("seeds from %s without a finding (%s)", FIRST_SEED, mutant.rule())
                .isZero();
    }

    @Test
    void everyMutantAppliesToTheSource() {
        MutantLoader loader = new MutantLoader();
        assertThat(MUTANTS)
                .allSatisfy(mutant ->
                        assertThatCode(() -> loader.mutatedSource(mutant)).doesNotThrowAnyException());
    }

    /** Runs one trial with this seed; the engines alternate. Returns the finding in one line, or an empty text. */
    static final class Trial implements Function<String, String> {
        @Override
        public String apply(String seed) {
            long number = Long.parseLong(seed);
            try {
                Protocol protocol = number % 2 == 0 ? Protocol.RAFT : Protocol.PAXOS;
                RecipeTrial.run(protocol.engine(Protocol.ELECTION_TIMEOUT), number);
                return "";
            } catch (RuntimeException | AssertionError e) {
                return String.valueOf(e.getMessage())
                        .strip()
                        .lines()
                        .limit(2)
                        .reduce("", (one, other) -> one + " " + other);
            }
        }
    }
}
