// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs one or several trials under many seeds, on one or several threads. It ends when all seeds are done, the time is
 * over, a condition holds, or too many runs have failed.
 */
public final class Campaign {
    private final List<Trial<?>> trials;
    private final List<Replay> replays;
    private final TrialReport[] reports;
    private final AtomicLong next = new AtomicLong();
    private final List<TrialFailure> failures = new ArrayList<>();
    private long firstSeed;
    private long count = Long.MAX_VALUE;
    private Duration atMost = Duration.ofNanos(Long.MAX_VALUE);
    private int threads = 1;
    private int failuresMax = 1;
    private BooleanSupplier stop = () -> false;
    private Consumer<TrialReport> progress = _ -> {};
    private Consumer<TrialFailure> failed = _ -> {};

    /** Creates a campaign of one trial. Default: new seeds without a limit. */
    public Campaign(Trial<?> trial) {
        this(List.of(trial));
    }

    /** Creates a campaign of several trials, which all run under each seed. Default: new seeds without a limit. */
    public Campaign(List<? extends Trial<?>> trials) {
        this.trials = List.copyOf(trials);
        replays = this.trials.stream().map(Trial::replay).toList();
        reports = new TrialReport[trials.size()];
        Arrays.fill(reports, TrialReport.NONE);
        firstSeed = Replay.firstSeed();
    }

    /** Sets the first seed and the number of seeds. */
    public Campaign seeds(long first, long howMany) {
        firstSeed = first;
        count = howMany;
        return this;
    }

    /** Starts no run after this time. */
    public Campaign atMost(Duration wallTime) {
        atMost = wallTime;
        return this;
    }

    /** Sets the number of threads. Default: one. More threads than cores are slower. */
    public Campaign threads(int howMany) {
        threads = howMany;
        return this;
    }

    /** Sets how many runs may fail before the campaign ends. Default: one. */
    public Campaign failuresMax(int howMany) {
        failuresMax = howMany;
        return this;
    }

    /** Starts no run once this condition holds. Called on any thread. */
    public Campaign stopWhen(BooleanSupplier asked) {
        stop = asked;
        return this;
    }

    /** Sets a callback for the sum of all reports after each run. Called by one thread at a time. */
    public Campaign onProgress(Consumer<TrialReport> told) {
        progress = told;
        return this;
    }

    /** Sets a callback for each failure, after it was analyzed. Called by one thread at a time. */
    public Campaign onFailure(Consumer<TrialFailure> told) {
        failed = told;
        return this;
    }

    /** Returns the first seed. */
    public long firstSeed() {
        return firstSeed;
    }

    /** Runs the campaign. Must be called only once. */
    public Outcome run() {
        long deadline = System.nanoTime() + Math.min(atMost.toNanos(), Long.MAX_VALUE / 2);
        List<Thread> workers = new ArrayList<>();
        for (int i = 1; i < threads; i++) {
            Thread worker = new Thread(() -> work(deadline), "trial-" + i);
            worker.start();
            workers.add(worker);
        }
        work(deadline);
        workers.forEach(Campaign::join);
        return new Outcome(firstSeed, List.of(reports), failures);
    }

    private void work(long deadline) {
        while (System.nanoTime() < deadline && !stop.getAsBoolean() && !isEnough()) {
            long run = next.getAndIncrement();
            long n = run / trials.size();
            int which = (int) (run % trials.size());
            if (n >= count) {
                return;
            }
            try {
                add(which, trials.get(which).runSeed(firstSeed + n, replays.get(which)));
            } catch (TrialFailure failure) {
                add(failure);
            }
        }
    }

    private synchronized void add(int which, TrialReport one) {
        reports[which] = reports[which].plus(one);
        progress.accept(sum(List.of(reports)));
    }

    private synchronized void add(TrialFailure failure) {
        failures.add(failure);
        failed.accept(failure);
    }

    private synchronized boolean isEnough() {
        return failures.size() >= failuresMax;
    }

    private static TrialReport sum(List<TrialReport> reports) {
        return reports.stream().reduce(TrialReport.NONE, TrialReport::plus);
    }

    private static void join(Thread worker) {
        boolean interrupted = false;
        while (worker.isAlive()) {
            try {
                worker.join();
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * The result of a campaign.
     *
     * @param firstSeed the first seed
     * @param reports the sums of all successful runs, one for each trial
     * @param failures the failed runs
     */
    public record Outcome(long firstSeed, List<TrialReport> reports, List<TrialFailure> failures) {
        /** Copies the lists. */
        public Outcome {
            reports = List.copyOf(reports);
            failures = List.copyOf(failures);
        }

        /** Returns the sum of all successful runs. */
        public TrialReport report() {
            return sum(reports);
        }
    }
}
