// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.simulate;

import io.consenso.engine.EngineFactory;
import io.consenso.examples.Protocol;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;

/** Runs a trial that has no options with each seed on every engine, until enough runs have failed. */
final class SeedCampaign {
    private final String name;
    private final ObjLongConsumer<EngineFactory<?>> trial;
    private final List<Protocol> protocols;
    private final long firstSeed;
    private final long seeds;
    private final int failuresMax;
    private final BooleanSupplier stop;
    private final AtomicLong next = new AtomicLong();
    private long passed;
    private long failed;

    SeedCampaign(
            String name,
            ObjLongConsumer<EngineFactory<?>> trial,
            List<Protocol> protocols,
            long firstSeed,
            long seeds,
            int failuresMax,
            BooleanSupplier stop) {
        this.name = name;
        this.trial = trial;
        this.protocols = protocols;
        this.firstSeed = firstSeed;
        this.seeds = seeds;
        this.failuresMax = failuresMax;
        this.stop = stop;
    }

    /**
     * Runs the trials. Prints each failure with the command that repeats it, then the speed and the totals.
     *
     * @param atMost no run starts after this time
     * @param summary prints what the trial has counted, before the totals
     * @return whether all runs passed
     */
    boolean run(int threads, Duration atMost, Runnable summary) {
        long beganNanos = System.nanoTime();
        long cpuBefore = Simulate.cpuNanos();
        CompletableFuture.allOf(IntStream.range(0, threads)
                        .mapToObj(thread -> CompletableFuture.runAsync(
                                () -> work(beganNanos, atMost.toNanos()),
                                task -> new Thread(task, name + "-" + thread).start()))
                        .toArray(CompletableFuture[]::new))
                .join();
        summary.run();
        Simulate.printSpeed(passed + failed, cpuBefore);
        System.out.printf("%d passed, %d failed%n", passed, failed);
        return failed == 0 && passed > 0;
    }

    private void work(long beganNanos, long lastingNanos) {
        while (System.nanoTime() - beganNanos < lastingNanos && !stop.getAsBoolean() && !isEnough()) {
            long run = next.getAndIncrement();
            long seed = firstSeed + run / protocols.size();
            if (run / protocols.size() >= seeds) {
                return;
            }
            Protocol protocol = protocols.get((int) (run % protocols.size()));
            try {
                trial.accept(protocol.engine(Protocol.ELECTION_TIMEOUT), seed);
                passed();
            } catch (RuntimeException | AssertionError e) {
                failed("lab/simulate --" + name + " --engine=" + protocol.word() + " --seed=" + seed, e);
            }
        }
    }

    private synchronized boolean isEnough() {
        return failed >= failuresMax;
    }

    private synchronized void passed() {
        passed++;
        if (passed % 100 == 0) {
            System.out.println(passed + " runs passed");
        }
    }

    private synchronized void failed(String command, Throwable failure) {
        failed++;
        System.out.println(failure.getMessage() + System.lineSeparator() + "  " + command);
    }
}
