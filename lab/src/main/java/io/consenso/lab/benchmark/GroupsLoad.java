// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import io.consenso.lab.benchmark.GroupsSystem.Group;
import io.consenso.lab.measure.Allocation;
import io.consenso.lab.measure.CpuTime;
import io.consenso.lab.measure.RateCurve;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Keeps writes in flight in many groups, and measures what one write costs all three nodes together. */
final class GroupsLoad {
    static final int COMMAND_BYTES = 128;
    private static final int DRAIN_SECONDS_MAX = 15;

    /** Runs the next write on the thread of the timer. A refusal can come at once, and would otherwise recurse. */
    private static final Executor AFTER_FAILURE =
            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, Runnable::run);

    private final byte[] command = new byte[COMMAND_BYTES];
    private final GroupsSystem system;
    private final List<Group> groups;
    private final int inFlight;
    private final LongAdder completed = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final RateCurve curve = new RateCurve();
    private final CountDownLatch writers;
    private volatile boolean isOver;

    /** The figures of one run, by the names of their columns. */
    record Result(Map<String, Double> figures, RateCurve curve) {
        double perSecond() {
            return figures.getOrDefault(Report.RATE, Double.NaN);
        }

        @Override
        public String toString() {
            StringBuilder text = new StringBuilder();
            figures.forEach((name, value) ->
                    text.append(String.format(Locale.ROOT, "  %-20s %10s%n", name, Report.number(value))));
            return text + "  " + curve;
        }
    }

    private GroupsLoad(GroupsSystem system, List<Group> groups, int inFlight) {
        this.system = system;
        this.groups = groups;
        this.inFlight = Math.max(inFlight, groups.size());
        writers = new CountDownLatch(this.inFlight);
    }

    /** Measures after a warm-up. The writes are divided among the groups, and each group gets at least one. */
    static Result run(GroupsSystem system, List<Group> groups, int inFlight, int warmUpSeconds, int seconds)
            throws IOException, InterruptedException {
        GroupsLoad load = new GroupsLoad(system, groups, inFlight);
        try {
            for (int i = 0; i < load.inFlight; i++) {
                load.new Writer(groups.get(i % groups.size())).run();
            }
            load.watch(warmUpSeconds);
            return new Result(load.measure(seconds), load.curve);
        } finally {
            load.isOver = true;
            var unused = load.writers.await(DRAIN_SECONDS_MAX, TimeUnit.SECONDS);
        }
    }

    private void watch(int seconds) throws InterruptedException {
        for (int second = 0; second < seconds; second++) {
            long start = System.nanoTime();
            long before = completed.sum();
            Thread.sleep(1000);
            curve.add((completed.sum() - before) * 1e9 / (System.nanoTime() - start));
        }
    }

    private Map<String, Double> measure(int seconds) throws IOException, InterruptedException {
        List<Long> epochs = groups.stream().map(Group::epoch).toList();
        CpuTime cpu = CpuTime.ofThisProcess();
        Allocation allocation = new Allocation();
        long framesBefore = system.framesSent().orElse(0);
        long failedBefore = failed.sum();
        long completedBefore = completed.sum();
        long start = System.nanoTime();
        watch(seconds);
        double writes = (double) (completed.sum() - completedBefore);
        if (writes == 0) {
            throw new IllegalStateException("no write has succeeded, " + failed + " have failed");
        }
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put(Report.RATE, writes * 1e9 / (System.nanoTime() - start));
        system.framesSent().ifPresent(frames -> figures.put("frames per write", (frames - framesBefore) / writes));
        figures.put("KiB per write", allocation.bytes() / 1024.0 / writes);
        CpuTime.Used used = cpu.used();
        figures.put("cpu us per write", used.workNanos() / 1e3 / writes);
        figures.put("of that collector", used.collectorNanos() / 1e3 / writes);
        figures.put("compiler besides", used.compilerNanos() / 1e3 / writes);
        figures.put("s to 80 %", (double) curve.secondsToMostOfFullSpeed());
        figures.put("failed", (double) (failed.sum() - failedBefore));
        figures.put("groups that elected", (double) IntStream.range(0, groups.size())
                .filter(i -> groups.get(i).epoch() != epochs.get(i))
                .count());
        figures.put("threads", (double) ManagementFactory.getThreadMXBean().getThreadCount());
        return figures;
    }

    /** Writes again when its last write has completed, until the end. */
    private final class Writer implements Runnable, BiConsumer<Object, Throwable> {
        private final Group group;

        Writer(Group group) {
            this.group = group;
        }

        @Override
        public void run() {
            if (isOver) {
                writers.countDown();
            } else {
                var unused = group.write(command).whenComplete(this);
            }
        }

        @Override
        public void accept(@Nullable Object reply, @Nullable Throwable failure) {
            if (failure == null) {
                completed.increment();
                run();
            } else {
                failed.increment();
                AFTER_FAILURE.execute(this);
            }
        }
    }
}
