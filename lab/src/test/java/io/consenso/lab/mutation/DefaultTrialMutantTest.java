// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.paxos.TestedPaxos;
import io.consenso.raft.TestedRaft;
import io.consenso.testkit.engine.TestedEngine;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shows that an ordinary trial finds bugs in the change of leaders, without their directed scenarios. */
@Tag("long")
final class DefaultTrialMutantTest {
    private static final int SEEDS = 30;
    private static final long FIRST_SEED = Long.getLong("consenso.mutants.seed", 1);

    @Test
    void findsARaftLeaderThatNeverStepsDown() {
        finds(named(RaftMutants.all(), "check-quorum-left-out"), TestedRaft.class, new DefaultTrialProbe());
    }

    @Test
    void findsAPaxosLeaderThatNeverStepsDown() {
        finds(named(PaxosMutants.all(), "leader-check-left-out"), TestedPaxos.class, new DefaultTrialProbe());
    }

    @Test
    void findsARaftLeaderThatDoesNotWaitForTheOldLease() {
        finds(
                named(RaftMutants.all(), "commit-during-an-earlier-lease"),
                TestedRaft.class,
                new DefaultTrialProbe.WithLeases());
    }

    @Test
    void findsAPaxosLeaderThatDoesNotWaitForTheOldLease() {
        finds(
                named(PaxosMutants.all(), "election-during-an-earlier-lease"),
                TestedPaxos.class,
                new DefaultTrialProbe.WithLeases());
    }

    private static Mutant named(List<Mutant> mutants, String name) {
        return mutants.stream()
                .filter(mutant -> mutant.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static void finds(Mutant mutant, Class<? extends TestedEngine<?>> engine, SeedProbe unchanged) {
        Function<String, String> mutated = MutantLoader.namesake(new MutantLoader().load(mutant), unchanged.getClass());
        for (int spent = 1; spent <= SEEDS; spent++) {
            String question = SeedProbe.question(engine, FIRST_SEED + spent - 1);
            String finding = mutated.apply(question);
            if (!finding.isEmpty()) {
                System.out.println(mutant.name() + ", " + spent + " seeds from " + FIRST_SEED + ": " + finding);
                assertThat(unchanged.apply(question))
                        .as("the same seed without the bug")
                        .isEmpty();
                return;
            }
        }
        throw new AssertionError(mutant.name() + " survives " + SEEDS + " seeds from " + FIRST_SEED);
    }
}
