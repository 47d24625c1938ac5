// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import io.consenso.lab.Table;
import io.consenso.lab.benchmark.Results.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Writes the results as tables and plots. */
final class Report {
    static final String RATE = "per s";
    static final String CPU = "cpu us";
    static final String ALLOCATED = "heap bytes";
    static final String COMPLETED = "completed";
    static final String COMPILER = "compiler s";
    private static final String P99 = "p99 ms";

    private final Path directory;
    private final String options;
    private final Results results;
    private final Map<String, String> systems;
    private final StringBuilder text = new StringBuilder();

    /**
     * @param options the options of the benchmark
     * @param systems the names of the measured systems with their versions and settings
     */
    Report(Path directory, String options, Results results, Map<String, String> systems) {
        this.directory = directory;
        this.options = options;
        this.results = results;
        this.systems = systems;
    }

    /** Writes {@code report.md}, the plots and {@code results.csv}. */
    void write(List<String> failures) throws IOException {
        text.append("# Benchmark\n\n")
                .append(machine())
                .append("\n\nOptions: `")
                .append(options)
                .append("`\n\n");
        text.append("Medians of all rounds. Compare only values of the same run: the speed of a machine changes.\n");
        text.append("Ratios of reads leave out Apache Ratis, whose leader does not confirm each read.\n");
        text.append("\n## Systems\n\n");
        systems.forEach((name, settings) ->
                text.append("- ").append(name).append(": ").append(settings).append('\n'));
        if (!failures.isEmpty()) {
            text.append("\n## Not measured\n\n");
            failures.forEach(failure -> text.append("- ").append(failure).append('\n'));
        }
        for (String test : List.of("write", "read")) {
            for (int bytes : results.distinct(test, Row::bytes)) {
                loads(test, bytes);
            }
        }
        firstMinute();
        columns(
                "Seconds until the throughput was steady, or the limit `warmup`; and until it had 80 % of its last value",
                "warm-up", List.of("write s", "read s", "write s to 80 %", "read s to 80 %"));
        columns("Open loop at 70 % of the highest throughput", "open loop", List.of(RATE, "p50 ms", P99, "p99.9 ms"));
        columns("Seconds until a new leader answers, after a kill", "kill", List.of("s"));
        columns("Seconds until a new leader answers, after the old one is silent", "silence", List.of("s"));
        columns("Restart of a follower until it has applied its log", "restart", List.of("s", "commands"));
        Files.writeString(directory.resolve("report.md"), text);
        Files.write(
                directory.resolve("results.csv"),
                Stream.concat(Stream.of(Row.HEADER), results.rows().map(Row::toString))
                        .toList());
    }

    private static String machine() {
        return String.format(
                "%s, %d processors, %s %s, Java %s",
                Instant.now().truncatedTo(ChronoUnit.MINUTES),
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("os.name"),
                System.getProperty("os.version"),
                System.getProperty("java.version"));
    }

    /** Returns the slice of the first minute that ends this long after the first write. */
    static Workload sliceUntil(int seconds) {
        return new Workload((seconds - SystemRun.SLICE_SECONDS) + " to " + seconds + " s", 0, 0);
    }

    private void firstMinute() {
        bySlice("writes completed / CPU seconds of the compilers", systems.keySet(), medians(COMPLETED, COMPILER));
        bySlice(
                "writes, divided by those of the best other library",
                ownSystems(),
                (system, slice) -> number(results.ratioToBestPeer(system, slice, COMPLETED, true)));
        for (String build : Systems.buildsOf(systems.keySet())) {
            bySlice(
                    "writes, divided by those of " + build,
                    ownSystems(),
                    (system, slice) -> number(results.ratioToBuild(system, build, slice, COMPLETED)));
        }
    }

    /** Adds a table with a row for each system and a column for each slice that was measured. */
    private void bySlice(String title, Iterable<String> names, BiFunction<String, Workload, String> cell) {
        List<Workload> slices = IntStream.rangeClosed(1, SystemRun.WRITE_SECONDS_MIN / SystemRun.SLICE_SECONDS)
                .mapToObj(i -> sliceUntil(i * SystemRun.SLICE_SECONDS))
                .filter(slice -> !results.distinct(slice.test(), Row::system).isEmpty())
                .toList();
        if (!slices.isEmpty()) {
            table(
                    "The first minute: " + title,
                    slices.stream().map(Workload::test).toList(),
                    names,
                    system -> slices.stream()
                            .map(slice -> cell.apply(system, slice))
                            .toList());
        }
    }

    private List<String> ownSystems() {
        return systems.keySet().stream()
                .filter(name -> !Systems.isPeer(name) && !Systems.isLimit(name))
                .toList();
    }

