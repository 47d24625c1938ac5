// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import io.consenso.examples.LocalProcess;
import io.consenso.lab.benchmark.Results.Workload;
import io.consenso.lab.measure.CpuTime;
import io.consenso.lab.measure.Turns;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Measures the active groups of one system in its own process, and prints a {@link Row} for each figure. It takes turns
 * with the processes of the other systems. Arguments: the system, the components of {@link Turns}, and the settings.
 */
public final class GroupsRun {
    private static final long IDLE_MILLIS = 500;
    private static final long IDLE_CPU_NANOS_MAX = 20_000_000;
    private static final int IDLE_CHECKS_MAX = 20;

    private final String name;
    private final Turns turns;
    private final Settings settings;
    private final List<GroupsSystem.Group> groups = new ArrayList<>();
    private @Nullable GroupsSystem system;

    /** A load, with the writes in flight of all groups together. */
    record Size(int groups, int inFlight) {
        Workload workload() {
            return new Workload(groups + " groups", inFlight, GroupsLoad.COMMAND_BYTES);
        }
    }

    /** What each system does. A process only adds groups, so no load may have fewer than the one before. */
    record Settings(int rounds, int warmUpSecondsMax, int seconds, List<Size> loads) {
        static Settings parse(List<String> arguments) {
            int[] numbers = arguments.stream().mapToInt(Integer::parseInt).toArray();
            List<Size> loads = new ArrayList<>();
            for (int i = 3; i < numbers.length; i += 2) {
                loads.add(new Size(numbers[i], numbers[i + 1]));
            }
            return new Settings(numbers[0], numbers[1], numbers[2], loads);
        }

        List<String> arguments() {
            return Stream.concat(
                            Stream.of(rounds, warmUpSecondsMax, seconds),
                            loads.stream().flatMap(load -> Stream.of(load.groups(), load.inFlight())))
                    .map(String::valueOf)
                    .toList();
        }
    }

    private GroupsRun(String[] args) {
        name = args[0];
        turns = new Turns(Path.of(args[1]), Integer.parseInt(args[2]), Integer.parseInt(args[3]));
        settings = Settings.parse(Arrays.asList(args).subList(4, args.length));
    }

    /** Exits with 1 if the system fails. The caller deletes the temporary directory. */
    public static void main(String[] args) {
        LocalProcess.exitWithParent();
        int status = 0;
        try {
            new GroupsRun(args).run();
        } catch (Exception | LinkageError e) {
            System.getLogger(args[0]).log(System.Logger.Level.ERROR, "cannot measure", e);
            status = 1;
        }
        // Closing thousands of replicas would take longer than the measurement.
        Runtime.getRuntime().halt(status);
    }

    private void run() throws Exception {
        // The empty turns keep the start and the end of a JVM out of the measurements of the others.
        turns.take(() -> {});
        for (Size load : settings.loads()) {
            turns.take(() -> warmUp(load));
            for (int i = 1; i <= settings.rounds(); i++) {
                int round = i;
                turns.take(() -> measure(round, load));
            }
        }
        turns.take(() -> {});
    }

    private void warmUp(Size load) throws Exception {
        if (system == null) {
            system = Systems.createGroups(name);
        }
        groups.addAll(system.start(load.groups() - groups.size()));
        print(
                1,
                load,
                "warm-up",
                GroupsLoad.warmUp(system, List.copyOf(groups), load.inFlight(), settings.warmUpSecondsMax()));
        awaitIdle();
    }

    private void measure(int round, Size load) throws IOException, InterruptedException {
        print(
                round,
                load,
                "round " + round,
                GroupsLoad.resume(
                        Objects.requireNonNull(system),
                        List.copyOf(groups),
                        load.inFlight(),
                        settings.warmUpSecondsMax(),
                        settings.seconds()));
        printRow(round, load, "% of a core when idle", 100 * awaitIdle());
    }

    /** Waits until the groups sleep and the background work has ended. Returns the cores that the process still uses. */
    private static double awaitIdle() throws IOException, InterruptedException {
        long nanos = Long.MAX_VALUE;
        for (int i = 0; i < IDLE_CHECKS_MAX && nanos > IDLE_CPU_NANOS_MAX; i++) {
            CpuTime cpu = CpuTime.ofThisProcess();
            Thread.sleep(IDLE_MILLIS);
            CpuTime.Used used = cpu.used();
            nanos = used.workNanos() + used.compilerNanos();
        }
        return nanos / 1e6 / IDLE_MILLIS;
    }

    private void print(int round, Size load, String phase, GroupsLoad.Result result) {
        result.figures().forEach((metric, value) -> printRow(round, load, metric, value));
        System.out.println(Row.CURVE + load.groups() + " groups, " + load.inFlight() + " writes, " + phase + ", "
                + result.curve());
    }

    private void printRow(int round, Size load, String metric, double value) {
        Workload workload = load.workload();
        System.out.println(new Row(round, name, workload.test(), workload.inFlight(), workload.bytes(), metric, value));
    }
}
