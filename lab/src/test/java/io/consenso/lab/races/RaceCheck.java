// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.races;

import io.consenso.examples.Protocol;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs trials with watched classes, prints their data races, and exits with 1 if there is one. */
@Command(
        name = "lab/check races",
        description = "Searches simulated trials for data races between lanes.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class RaceCheck implements Callable<Integer> {
    @Option(names = "--trial", split = ",", description = "Some of ${COMPLETION-CANDIDATES}; all by default.")
    private List<WatchedTrial> trials = List.of(WatchedTrial.values());

    @Option(names = "--engine", defaultValue = "both", description = "raft, paxos or both (default).")
    private String engines;

    @Option(names = "--seed", defaultValue = "1", description = "The first seed; 1 by default.")
    private long firstSeed;

    @Option(names = "--seeds", defaultValue = "1", description = "How many seeds each trial runs with; 1 by default.")
    private int seeds;

    @Option(
            names = "--without-locks",
            paramLabel = "CLASS",
            description = "Plants a bug: removes the locks of this class.")
    private String unlocked;

    @Option(
            names = "--guards",
            description = "Also lists the locks and volatile fields, and whether lanes shared them.")
    private boolean listsGuards;

    private final Map<String, Boolean> guards = new HashMap<>();
    private final PrintStream out;

    private RaceCheck(PrintStream out) {
        this.out = out;
    }

    public static void main(String[] args) {
        System.exit(execute(System.out, args));
    }

    /** Runs the command and returns its exit code. */
    static int execute(PrintStream out, String... args) {
        return new CommandLine(new RaceCheck(out))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args);
    }

    @Override
    public Integer call() {
        WatchingLoader classes = new WatchingLoader(Optional.ofNullable(unlocked));
        int passed = 0;
        int failed = 0;
        for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
            for (WatchedTrial trial : trials) {
                for (Protocol engine : Protocol.allNamed(engines)) {
                    if (passes(classes, trial, engine, seed)) {
                        passed++;
                    } else {
                        failed++;
                    }
                }
            }
        }
        classes.requireComplete();
        if (listsGuards) {
            new TreeMap<>(guards)
                    .forEach((name, isShared) -> out.println((isShared ? "shared: " : "one lane: ") + name));
        }
        out.println(passed + " passed, " + failed + " failed");
        return failed == 0 && passed > 0 ? 0 : 1;
    }

    private boolean passes(WatchingLoader classes, WatchedTrial trial, Protocol engine, long seed) {
        String run = "--trial=" + trial.word() + " --engine=" + engine.word() + " --seed=" + seed
                + (unlocked == null ? "" : " --without-locks=" + unlocked);
        long began = System.nanoTime();
        boolean hasPassed = false;
        try {
            List<Race> races = racesOf(classes, trial, engine, seed);
            races.forEach(race -> out.println("FAIL race with seed " + seed + ": " + race));
            hasPassed = races.isEmpty();
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            out.println("FAIL the trial did not end well with seed " + seed);
            e.printStackTrace(out);
        }
        long seconds = (System.nanoTime() - began) / 1_000_000_000;
        out.println(hasPassed ? "no race in " + seconds + " s: " + run : "repeat it with: lab/check races " + run);
        return hasPassed;
    }

    private List<Race> racesOf(WatchingLoader classes, WatchedTrial trial, Protocol engine, long seed)
            throws ReflectiveOperationException {
        Detector detector = new Detector(guards);
        Hooks.reportTo(detector);
        // The library finds its services through the loader of the thread.
        Thread thread = Thread.currentThread();
        ClassLoader outer = thread.getContextClassLoader();
        thread.setContextClassLoader(classes);
        try {
            trial.run(classes, engine, seed);
        } finally {
            thread.setContextClassLoader(outer);
            Hooks.reportTo(new Detector(guards));
        }
        return detector.races();
    }
}