    private void loads(String test, int bytes) throws IOException {
        String title = test + ", " + bytes + " B";
        BiFunction<String, Workload, String> ratios =
                (system, load) -> number(results.ratioToBestPeer(system, load, RATE, true))
                        + " / " + number(results.ratioToBestPeer(system, load, P99, false))
                        + " / " + number(results.ratioToBestPeer(system, load, CPU, false));
        List<String> own = ownSystems();
        byLoad(title + ": requests per second / p99 in ms", test, bytes, systems.keySet(), medians(RATE, P99));
        plot(title, RATE, test, bytes);
        plot(title, P99, test, bytes);
        byLoad(
                title + ": throughput / p99 / CPU time, divided by the best of the other libraries",
                test,
                bytes,
                own,
                ratios);
        for (String build : Systems.buildsOf(systems.keySet())) {
            byLoad(
                    title + ": throughput / p99 / CPU time / allocation, divided by those of " + build,
                    test,
                    bytes,
                    own.stream()
                            .filter(name -> !name.equals(Systems.inBuild(name, build)))
                            .toList(),
                    (system, load) -> cell(
                            metric -> results.ratioToBuild(system, build, load, metric), RATE, P99, CPU, ALLOCATED));
        }
        byLoad(
                title + ": CPU time of all replicas per request in us / of their compilers besides"
                        + " / time stolen by the host in %",
                test,
                bytes,
                systems.keySet(),
                medians(CPU, "compiler us", "stolen %"));
        byLoad(
                title + ": bytes that all replicas allocate per request",
                test,
                bytes,
                systems.keySet(),
                medians(ALLOCATED));
        byLoad(
                title + ": CPU time of the load process per request in us / its allocated bytes",
                test,
                bytes,
                systems.keySet(),
                medians("load cpu us", "load bytes"));
        if (test.equals("write")) {
            byLoad(
                    title + ": bytes written per command and replica / flushes of the disk per second",
                    test,
                    bytes,
                    systems.keySet(),
                    medians("disk bytes", "flushes per s"));
        }
    }

    private BiFunction<String, Workload, String> medians(String... metrics) {
        return (system, load) -> cell(metric -> results.median(system, load, metric), metrics);
    }

    private static String cell(ToDoubleFunction<String> value, String... metrics) {
        return String.join(
                " / ",
                Stream.of(metrics).mapToDouble(value).mapToObj(Report::number).toList());
    }

    /** Adds a table with a row for each system and a column for each number of requests in flight. */
    private void byLoad(
            String title, String test, int bytes, Iterable<String> names, BiFunction<String, Workload, String> cell) {
        List<Integer> inFlight = results.distinct(test, Row::inFlight);
        table(
                title,
                inFlight.stream().map(String::valueOf).toList(),
                names,
                system -> inFlight.stream()
                        .map(number -> cell.apply(system, new Workload(test, number, bytes)))
                        .toList());
    }

    /** Adds a table with a row for each system and a column for each metric. */
    private void columns(String title, String test, List<String> metrics) {
        for (int bytes : results.distinct(test, Row::bytes)) {
            table(
                    title,
                    metrics,
                    systems.keySet(),
                    system -> metrics.stream()
                            .map(metric -> number(results.median(system, new Workload(test, 0, bytes), metric)))
                            .toList());
        }
    }

    private void table(
            String title, List<String> columns, Iterable<String> names, Function<String, List<String>> cells) {
        List<String> head = new ArrayList<>(List.of("system"));
        head.addAll(columns);
        Table table = new Table(head);
        for (String name : names) {
            List<String> row = new ArrayList<>(List.of(name));
            row.addAll(cells.apply(name));
            table.add(row);
        }
        text.append("\n## ").append(title).append("\n\n").append(table.markdown());
    }

    private void plot(String title, String metric, String test, int bytes) throws IOException {
        Map<String, NavigableMap<Integer, Double>> lines = new LinkedHashMap<>();
        for (String system : systems.keySet()) {
            NavigableMap<Integer, Double> line = new TreeMap<>();
            for (int inFlight : results.distinct(test, Row::inFlight)) {
                double value = results.median(system, new Workload(test, inFlight, bytes), metric);
                if (value > 0) {
                    line.put(inFlight, value);
                }
            }
            if (!line.isEmpty()) {
                lines.put(system, line);
            }
        }
        String file = (test + "-" + bytes + "-" + metric + ".svg").replace(' ', '-');
        Files.writeString(directory.resolve(file), Plot.svg(title + ": " + metric, lines));
        text.append("\n![")
                .append(title)
                .append(": ")
                .append(metric)
                .append("](")
                .append(file)
                .append(")\n");
    }

    static String number(double value) {
        if (Double.isNaN(value)) {
            return "-";
        }
        return String.format(Locale.ROOT, value < 10 ? "%.2f" : value < 100 ? "%.1f" : "%,.0f", value);
    }
}
