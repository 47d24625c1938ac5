// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import io.consenso.lab.benchmark.GroupsSystem.Group;
import io.consenso.lab.measure.Allocation;
import io.consenso.lab.measure.CompilerCurve;
import io.consenso.lab.measure.CpuTime;
import io.consenso.lab.measure.MachineCounters;
import io.consenso.lab.measure.RateCurve;
import io.consenso.lab.measure.RealLoad;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/** Keeps writes in flight in many groups, and measures what one write costs all three nodes together. */
final class GroupsLoad implements AutoCloseable {
    static final int COMMAND_BYTES = 128;
    static final String CPU = "cpu us per write";

    private static final String TO_FULL_SPEED = "s to 80 %";
    private static final int SETTLED_SECONDS = 10;
    private static final int RESETTLED_SECONDS = 3;
    private static final int RESETTLE_SECONDS_MAX = 20;

    private final GroupsSystem system;
    private final List<Group> groups;
    private final RealLoad load;
    private final RateCurve curve = new RateCurve();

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

    /** Starts the load. The writes are divided among the groups, and each group gets at least one. */
    private GroupsLoad(GroupsSystem system, List<Group> groups, int inFlight) {
        this.system = system;
        this.groups = groups;
        byte[] command = new byte[COMMAND_BYTES];
        load = RealLoad.counted(
                Math.max(inFlight, groups.size()),
                writer -> groups.get(writer % groups.size()).write(command));
    }

    /** Measures after a warm-up of a fixed length. */
    static Result run(GroupsSystem system, List<Group> groups, int inFlight, int warmUpSeconds, int seconds)
            throws IOException, InterruptedException {
        try (GroupsLoad run = new GroupsLoad(system, groups, inFlight)) {
            run.watch(warmUpSeconds);
            Map<String, Double> figures = run.measure(seconds);
            figures.put(TO_FULL_SPEED, (double) run.curve.secondsToMostOfFullSpeed());
            return new Result(figures, run.curve);
        }
    }

    /** Writes until the compiler has settled, and returns the figures of this warm-up. */
    static Result warmUp(GroupsSystem system, List<Group> groups, int inFlight, int secondsMax)
            throws IOException, InterruptedException {
        CpuTime cpu = CpuTime.ofThisProcess();
        try (GroupsLoad run = new GroupsLoad(system, groups, inFlight)) {
            boolean isSettled = run.awaitCompiler(SETTLED_SECONDS, secondsMax);
            Map<String, Double> figures = new LinkedHashMap<>();
            figures.put("s until compiler settled", isSettled ? run.curve.seconds() - SETTLED_SECONDS : Double.NaN);
            figures.put("compiler cpu s in warm-up", cpu.used().compilerNanos() / 1e9);
            figures.put(TO_FULL_SPEED, (double) run.curve.secondsToMostOfFullSpeed());
            return new Result(figures, run.curve);
        }
    }

    /** Measures a warm system after a pause. It warms up briefly, because sleeping and waking invalidate compiled code. */
    static Result resume(GroupsSystem system, List<Group> groups, int inFlight, int warmUpSecondsMax, int seconds)
            throws IOException, InterruptedException {
        try (GroupsLoad run = new GroupsLoad(system, groups, inFlight)) {
            run.awaitCompiler(RESETTLED_SECONDS, Math.min(warmUpSecondsMax, RESETTLE_SECONDS_MAX));
            return new Result(run.measure(seconds), run.curve);
        }
    }

    /** Returns false if the compiler was still busy at the end. */
    private boolean awaitCompiler(int quietSeconds, int secondsMax) throws IOException, InterruptedException {
        CpuTime cpu = CpuTime.ofThisProcess();
        CompilerCurve compiler = new CompilerCurve();
        while (curve.seconds() < secondsMax) {
            watch(1);
            compiler.add(cpu.used().compilerNanos());
            if (cpu.knowsCompiler() && compiler.isQuietFor(quietSeconds)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() {
        load.close();
    }

    private void watch(int seconds) throws InterruptedException {
        for (int second = 0; second < seconds; second++) {
            long start = System.nanoTime();
            long before = load.completed();
            Thread.sleep(1000);
            curve.add((load.completed() - before) * 1e9 / (System.nanoTime() - start));
        }
    }

    private Map<String, Double> measure(int seconds) throws IOException, InterruptedException {
        List<Long> epochs = groups.stream().map(Group::epoch).toList();
        CpuTime cpu = CpuTime.ofThisProcess();
        Allocation allocation = new Allocation();
        long framesBefore = system.framesSent().orElse(0);
        long diskBefore = MachineCounters.writtenBytes(ProcessHandle.current()).orElse(0);
        long failedBefore = load.failed();
        long completedBefore = load.completed();
        long start = System.nanoTime();
        watch(seconds);
        double writes = (double) (load.completed() - completedBefore);
        if (writes == 0) {
            throw new IllegalStateException("no write has succeeded, " + load.failed() + " have failed");
        }
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put(Report.RATE, writes * 1e9 / (System.nanoTime() - start));
        system.framesSent().ifPresent(frames -> figures.put("frames per write", (frames - framesBefore) / writes));
        figures.put("heap bytes per write", allocation.bytes() / writes);
        MachineCounters.writtenBytes(ProcessHandle.current())
                .ifPresent(bytes -> figures.put("disk bytes per write", (bytes - diskBefore) / writes));
        CpuTime.Used used = cpu.used();
        figures.put(CPU, used.workNanos() / 1e3 / writes);
        figures.put("of that collector", used.collectorNanos() / 1e3 / writes);
        figures.put("compiler besides", used.compilerNanos() / 1e3 / writes);
        figures.put("failed", (double) (load.failed() - failedBefore));
        figures.put("groups that elected", (double) IntStream.range(0, groups.size())
                .filter(i -> groups.get(i).epoch() != epochs.get(i))
                .count());
        figures.put("threads", (double) ManagementFactory.getThreadMXBean().getThreadCount());
        figures.put("of them in the pool", (double) poolThreads());
        return figures;
    }

    private static long poolThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("consenso-lanes"))
                .count();
    }
}
