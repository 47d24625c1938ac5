// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import io.consenso.testkit.engine.TestedEngine;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/**
 * Tests each mutant with one seed after the other, or with its directed scenario, until a test fails or the budget is
 * used.
 *
 * <p>For a mutant of an engine, each seed first runs several schedules of bare engines. Then each seed runs whole
 * replicas under all faults. The invariants of the engine are checked in all runs.
 */
public final class MutantSearch {
    private static final int PARALLELISM = 2;
    private static final Path RUNTIME_TESTS = Path.of("..", "tests", "runtime", "src", "test", "java");

    private final Class<? extends TestedEngine<?>> engine;
    private final Class<? extends SeedProbe> trial;
    private final MutantLoader loader;
    private final ClassLoader unchanged;
    private final boolean isRandomAlone;

    /**
     * The result for one mutant.
     *
     * @param mutant the planted bug
     * @param scenario the directed scenario, if there is one
     * @param by the kind of run that found the bug
     * @param finding what was found, in one line; empty if the bug was not found
     * @param seeds the number of seeds that were run
     * @param time the time that this took
     */
    public record Outcome(
            Mutant mutant, Optional<String> scenario, String by, String finding, int seeds, Duration time) {
        /** Returns whether the bug was found. */
        public boolean isCaught() {
            return !finding.isEmpty();
        }
    }

    /**
     * @param engine the tested engine; must have a constructor without arguments
     * @param trial runs whole replicas with a seed
     * @param loader the loader for the mutated sources
     * @param isRandomAlone whether to use random runs also for mutants with a directed scenario. A scenario is in the
     *     package of the engine's class or in the module {@code tests/runtime}
     */
    MutantSearch(
            Class<? extends TestedEngine<?>> engine,
            Class<? extends SeedProbe> trial,
            MutantLoader loader,
            boolean isRandomAlone) {
        this.trial = trial;
        this.engine = engine;
        this.loader = loader;
        unchanged = loader.loadUnchanged();
        this.isRandomAlone = isRandomAlone;
    }

    /**
     * Tests all mutants, two in parallel. Each gets {@code budget} seeds from {@code firstSeed} on. The results are in
     * the order of the mutants.
     */
    public List<Outcome> all(List<Mutant> mutants, long firstSeed, int budget)
            throws InterruptedException, ExecutionException {
        ExecutorService pool = Executors.newFixedThreadPool(PARALLELISM);
        try {
            List<Future<Outcome>> searches = new ArrayList<>();
            for (Mutant mutant : mutants) {
                searches.add(pool.submit(() -> search(mutant, firstSeed, budget)));
            }
            List<Outcome> outcomes = new ArrayList<>();
            for (Future<Outcome> outcome : searches) {
                outcomes.add(outcome.get());
            }
            return outcomes;
        } finally {
            pool.shutdownNow();
        }
    }

    private Outcome search(Mutant mutant, long firstSeed, int budget) {
        long start = System.nanoTime();
        ClassLoader classes = loader.load(mutant);
        if (mutant.scenario().isPresent() && !isRandomAlone) {
            String finding = scenario(classes, mutant.scenario().get());
            return new Outcome(mutant, mutant.scenario(), "scenario", finding, 0, since(start));
        }
        boolean isOfEngine = Stream.of(".raft.", ".paxos.", ".engine.").anyMatch(loader.className(mutant)::contains);
        for (int spent = 1; spent <= budget; spent++) {
            long seed = firstSeed + spent - 1;
            String finding = isOfEngine ? bareEngines(classes, seed) : "";
            if (!finding.isEmpty()) {
                return new Outcome(mutant, Optional.empty(), "bare engines", finding, spent, since(start));
            }
            finding = wholeReplicas(classes, seed);
            if (!finding.isEmpty()) {
                return new Outcome(mutant, Optional.empty(), "whole replicas", finding, spent, since(start));
            }
        }
        return new Outcome(mutant, Optional.empty(), "nobody", "", budget, since(start));
    }

    /**
     * Runs the unchanged code with this seed. Returns a finding in one line, or an empty text if there is none, as
     * expected.
     */
    public String unchanged(long seed) {
        String finding = bareEngines(unchanged, seed);
        return finding.isEmpty() ? wholeReplicas(unchanged, seed) : finding;
    }

    /**
     * Runs this directed scenario on the unchanged code. Returns a finding in one line, or an empty text if there is
     * none, as expected.
     */
    public String unchanged(String scenario) {
        return scenario(unchanged, scenario);
    }

    private String bareEngines(ClassLoader classes, long seed) {
        return MutantLoader.namesake(classes, ScheduleProbe.class).apply(SeedProbe.question(engine, seed));
    }

    private String wholeReplicas(ClassLoader classes, long seed) {
        return MutantLoader.namesake(classes, trial).apply(SeedProbe.question(engine, seed));
    }

    /** Throws {@link IllegalStateException} if this directed scenario does not exist. */
    void checkExists(String scenario) {
        ScenarioProbe.checkExists(qualified(scenario));
    }

    private String scenario(ClassLoader classes, String scenario) {
        return MutantLoader.namesake(classes, ScenarioProbe.class).apply(qualified(scenario));
    }

    private String qualified(String scenario) {
        boolean isOfEngine = unchanged.getResource(
                        engine.getPackageName().replace('.', '/') + "/" + scenario.replaceAll("#.*", ".class"))
                != null;
        return (isOfEngine ? engine.getPackageName() : packageOfRuntimeTest(scenario)) + "." + scenario;
    }

    private static String packageOfRuntimeTest(String scenario) {
        String file = scenario.replaceAll("#.*", ".java");
        try (Stream<Path> sources = Files.walk(RUNTIME_TESTS)) {
            List<Path> found = sources.filter(path -> path.endsWith(file)).toList();
            if (found.size() != 1) {
                throw new IllegalStateException("scenario " + scenario + " needs exactly one file, but has " + found);
            }
            return RUNTIME_TESTS
                    .relativize(found.getFirst().getParent())
                    .toString()
                    .replace(File.separatorChar, '.');
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Duration since(long start) {
        return Duration.ofNanos(System.nanoTime() - start);
    }
}
