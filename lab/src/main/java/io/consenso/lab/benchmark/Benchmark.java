// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import io.consenso.examples.LocalProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Measures systems in turn, round by round, and writes a report after each: {@code report.md}, plots, and all values in
 * {@code results.csv}. {@link Plan} describes the arguments. Each system is started anew in each round, so none runs
 * while another one is measured. With the option {@code turns}, the others are idle instead.
 */
public final class Benchmark {
    private final Plan plan;
    private final Path out;
    private final Builds builds;
    private final Results results = new Results();
    private final Map<String, String> systems = new LinkedHashMap<>();
    private final List<String> failures = new ArrayList<>();

    private Benchmark(Plan plan) {
        this.plan = plan;
        out = Path.of(plan.text("out")).toAbsolutePath();
        builds = new Builds(plan.text("jars"), plan.text("peers"));
        plan.texts("systems").forEach(builds::require);
        plan.texts("systems").forEach(system -> systems.put(system, ""));
    }

    /** Exits with 1 if a system could not be measured or fails the {@link CostCheck}, and with 2 if an argument is wrong. */
    public static void main(String[] args) throws Exception {
        try {
            System.exit(new Benchmark(new Plan(Arrays.asList(args))).run() ? 0 : 1);
        } catch (IllegalArgumentException e) {
            System.err.println("benchmark: " + e.getMessage());
            System.exit(2);
        }
    }

    private boolean run() throws Exception {
        List<String> order = new ArrayList<>(systems.keySet());
        for (int round = 1; round <= plan.number("rounds"); round++) {
            for (String system : plan.number("turns") > 1 ? order.subList(0, 1) : order) {
                measure((round - 1) * plan.number("turns") + 1, plan.startedWith(system));
                new Report(out, plan.toString(), results, systems).write(failures);
            }
            // The speed of the machine changes with time, and may depend on the system that ran before.
            Collections.shuffle(order);
        }
        System.out.println("report: " + out.resolve("report.md"));
        List<CostCheck.Verdict> verdicts = CostCheck.verdicts(plan, results);
        verdicts.forEach(System.out::println);
        return failures.isEmpty() && verdicts.stream().allMatch(CostCheck.Verdict::passes);
    }

    private void measure(int round, List<String> together) throws IOException, InterruptedException {
        Files.deleteIfExists(out.resolve("run").resolve(round + ".turns"));
        List<LocalProcess> runs = new ArrayList<>();
        for (String system : together) {
            Path directory = out.resolve("run").resolve(round + "-" + system);
            runs.add(new LocalProcess(system, command(round, system, directory), directory.resolve("output.txt")));
            runs.getLast().start();
        }
        for (LocalProcess run : runs) {
            // The others would wait for its turn.
            var _ = run.process().onExit().thenAccept(ended -> {
                if (ended.exitValue() != 0) {
                    runs.forEach(LocalProcess::terminate);
                }
            });
        }
        for (LocalProcess run : runs) {
            collect(round, run);
        }
    }

    private void collect(int round, LocalProcess run) throws IOException, InterruptedException {
        String system = run.id();
        System.out.printf("round %d, %s: ", round, system);
        int status = run.process().waitFor();
        List<String> lines = run.logLines();
        List<Row> rows = IntStream.range(round, round + plan.number("turns"))
                .boxed()
                .flatMap(turn -> Row.among(lines, turn, system).stream())
                .toList();
        rows.forEach(results::add);
        lines.stream()
                .filter(line -> line.startsWith(SystemRun.SETTINGS))
                .forEach(line -> systems.put(system, line.substring(SystemRun.SETTINGS.length())));
        if (status == 0) {
            System.out.println(rows.stream()
                    .filter(row -> row.round() == round
                            && row.inFlight() > 0
                            && row.metric().equals(Report.RATE))
                    .map(row -> String.format(Locale.ROOT, "%s %,.0f/s at %d", row.test(), row.value(), row.inFlight()))
                    .collect(Collectors.joining(", ")));
            Row.curvesAmong(lines).forEach(curve -> System.out.println("  " + curve));
        } else {
            String reason = lines.stream()
                    .filter(line -> line.startsWith("Exception in"))
                    .findFirst()
                    .orElse("exit status " + status);
            System.out.println("failed: " + reason);
            failures.add("round " + round + ", " + system + ": `" + reason + "`");
        }
    }

    private List<String> command(int round, String system, Path directory) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(String.valueOf(round), system, directory.toString()));
        arguments.addAll(plan.arguments());
        List<String> command = builds.command(system, SystemRun.class, arguments, directory);
        // Agrona, which Aeron uses, needs this package.
        command.add(1, "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED");
        command.addAll(1, plan.texts("jvm"));
        return command;
    }
}
