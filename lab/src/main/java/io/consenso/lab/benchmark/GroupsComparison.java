// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import io.consenso.examples.DirectoryTree;
import io.consenso.examples.LocalProcess;
import io.consenso.lab.Table;
import io.consenso.lab.benchmark.GroupsRun.Settings;
import io.consenso.lab.benchmark.GroupsRun.Size;
import io.consenso.lab.benchmark.Results.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Measures the active groups of several systems in turn, each in its own JVM, and prints the medians of all rounds. */
final class GroupsComparison {
    private final List<String> systems;
    private final Builds builds;
    private final Settings settings;
    private final Results results = new Results();

    GroupsComparison(List<String> systems, Builds builds, Settings settings) {
        this.systems = systems;
        this.builds = builds;
        this.settings = settings;
    }

    /** Returns whether every run has succeeded. */
    boolean run() throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("consenso-groups");
        List<LocalProcess> runs = new ArrayList<>();
        try {
            for (String system : systems) {
                runs.add(start(system, directory));
            }
            watch(runs);
            for (LocalProcess run : runs) {
                collect(run);
            }
            for (Size load : settings.loads()) {
                System.out.printf(
                        "%n%,d groups, %,d writes in flight in all; medians of %d rounds%n%n%s",
                        load.groups(),
                        load.inFlight(),
                        settings.rounds(),
                        table(load.workload()).markdown());
            }
            return runs.stream().noneMatch(GroupsComparison::hasFailed);
        } finally {
            for (LocalProcess run : runs) {
                run.kill();
            }
            DirectoryTree.delete(directory);
        }
    }

    private LocalProcess start(String system, Path shared) throws IOException {
        Path directory = shared.resolve(system);
        List<String> arguments = new ArrayList<>(List.of(
                system,
                shared.resolve("turns").toString(),
                String.valueOf(systems.indexOf(system)),
                String.valueOf(systems.size())));
        arguments.addAll(settings.arguments());
        List<String> command = builds.command(system, GroupsRun.class, arguments, directory);
        command.add(command.indexOf("-cp"), "-Djava.io.tmpdir=" + directory);
        LocalProcess run = new LocalProcess(system, command, directory.resolve("output.txt"));
        run.start();
        return run;
    }

    /** Prints the progress until all runs have ended or one has failed. The others would wait for its turn. */
    private static void watch(List<LocalProcess> runs) throws IOException, InterruptedException {
        int[] printed = new int[runs.size()];
        boolean isRunning = true;
        while (isRunning) {
            Thread.sleep(1000);
            isRunning = runs.stream().anyMatch(LocalProcess::isRunning)
                    && runs.stream().noneMatch(GroupsComparison::hasFailed);
            for (int i = 0; i < runs.size(); i++) {
                List<String> curves = Row.curvesAmong(runs.get(i).logLines());
                while (printed[i] < curves.size()) {
                    System.out.println(runs.get(i).id() + ": " + curves.get(printed[i]++));
                }
            }
        }
    }

    private static boolean hasFailed(LocalProcess run) {
        return !run.isRunning() && run.process().exitValue() != 0;
    }

    private void collect(LocalProcess run) throws IOException {
        List<String> lines = run.logLines();
        for (int round = 1; round <= settings.rounds(); round++) {
            Row.among(lines, round, run.id()).forEach(results::add);
        }
        if (hasFailed(run)) {
            System.out.println(
                    run.id() + " failed with exit status " + run.process().exitValue() + "; the tables are incomplete");
            lines.subList(Math.max(0, lines.size() - 30), lines.size()).forEach(System.out::println);
        }
    }

    private Table table(Workload load) {
        Table table = new Table(Stream.concat(Stream.of(""), systems.stream()).toList());
        results.rows()
                .map(Row::metric)
                .distinct()
                .forEach(metric -> add(table, metric, system -> results.median(system, load, metric)));
        for (String build : Systems.buildsOf(systems)) {
            add(table, "times " + build, system -> results.ratioToBuild(system, build, load, Report.RATE));
        }
        if (systems.stream().anyMatch(Systems::isPeer)) {
            add(table, "times the other library", system -> results.ratioToBestPeer(system, load, Report.RATE, true));
        }
        return table;
    }

    private void add(Table table, String name, ToDoubleFunction<String> value) {
        table.add(Stream.concat(
                        Stream.of(name), systems.stream().mapToDouble(value).mapToObj(Report::number))
                .toList());
    }
}
