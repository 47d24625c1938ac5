// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.consenso.testkit.engine.TestedEngine;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the tests. For each safety rule, a bug is planted that breaks it. Each bug must be found within a
 * budget of seeds or by its directed scenario. Subclasses choose the bugs and the engine.
 *
 * <p>System properties:
 *
 * <ul>
 *   <li>{@code consenso.mutants.seed} is the first seed (default 1).
 *   <li>{@code consenso.mutants.budget} is the number of seeds for each mutant (default 150). It should be at least
 *       ten times the mean number that a mutant needs.
 *   <li>{@code consenso.mutants.only} is a regular expression for the names of the mutants to test.
 *   <li>{@code consenso.mutants.files} lists the source files whose mutants are tested, separated by commas.
 *   <li>{@code consenso.mutants.random} tests all mutants with the random runs of {@link TrialContract}, also those
 *       with a scenario, to measure what these runs find.
 * </ul>
 *
 * <p>Depending on the subclass and the mutant, one of these runs:
 *
 * <ul>
 *   <li>Bare engines: for each seed, 70 random schedules of messages, checked by the invariants of the engine.
 *   <li>Whole replicas: for each seed, one trial with two to five replicas and faults that need no operator. Some
 *       subclasses add files, views, timers and a feed, failing codecs, RocksDB, autopilots, or partitions.
 *   <li>Recipes: for each seed, one trial of {@code lab/simulate --recipes}.
 *   <li>The explorer: one family of cases of one script, until a case fails.
 *   <li>A scenario: one existing test of the engine or in {@code tests/runtime}.
 * </ul>
 *
 * <p>Trials cannot find the following kinds of bugs, so directed tests cover them:
 *
 * <ul>
 *   <li>slow code, because computing takes no virtual time;
 *   <li>bugs in real threads and in the transport, because the simulator replaces both;
 *   <li>failing allocations;
 *   <li>bugs that need extreme states, such as a gap of millions of entries, or a tiny window and a peer that never
 *       returns;
 *   <li>bugs behind options or damaged logs with which a replica refuses to start;
 *   <li>misleading messages, and bugs in the examples.
 * </ul>
 *
 * <p>One planted bug is not detected. It restores an older snapshot over a newer state, and the log is then applied
 * again. Only a check of the order of applied entries between two restarts could detect this.
 */
abstract class MutantTest {
    private static final int BUDGET = Integer.getInteger("consenso.mutants.budget", 150);
    private static final long FIRST_SEED = Long.getLong("consenso.mutants.seed", 1);
    private static final boolean RANDOM_ALONE = Boolean.getBoolean("consenso.mutants.random");
    private static final int SEEDS_UNCHANGED = 8;

    private final Class<? extends TestedEngine<?>> engine;
    private final List<Mutant> mutants;
    private final Class<? extends SeedProbe> trial;

    /**
     * @param engine the tested engine; must have a constructor without arguments
     * @param mutants the planted bugs
     */
    MutantTest(Class<? extends TestedEngine<?>> engine, List<Mutant> mutants) {
        this(engine, mutants, TrialProbe.class);
    }

    /** @param trial runs whole replicas with a seed */
    MutantTest(Class<? extends TestedEngine<?>> engine, List<Mutant> mutants, Class<? extends SeedProbe> trial) {
        this.trial = trial;
        this.engine = engine;
        this.mutants = mutants;
    }

    private MutantSearch search() {
        return new MutantSearch(engine, trial, new MutantLoader(), RANDOM_ALONE);
    }

    @Tag("long")
    @Test
    void everyMutantIsCaught() throws Exception {
        List<Mutant> chosen =
                mutants.stream().filter(MutantSelection.CURRENT::includes).toList();
        assumeFalse(chosen.isEmpty() && MutantSelection.CURRENT.files().isPresent(), "no mutant is in these files");
        List<MutantSearch.Outcome> outcomes = search().all(chosen, FIRST_SEED, BUDGET);
        outcomes.forEach(MutantTest::print);
        System.out.printf(
                Locale.ROOT,
                "%d of %d mutants caught, seeds from %d%n",
                outcomes.stream().filter(MutantSearch.Outcome::isCaught).count(),
                outcomes.size(),
                FIRST_SEED);
        assertThat(outcomes)
                .isNotEmpty()
                .allSatisfy(outcome -> assertThat(outcome.isCaught())
                        .as(
                                "%s (%s), %d seeds from %d",
                                outcome.mutant().name(), outcome.mutant().rule(), outcome.seeds(), FIRST_SEED)
                        .isTrue());
    }

    private static void print(MutantSearch.Outcome outcome) {
        System.out.printf(
                Locale.ROOT,
                "%-48s %-14s %3d seeds %6d ms  %s%n",
                outcome.mutant().name(),
                outcome.by(),
                outcome.seeds(),
                outcome.time().toMillis(),
                outcome.scenario().map(scenario -> scenario + ": ").orElse("") + outcome.finding());
    }

    @Test
    void everyMutantAppliesToTheSourceAndItsScenarioExists() {
        MutantLoader loader = new MutantLoader();
        MutantSearch search = search();
        assertThat(mutants)
                .allSatisfy(mutant -> assertThatCode(() -> {
                            loader.mutatedSource(mutant);
                            mutant.scenario().ifPresent(search::checkExists);
                        })
                        .doesNotThrowAnyException());
    }

    /** Compiles each mutant. */
    @Tag("long")
    @Test
    void everyMutantFitsTheCode() {
        MutantLoader loader = new MutantLoader();
        assertThat(mutants)
                .allSatisfy(mutant -> assertThatCode(() -> loader.load(mutant)).doesNotThrowAnyException());
    }

    @Tag("long")
    @Test
    void theCodeAsItIsPassesTheSameSeeds() {
        MutantSearch search = search();
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS_UNCHANGED; seed++) {
            assertThat(search.unchanged(seed)).as("seed %s", seed).isEmpty();
        }
    }

    @Tag("long")
    @Test
    void theCodeAsItIsPassesTheDirectedScenarios() {
        MutantSearch search = search();
        assertThat(mutants.stream()
                        .flatMap(mutant -> mutant.scenario().stream())
                        .distinct())
                .allSatisfy(scenario ->
                        assertThat(search.unchanged(scenario)).as(scenario).isEmpty());
    }

    @Test
    void namesAreUnique() {
        assertThat(mutants).extracting(Mutant::name).doesNotHaveDuplicates();
    }
}
