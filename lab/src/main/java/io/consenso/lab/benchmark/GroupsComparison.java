// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import io.consenso.examples.DirectoryTree;
import io.consenso.examples.LocalProcess;
import io.consenso.lab.Table;
import io.consenso.lab.benchmark.Results.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Measures the active groups of several systems in turn, each in a new JVM, and prints the medians of all rounds. */
final class GroupsComparison {
    private final List<String> systems;
    private final Builds builds;
    private final Settings settings;
    private final Results results = new Results();

    /** The load, with the writes in flight of all groups together. */
    record Settings(int groups, int inFlight, int warmUpSeconds, int seconds) {}

    GroupsComparison(List<String> systems, Builds builds, Settings settings) {
        this.systems = systems;
        this.builds = builds;
        this.settings = settings;
    }

    /** Returns whether every run has succeeded. */
    boolean run(int rounds) throws IOException, InterruptedException {
        boolean isComplete = true;
        List<String> order = new ArrayList<>(systems);
        for (int round = 1; round <= rounds; round++) {
            for (String system : order) {
                Path directory = Files.createTempDirectory("consenso-groups");
                try {
                    isComplete &= measure(round, system, directory);
                } finally {
                    DirectoryTree.delete(directory);
                }
            }
            Collections.rotate(order, 1);
        }
        System.out.printf(
                "%n%,d groups, %,d writes in flight in all; medians of %d rounds%n%n%s",
                settings.groups(), settings.inFlight(), rounds, table().markdown());
        return isComplete;
    }

    private boolean measure(int round, String system, Path directory) throws IOException, InterruptedException {
        System.out.printf("round %d, %s: ", round, system);
        List<String> arguments = Stream.<Object>of(
                        round,
                        system,
                        settings.groups(),
                        settings.inFlight(),
                        settings.warmUpSeconds(),
                        settings.seconds())
                .map(String::valueOf)
                .toList();
        List<String> command = builds.command(system, GroupsRun.class, arguments, directory);
        command.add(command.indexOf("-cp"), "-Djava.io.tmpdir=" + directory);
        LocalProcess run = new LocalProcess(system, command, directory.resolve("output.txt"));
        run.start();
        int status = run.process().waitFor();
        List<String> lines = run.logLines();
        if (status != 0) {
            System.out.println("failed with exit status " + status);
            lines.subList(Math.max(0, lines.size() - 30), lines.size()).forEach(System.out::println);
            return false;
        }
        Row.among(lines, round, system).forEach(results::add);
        System.out.println(String.join("; ", Row.curvesAmong(lines)));
        return true;
    }

    private Table table() {
        Workload load = new Workload(GroupsRun.TEST, settings.inFlight(), GroupsLoad.COMMAND_BYTES);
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
